package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

var timeType = value.Of(value.TimestampTZ)

// systemTime returns the FOR SYSTEM_TIME AS OF clause of a relation in FROM, or nil.
func (b *binder) systemTime(n *ast.RangeVar) *parse.SystemTime {
	times := b.raw.Clauses.SystemTimes
	b.Pay(len(times))
	i := slices.IndexFunc(times, func(t parse.SystemTime) bool { return t.Relation == n.Location() })
	if i < 0 {
		return nil
	}
	b.boundTimes = append(b.boundTimes, i)
	return &times[i]
}

// checkSystemTimes rejects a statement with a FOR SYSTEM_TIME AS OF clause that does not follow a
// table that it reads.
func (b *binder) checkSystemTimes() error {
	if len(b.info.Notices) > 0 && b.info.Notices[0].SQLState == stateDuplicateTable {
		return nil // IF NOT EXISTS skipped the query
	}
	for i, t := range b.raw.Clauses.SystemTimes {
		if b.Pay(len(b.boundTimes)); !slices.Contains(b.boundTimes, i) {
			return b.errorf(t.At, stateSyntax,
				"FOR SYSTEM_TIME AS OF must follow a table that the statement reads")
		}
	}
	return nil
}

// historyOf returns the history relation of table r, for the clause at byte offset at.
func (b *binder) historyOf(r *catalog.Relation, at int) (*catalog.Relation, error) {
	h := b.catalog.HistoryOf(r)
	switch {
	case h == nil && r.Kind != catalog.Table:
		return nil, b.errorf(at, stateWrongObject, "%q is not a table with history", r.Name)
	case h == nil:
		e := b.errorf(at, stateUnsupported, "FOR SYSTEM_TIME AS OF is not supported over "+
			"table %q, which keeps no history", r.Name)
		e.Hint = "Create the table WITH (history = true), or WITH SYSTEM VERSIONING."
		if b.rules.Supports(feature.Histories) {
			e.Hint = "Use ALTER TABLE ... ADD SYSTEM VERSIONING to start recording its history."
		}
		return nil, e
	case r.Seeding():
		e := b.errorf(at, value.StateNotCovered, "the history of %q is not complete yet", r.Name)
		e.Hint = "Try again when weir_histories.since has a value."
		return nil, e
	}
	b.info.Bases = append(b.info.Bases, r.ID)
	return h, nil
}

// tableAsOf plans a read of a table as of a time: the latest version of each key up to that time,
// unless that version is a deletion.
func (b *binder) tableAsOf(n *ast.RangeVar, clause *parse.SystemTime) (plan.Node, []string, error) {
	if clause.Period != parse.AsOf {
		return b.tableDuring(n, clause)
	}
	r, err := b.relation(n)
	if err != nil {
		return nil, nil, err
	}
	h, err := b.historyOf(r, clause.At)
	if err != nil {
		return nil, nil, err
	}
	t, err := b.pointInTime(r, clause)
	if err != nil {
		return nil, nil, err
	}
	rows, names := versionScan(r, h)
	width := len(r.Columns)
	from := ColumnAt(width+catalog.HistValidFrom, timeType)
	last := &plan.TopN{
		Input: &plan.Filter{Input: rows, Pred: Compare("<=", from, t)},

		PartitionBy: r.Key, Limit: 1,
	}
	for _, c := range h.Key[len(r.Key):] {
		last.Keys = append(last.Keys, plan.SortKey{Col: width + c, Desc: true})
	}
	deleted := ColumnAt(width+catalog.HistDeleted, boolType)
	// The time is checked in a separate join input, so that the check fails even if the table has no
	// rows.
	checks := []expr.Expr{
		&expr.Call{Fn: library.HistoryReached, Args: []expr.Expr{t}, T: boolType},
		historyCovers(r, t),
	}
	return &plan.Join{
		Kind: plan.SemiJoin, Right: Filtered(oneRow(), checks),
		Left: &plan.Filter{Input: last, Pred: Test("is_false", deleted)},
	}, names, nil
}

