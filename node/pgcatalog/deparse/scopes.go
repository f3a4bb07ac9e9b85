package deparse

import (
	"cmp"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/parse"
)

// source is a relation in FROM.
type source struct {
	schema, name string // as written
	first, last  int    // its token range, or -1 if not found
	alias        *ast.Alias
	windowed     bool // the argument of a table function, such as TUMBLE
	scope        *scope

	binding *catalog.Binding  // nil if it is unknown what the name referred to
	def     *catalog.Relation // the current definition
	// reordered is set if def is a view whose columns are no longer in the order of the binding.
	reordered bool
}

// scope is the name scope of one SELECT.
type scope struct {
	outer   *scope
	ctes    []string
	sources []*source
	others  bool // FROM has items other than relations, or merges columns
}

// reference is a column reference.
type reference struct {
	parts       []string // the last may be "*"
	first, last int      // its token range, or -1 if not found
	scope       *scope
	target      bool // a select list entry without an alias
}

// names holds the relations and column references of a query.
type names struct {
	*text
	sources    []*source
	references []reference
	ctes       []string // the WITH queries of all scopes
}

func (l *scope) hasCTE(name string) bool {
	return l != nil && (slices.Contains(l.ctes, name) || l.outer.hasCTE(name))
}

// query collects the names in a SELECT and its subqueries.
func (n *names) query(q *ast.SelectStmt, outer *scope) {
	l := &scope{outer: outer}
	if q.WithClause != nil {
		n.with(q.WithClause, l)
	}
	seen := map[ast.Node]bool{}
	for _, item := range items(q.FromClause) {
		n.fromItem(item, l, seen)
	}
	targets := map[ast.Node]bool{}
	for _, item := range items(q.TargetList) {
		if t, ok := item.(*ast.ResTarget); ok && t.Name == "" {
			targets[t.Val] = true
		}
	}
	parse.Visit(q, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.WithClause:
			return false
		case *ast.SelectStmt:
			if node != q {
				n.query(node, l)
			}
			return node == q
		case *ast.ColumnRef:
			if r := (reference{parts: partsOf(node), scope: l, target: targets[node]}); !seen[node] {
				r.first, r.last = n.locate(node.Location(), r.parts[len(r.parts)-1])
				n.references = append(n.references, r)
			}
		}
		return true
	})
}

// with collects the names in a WITH clause. Each query sees the preceding ones, or all of them if
// the clause is recursive.
func (n *names) with(w *ast.WithClause, l *scope) {
	var list []*ast.CommonTableExpr
	for _, item := range items(w.Ctes) {
		if c, ok := item.(*ast.CommonTableExpr); ok {
			list, l.ctes = append(list, c), append(l.ctes, c.Ctename)
		}
	}
	n.ctes = append(n.ctes, l.ctes...)
	for i, c := range list {
		visible := &scope{outer: l.outer, ctes: l.ctes[:i]}
		if w.Recursive {
			visible.ctes = l.ctes
		}
		if q, ok := c.Ctequery.(*ast.SelectStmt); ok {
			n.query(q, visible)
		}
	}
}

// fromItem collects the relations of a FROM item. It adds to seen the nodes that parse as column
// references but name relations.
func (n *names) fromItem(item ast.Node, l *scope, seen map[ast.Node]bool) {
	switch item := item.(type) {
	case *ast.ParenExpr:
		n.fromItem(item.Expr, l, seen)
	case *ast.RangeVar:
		n.source(&source{schema: item.SchemaName, name: item.RelName, alias: item.Alias}, item, l)
	case *ast.JoinExpr:
		n.fromItem(item.Larg, l, seen)
		n.fromItem(item.Rarg, l, seen)
		l.others = l.others || item.IsNatural || len(items(item.UsingClause)) > 0 || item.Alias != nil
	case *ast.RangeFunction:
		l.others = true
		if ref := windowedRelation(item); ref != nil {
			parts := append([]string{""}, partsOf(ref)...)
			seen[ref] = true
			n.source(&source{
				schema: parts[len(parts)-2], name: parts[len(parts)-1], alias: item.Alias, windowed: true,
			}, ref, l)
		}
	default:
		l.others = true
	}
}

func (n *names) source(s *source, node ast.Node, l *scope) {
	if s.schema == "" && l.hasCTE(s.name) {
		l.others = true
		return
	}
	s.scope = l
	s.first, s.last = n.locate(node.Location(), s.name)
	l.sources, n.sources = append(l.sources, s), append(n.sources, s)
}

