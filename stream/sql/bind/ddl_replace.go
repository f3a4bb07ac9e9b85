package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// replaces makes r the next version of the view that has its name, if there is one.
func (b *binder) replaces(n *ast.RangeVar, r *catalog.Relation, ifNotExists bool) error {
	if ifNotExists {
		return b.errorf(n.Location(), stateSyntax,
			"OR REPLACE and IF NOT EXISTS cannot be used together")
	}
	old := b.catalog.Within(r.Schema).Lookup(r.Name)
	if old == nil {
		return nil
	}
	if old.Kind != catalog.View {
		return b.errorf(n.Location(), stateWrongObject, "%q is not a materialized view", r.Name)
	}
	r.ID, r.Version, r.Owner, r.Storage = old.ID, old.Version+1, old.Owner, old.Storage
	if !b.rules.Has(legacy.ReplacedViewLosesComments) {
		r.Comments = old.Comments
	}
	return nil
}

// replaceable checks that r may take the place of the view with its id.
func (b *binder) replaceable(r *catalog.Relation, n plan.Node, at int) error {
	old := b.catalog.ByID(r.ID)
	deps := b.catalog.Dependents(r.ID)
	all := append([]*catalog.Relation{old}, deps...)
	for _, d := range slices.Clone(all) {
		all = append(all, b.catalog.Derived(d.ID)...)
	}
	for _, d := range all {
		if slices.Contains(r.Inputs, d.ID) {
			return b.errorf(at, "42P17", "materialized view %q cannot read itself, through %q",
				r.Name, d.Name)
		}
	}
	return b.replaceShape(old, r, n, deps, at)
}

// keepsShape checks that the stored plans of the readers of old can read r without a translation.
func (b *binder) keepsShape(
	old, r *catalog.Relation, n plan.Node, deps []*catalog.Relation, at int,
) error {
	for _, x := range b.catalog.Indexes(r.ID) {
		if err := b.checkUniqueIndex(x, r, at); err != nil {
			return err
		}
	}
	if err := b.keepsColumns(old, r, at); err != nil {
		return err
	}
	if err := b.checkHiddenUnread(old, r, at); err != nil || len(deps) == 0 {
		return err
	}
	was := b.decode(old.Plan)
	before, after := b.watermarked(was), b.watermarked(n)
	frozen := true
	for i := range min(len(old.Columns), len(r.Columns)) {
		frozen = frozen && (!slices.Contains(before, i) || slices.Contains(after, i))
	}
	if old.Arrival() != "" && !b.keepsArrival(old, r, deps) {
		e := b.errorf(at, stateBadTable,
			"cannot change how view %q stores its order of arrival while other views use it", r.Name)
		e.Detail = "The new query has other columns, or unites other inputs."
		e.Hint = "Create the new query under another name."
		return e
	}
	if old.Arrival() == "" && !keepsHidden(old, r) || !slices.Equal(old.Key, r.Key) ||
		old.AppendOnly && !r.AppendOnly || !frozen {
		return b.keyOrWatermarkError(r, deps, "the key or the watermark", at)
	}
	return nil
}

func (b *binder) keyOrWatermarkError(
	r *catalog.Relation, deps []*catalog.Relation, what string, at int,
) error {
	e := b.errorf(at, stateBadTable, "cannot change %s of view %q while %s reads it", what, r.Name,
		b.catalog.Describe(deps[len(deps)-1]))
	e.Hint = "Drop the views that read it first."
	return e
}

// keepsColumns asks that the columns that a view shows stay as they are. What is new is marked as
// such, the hidden columns at the end too: they stand elsewhere if columns came before them.
// The view also keeps its policies, which refer to those columns.
func (b *binder) keepsColumns(old, r *catalog.Relation, at int) error {
	shown := shownColumns(old)
	if shownColumns(r) < shown {
		return b.errorf(at, stateBadTable, "cannot drop columns from view")
	}
	for i := range r.Columns {
		if i >= shown {
			r.Columns[i].Since = r.Version
			continue
		}
		was, is := old.Columns[i], &r.Columns[i]
		if was.Name != is.Name {
			return b.errorf(at, stateBadTable,
				"cannot change name of view column %q to %q", was.Name, is.Name)
		}
		if was.Type != is.Type {
			return b.errorf(at, stateBadTable,
				"cannot change data type of view column %q from %s to %s", was.Name, was.Type,
				is.Type)
		}
		is.Since = was.Since
	}
	return b.keepRowSecurity(old, r, at)
}

// shownColumns counts the columns before the hidden ones.
func shownColumns(r *catalog.Relation) int {
	n := slices.IndexFunc(r.Columns, func(c catalog.Column) bool { return c.Hidden })
	if n < 0 {
		return len(r.Columns)
	}
	return n
}

// keepsHidden reports whether the hidden columns of a view, which others may read, stay in their
// places.
func keepsHidden(old, r *catalog.Relation) bool {
	n := shownColumns(old)
	if len(r.Columns) < len(old.Columns) {
		return false
	}
	for i := n; i < len(old.Columns); i++ {
		was, is := old.Columns[i], &r.Columns[i]
		if !is.Hidden || is.Name != was.Name || is.Type != was.Type {
			return false
		}
		is.Since = was.Since
	}
	return true
}

// checkHiddenUnread rejects a new query that moves the hidden columns of a view while a plain view
// reads one of them.
func (b *binder) checkHiddenUnread(old, r *catalog.Relation, at int) (err error) {
	if b.rules.Has(legacy.ReplaceMovesHiddenColumns) || keepsHidden(old, r) {
		return nil
	}
	shown := shownColumns(old)
	hidden := func(c int) bool { return c >= shown }
	for _, u := range b.catalog.Users(old.ID) {
		if u.Kind != catalog.PlainView {
			continue
		}
		plan.Walk(b.decode(u.Plan), func(n plan.Node) {
			s, ok := n.(*plan.Scan)
			if ok && s.Relation == old.ID && old.WasReshaped() {
				s = CurrentScan(s, old)
			}
			if ok && s.Relation == old.ID && slices.ContainsFunc(s.Columns, hidden) {
				err = b.errorf(at, stateBadTable,
					"cannot move the hidden columns of view %q while %s reads them", r.Name, b.dependent(u))
			}
		})
	}
	return err
}
