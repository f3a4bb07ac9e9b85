package writeset

import (
	"math"
	"slices"

	"weir/app/statement"
	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql"
)

// PartsPerUnit is the number of expression nodes that legacyBind binds per unit of work.
const PartsPerUnit = 10

// legacyBind binds a statement, and charges only for its expression nodes and function calls.
func (s *State) legacyBind(text string, cat *catalog.Catalog, o sql.Options) (
	sql.Statement, *tx.Reject,
) {
	if s.session {
		o.Meter = s.legacyMeter()
	}
	if s.Budget == nil {
		return statement.Bind(text, cat, o)
	}
	allowed := int(min(s.Budget.Left, math.MaxInt32)) * PartsPerUnit
	left := allowed
	o.Parts, o.Calls = &left, expr.NewMeter(math.MaxInt64, s.Budget.Left)
	stmt, rej := statement.Bind(text, cat, o)
	if left < 0 || o.Calls.Out() {
		s.Budget.Spent = true
	}
	s.Budget.Take(int64((allowed-left)/PartsPerUnit) + o.Calls.Units)
	return stmt, rej
}

// legacyMeter returns a meter for planning that is not charged. Only a session may have a limit,
// since no block replays its result.
func (s *State) legacyMeter() *cost.Meter {
	if s.session {
		return cost.New(cost.MaxWork)
	}
	return cost.Off
}

// legacyStaleLog reports whether validators would misread a log or a history that the transaction
// has created or altered.
func (s *State) legacyStaleLog(scan *plan.Scan) bool {
	def, old := s.Relation(scan.Relation).Def, s.X.Relations[scan.Relation]
	switch {
	case !def.Log() && def.Kind != catalog.History:
		return false
	case old == nil:
		return def.Kind != catalog.Stream
	}
	kept := len(old.Def.Columns) // the hidden columns of a log follow the added ones, and have moved
	if def.Kind == catalog.Late || def.Kind == catalog.Rejected {
		kept = len(s.X.Relations[def.Of].Def.Columns)
	}
	return len(def.Columns) > len(old.Def.Columns) &&
		slices.ContainsFunc(scan.Columns, func(c int) bool { return c >= kept })
}
