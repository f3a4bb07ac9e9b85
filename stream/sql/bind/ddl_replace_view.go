package bind

import (
	"bytes"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/statement"
)

// createPlainView binds CREATE VIEW. If it replaces the query of an existing view, it also rebinds
// the materialized views whose plans contain the old query.
func (b *binder) createPlainView(s *ast.ViewStmt) (statement.Statement, error) {
	bound, err := b.definePlainView(s)
	if err != nil {
		return nil, err
	}
	st := bound.(*statement.CreatePlainView)
	if err := b.checkCheckOption(st.Relation); err != nil {
		return nil, err
	}
	old := b.catalog.ByID(st.Relation.ID)
	if err := b.checkInvokerChange(old, st.Relation); err != nil {
		return nil, err
	}
	if old == nil || !b.rules.Supports(feature.ViewRebuilds) ||
		bytes.Equal(old.Plan, st.Relation.Plan) {
		return st, nil
	}
	st.Rebuilt, err = b.rebindViews(&statement.CreateView{Relation: st.Relation}, b.expanders(old))
	return st, err
}

// createView is like createPlainView for CREATE MATERIALIZED VIEW.
func (b *binder) createView(s *ast.CreateTableAsStmt) (statement.Statement, error) {
	bound, err := b.defineView(s)
	if err != nil {
		return nil, err
	}
	st := bound.(*statement.CreateView)
	if b.alone || st.Exists {
		return st, nil
	}
	if err := b.adaptReaders(st); err != nil {
		return nil, err
	}
	if !st.Replaces || b.rules.Has(legacy.InlinedViewsUntracked) ||
		bytes.Equal(b.catalog.ByID(st.Relation.ID).Plan, st.Relation.Plan) {
		return st, nil
	}
	st.Rebuilt, err = b.rebindViews(st, b.expanders(st.Relation))
	if st.Cutover != nil && len(st.Rebuilt) > 0 { // they would apply the new query to all periods
		e := b.errorf(0, stateDependents, "cannot change view %q from a window or height on, "+
			"because %s evaluates its query", st.Relation.Name, b.dependent(st.Rebuilt[0].Relation))
		e.Hint = "Replace that by a view that reads the streams itself, and change both."
		return nil, e
	}
	return st, err
}

// rebindViews returns the statements that replace those views whose plans st changes.
func (b *binder) rebindViews(st *statement.CreateView, views []*catalog.Relation) (
	out []*statement.CreateView, _ error,
) {
	b.Pay(b.catalog.Len())
	next := b.catalog.Next().Clone()
	if err := b.replaceWithAdapted(next, st, st.Retained); err != nil {
		return nil, err
	}
	for _, view := range views {
		view = next.ByID(view.ID)
		now, err := b.rebindView(next, view)
		if lostColumnOf(err) != "" && st.Replaces {
			continue // see CheckReaders
		}
		if err != nil {
			e := *b.asError(err)
			e.Position, e.Detail = 0, "The statement would rebuild "+b.dependent(view)+"."
			return nil, &e
		}
		if !bytes.Equal(now.Relation.Plan, b.latestPlan(view)) {
			if err := b.replaceWithAdapted(next, now, st.Retained); err != nil {
				return nil, err
			}
			out = append(out, now)
		}
	}
	return out, nil
}

// latestPlan returns the plan of a materialized view without the queries of earlier periods.
func (b *binder) latestPlan(view *catalog.Relation) []byte {
	if view.Options.Get(catalog.OptionCutover) == "" {
		return view.Plan
	}
	latest, _ := plan.LatestQuery(b.decode(view.Plan))
	return plan.EncodeAs(view.PlanCodec, latest)
}

// replaceAcyclic replaces a definition in cat, unless that would close a cycle.
func (b *binder) replaceAcyclic(cat *catalog.Catalog, def *catalog.Relation) error {
	if cat.DependsOnItself(def) {
		return b.errorf(0, "42P17", "infinite recursion detected in rules for relation %q", def.Name)
	}
	cat.Replace(def)
	return nil
}

