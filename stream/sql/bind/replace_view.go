package bind

import (
	"bytes"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/statement"
)

// createPlainView binds CREATE VIEW. If it replaces the query of an existing view, it also rebinds
// the materialized views whose plans contain the old query.
func (b *Binder) createPlainView(s *ast.ViewStmt) (statement.Statement, error) {
	bound, err := b.CreatePlainView(s)
	if err != nil {
		return nil, err
	}
	st := bound.(*statement.CreatePlainView)
	old := b.Catalog.ByID(st.Relation.ID)
	if old == nil || !b.Options.MoreDDL || bytes.Equal(old.Plan, st.Relation.Plan) {
		return st, nil
	}
	b.Pay(b.Catalog.Len())
	next := b.Catalog.Next().Clone()
	next.Replace(st.Relation)
	for _, view := range b.expanders(old) {
		now, err := b.rebindView(next, view)
		if err != nil {
			e := *b.AsError(err)
			e.Position, e.Detail = 0, "The statement would rebuild "+b.Dependent(view)+"."
			return nil, &e
		}
		if !bytes.Equal(now.Relation.Plan, view.Plan) {
			next.Replace(now.Relation)
			st.Rebuilt = append(st.Rebuilt, now)
		}
	}
	return st, nil
}

// expanders returns the materialized views that read a plain view, directly or through other plain
// views, in dependency order. Of a view that is being replaced it considers the new definition.
func (b *Binder) expanders(plain *catalog.Relation) (out []*catalog.Relation) {
	expanded := map[uint32]bool{plain.ID: true}
	all, _ := b.Catalog.Next().InOrder()
	b.Pay(len(all))
	for _, r := range all {
		switch {
		case !slices.ContainsFunc(r.Uses, func(id uint32) bool { return expanded[id] }):
		case r.Kind == catalog.PlainView:
			expanded[r.ID] = true
		case r.Kind == catalog.View:
			out = append(out, r)
		}
	}
	return out
}

// rebindView returns the statement that replaces a materialized view by its own text, bound against
// cat.
func (b *Binder) rebindView(cat *catalog.Catalog, old *catalog.Relation) (
	*statement.CreateView, error,
) {
	bindings, recorded := old.Options.Bindings()
	if !recorded {
		return nil, b.Unsupported(0, "rebuilding a materialized view from before protocol version 3 is",
			"Define it again with CREATE OR REPLACE MATERIALIZED VIEW first.")
	}
	bound, err := b.rebind(cat, old.SQL, old.Options, func(sub *Binder) (statement.Statement, error) {
		s := sub.Raw.Tree.(*ast.CreateTableAsStmt)
		sub.Raw.Clauses.OrReplace, s.IfNotExists = true, false
		s.Into.Rel = &ast.RangeVar{SchemaName: cat.SchemaName(old.Schema), RelName: old.Name}
		s.Into.ColNames = ast.NewNodeList()
		for _, i := range old.ShownColumns() {
			s.Into.ColNames.Append(ast.NewString(old.Columns[i].Name))
		}
		for i := range min(len(sub.Raw.Clauses.Key), len(old.Key)) { // columns may have been renamed
			sub.Raw.Clauses.Key[i].Name = old.Columns[old.Key[i]].Name
		}
		return sub.ignoringStorage()
	})
	if err != nil {
		return nil, err
	}
	st := bound.(*statement.CreateView)
	r := st.Relation
	r.SQL, r.Comments, st.Retained = old.SQL, old.Comments, false
	r.Options = r.Options.WithBindings(bindings).
		With(catalog.OptionOnError, old.Options.Get(catalog.OptionOnError))
	return st, nil
}
