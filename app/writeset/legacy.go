package writeset

import (
	"math"

	"weir/app/statement"
	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/fn"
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
	o.Parts, o.Calls = &left, fn.NewMeter(math.MaxInt64, s.Budget.Left)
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
