package from

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/expression"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/sql/unnest"
)

// Sources binds the subqueries and CTE references in FROM. Package query implements it.
type Sources interface {
	// Rows binds a subquery and returns its plan and column names.
	Rows(q *ast.SelectStmt) (plan.Node, []string, error)
	// ReadWith binds a reference to a CTE.
	ReadWith(c *scope.WithQuery, at int) (plan.Node, []string, error)
}

// FromWhere binds FROM and WHERE.
func (b *Binder) FromWhere(q *ast.SelectStmt) (plan.Node, *scope.Scope, error) {
	f := &unnest.FromList{Space: &scope.Space{}}
	sc := &scope.Scope{Outer: b.Outer, Space: f.Space}
	for _, n := range scope.Items(q.FromClause) {
		next, err := b.FromNode(f, n, sc)
		if err != nil {
			return nil, nil, err
		}
		if sc, err = b.ConcatScopes(sc, next, n.Location()); err != nil {
			return nil, nil, err
		}
	}
	if !parse.IsNil(q.WhereClause) {
		cond, err := b.Condition(q.WhereClause, &expression.Context{Scope: sc, Clause: "WHERE"})
		if err != nil {
			return nil, nil, err
		}
		f.Conds = append(f.Conds, scope.Conjuncts(cond)...)
	}
	it, err := b.Joined(f)
	if err != nil {
		return nil, nil, err
	}
	pos := make([]int, f.Space.Width)
	for i, c := range it.Cols {
		if c >= 0 {
			pos[c] = i
		}
	}
	return it.Node, sc.Remapped(func(i int) int { return pos[i] }), nil
}

// ConcatScopes concatenates two scopes, and checks that their table names are distinct.
func (b *Binder) ConcatScopes(l, r *scope.Scope, at int) (*scope.Scope, error) {
	for _, t := range r.Tables {
		if t != "" && l.Has(t) {
			return nil, b.Errorf(at, scope.StateDuplicateAlias,
				"table name %q specified more than once", t)
		}
	}
	b.Pay(6 * (len(l.Cols) + len(r.Cols)))
	return scope.Concat(l, r), nil
}

// FromNode binds one FROM item and adds it to f. left is the scope that is visible to a LATERAL
// item.
func (b *Binder) FromNode(f *unnest.FromList, n ast.Node, left *scope.Scope) (*scope.Scope, error) {
	switch n := n.(type) {
	case *ast.ParenExpr:
		return b.FromNode(f, n.Expr, left)
	case *ast.RangeVar:
		return b.fromTable(f, n)
	case *ast.RangeSubselect:
		return b.fromSubquery(f, n, left)
	case *ast.RangeFunction:
		if b.callsModel(functionOf(n)) {
			return b.fromModel(f, n)
		}
		if call := functionOf(n); call == nil || !isWindowFunction(scope.LastPart(call.Funcname)) {
			return b.fromSet(f, n, left)
		}
		return b.fromFunction(f, n)
	case *ast.JoinExpr:
		return b.fromJoin(f, n, left)
	default:
		return nil, b.Unsupported(n.Location(), "this kind of FROM item is", "")
	}
}

// isWindowFunction reports whether name is a table function that assigns the rows of a relation to
// time windows.
func isWindowFunction(name string) bool {
	return name == "tumble" || name == "hop" || name == "cumulate" || name == "session"
}

// table binds a reference to a relation or CTE.
func (b *Binder) table(n *ast.RangeVar) (node plan.Node, names []string, err error) {
	if n.SchemaName == "" {
		if c := b.FindWith(n.RelName); c != nil {
			if err := b.CountFrom(1, n.Location()); err != nil {
				return nil, nil, err
			}
			return b.Sources.ReadWith(c, n.Location())
		}
	}
	if err := b.CountFrom(1, n.Location()); err != nil {
		return nil, nil, err
	}
	if table := b.Histories[n]; table != nil {
		node, names = versionScan(table, b.Catalog.HistoryOf(table))
		return node, names, nil
	}
	if clause := b.systemTime(n); clause != nil {
		return b.tableAsOf(n, clause)
	}
	r, err := b.Relation(n)
	if err != nil {
		return nil, nil, err
	}
	if r.Kind == catalog.PlainView {
		return b.plainView(r, n.Location())
	}
	if r.Kind == catalog.Numbers && b.InView {
		return nil, nil, b.Errorf(n.Location(), scope.StateWrongObject, "%q is a sequence", r.Name)
	}
	if r.Kind == catalog.Numbers {
		node, names = b.sequence(r)
		return node, names, nil
	}
	s := scope.ScanOf(r)
	for i, field := range s.Fields {
		if names = append(names, field.Name); i < len(r.Columns) && r.Columns[i].Dropped() {
			names[i] = "" // no identifier can match the empty name
		}
	}
	if b.excludesLateRows() {
		node = b.onTime(s)
		if node != plan.Node(s) && r.Kind == catalog.View && b.Options.CompleteViews {
			b.Views = append(b.Views, r.ID) // inlined, so it is not among the inputs
		}
		return node, names, nil
	}
	return s, names, nil
}

