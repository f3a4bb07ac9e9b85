package bind

import (
	"bytes"
	"slices"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// alterView binds ALTER MATERIALIZED VIEW v SUSPEND, RESUME or CANCEL REPLACEMENT.
func (b *binder) alterView(a *parse.Alter) (statement.Statement, error) {
	r, err := b.relationNamed(a.View)
	if err != nil {
		return nil, err
	}
	if r.Kind != catalog.View {
		return nil, b.errorf(a.View.At, stateWrongObject, "%q is not a materialized view", r.Name)
	}
	st := &statement.AlterView{
		View: r.ID, Name: r.Name, Resume: a.Resume, Cascade: a.Cascade,
		Retained: a.Retained, NoBacklog: a.NoBacklog, Gap: a.Gap, Cancel: a.Cancel,
	}
	if !a.Cancel {
		return st, nil
	}
	group := b.catalog.ReplacementOf(r.ID)
	b.Pay(b.catalog.Len())
	after := b.catalog.Clone()
	after.Cancel(group)
	after = after.Next()
	if st.Waiting, err = b.rebindWaiting(after, group); err != nil {
		return nil, err
	}
	if err := b.checkCancel(after, group, r); err != nil {
		return nil, err
	}
	return st, nil
}

// rebindWaiting returns statement.AlterView.Waiting for a group of successors, and replaces those
// views in after, the catalog without the group.
func (b *binder) rebindWaiting(after *catalog.Catalog, group []*catalog.Relation) (
	out []*statement.CreateView, _ error,
) {
	rebound := map[uint32]bool{}
	for _, s := range group {
		view, waits := after.ByID(s.Of), false
		plan.Walk(b.decode(view.Plan), func(n plan.Node) {
			if scan, ok := n.(*plan.Scan); ok {
				in := after.ByID(scan.Relation)
				waits = waits || rebound[after.Source(in.ID).ID] ||
					in.Kind == catalog.View && scan.Version > in.Version
			}
		})
		if !waits {
			continue
		}
		st, err := b.rebindViewAlone(after, view, true)
		if err != nil || st.Relation.Reshapes(view) {
			e := b.errorf(0, stateDependents, "cannot cancel the replacement, because %s depends on "+
				"the columns of a new query", b.dependent(view))
			e.Hint = "Drop that view first. It has no rows yet."
			return nil, e
		}
		after.Replace(st.Relation)
		out, rebound[view.ID] = append(out, st), true
	}
	return out, nil
}

// checkCancel checks that all views still mean what their texts say once a replacement has been
// cancelled. A plan contains the queries of other views, of which it may have another version.
func (b *binder) checkCancel(
	after *catalog.Catalog, group []*catalog.Relation, view *catalog.Relation,
) error {
	expands := func(r *catalog.Relation) bool {
		return slices.ContainsFunc(r.Uses, func(id uint32) bool {
			used := after.ByID(id)
			return used != nil && !slices.Contains(r.Inputs, id) &&
				(used.Kind == catalog.PlainView || used.Kind == catalog.View)
		})
	}
	for _, s := range group {
		for _, r := range append(b.expanders(after.ByID(s.Of)), after.ByID(s.Of)) {
			if r = after.ByID(r.ID); !expands(r) {
				continue
			}
			if now, err := b.replan(after, r); err != nil || !bytes.Equal(now.Plan, b.latestPlan(r)) {
				e := b.errorf(0, "55000", "cannot cancel the replacement of %q, because the text of %s "+
					"would not have the plan that it runs", view.Name, b.dependent(r))
				e.Hint = "Replace the views by their former queries instead."
				return e
			}
		}
	}
	return nil
}

// relationNamed looks up a relation whose name was parsed by Weir's own syntax extensions.
func (b *binder) relationNamed(n parse.Name) (*catalog.Relation, error) {
	if n.Schema != "" && !b.rules.Supports(feature.Schemas) {
		return nil, b.errorf(n.At, stateSyntax, "syntax error at or near \".\"")
	}
	return b.relation(n.Range())
}
