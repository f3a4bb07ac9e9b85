package bind

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/statement"
)

// restrict filters the target by the policies for a command. As in PostgreSQL, those for SELECT
// apply too if the statement reads a column of the target, as it does in SET if setReads is true.
func (ch *changedRows) restrict(
	command catalog.Command, setReads bool, ret *statement.Returning,
) statement.Restriction {
	def, set := ch.b.restricting(ch.r.ID, nil)
	if def == nil {
		return statement.Unrestricted
	}
	conds, out := []expr.Expr{set.Using(command)}, statement.ByCommand
	if setReads || slices.ContainsFunc(ch.where, ch.readsTarget) ||
		ret != nil && (ret.Asked != nil || slices.ContainsFunc(ret.Exprs, ch.readsTarget)) ||
		slices.ContainsFunc(ch.b.outerRefs, func(o outerRef) bool {
			return o.space == ch.list.space && o.expr != nil && ch.readsTarget(o.expr)
		}) {
		conds, out = append(conds, set.Using(catalog.ForSelect)), statement.ByCommandAndSelect
	}
	ch.scan.Policies = def.ActivePolicies()
	ch.list.items[0].node = &plan.Filter{Input: ch.scan, Pred: allOf(conds)}
	return out
}

func (ch *changedRows) readsTarget(e expr.Expr) bool {
	return slices.ContainsFunc(expr.Columns(e), func(c int) bool { return c < len(ch.r.Columns) })
}

// setReads reports whether the n assignments of an UPDATE read a column of the target. One that
// assigns a column to itself is not among st.Assigned.
func (ch *changedRows) setReads(st *statement.Update, n int) bool {
	return n > len(st.Assigned) ||
		slices.ContainsFunc(st.Assigned, func(c int) bool { return ch.readsTarget(st.Set[c]) })
}