// pointInTime binds the time of an AS OF clause. It rejects a constant time that precedes the start
// of the table's history.
func (b *binder) pointInTime(r *catalog.Relation, clause *parse.SystemTime) (expr.Expr, error) {
	if b.inView && !b.inPlainView {
		return nil, b.timeInView(clause.At)
	}
	t, at, err := b.systemTimeBound(clause.Time)
	if err != nil {
		return nil, err
	}
	d, constant := b.constantOf(t)
	if err := b.checkCovered(r, d, at); constant && err != nil {
		return nil, err
	}
	if constant && !d.IsNull() {
		return expr.Const{D: d, T: timeType}, nil
	}
	// replaces a NULL time
	never := expr.Const{D: value.NewTimestampTZ(value.MaxTimestamp), T: timeType}
	return &expr.Coalesce{Args: []expr.Expr{t, never}, T: timeType}, nil
}

// systemTimeBound binds a time of FOR SYSTEM_TIME, and returns it with its byte offset.
func (b *binder) systemTimeBound(n ast.Node) (_ expr.Expr, at int, _ error) {
	hadVolatile := b.hasVolatile
	b.hasVolatile = false
	s, err := b.bindExpr(n, &exprContext{scope: &scope{}, clause: "AS OF"})
	_, named := n.(*ast.ColumnRef)
	if e, ok := err.(*parse.Error); ok && named {
		e.Hint = "The time can be a column only if the table is the right side of a JOIN."
	}
	if err != nil {
		return nil, 0, err
	}
	if b.hasVolatile {
		return nil, 0, b.unsupported(s.at, "a volatile function in AS OF is",
			"Compute the value in the client, and pass it as a constant or a parameter.")
	}
	b.hasVolatile = hadVolatile
	t, err := b.coerceImplicit(s, timeType)
	if err != nil {
		return nil, 0, b.positioned(s.at, err)
	}
	return t, s.at, nil
}

func (b *binder) timeInView(at int) error {
	return b.unsupported(at, "a table as of one time in a materialized view is",
		"Use CREATE VIEW or CREATE TABLE AS, or join the table as of a time of each row.")
}

// historyCovers returns an expression that is true if the history of a table covers time t, and
// fails otherwise.
func historyCovers(table *catalog.Relation, t expr.Expr) expr.Expr {
	since, ok := table.HistorySince()
	if !ok {
		since = value.MinTimestamp
	}
	return &expr.Call{Fn: library.HistoryCovers, T: boolType, Args: []expr.Expr{
		t,
		expr.Const{D: value.NewTimestampTZ(since), T: timeType},
		expr.Const{D: value.NewInt8(int64(table.ID)), T: Int8Type},
	}}
}

// withCurrentBounds updates the values in a node of a stored plain view that are determined at each
// use: the current role, and the time from which each history is complete.
func (b *binder) withCurrentBounds(n plan.Node, at int) (_ plan.Node, err error) {
	list, changed := slices.Clone(n.Scalars()), false
	for i, e := range list {
		if b.inView && expr.Calls(e, library.HistoryReached) {
			return nil, b.timeInView(at)
		}
		if !expr.ReadsRole(e) && !expr.Calls(e, library.HistoryCovers) {
			continue
		}
		if e, err = b.withRole(e, "current_user", "", at); err != nil {
			return nil, err
		}
		changed = true
		list[i] = expr.Rewrite(e, func(e expr.Expr) expr.Expr {
			call, ok := e.(*expr.Call)
			if !ok || call.Fn != library.HistoryCovers {
				return e
			}
			id, _ := call.Args[2].(expr.Const)
			table := b.catalog.ByID(uint32(id.D.I))
			if table == nil { // a proof must include its definition
				err = b.errorf(at, stateNoTable, "relation %d does not exist", id.D.I)
				return e
			}
			b.info.Bases = append(b.info.Bases, table.ID)
			if table.Options.Get(catalog.OptionGap) == "" {
				return e
			}
			return historyCovers(table, call.Args[0])
		})
		if err != nil {
			return nil, err
		}
	}
	if !changed {
		return n, nil
	}
	return n.WithScalars(list), nil
}