// expanders returns the materialized views whose plans may contain the query of a view, in
// dependency order. Every view expands plain views, and one that excludes late rows also inlines
// the materialized views that include them. Of a view that is being replaced it considers the new
// definition.
func (b *binder) expanders(view *catalog.Relation) (out []*catalog.Relation) {
	expanded := map[uint32]bool{view.ID: view.Kind == catalog.PlainView}
	inlined := map[uint32]bool{} // views that bring the query into a plan if they are inlined
	late := map[uint32]bool{}    // relations that include late rows
	anyOf := func(ids []uint32, set map[uint32]bool) bool {
		return slices.ContainsFunc(ids, func(id uint32) bool { return set[id] })
	}
	all, _ := b.catalog.Next().InOrder()
	b.Pay(len(all))
	for _, r := range all {
		late[r.ID] = r.ShowsLate || anyOf(r.Inputs, late)
		expands, inlines := anyOf(r.Uses, expanded), anyOf(r.Uses, inlined)
		switch {
		case r.ID == view.ID:
			inlined[r.ID] = late[r.ID]
		case r.Kind == catalog.PlainView:
			expanded[r.ID], inlined[r.ID] = expands, inlines
		case r.Kind == catalog.View:
			inlined[r.ID] = late[r.ID] && (expands || anyOf(r.Inputs, inlined))
			if expands || inlines && !late[r.ID] {
				out = append(out, r)
			}
		}
	}
	return out
}

// rebindView returns the statement that replaces a materialized view by its own text, bound against
// cat.
func (b *binder) rebindView(cat *catalog.Catalog, old *catalog.Relation) (
	*statement.CreateView, error,
) {
	return b.rebindViewAlone(cat, old, false)
}

// rebindViewAlone implements rebindView. If alone is set, it ignores the views above.
func (b *binder) rebindViewAlone(cat *catalog.Catalog, old *catalog.Relation, alone bool) (
	*statement.CreateView, error,
) {
	bindings, recorded := old.Options.Bindings()
	if !recorded {
		return nil, b.unsupported(0, "rebuilding a materialized view from before protocol version 3 is",
			"Define it again with CREATE OR REPLACE MATERIALIZED VIEW first.")
	}
	bound, err := b.rebindDefinition(cat, old.SQL, old.Options, func(sub *binder) (
		statement.Statement, error,
	) {
		s := sub.raw.Tree.(*ast.CreateTableAsStmt)
		sub.raw.Clauses.OrReplace, s.IfNotExists = true, false
		s.Into.Rel = &ast.RangeVar{SchemaName: cat.SchemaName(old.Schema), RelName: old.Name}
		s.Into.ColNames = ast.NewNodeList()
		for _, i := range old.ShownColumns() {
			s.Into.ColNames.Append(ast.NewString(old.Columns[i].Name))
		}
		for i := range min(len(sub.raw.Clauses.Key), len(old.Key)) { // columns may have been renamed
			sub.raw.Clauses.Key[i].Name = old.Columns[old.Key[i]].Name
		}
		if old.Options.Get(catalog.OptionCutover) != "" {
			_, column := plan.LatestQuery(b.decode(old.Plan))
			sub.raw.Clauses.Cutover.Column.Name = old.Columns[column].Name
		}
		sub.alone = alone
		return sub.ignoringStorage()
	})
	if err != nil {
		return nil, err
	}
	st := bound.(*statement.CreateView)
	r := st.Relation
	if b.rules.Supports(feature.ReshapedViews) {
		if err := b.checkNoLostColumn(st.Plan); err != nil {
			return nil, err
		}
	}
	r.SQL, r.Comments, st.Retained = old.SQL, old.Comments, false
	// ALTER may have changed these options since the text was written.
	r.Options, r.StateEntries = r.Options.WithBindings(bindings), old.StateEntries
	for _, name := range []string{catalog.OptionOnError, catalog.OptionBacklogRetention} {
		r.Options = r.Options.With(name, old.Options.Get(name))
	}
	return st, nil
}