// relationFunctions are the table functions that take a relation.
var relationFunctions = []string{
	"tumble", "hop", "cumulate", "session", "ml_predict", "ml_evaluate",
}

// windowedRelation returns the input of one of the relationFunctions if it is a name.
func windowedRelation(item *ast.RangeFunction) (ref *ast.ColumnRef) {
	found := false
	parse.Visit(item.Functions, func(node ast.Node) bool {
		call, ok := node.(*ast.FuncCall)
		if ok && !found {
			found = true
			name, args := items(call.Funcname), items(call.Args)
			if s, ok := name[len(name)-1].(*ast.String); ok && len(args) > 0 &&
				slices.Contains(relationFunctions, s.SVal) {
				ref, _ = args[0].(*ast.ColumnRef)
				for _, arg := range args {
					if named, ok := arg.(*ast.NamedArgExpr); ok && named.Name == "input" {
						ref, _ = named.Arg.(*ast.ColumnRef)
					}
				}
			}
		}
		return !found
	})
	return ref
}

func items(list *ast.NodeList) []ast.Node {
	if list == nil {
		return nil
	}
	return list.Items
}

func partsOf(ref *ast.ColumnRef) (parts []string) {
	for _, f := range items(ref.Fields) {
		if s, ok := f.(*ast.String); ok {
			parts = append(parts, s.SVal)
		} else {
			parts = append(parts, "*")
		}
	}
	return parts
}

// qualifier returns the name that qualifies the source's columns in the original text.
func (s *source) qualifier() string {
	if s.alias != nil {
		return s.alias.AliasName
	}
	return s.name
}

// column returns the name that column i had in the query and its current name. Either is "" if the
// column did not exist at that time.
func (s *source) column(i int) (then, now string) {
	if s.alias != nil && i < len(items(s.alias.ColNames)) {
		if name, ok := s.alias.ColNames.Items[i].(*ast.String); ok {
			return name.SVal, name.SVal
		}
	}
	return s.baseColumn(i)
}

// baseColumn is like column, but ignores the column list of an alias.
func (s *source) baseColumn(i int) (then, now string) {
	if i < len(s.binding.Columns) {
		then = s.binding.Columns[i]
	}
	if c := &s.def.Columns[i]; !c.Dropped() {
		now = c.Name
	}
	return then, now
}

// renamed returns the current name of the column that was called name. It returns false if the
// source had no such column.
func (s *source) renamed(name string) (string, bool) {
	for i := range s.columnCount() {
		if then, now := s.column(i); then == name {
			return now, true
		}
	}
	return name, false
}

// nameIsNew reports whether name now belongs to a column that did not have it originally.
func (s *source) nameIsNew(name string) bool {
	for i := range s.columnCount() {
		if then, now := s.column(i); now == name && then != name {
			return true
		}
	}
	return false
}

// changed reports whether columns were added, renamed or dropped.
func (s *source) changed() bool {
	for i := range s.columnCount() {
		if then, now := s.baseColumn(i); then != now {
			return true
		}
	}
	return s.reordered
}

func (s *source) columnCount() int {
	if s.def == nil {
		return 0
	}
	return len(s.def.Columns)
}

// resolve returns the source that a reference refers to, or nil if it refers to something else or
// cannot be resolved.
func (r *reference) resolve() *source {
	if n := len(r.parts); n > 2 {
		return cmp.Or(r.scope.find(r.parts[n-2], r.parts[n-3]), r.scope.find(r.parts[n-2], ""))
	} else if n == 2 {
		return r.scope.find(r.parts[0])
	}
	for l := r.scope; l != nil; l = l.outer {
		for _, s := range l.sources {
			if hasColumn(s, r.parts[0]) {
				return s
			}
		}
		if l.others {
			break
		}
	}
	return nil
}

// find returns the innermost source with a qualifier, or nil. With a schema, which may be "", it
// must have been written with that, and without an alias.
func (l *scope) find(qualifier string, schema ...string) *source {
	for ; l != nil; l = l.outer {
		for _, s := range l.sources {
			if s.qualifier() == qualifier && (schema == nil || s.alias == nil && s.schema == schema[0]) {
				return s
			}
		}
	}
	return nil
}
