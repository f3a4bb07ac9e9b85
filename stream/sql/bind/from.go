package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/parse"
)

// fromWhere binds FROM and WHERE.
func (b *binder) fromWhere(q *ast.SelectStmt) (plan.Node, *scope, error) {
	f := &fromList{space: &space{}}
	sc := &scope{outer: b.outer, space: f.space}
	for _, n := range Items(q.FromClause) {
		next, err := b.fromNode(f, n, sc)
		if err != nil {
			return nil, nil, err
		}
		if sc, err = b.concatScopes(sc, next, n.Location()); err != nil {
			return nil, nil, err
		}
	}
	if !parse.IsNil(q.WhereClause) {
		cond, err := b.bindCondition(q.WhereClause, &exprContext{scope: sc, clause: "WHERE"})
		if err != nil {
			return nil, nil, err
		}
		f.conds = append(f.conds, Conjuncts(cond)...)
	}
	it, err := b.joined(f)
	if err != nil {
		return nil, nil, err
	}
	pos := make([]int, f.space.width)
	for i, c := range it.cols {
		if c >= 0 {
			pos[c] = i
		}
	}
	return it.node, sc.remapped(func(i int) int { return pos[i] }), nil
}

// concatScopes concatenates two scopes, and checks that their table names are distinct.
func (b *binder) concatScopes(l, r *scope, at int) (*scope, error) {
	for _, t := range r.tables {
		if t != "" && l.has(t) && !b.schemasDiffer(l, r, t) {
			return nil, b.errorf(at, stateDuplicateAlias,
				"table name %q specified more than once", t)
		}
	}
	b.Pay(6 * (len(l.cols) + len(r.cols)))
	return concat(l, r), nil
}

// schemasDiffer reports whether all the items with a name in two scopes are relations without an
// alias, and of different schemas. Their columns can then be named as schema.table.column.
func (b *binder) schemasDiffer(l, r *scope, table string) bool {
	if !b.rules.Supports(feature.EqualTableNames) {
		return false
	}
	b.PaySearch(len(l.cols) + len(r.cols))
	schemas := map[string]bool{}
	for _, c := range slices.Concat(l.cols, r.cols) {
		if c.table == table && c.schema != "" && !c.joined {
			schemas[c.schema] = true
		}
	}
	return len(schemas) == l.count(table)+r.count(table)
}

// fromNode binds one FROM item and adds it to f. left is the scope that is visible to a LATERAL
// item.
func (b *binder) fromNode(f *fromList, n ast.Node, left *scope) (*scope, error) {
	switch n := n.(type) {
	case *ast.ParenExpr:
		return b.fromNode(f, n.Expr, left)
	case *ast.RangeVar:
		return b.fromTable(f, n)
	case *ast.RangeSubselect:
		return b.fromSubquery(f, n, left)
	case *ast.RangeFunction:
		if b.callsModel(functionOf(n)) {
			return b.fromModel(f, n)
		}
		if call := functionOf(n); call == nil || !isWindowFunction(LastPart(call.Funcname)) {
			return b.fromSet(f, n, left)
		}
		return b.fromFunction(f, n)
	case *ast.JoinExpr:
		return b.fromJoin(f, n, left)
	default:
		return nil, b.unsupportedNode(n)
	}
}

// isWindowFunction reports whether name is a table function that assigns the rows of a relation to
// time windows.
func isWindowFunction(name string) bool {
	return name == "tumble" || name == "hop" || name == "cumulate" || name == "session"
}

// table binds a reference to a relation or CTE.
func (b *binder) table(n *ast.RangeVar) (node plan.Node, names []string, err error) {
	if n.SchemaName == "" {
		if c := b.findWith(n.RelName); c != nil {
			if err := b.countFrom(1, n.Location()); err != nil {
				return nil, nil, err
			}
			return b.readWith(c, n.Location())
		}
		if node, names = b.transitionTable(n.RelName); node != nil {
			return node, names, b.countFrom(1, n.Location())
		}
	}
	if err := b.countFrom(1, n.Location()); err != nil {
		return nil, nil, err
	}
	if name := b.systemRelation(n); name != "" {
		return b.scanSystem(name, n.Location())
	}
	if table := b.histories[n]; table != nil {
		node, names = versionScan(table, b.catalog.HistoryOf(table))
		return node, names, nil
	}
	if clause := b.systemTime(n); clause != nil {
		return b.tableAsOf(n, clause)
	}
	if node, names = b.formerView(n); node != nil {
		return node, names, nil
	}
	r, err := b.relation(n)
	if err != nil {
		return nil, nil, err
	}
	if r.Kind == catalog.PlainView {
		return b.plainView(r, n.Location())
	}
	if r.Kind == catalog.Numbers && b.inView {
		return nil, nil, b.errorf(n.Location(), stateWrongObject, "%q is a sequence", r.Name)
	}
	if r.Kind == catalog.Numbers {
		node, names = b.sequenceRelation(r)
		return node, names, nil
	}
	node, names = b.scanRelation(r)
	return node, names, nil
}

// scanRelation returns the rows of a relation that has some, and the names of their columns.
func (b *binder) scanRelation(r *catalog.Relation) (node plan.Node, names []string) {
	s := ScanOf(r)
	named := len(s.Columns) - r.OrderColumns() // locateArrival adds the others where it needs them
	s.Columns, s.Fields = s.Columns[:named:named], s.Fields[:named:named]
	for i, field := range s.Fields {
		if names = append(names, field.Name); i < len(r.Columns) && r.Columns[i].Dropped() {
			names[i] = "" // no identifier can match the empty name
		}
	}
	if b.excludesLateRows() {
		node = b.onTime(s)
		if node != plan.Node(s) && r.Kind == catalog.View && !b.rules.Has(legacy.InlinedViewsUntracked) {
			b.info.Views = append(b.info.Views, r.ID) // inlined, so it is not among the inputs
		}
		return node, names
	}
	return s, names
}

