package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/order"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// selectInto binds SELECT ... INTO as CREATE TABLE AS.
func (b *binder) selectInto(s *ast.SelectStmt) (statement.Statement, error) {
	q := *s
	q.IntoClause = nil
	return b.createTableAs(&ast.CreateTableAsStmt{Query: &q, Into: s.IntoClause})
}

// createTableAs binds CREATE TABLE ... AS. Rows are inserted in the order of the query.
func (b *binder) createTableAs(s *ast.CreateTableAsStmt) (statement.Statement, error) {
	rel := s.Into.Rel
	at := rel.Location()
	q, ok := s.Query.(*ast.SelectStmt)
	switch {
	case !ok:
		return nil, b.unsupported(at, "CREATE TABLE AS with a statement other than a query is",
			"Write the query itself after AS.")
	case HasItems(s.Into.Options) || s.Into.TableSpaceName != "" || s.Into.AccessMethod != "":
		return nil, b.unsupported(at, "an option of CREATE TABLE AS is",
			"Use CREATE TABLE with the option, and then INSERT ... SELECT.")
	}
	r, exists, err := b.newDefinition(rel, catalog.Table, s.IfNotExists)
	if err != nil || exists {
		return &statement.CreateTableAs{Relation: r, Exists: exists}, err
	}
	if err := b.onCommit(s.Into.OnCommit, r, at); err != nil {
		return nil, err
	}
	b.exactModifiers = !b.rules.Has(legacy.TableAsKeepsModifiers)
	n, err := b.rootQuery(q)
	if err != nil {
		return nil, err
	}
	if b.exactModifiers {
		n = b.withoutComputedModifiers(n)
	}
	if n, err = b.storedTypes(n, r); err != nil {
		return nil, err
	}
	var names []string
	var types []value.Type
	fields := n.Schema()
	for _, i := range plan.Visible(fields) {
		names, types = append(names, fields[i].Name), append(types, fields[i].Type)
	}
	if names, err = b.columnAliases(r.Name, names, s.Into.ColNames, at); err != nil {
		return nil, err
	}
	for i, t := range types {
		if !isStorable(t) {
			return nil, b.pseudoTypeError(names[i], at)
		}
		r.Columns = append(r.Columns, catalog.Column{Name: names[i], Type: t})
	}
	if !b.rules.Has(legacy.TableAsLosesDomains) {
		b.keepDomains(r, q, n)
	}
	r.NumberRows()
	if err := b.checkDefinition(r, at); err != nil {
		return nil, err
	}
	st := &statement.CreateTableAs{Relation: r}
	switch {
	case s.Into.SkipData:
	case b.rules.Has(legacy.RowsLoseOrder):
		st.Source, err = b.finishPlan(n)
	default:
		st.Source, err = b.finishPlanFor(n, order.Inserted)
	}
	return st, err
}
