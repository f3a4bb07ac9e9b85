package session

import (
	"bytes"
	"slices"

	"weir/node/plancache"
	"weir/protocol"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
)

// warnOfArrival adds a notice to a view or a write whose plan would use the arrival order of a
// stream, which protocol version 3 ignores. It is not refused, since many streams have no ties.
// Earlier versions have no implicit orders to compare with.
func (s *session) warnOfArrival(raw *plancache.Raw, b *bound) {
	rules, cat, query := b.state.TxLimits().Rules, b.state.Catalog(), storedQuery(b.stmt)
	if query == nil || !rules.Has(legacy.EqualTimesOrderedByValue) ||
		rules.Has(legacy.RowsLoseOrder) {
		return
	}
	if !slices.ContainsFunc(plan.Inputs(query), func(id uint32) bool {
		r := cat.ByID(id)
		return r != nil && r.Kind != catalog.Table
	}) {
		return
	}
	var plans [2][]byte
	for i, r := range []protocol.Rules{rules, rules.Without(legacy.ArrivalOrder)} {
		stmt, err := raw.Bind(cat, sql.Options{
			Rules: r, Role: s.role, Path: b.path, Settings: b.formats, Temporary: true,
			ParamTypes: b.stmt.Common().Params,
		})
		if err != nil || storedQuery(stmt) == nil {
			return // the statement itself has been bound, so only the notice is lost
		}
		plans[i] = plan.Encode(storedQuery(stmt))
	}
	if !bytes.Equal(plans[0], plans[1]) {
		info := b.stmt.Common()
		info.Notices = append(info.Notices, sql.Notice{
			SQLState: "01000",
			Message: "on this protocol version, rows with equal sort keys, and those of first_value " +
				"and last_value, are ordered by value and not by arrival",
			Hint: "Add weir_offset to the sort keys, or upgrade to version 4.",
		})
	}
}

// storedQuery returns the query whose rows a statement stores, or nil.
func storedQuery(stmt sql.Statement) plan.Node {
	switch st := stmt.(type) {
	case *sql.CreateView:
		return st.Plan
	case *sql.CreateTableAs:
		return st.Source
	case *sql.Insert:
		if st.Rows == nil {
			return st.Source
		}
	}
	return nil
}
