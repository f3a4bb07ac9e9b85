package alter

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/order"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// SelectInto binds SELECT ... INTO as CREATE TABLE AS.
func (b *Binder) SelectInto(s *ast.SelectStmt) (statement.Statement, error) {
	q := *s
	q.IntoClause = nil
	return b.CreateTableAs(&ast.CreateTableAsStmt{Query: &q, Into: s.IntoClause})
}

// CreateTableAs binds CREATE TABLE ... AS. Rows are inserted in the order of the query.
func (b *Binder) CreateTableAs(s *ast.CreateTableAsStmt) (statement.Statement, error) {
	rel := s.Into.Rel
	at := rel.Location()
	q, ok := s.Query.(*ast.SelectStmt)
	switch {
	case !ok:
		return nil, b.Unsupported(at, "CREATE TABLE AS with a statement other than a query is", "")
	case scope.HasItems(s.Into.Options) || s.Into.TableSpaceName != "" || s.Into.AccessMethod != "":
		return nil, b.Unsupported(at, "an option of CREATE TABLE AS is", "")
	}
	r, exists, err := b.NewDefinition(rel, catalog.Table, s.IfNotExists)
	if err != nil || exists {
		return &statement.CreateTableAs{Relation: r, Exists: exists}, err
	}
	if err := b.OnCommit(s.Into.OnCommit, r, at); err != nil {
		return nil, err
	}
	b.ExactModifiers = b.Options.ExactValues
	n, err := b.RootQuery(q)
	if err != nil {
		return nil, err
	}
	if b.Options.ExactValues {
		n = b.withoutComputedModifiers(n)
	}
	n = b.StoredTypes(n, r)
	var names []string
	var types []value.Type
	fields := n.Schema()
	for _, i := range plan.Visible(fields) {
		names, types = append(names, fields[i].Name), append(types, fields[i].Type)
	}
	if names, err = b.ColumnAliases(r.Name, names, s.Into.ColNames, at); err != nil {
		return nil, err
	}
	for i, t := range types {
		if t.Kind == value.Record {
			return nil, b.PseudoTypeError(names[i], at)
		}
		r.Columns = append(r.Columns, catalog.Column{Name: names[i], Type: t})
	}
	r.NumberRows()
	if err := b.CheckDefinition(r, at); err != nil {
		return nil, err
	}
	st := &statement.CreateTableAs{Relation: r}
	switch {
	case s.Into.SkipData:
	case b.Options.RowOrder:
		st.Source, err = b.FinishPlanFor(n, order.Inserted)
	default:
		st.Source, err = b.FinishPlan(n)
	}
	return st, err
}
