package bind

import (
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// alterView binds ALTER MATERIALIZED VIEW v SUSPEND or RESUME.
func (b *binder) alterView(a *parse.Alter) (statement.Statement, error) {
	r, err := b.relationNamed(a.View)
	if err != nil {
		return nil, err
	}
	if r.Kind != catalog.View {
		return nil, b.errorf(a.View.At, stateWrongObject, "%q is not a materialized view", r.Name)
	}
	return &statement.AlterView{
		View: r.ID, Name: r.Name, Resume: a.Resume, Cascade: a.Cascade,
		Retained: a.Retained, NoBacklog: a.NoBacklog,
	}, nil
}

// relationNamed looks up a relation whose name was parsed by Weir's own syntax extensions.
func (b *binder) relationNamed(n parse.Name) (*catalog.Relation, error) {
	if n.Schema != "" && !b.rules.Supports(feature.Schemas) {
		return nil, b.errorf(n.At, stateSyntax, "syntax error at or near \".\"")
	}
	return b.relation(n.Range())
}
