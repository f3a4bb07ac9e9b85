package bind

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/statement"
)

// definePlainView binds CREATE [OR REPLACE] VIEW ... AS SELECT. The view stores its plan, with
// names resolved now, so the relations that it reads can be renamed later.
func (b *binder) definePlainView(s *ast.ViewStmt) (statement.Statement, error) {
	at := s.View.Location()
	q, ok := s.Query.(*ast.SelectStmt)
	if !ok {
		return nil, b.unsupported(at, "this query of a view is", "Write a SELECT after AS.")
	}
	if s.WithCheckOption != ast.NO_CHECK_OPTION && !b.rules.Supports(feature.UpdatableViews) {
		return nil, b.unsupported(at, "WITH CHECK OPTION is", "Views cannot be written to.")
	}
	if err := b.checkPlainViewOptions(s.Options); err != nil {
		return nil, err
	}
	r, _, err := b.newDefinition(s.View, catalog.PlainView, false)
	if err == nil {
		err = cmp.Or(b.plainViewOptions(r, s.Options, false), b.viewCheckOption(s, r))
	}
	if err == nil && s.Replace {
		err = b.replacesPlain(r, at)
	}
	if err != nil {
		return nil, err
	}
	b.inPlainView = true
	n, names, err := b.rows(q)
	if err == nil {
		names, err = b.columnAliases(r.Name, names, s.Aliases, at)
	}
	if err == nil {
		n, err = b.storedTypes(n, r)
	}
	if err != nil {
		return nil, err
	}
	for i, f := range n.Schema() {
		if !isStorable(f.Type) {
			return nil, b.pseudoTypeError(names[i], at)
		}
		r.Columns = append(r.Columns, catalog.Column{Name: names[i], Type: f.Type})
	}
	if len(b.params) > 0 {
		return nil, b.errorf(0, stateNoParameter, "parameters are not allowed in a definition")
	}
	if n, err = b.finishPlan(n); err != nil {
		return nil, err
	}
	r.Uses = append(plan.Inputs(n), b.info.Views...) // the relations and enums that it depends on
	if r.Schema != catalog.Temporary && slices.ContainsFunc(r.Uses, catalog.IsTemporary) {
		if r.Schema, r.ID = catalog.Temporary, 0; s.Replace {
			return nil, b.unsupported(at, "replacing a view by one over temporary relations is",
				"Create a temporary view.")
		}
		b.notice("00000", "view \""+r.Name+"\" will be a temporary view", "")
	}
	slices.Sort(r.Uses)
	r.Uses = slices.Compact(r.Uses)
	if b.rules.Supports(feature.StoredBindings) {
		r.Options = b.withBindings(r.Options, b.info.Bindings)
	}
	r.Plan = plan.EncodeAs(r.PlanCodec, n)
	r.PlanHash = sha256.Sum256(r.Plan)
	if err := b.checkDefinition(r, at); err != nil {
		return nil, err
	}
	if r.ID != 0 {
		if err := b.checkReplacePlain(r, at); err != nil {
			return nil, err
		}
	}
	return &statement.CreatePlainView{Relation: r}, nil
}

// replacesPlain makes r the next version of the existing plain view with the same name, if there is
// one.
func (b *binder) replacesPlain(r *catalog.Relation, at int) error {
	old := b.catalog.Named(r.Named())
	if old == nil {
		return nil
	}
	if old.Kind != catalog.PlainView {
		return b.errorf(at, stateWrongObject, "%q is not a view", r.Name)
	}
	r.ID, r.Version, r.Owner, r.Storage = old.ID, old.Version+1, old.Owner, old.Storage
	if !b.rules.Has(legacy.ReplacedViewLosesComments) {
		r.Comments = old.Comments
	}
	return nil
}

// checkReplacePlain checks that r may replace the plain view with the same ID. Plain views over it
// pick up the new query. Without feature.ViewRebuilds, materialized views over it prevent a change,
// since their rows were computed by the old query.
func (b *binder) checkReplacePlain(r *catalog.Relation, at int) error {
	old := b.catalog.ByID(r.ID)
	if err := b.keepsColumns(old, r, at); err != nil {
		return err
	}
	if err := b.checkWholeRows(old, r); err != nil {
		return err
	}
	for i, c := range old.Columns {
		r.Columns[i].Default = c.Default
	}
	if slices.Equal(old.Plan, r.Plan) {
		return nil
	}
	// including pending ones
	users := slices.Concat(b.catalog.Users(r.ID), b.catalog.Next().Users(r.ID))
	for _, d := range append(users, old) {
		readsErrors := b.rules.Supports(feature.ViewRebuilds) &&
			slices.ContainsFunc(b.catalog.Derived(d.ID),
				func(o *catalog.Relation) bool { return slices.Contains(r.Uses, o.ID) })
		if slices.Contains(r.Uses, d.ID) || readsErrors {
			return b.errorf(at, "42P17", "infinite recursion detected in rules for relation %q", r.Name)
		}
		if d.Kind == catalog.View && !b.rules.Supports(feature.ViewRebuilds) {
			e := b.asError(b.needsVersion3(at, "replacing a view that a materialized view reads"))
			e.Detail = b.dependent(d) + " depends on it."
			return e
		}
	}
	return nil
}
