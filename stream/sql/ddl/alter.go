package ddl

import (
	"weir/stream/catalog"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
)

// AlterView binds ALTER MATERIALIZED VIEW v SUSPEND | RESUME [CASCADE] [FROM RETAINED].
func (b *Binder) AlterView(a *parse.Alter) (statement.Statement, error) {
	r, err := b.relationNamed(a.View)
	if err != nil {
		return nil, err
	}
	if r.Kind != catalog.View {
		return nil, b.Errorf(a.View.At, scope.StateWrongObject, "%q is not a materialized view", r.Name)
	}
	return &statement.AlterView{
		View: r.ID, Name: r.Name, Resume: a.Resume, Cascade: a.Cascade, Retained: a.Retained,
	}, nil
}

// relationNamed looks up a relation whose name was parsed by Weir's own syntax extensions.
func (b *Binder) relationNamed(n parse.Name) (*catalog.Relation, error) {
	if n.Schema != "" && !b.Options.Schemas {
		return nil, b.Errorf(n.At, scope.StateSyntax, "syntax error at or near \".\"")
	}
	return b.Relation(n.Range())
}