// relation looks up a relation by name.
func (b *binder) relation(n *ast.RangeVar) (*catalog.Relation, error) {
	if r := b.recordedRelation(n.SchemaName, n.RelName); r != nil {
		return r, nil
	}
	if b.inStoredFunction() {
		return nil, b.noRelation(n)
	}
	in, name, err := b.resolveName(n)
	if err != nil {
		return nil, err
	}
	r := in.Lookup(name)
	if r == nil && in.LookupIndex(name) != nil {
		e := b.errorf(n.Location(), stateWrongObject, "cannot open relation %q", name)
		e.Detail = "This operation is not supported for indexes."
		return nil, e
	}
	if r == nil {
		return nil, b.noRelation(n)
	}
	b.noteRelation(n.SchemaName, n.RelName, r)
	return r, nil
}

func (b *binder) fromTable(f *fromList, n *ast.RangeVar) (*scope, error) {
	node, names, err := b.table(n)
	if err != nil {
		return nil, err
	}
	sc, err := b.addAliased(f, node, n.RelName, names, n.Alias, n.Location())
	if err == nil && b.rules.Supports(feature.ColumnPrivileges) {
		b.trackItem(sc, n, node)
	}
	if s, ok := node.(*plan.Scan); ok && err == nil && b.rules.Supports(feature.CTID) {
		b.markTable(sc, n, s)
	}
	if s, ok := node.(*plan.Scan); (ok || b.isPlainView(n)) && err == nil && n.Alias == nil {
		for i := range sc.cols {
			sc.cols[i].schema = b.qualifyingSchema(n, s)
		}
	}
	return sc, err
}

// markTable gives the FROM item n the column ctid, if its rows are those of a stored table.
func (b *binder) markTable(sc *scope, n *ast.RangeVar, s *plan.Scan) {
	r := b.catalog.ByID(s.Relation)
	if r != nil && !r.Beside() && len(s.Fields) == len(r.Columns) && len(s.Through) == 0 &&
		len(b.raw.Clauses.Matches) == 0 && (n.SchemaName != "" || b.findWith(n.RelName) == nil) {
		sc.markTable(r)
		for i := range min(len(sc.cols), len(r.Columns)) {
			sc.cols[i].domain = r.Columns[i].Domain
		}
	}
}

// qualifyingSchema returns the schema name that may qualify the columns of the relation n.
func (b *binder) qualifyingSchema(n *ast.RangeVar, s *plan.Scan) string {
	if n.SchemaName != "" {
		return n.SchemaName
	}
	r := b.recordedRelation("", n.RelName)
	if r == nil {
		r = b.catalog.Lookup(n.RelName)
	}
	if r != nil && r.Kind == catalog.PlainView {
		return b.schemaOf(r)
	}
	return b.schemaOf(b.catalog.ByID(s.Relation))
}

// addAliased adds a relation to f under its name or alias, and applies its MATCH_RECOGNIZE clause
// if it has one.
func (b *binder) addAliased(
	f *fromList, n plan.Node, table string, names []string, a *ast.Alias, at int,
) (*scope, error) {
	b.PayPlan(n)
	b.Pay(columnTicks * len(names))
	n = b.keepWindowTimes(n)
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
	if a != nil && !b.rules.Has(legacy.PatternAfterAliasIgnored) && a.Location() != at {
		if m := b.matchAt(a.Location()); m != nil { // the clause follows the alias
			var err error
			if n, names, err = b.matchRecognize(m, n, table, names); err != nil {
				return nil, err
			}
		}
	}
	if slices.Contains(b.markers, table) {
		n, names = addMarker(n, names)
	}
	return f.addItem(n, table, names, at), nil
}

// aliasColumns applies the column list of an alias to the names of n's columns. It skips the hidden
// ones, such as dropped columns and the row number, which can precede visible columns.
func (b *binder) aliasColumns(n plan.Node, names []string, a *ast.Alias, at int) ([]string, error) {
	if b.rules.Has(legacy.AliasCountsHiddenColumns) || !HasItems(a.ColNames) {
		return b.columnAliases(a.AliasName, names, a.ColNames, at)
	}
	var positions []int
	var visible []string
	for i, f := range n.Schema() {
		if !f.Hidden {
			positions, visible = append(positions, i), append(visible, names[i])
		}
	}
	visible, err := b.columnAliases(a.AliasName, visible, a.ColNames, at)
	names = slices.Clone(names)
	for i, name := range visible {
		names[positions[i]] = name
	}
	return names, err
}

// fromSubquery binds a subquery in FROM. With LATERAL, it can refer to the items to its left.
func (b *binder) fromSubquery(
	f *fromList, n *ast.RangeSubselect, left *scope,
) (*scope, error) {
	q, ok := n.Subquery.(*ast.SelectStmt)
	if !ok {
		return nil, b.unsupported(n.Location(), "this kind of FROM item is",
			"Write a SELECT in the parentheses.")
	}
	if err := b.countFrom(1, n.Location()); err != nil {
		return nil, err
	}
	outer := b.outer
	if n.Lateral {
		b.outer = left
	}
	node, names, err := b.rows(q)
	b.outer = outer
	if err != nil {
		return nil, err
	}
	return b.addAliased(f, node, "", names, n.Alias, n.Location())
}