// Relation looks up a relation by name.
func (b *Binder) Relation(n *ast.RangeVar) (*catalog.Relation, error) {
	if r := b.RecordedRelation(n.SchemaName, n.RelName); r != nil {
		return r, nil
	}
	if b.InStoredFunction() {
		return nil, b.NoRelation(n)
	}
	in, name, err := b.ResolveName(n)
	if err != nil {
		return nil, err
	}
	r := in.Lookup(name)
	if r == nil && in.LookupIndex(name) != nil {
		e := b.Errorf(n.Location(), scope.StateWrongObject, "cannot open relation %q", name)
		e.Detail = "This operation is not supported for indexes."
		return nil, e
	}
	if r == nil {
		return nil, b.NoRelation(n)
	}
	b.NoteRelation(n.SchemaName, n.RelName, r)
	return r, nil
}

func (b *Binder) fromTable(f *unnest.FromList, n *ast.RangeVar) (*scope.Scope, error) {
	node, names, err := b.table(n)
	if err != nil {
		return nil, err
	}
	sc, err := b.addAliased(f, node, n.RelName, names, n.Alias, n.Location())
	if s, ok := node.(*plan.Scan); ok && err == nil && b.Options.MoreDML {
		b.markTable(sc, n, s)
	}
	if s, ok := node.(*plan.Scan); (ok || b.isPlainView(n)) && err == nil && n.Alias == nil {
		for i := range sc.Cols {
			sc.Cols[i].Schema = b.schemaOf(n, s)
		}
	}
	return sc, err
}

// markTable gives the FROM item n the column ctid, if its rows are those of a stored table.
func (b *Binder) markTable(sc *scope.Scope, n *ast.RangeVar, s *plan.Scan) {
	r := b.Catalog.ByID(s.Relation)
	if r != nil && !r.Beside() && len(s.Fields) == len(r.Columns) && len(s.Through) == 0 &&
		len(b.Raw.Clauses.Matches) == 0 && (n.SchemaName != "" || b.FindWith(n.RelName) == nil) {
		sc.MarkTable(r)
	}
}

// schemaOf returns the schema name that may qualify the columns of the relation n.
func (b *Binder) schemaOf(n *ast.RangeVar, s *plan.Scan) string {
	if n.SchemaName != "" {
		return n.SchemaName
	}
	r := b.RecordedRelation("", n.RelName)
	if r == nil {
		r = b.Catalog.Lookup(n.RelName)
	}
	if r != nil && r.Kind == catalog.PlainView {
		return b.SchemaOf(r)
	}
	return b.SchemaOf(b.Catalog.ByID(s.Relation))
}

// addAliased adds a relation to f under its name or alias, and applies its MATCH_RECOGNIZE clause
// if it has one.
func (b *Binder) addAliased(
	f *unnest.FromList, n plan.Node, table string, names []string, a *ast.Alias, at int,
) (*scope.Scope, error) {
	b.PayPlan(n)
	b.Pay(scope.ColumnTicks * len(names))
	if m := b.matchAt(at); m != nil {
		var err error
		if n, names, err = b.matchRecognize(m, n, table, names); err != nil {
			return nil, err
		}
	}
	if a != nil {
		table = a.AliasName
		var err error
		if names, err = b.aliasColumns(n, names, a, at); err != nil {
			return nil, err
		}
	}
	if a != nil && b.Options.StrictStatements && a.Location() != at {
		if m := b.matchAt(a.Location()); m != nil { // the clause follows the alias
			var err error
			if n, names, err = b.matchRecognize(m, n, table, names); err != nil {
				return nil, err
			}
		}
	}
	if slices.Contains(b.Markers, table) {
		n, names = scope.AddMarker(n, names)
	}
	return f.AddItem(n, table, names, at), nil
}

// aliasColumns applies the column list of an alias to the names of n's columns. It skips the hidden
// ones, such as dropped columns and the row number, which can precede visible columns.
func (b *Binder) aliasColumns(n plan.Node, names []string, a *ast.Alias, at int) ([]string, error) {
	if !b.Options.ExactValues || !scope.HasItems(a.ColNames) {
		return b.ColumnAliases(a.AliasName, names, a.ColNames, at)
	}
	var positions []int
	var visible []string
	for i, f := range n.Schema() {
		if !f.Hidden {
			positions, visible = append(positions, i), append(visible, names[i])
		}
	}
	visible, err := b.ColumnAliases(a.AliasName, visible, a.ColNames, at)
	names = slices.Clone(names)
	for i, name := range visible {
		names[positions[i]] = name
	}
	return names, err
}

// fromSubquery binds a subquery in FROM. With LATERAL, it can refer to the items to its left.
func (b *Binder) fromSubquery(
	f *unnest.FromList, n *ast.RangeSubselect, left *scope.Scope,
) (*scope.Scope, error) {
	q, ok := n.Subquery.(*ast.SelectStmt)
	if !ok {
		return nil, b.Unsupported(n.Location(), "this kind of FROM item is", "")
	}
	if err := b.CountFrom(1, n.Location()); err != nil {
		return nil, err
	}
	outer := b.Outer
	if n.Lateral {
		b.Outer = left
	}
	node, names, err := b.Sources.Rows(q)
	b.Outer = outer
	if err != nil {
		return nil, err
	}
	return b.addAliased(f, node, "", names, n.Alias, n.Location())
}
