package ddl

import (
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/expression"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
)

// CreateIndex binds CREATE INDEX: another order of a table's or a view's rows. CONCURRENTLY says
// nothing: an index never holds its relation up.
func (b *Binder) CreateIndex(s *ast.IndexStmt) (statement.Statement, error) {
	if s.IfNotExists && indexTaken(b.besides(s.Relation), s.Idxname) {
		b.Notice(scope.StateDuplicateTable, "relation \""+s.Idxname+"\" already exists, skipping", "")
		return &statement.CreateIndex{Exists: true}, nil
	}
	r, err := b.Relation(s.Relation)
	if err != nil {
		return nil, err
	}
	at := s.Relation.Location()
	if !r.Indexable() {
		e := b.Errorf(at, scope.StateWrongObject, "cannot create index on relation %q", r.Name)
		e.Hint = "Tables and materialized views have indexes."
		return nil, e
	}
	if err := b.plainIndex(s); err != nil {
		return nil, err
	}
	x := &catalog.Index{Name: s.Idxname, Of: r.ID, SQL: b.Raw.Canonical}
	for _, n := range scope.Items(s.IndexParams) {
		c, err := b.indexColumn(r, n)
		if err != nil {
			return nil, err
		}
		x.Columns = append(x.Columns, c)
	}
	for _, n := range scope.Items(s.IndexIncludingParams) { // which an index has in any case
		if _, err := b.indexColumn(r, n); err != nil {
			return nil, err
		}
	}
	where, err := b.indexCondition(s, r)
	if err != nil {
		return nil, err
	}
	if x.Name == "" {
		x.Name = b.indexName(r, x)
	}
	if err := b.Catalog.CheckNewIndex(x); err != nil {
		return nil, b.At(at, err)
	}
	if s.Unique {
		next, err := b.uniqueIndex(s, r, x, where)
		return &statement.Alter{What: "CREATE INDEX", Relation: next}, err
	}
	x.Where = where
	return &statement.CreateIndex{Index: x}, nil
}

// indexCondition binds what a partial index says of its rows. It cannot fail, since it decides
// about rows that come and go.
func (b *Binder) indexCondition(s *ast.IndexStmt, r *catalog.Relation) ([]byte, error) {
	if parse.IsNil(s.WhereClause) {
		return nil, nil
	}
	e, err := b.Condition(s.WhereClause, &expression.Place{
		Scope: RowScope(r), Clause: "index predicate", NoTime: true,
	})
	if err != nil {
		return nil, err
	}
	if expr.CanFail(expr.Rewrite(e, castConstant)) || expr.Draws(e) {
		return nil, b.Unsupported(s.WhereClause.Location(), "a condition of an index that can fail is",
			"Use comparisons, IN, LIKE and IS NULL.")
	}
	return b.Encoded(e)
}

// castConstant is the value of a constant that is cast, as 0 is to be compared with a numeric.
func castConstant(e expr.Expr) expr.Expr {
	c, ok := e.(*expr.Call)
	if !ok || !strings.HasPrefix(string(c.Fn), "cast") || len(c.Args) != 1 {
		return e
	}
	if _, ok := c.Args[0].(expr.Const); ok {
		if d, err := expr.EvalRow(c, nil, expr.Env{}); err == nil {
			return expr.Const{D: d, T: c.T}
		}
	}
	return e
}

// plainIndex refuses what an index of another kind would be.
func (b *Binder) plainIndex(s *ast.IndexStmt) error {
	at := b.Raw.Offset
	switch {
	case s.Unique && !b.Options.Programs:
		return b.Unsupported(at, "a unique index is", "The primary key of a table is unique.")
	case s.AccessMethod != "" && s.AccessMethod != "btree":
		return b.Unsupported(at, "access method "+strconv.Quote(s.AccessMethod)+" is",
			"Every index is a btree.")
	case !parse.IsNil(s.WhereClause) && !b.Options.Programs:
		return b.Unsupported(at, "a partial index is", "Index a materialized view of those rows.")
	case scope.HasItems(s.IndexIncludingParams) && !b.Options.Programs:
		return b.Unsupported(at, "INCLUDE is", "An index has all columns of its rows.")
	case scope.HasItems(s.Options):
		return b.Unsupported(at, "an option of an index is", "")
	case s.TableSpace != "":
		return b.Unsupported(at, "TABLESPACE is", "")
	}
	return nil
}

