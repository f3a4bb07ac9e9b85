package dml

import (
	"slices"

	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/volatile"
	"weir/stream/index"
	"weir/stream/value"
)

// evaluations is how often the expressions of an index are evaluated for a row that is added or
// removed: for the constraint, for the index in the write set, and when the block is applied.
const evaluations = 3

// uniqueKey returns the key of a row's entry in a unique constraint, or nil if it has none, and the
// values that the key encodes. It rejects a row for which an expression of the constraint fails.
func (c *conditions) uniqueKey(
	s *writeset.State, def *catalog.Relation, u *catalog.Unique, vals []value.Datum,
) (key []byte, picked []value.Datum, rej *tx.Reject) {
	covered := c.holds(s, u, vals)
	if s.Calls.IsDetailed() && s.Calls.Out() {
		return nil, nil, callsExhausted()
	}
	if u.OnColumns() {
		picked, _ = pick(vals, u.Columns)
	} else {
		var work int64
		var fault *value.Error
		if picked, work, fault = index.Values(u.Keys, vals); s.Calls != nil {
			s.Calls.Spend(evaluations * work)
		}
		// The index contains the rows outside its predicate too. One that merely exceeds a limit
		// would be stored under NULL, although a query can compute its value.
		if fault != nil && (covered || fault.SQLState == value.StateTooLarge) {
			return nil, nil, s.Conceal(def, tx.RejectSQL(fault.SQLState, fault.Msg))
		}
		if s.Calls.Out() {
			return nil, nil, callsExhausted()
		}
	}
	if !covered || u.AllowsDuplicates ||
		!u.NullsNotDistinct && slices.ContainsFunc(picked, value.Datum.IsNull) {
		return nil, nil, nil
	}
	s.Budget.ChargeElements(1, batch.KeyElements, picked...)
	return entryKey(picked), picked, nil
}

func callsExhausted() *tx.Reject { return tx.RejectSQL(fn.ErrWork.SQLState, fn.ErrWork.Msg) }

// uniqueViolation returns the rejection for a second row with the given values in a constraint.
func uniqueViolation(
	s *writeset.State, def *catalog.Relation, u *catalog.Unique, picked []value.Datum,
) *tx.Reject {
	if u.Excludes() {
		return exclusionViolation(s, def, u, picked, picked)
	}
	keys, columns := keyColumns(def, u)
	return s.Conceal(def, replicated.UniqueViolation(keys, u.Name, columns, picked))
}

// keyColumns returns, for messages, a relation whose columns are those of a constraint, and their
// numbers. An expression is named by its text.
func keyColumns(def *catalog.Relation, u *catalog.Unique) (keys *catalog.Relation, columns []int) {
	names := make([]string, len(def.Columns))
	for i, c := range def.Columns {
		names[i] = c.Name
	}
	keys = &catalog.Relation{Name: def.Name}
	for i, k := range u.IndexColumns() {
		var e expr.Expr = expr.Column{Index: k.Column}
		if k.Expr != "" {
			e = index.Expression(k)
		}
		text := "expr" // a routine's program has no text
		if !expr.Calls(e, volatile.Compute) {
			text = expr.PrintSQL(expr.SpellUTC(e), names, nil)
		}
		keys.Columns = append(keys.Columns, catalog.Column{Name: text})
		columns = append(columns, i)
	}
	return keys, columns
}
