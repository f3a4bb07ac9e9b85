package bind

import (
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// createIndex binds CREATE INDEX on a table or materialized view. CONCURRENTLY is ignored, since
// building an index never blocks its relation.
func (b *binder) createIndex(s *ast.IndexStmt) (statement.Statement, error) {
	if s.IfNotExists && indexTaken(b.schemaCatalog(s.Relation), s.Idxname) {
		b.notice(stateDuplicateTable, "relation \""+s.Idxname+"\" already exists, skipping", "")
		return &statement.CreateIndex{Exists: true}, nil
	}
	r, err := b.relation(s.Relation)
	if err != nil {
		return nil, err
	}
	at := s.Relation.Location()
	if !r.Indexable() {
		e := b.errorf(at, stateWrongObject, "cannot create index on relation %q", r.Name)
		e.Hint = "Only tables and materialized views can be indexed."
		return nil, e
	}
	if err := b.checkIndexKind(s); err != nil {
		return nil, err
	}
	x := &catalog.Index{Name: s.Idxname, Of: r.ID, SQL: b.raw.Canonical}
	for _, n := range Items(s.IndexParams) {
		c, err := b.indexColumn(r, n)
		if err != nil {
			return nil, err
		}
		x.Columns = append(x.Columns, c)
	}
	for _, n := range Items(s.IndexIncludingParams) { // every index includes all columns anyway
		if e, ok := n.(*ast.IndexElem); ok && e.Name == "" {
			return nil, b.unsupported(n.Location(), "an expression in INCLUDE is",
				"Leave it out: every index includes all columns.")
		}
		if _, err := b.indexColumn(r, n); err != nil {
			return nil, err
		}
	}
	where, err := b.indexCondition(s.WhereClause, r)
	if err != nil {
		return nil, err
	}
	if x.Name == "" {
		x.Name = b.indexName(r, x)
	}
	if err := b.catalog.CheckNewIndex(x); err != nil {
		return nil, b.positioned(at, err)
	}
	if s.Unique && r.Kind == catalog.View && b.rules.Supports(feature.UniqueViewIndexes) {
		if x.CoversKey = true; !coversKey(x, r) {
			return nil, b.uncoveredKey(at, r)
		}
	} else if s.Unique || catalog.HasExpression(x.Columns) {
		next, err := b.uniqueIndex(s, r, x, where)
		return &statement.Alter{What: "CREATE INDEX", Relation: next}, err
	}
	x.Where = where
	return &statement.CreateIndex{Index: x}, nil
}

// indexCondition binds the predicate of a partial index. The predicate must be unable to fail,
// since it is evaluated whenever a row is inserted or deleted.
func (b *binder) indexCondition(where ast.Node, r *catalog.Relation) ([]byte, error) {
	if parse.IsNil(where) {
		return nil, nil
	}
	e, err := b.bindCondition(where, &exprContext{
		scope: b.rowScope(r), clause: "index predicate", noTime: true,
	})
	if err != nil {
		return nil, err
	}
	rest := expr.Rewrite(e, castConstant)
	if !b.rules.Has(legacy.PredicateRejectsWidening) {
		rest = expr.Rewrite(rest, withoutWidening)
	}
	if expr.CanFail(rest) || expr.Draws(e) {
		return nil, b.unsupported(where.Location(), "an index predicate that can fail is",
			"Use comparisons, IN, LIKE and IS NULL.")
	}
	return b.encodeExpr(e)
}

// withoutWidening removes a cast to a wider integer, such as that of a smallint which is compared
// with 0.
func withoutWidening(e expr.Expr) expr.Expr {
	c, ok := e.(*expr.Call)
	if ok && (c.Fn == fn.CastID(value.Int2, value.Int4) || c.Fn == fn.CastID(value.Int2, value.Int8) ||
		c.Fn == fn.CastID(value.Int4, value.Int8)) {
		return c.Args[0]
	}
	return e
}

// castConstant folds a cast of a constant, such as that of 0 in a comparison with a numeric.
func castConstant(e expr.Expr) expr.Expr {
	c, ok := e.(*expr.Call)
	if !ok || !strings.HasPrefix(fn.Original(string(c.Fn)), "cast") || len(c.Args) != 1 {
		return e
	}
	if _, ok := c.Args[0].(expr.Const); ok {
		if d, err := expr.EvalRow(c, nil, fn.Env{}); err == nil {
			return expr.Const{D: d, T: c.T}
		}
	}
	return e
}

// checkIndexKind rejects the kinds and options of indexes that are not supported.
func (b *binder) checkIndexKind(s *ast.IndexStmt) error {
	at := b.raw.Offset
	switch {
	case s.Unique && !b.rules.Supports(feature.Constraints):
		return b.unsupported(at, "a unique index is", "The primary key of a table is unique.")
	case s.AccessMethod != "" && s.AccessMethod != "btree":
		return b.unsupported(at, "access method "+txt.Quote(s.AccessMethod)+" is",
			"Every index is a btree, also of an expression. To search arrays, jsonb or words, index a "+
				"materialized view of their elements.")
	case !parse.IsNil(s.WhereClause) && !b.rules.Supports(feature.IndexClauses):
		return b.unsupported(at, "a partial index is", "Index a materialized view of those rows.")
	case HasItems(s.IndexIncludingParams) && !b.rules.Supports(feature.IndexClauses):
		return b.unsupported(at, "INCLUDE is", "Every index already includes all columns.")
	case HasItems(s.Options):
		return b.unsupported(at, "an option of an index is", hintStorage)
	case s.TableSpace != "":
		return b.unsupported(at, "TABLESPACE is", hintStorage)
	}
	return nil
}

// bytewise reports whether an operator class sorts text by its bytes, which is what every index
// does.
func bytewise(class string) bool {
	return class == "varchar_pattern_ops" || class == "text_pattern_ops" || class == "text_ops" ||
		class == "varchar_ops"
}

// indexColumn resolves a column of an index and its sort order. By default, NULLs sort as the
// greatest values.
func (b *binder) indexColumn(r *catalog.Relation, n ast.Node) (c catalog.IndexColumn, err error) {
	e, ok := n.(*ast.IndexElem)
	at := n.Location()
	switch {
	case !ok || e.Name == "" && !b.rules.Supports(feature.ExpressionIndexes):
		return c, b.needsVersion3(at, "an index on an expression")
	case HasItems(e.Collation):
		return c, b.unsupported(at, "COLLATE is", "Text sorts by its bytes.")
	case HasItems(e.Opclass) &&
		!(b.rules.Supports(feature.IndexClauses) && bytewise(LastPart(e.Opclass))):
		return c, b.unsupported(at, "an operator class is",
			"Leave it out: an index is ordered as its type is.")
	}
	c.Column = -1
	for i, col := range r.Columns {
		if col.Name == e.Name && !col.Hidden {
			c.Column = i
		}
	}
	if e.Name == "" {
		if c, err = b.indexExpression(r, e.Expr); err != nil {
			return c, err
		}
	} else if c.Column < 0 {
		return c, b.errorf(at, stateNoColumn, "column %q does not exist", e.Name)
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

// indexName generates the name of an index as PostgreSQL does: relation_columns_idx, with a number
// appended if that name is taken.
func (b *binder) indexName(r *catalog.Relation, x *catalog.Index) string {
	columns := truncateName(strings.Join(indexColumnNames(r, x.Columns), "_"), catalog.MaxNameBytes/2)
	for n := 0; ; n++ {
		end := "_" + columns + "_idx"
		if n > 0 {
			end += strconv.Itoa(n)
		}
		name := truncateName(r.Name, catalog.MaxNameBytes-len(end)) + end
		if !indexTaken(b.catalog.Within(r.Schema), name) {
			return name
		}
	}
}

// truncateName truncates a name to at most n bytes of valid UTF-8.
func truncateName(name string, n int) string {
	if len(name) <= n {
		return name
	}
	return strings.ToValidUTF8(name[:n], "")
}

// indexTaken reports whether a relation or an index already has the name.
func indexTaken(in *catalog.Catalog, name string) bool {
	return in.Lookup(name) != nil || in.LookupIndex(name) != nil
}

// schemaCatalog returns the catalog restricted to the schema of relation n, or the unrestricted
// catalog if n does not exist.
func (b *binder) schemaCatalog(n *ast.RangeVar) *catalog.Catalog {
	if in, name, err := b.resolveName(n); err == nil {
		if r := in.Lookup(name); r != nil {
			return b.catalog.Within(r.Schema)
		}
	}
	return b.catalog
}

// dropIndex binds DROP INDEX.
func (b *binder) dropIndex(s *ast.DropStmt) (statement.Statement, error) {
	st := &statement.DropIndex{}
	for _, n := range Items(s.Objects) {
		in, name, err := b.resolveDropName(n, s.MissingOk)
		if err != nil {
			return nil, err
		}
		if in == nil {
			continue
		}
		x, r := in.LookupIndex(name), in.Lookup(name)
		switch {
		case x != nil:
			if err := b.checkDropIndex(x, s.Behavior == ast.DropCascade); err != nil {
				return nil, err
			}
			st.Indexes = append(st.Indexes, x.ID)
		case r != nil:
			return nil, b.wrongRelationKind(n.Location(), r, "an index")
		case s.MissingOk:
			b.notice("00000", "index \""+name+"\" does not exist, skipping", "")
		default:
			return nil, b.errorf(n.Location(), stateNoObject, "index %q does not exist", name)
		}
	}
	return st, nil
}
