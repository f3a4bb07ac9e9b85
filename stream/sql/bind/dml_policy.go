package bind

import (
	"slices"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/policy"
	"weir/stream/sql/statement"
)

// restrict filters the target by its policies, and then by the views that lead to it.
func (ch *changedRows) restrict(
	command catalog.Command, setReads bool, ret *statement.Returning,
) (statement.Restriction, error) {
	v := ch.b.viewOf(ch.r)
	out, err := ch.filterByPolicies(command, setReads || v.hasFilter(), ret)
	if err == nil && v != nil {
		err = ch.filterByViews(v)
	}
	return out, err
}

// filterByPolicies applies the policies for a command. As in PostgreSQL, those for SELECT apply too
// if the statement reads a column of the target, as it does in SET if setReads is true.
func (ch *changedRows) filterByPolicies(
	command catalog.Command, setReads bool, ret *statement.Returning,
) (statement.Restriction, error) {
	def, set := ch.b.restricting(ch.r.ID, ch.scan.Through)
	if def == nil {
		return statement.Unrestricted, nil
	}
	out := statement.ByCommand
	subquery := ret != nil && ret.Asked != nil // whether that reads the target is not known
	if setReads || slices.ContainsFunc(ch.where, ch.readsTarget) ||
		subquery && !ch.b.refuses(legacy.ReturningSubquerySkipsRows) ||
		ret != nil && !subquery && slices.ContainsFunc(ret.Exprs, ch.readsTarget) ||
		slices.ContainsFunc(ch.b.outerRefs, func(o outerRef) bool {
			return o.space == ch.list.space && o.expr != nil && ch.readsTarget(o.expr)
		}) {
		out = statement.ByCommandAndSelect
	} else if subquery {
		return out, ch.b.unsupported(0,
			"a subquery in RETURNING under row security, unless WHERE or SET reads the table, is",
			"Move RETURNING into a WITH query, and the subquery into the query that reads it.")
	}
	ch.scan.Policies = def.ActivePolicies()
	filter, err := ch.b.bindPolicies(def, set, ch.scan.Through, func(s policy.Set) []expr.Expr {
		return s.Write(command, false, out == statement.ByCommandAndSelect)
	})
	if err == nil {
		ch.list.items[0].node, err = ch.b.applyPolicies(filter, ch.scan, nil)
		ch.b.info.PolicySeesChanges = ch.b.info.PolicySeesChanges || ch.b.mayReadItsRelation(filter)
	}
	return out, err
}

// insertChecks returns the value for st.Checks. The rows of a stream are sent as signed batches,
// for which validators refuse such checks.
func (b *binder) insertChecks(
	r *catalog.Relation, st *statement.Insert,
) (statement.RowChecks, error) {
	checks := []statement.RowCheck{{Command: catalog.ForInsert, New: true}}
	if st.Conflict != nil && st.Conflict.Set != nil {
		checks = append(checks, statement.RowCheck{Command: catalog.ForUpdate},
			statement.RowCheck{Command: catalog.ForUpdate, New: true})
	}
	out, err := b.rowChecks(r, st.ReadsTarget(), checks...)
	if out != nil && r.Kind == catalog.Stream {
		return nil, VaryingPolicies("appending to a stream", r.Name)
	}
	return out, err
}

// rowChecks plans those of the checks that the writer cannot evaluate on a row alone. reads is as
// for policy.Set.Write.
func (b *binder) rowChecks(
	r *catalog.Relation, reads bool, checks ...statement.RowCheck,
) (statement.RowChecks, error) {
	if !r.HasPolicyQueries() {
		return nil, nil
	}
	def, set := b.restricting(r.ID, b.pathTo(r))
	var out statement.RowChecks
	for _, c := range checks {
		if def == nil || !set.NeedsQuery(c.Command, c.New, reads) {
			continue
		}
		filter, err := b.bindPolicies(def, set, b.pathTo(r), func(s policy.Set) []expr.Expr {
			return s.Write(c.Command, c.New, reads)
		})
		if err != nil {
			return nil, err
		}
		if out == nil {
			out = statement.RowChecks{}
		}
		if out[c], err = b.passingRows(r, filter); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// passingRows plans a query for the indexes of those supplied rows of r that pass a filter.
func (b *binder) passingRows(r *catalog.Relation, f *policyFilter) (*statement.Asked, error) {
	place := len(r.Columns)
	given := b.newGiven(append(targetFields(r), plan.Field{Name: "place", Type: Int8Type}))
	given.Key = []int{place}
	n, err := b.applyPolicies(f, given, nil)
	if err == nil {
		n, err = b.finishPlan(&plan.Project{
			Input: n, Exprs: []expr.Expr{ColumnAt(place, Int8Type)}, Names: []string{"place"},
		})
	}
	return &statement.Asked{Number: given.Number, Plan: n}, err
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