// bytewise names the operator classes by which text sorts by its bytes, as it does here in any
// case.
func bytewise(class string) bool {
	return class == "varchar_pattern_ops" || class == "text_pattern_ops" || class == "text_ops" ||
		class == "varchar_ops"
}

// indexColumn resolves a column of an index and its order: NULLs sort as if they were greatest.
func (b *Binder) indexColumn(r *catalog.Relation, n ast.Node) (c catalog.IndexColumn, err error) {
	e, ok := n.(*ast.IndexElem)
	at := n.Location()
	switch {
	case !ok || e.Name == "":
		return c, b.Unsupported(at, "an index on an expression is",
			"Index a column of a materialized view that has the expression.")
	case scope.HasItems(e.Collation):
		return c, b.Unsupported(at, "COLLATE is", "Text sorts by its bytes.")
	case scope.HasItems(e.Opclass) && !(b.Options.Programs && bytewise(scope.LastPart(e.Opclass))):
		return c, b.Unsupported(at, "an operator class is", "")
	}
	c.Column = -1
	for i, col := range r.Columns {
		if col.Name == e.Name && !col.Hidden {
			c.Column = i
		}
	}
	if c.Column < 0 {
		return c, b.Errorf(at, scope.StateNoColumn, "column %q does not exist", e.Name)
	}
	c.Desc = e.Ordering == ast.SORTBY_DESC
	c.NullsFirst = c.Desc
	switch e.NullsOrdering {
	case ast.SORTBY_NULLS_FIRST:
		c.NullsFirst = true
	case ast.SORTBY_NULLS_LAST:
		c.NullsFirst = false
	}
	return c, nil
}

// indexName makes the name of an index that has none as PostgreSQL does: relation, columns, idx,
// and a number if that is taken.
func (b *Binder) indexName(r *catalog.Relation, x *catalog.Index) string {
	var names []string
	for _, c := range x.Columns {
		names = append(names, r.Columns[c.Column].Name)
	}
	columns := cutName(strings.Join(names, "_"), catalog.MaxNameBytes/2)
	for n := 0; ; n++ {
		end := "_" + columns + "_idx"
		if n > 0 {
			end += strconv.Itoa(n)
		}
		name := cutName(r.Name, catalog.MaxNameBytes-len(end)) + end
		if !indexTaken(b.Catalog.Within(r.Schema), name) {
			return name
		}
	}
}

// cutName is the beginning of a name in at most n bytes.
func cutName(name string, n int) string {
	if len(name) <= n {
		return name
	}
	return strings.ToValidUTF8(name[:n], "")
}

// indexTaken reports whether an index could not have a name.
func indexTaken(in *catalog.Catalog, name string) bool {
	return in.Lookup(name) != nil || in.LookupIndex(name) != nil
}

// besides is the catalog of what has its names beside a relation: its schema.
func (b *Binder) besides(n *ast.RangeVar) *catalog.Catalog {
	if in, name, err := b.Place(n); err == nil {
		if r := in.Lookup(name); r != nil {
			return b.Catalog.Within(r.Schema)
		}
	}
	return b.Catalog
}

// dropIndex binds DROP INDEX. Nothing depends on an index.
func (b *Binder) dropIndex(s *ast.DropStmt) (statement.Statement, error) {
	st := &statement.DropIndex{}
	for _, n := range scope.Items(s.Objects) {
		in, name, err := b.droppedName(n, s.MissingOk)
		if err != nil {
			return nil, err
		}
		if in == nil {
			continue
		}
		x, r := in.LookupIndex(name), in.Lookup(name)
		switch {
		case x != nil:
			if err := b.droppedIndex(x, s.Behavior == ast.DropCascade); err != nil {
				return nil, err
			}
			st.Indexes = append(st.Indexes, x.ID)
		case r != nil:
			return nil, b.wrongKind(n.Location(), r, "an index")
		case s.MissingOk:
			b.Notice("00000", "index \""+name+"\" does not exist, skipping", "")
		default:
			return nil, b.Errorf(n.Location(), scope.StateNoObject, "index %q does not exist", name)
		}
	}
	return st, nil
}
