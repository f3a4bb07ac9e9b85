package bind

import (
	"bytes"
	"slices"

	"weir/protocol/feature"
	"weir/stream/catalog"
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
	if a.Cancel {
		if err := b.checkCancel(r); err != nil {
			return nil, err
		}
	}
	return &statement.AlterView{
		View: r.ID, Name: r.Name, Resume: a.Resume, Cascade: a.Cascade,
		Retained: a.Retained, NoBacklog: a.NoBacklog, Gap: a.Gap, Cancel: a.Cancel,
	}, nil
}

// checkCancel checks that all views still mean what their texts say once a replacement has been
// cancelled. A plan contains the queries of other views, of which it may have another version.
func (b *binder) checkCancel(view *catalog.Relation) error {
	group := b.catalog.ReplacementOf(view.ID)
	b.Pay(b.catalog.Len())
	after := b.catalog.Clone()
	after.Cancel(group)
	after = after.Next()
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
