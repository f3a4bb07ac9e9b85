package bind

import (
	"bytes"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// excluded is the table name of the row proposed for insertion.
const excluded = "excluded"

// onConflict binds ON CONFLICT, and returns nil if the clause is absent. sc contains the target
// row.
func (b *binder) onConflict(
	c *ast.OnConflictClause, r *catalog.Relation, sc *scope,
) (*statement.Conflict, error) {
	if c == nil || c.Action == ast.ONCONFLICT_NONE {
		return nil, nil
	}
	at := b.raw.Offset
	if r.Kind != catalog.Table {
		return nil, b.unsupported(at, "ON CONFLICT on a stream is",
			"The rows of a stream have no key that could conflict.")
	}
	out, err := b.inferArbiter(c, r)
	if err != nil || c.Action == ast.ONCONFLICT_NOTHING {
		return out, err
	}
	if c.Infer == nil {
		e := b.errorf(at, stateSyntax,
			"ON CONFLICT DO UPDATE requires inference specification or constraint name")
		e.Hint = "For example, ON CONFLICT (column_name)."
		return nil, e
	}
	both := &scope{
		cols: slices.Clone(sc.cols), tables: append(slices.Clone(sc.tables), excluded),
	}
	for i, col := range sc.cols {
		both.cols = append(both.cols, scopeColumn{
			table: excluded, name: col.name, typ: col.typ, index: len(r.Columns) + col.index,
			hidden: col.hidden, named: col.named, position: i, computed: col.computed,
		})
	}
	b.useArbiter(out, r)
	types := plan.Types(targetFields(r))
	types = append(types, types...)
	both = b.withSubqueries(both, len(types))
	if out.Set, out.Named, err = b.assignments(c.TargetList, r, both); err != nil {
		return nil, err
	}
	if !parse.IsNil(c.WhereClause) {
		out.Where, err = b.bindCondition(c.WhereClause, &exprContext{scope: both, clause: "WHERE"})
		if err != nil {
			return nil, err
		}
	}
	if both.space != nil && both.space.subqueries > 0 {
		return out, b.planConflict(out, types, both.space)
	}
	return out, b.checkExprs(types, append(slices.Clone(out.Set), out.Where))
}

// planConflict plans a DO UPDATE clause that contains subqueries as a query over the conflicting
// rows.
func (b *binder) planConflict(
	c *statement.Conflict, types []value.Type, s *space,
) (err error) {
	if c.Where == nil {
		c.Where = boolConst(true)
	} else if !b.rules.Has(legacy.ConflictSetIgnoresWhere) && !expr.Draws(c.Where) {
		for i, e := range c.Set { // a row that WHERE skips must not fail or take a sequence value
			if expr.CanFail(e) || expr.Draws(e) {
				b.PayExpr(c.Where)
				c.Set[i] = &expr.Case{Whens: []expr.Expr{c.Where}, Thens: []expr.Expr{e}, T: e.Type()}
			}
		}
	}
	if c.Asked, err = b.planOverRows(types, s, append([]expr.Expr{c.Where}, c.Set...)); err != nil {
		return err
	}
	c.Where = ColumnAt(0, boolType)
	for i := range c.Set {
		c.Set[i] = ColumnAt(i+1, types[i])
	}
	return nil
}

// inferArbiter finds the arbiter of ON CONFLICT: the named constraint, a unique key on the named
// columns or, without a conflict target, any unique key.
func (b *binder) inferArbiter(
	c *ast.OnConflictClause, r *catalog.Relation,
) (*statement.Conflict, error) {
	if c.Infer == nil {
		return &statement.Conflict{Any: true}, nil
	}
	if c.Infer.Conname != "" {
		return b.namedArbiter(c, b.namedTarget(r))
	}
	var cols []int
	var keys []catalog.IndexColumn
	for _, n := range Items(c.Infer.IndexElems) {
		e, ok := n.(*ast.IndexElem)
		if !ok {
			continue
		}
		i := -1
		if e.Name != "" {
			if i = columnNamed(b.namedTarget(r).Columns, e.Name); i < 0 {
				return nil, b.errorf(b.raw.Offset, stateNoColumn, "column %q does not exist", e.Name)
			}
		}
		key, source := catalog.IndexColumn{Column: i}, e.Expr
		if e.Name != "" && b.viewOf(r) != nil { // the column may stand for an expression
			source = ast.NewColumnRef(ast.NewString(e.Name))
		}
		if !parse.IsNil(source) && b.rules.Supports(feature.ExpressionIndexes) {
			var err error
			if key, err = b.indexExpression(r, source); err != nil {
				return nil, err
			}
		}
		cols, keys = append(cols, key.Column), append(keys, key)
	}
	slices.Sort(cols)
	cols = slices.Compact(cols)
	same := func(columns []int) bool {
		return slices.Equal(cols, slices.Sorted(slices.Values(columns)))
	}
	if r.RowNumber() < 0 && same(r.Key) {
		return &statement.Conflict{}, nil
	}
	where, err := b.arbiterPredicate(c.Infer, r)
	if err != nil {
		return nil, err
	}
	return b.strongestArbiter(slices.DeleteFunc(slices.Clone(r.Uniques), func(u catalog.Unique) bool {
		if u.AllowsDuplicates || u.Excludes() || u.Where != nil && !b.sameCode(u.Where, where) {
			return true
		}
		if u.OnColumns() {
			return !same(u.Columns)
		}
		return !b.containsKeys(keys, u.Keys) || !b.containsKeys(u.Keys, keys)
	}))
}

// namedArbiter is inferArbiter for ON CONSTRAINT. r may be a view, which has no constraints.
func (b *binder) namedArbiter(
	c *ast.OnConflictClause, r *catalog.Relation,
) (*statement.Conflict, error) {
	name := c.Infer.Conname
	if r.Kind == catalog.Table && r.RowNumber() < 0 && name == catalog.KeyName(r) {
		return &statement.Conflict{}, nil
	}
	for _, u := range r.Uniques {
		if u.Name == name && u.Excludes() && c.Action == ast.ONCONFLICT_UPDATE {
			return nil, b.errorf(b.raw.Offset, stateWrongObject,
				"ON CONFLICT DO UPDATE not supported with exclusion constraints")
		}
		if u.Name == name && !u.Index {
			return b.arbiter(&u)
		}
	}
	return nil, b.errorf(b.raw.Offset, stateNoObject,
		"constraint %q for table %q does not exist", name, r.Name)
}

// containsKeys reports whether all of some are among all, in any position and sort order.
func (b *binder) containsKeys(all, some []catalog.IndexColumn) bool {
	return !slices.ContainsFunc(some, func(k catalog.IndexColumn) bool {
		return !slices.ContainsFunc(all, func(o catalog.IndexColumn) bool {
			return o.Column == k.Column && b.sameCode([]byte(o.Expr), []byte(k.Expr))
		})
	})
}

// sameCode reports whether two encoded expressions, which may be empty, stand for the same text. An
// index of protocol version 3 must remain an arbiter, although its calls are no longer bound.
func (b *binder) sameCode(x, y []byte) bool {
	if equal := bytes.Equal(x, y); equal || len(x) == 0 || len(y) == 0 ||
		!b.rules.Supports(feature.WideNumerics) {
		return equal
	}
	one, other := expr.AsInVersion3(b.storedExpr(x)), expr.AsInVersion3(b.storedExpr(y))
	if b.rules.Supports(feature.RetypedPredicates) {
		one, other = expr.Rewrite(one, withoutWidth), expr.Rewrite(other, withoutWidth)
	}
	return b.equal(one, other)
}

// withoutWidth gives all integers one type, in an expression that is only compared. The constants
// of an index keep the width that their column had before ALTER COLUMN ... TYPE narrowed it.
func withoutWidth(e expr.Expr) expr.Expr {
	if arg := withoutWidening(e); arg != e {
		return arg
	}
	t := e.Type()
	if t.Kind == value.Int2 || t.Kind == value.Int4 {
		t = value.Of(value.Int8)
	}
	switch e := e.(type) {
	case expr.Column:
		return expr.Column{Index: e.Index, T: t}
	case expr.Const:
		return expr.Const{D: e.D, T: t}
	case *expr.Coalesce:
		return &expr.Coalesce{Args: e.Args, T: t}
	case *expr.Case:
		return &expr.Case{Whens: e.Whens, Thens: e.Thens, Else: e.Else, T: t}
	case *expr.Call:
		return &expr.Call{Fn: fn.Func(toBigint.Replace(string(e.Fn))), Args: e.Args, T: t}
	}
	return e
}

var toBigint = strings.NewReplacer("int2", "int8", "int4", "int8")

// strongestArbiter chooses, among unique indexes on the same columns, one that detects the
// conflicts of all of them. PostgreSQL checks each index instead.
func (b *binder) strongestArbiter(matching []catalog.Unique) (*statement.Conflict, error) {
	if len(matching) == 0 {
		return nil, b.errorf(b.raw.Offset, stateBadReference,
			"there is no unique or exclusion constraint matching the ON CONFLICT specification")
	}
	for _, u := range matching {
		missed := func(other catalog.Unique) bool {
			return other.NullsNotDistinct && !u.NullsNotDistinct || other.Where == nil && u.Where != nil
		}
		if b.rules.Has(legacy.ConflictUsesFirstIndex) || !slices.ContainsFunc(matching, missed) {
			return b.arbiter(&u)
		}
	}
	return nil, b.unsupported(b.raw.Offset,
		"ON CONFLICT over unique indexes that differ in both WHERE and NULLS NOT DISTINCT is",
		"Leave out the WHERE of ON CONFLICT, or drop one of the indexes.")
}

// arbiterPredicate binds and encodes the index predicate of a conflict target. It returns nil if
// there is none.
func (b *binder) arbiterPredicate(c *ast.InferClause, r *catalog.Relation) ([]byte, error) {
	if parse.IsNil(c.WhereClause) {
		return nil, nil
	}
	sc := rowScope(r)
	if b.viewOf(r) != nil {
		sc = b.rowScope(r)
	}
	e, err := b.bindCondition(c.WhereClause, &exprContext{
		scope: sc, clause: "index predicate", noTime: true,
	})
	if err != nil {
		return nil, err
	}
	return b.encodeExpr(e)
}

// arbiter returns the Conflict for a unique constraint, which must not be deferrable.
func (b *binder) arbiter(u *catalog.Unique) (*statement.Conflict, error) {
	if u.Timing != catalog.Immediate {
		return nil, b.errorf(b.raw.Offset, "55000",
			"ON CONFLICT does not support deferrable unique constraints/exclusion constraints as arbiters")
	}
	return &statement.Conflict{Constraint: u.ID}, nil
}

// returning binds a RETURNING list over a row of sc with the given column types. It returns nil if
// the list is empty.
func (b *binder) returning(
	list *ast.NodeList, types []value.Type, sc *scope,
) (*statement.Returning, error) {
	if !HasItems(list) {
		return nil, nil
	}
	sc = b.withSubqueries(sc, len(types))
	blk := &block{scope: sc, seen: map[int]int{}}
	c := &exprContext{scope: sc, clause: "RETURNING"}
	for _, n := range Items(list) {
		t, ok := n.(*ast.ResTarget)
		if !ok {
			return nil, b.errorf(n.Location(), stateSyntax, "malformed RETURNING list")
		}
		val := t.Val
		if !b.rules.Has(legacy.ReturningStarNotExpanded) {
			val = StripParens(val)
		}
		if ref, ok := val.(*ast.ColumnRef); ok {
			if parts, star := NameParts(ref.Fields); star {
				if err := b.star(blk, ref, parts); err != nil {
					return nil, err
				}
				continue
			}
		}
		s, err := b.bindExpr(t.Val, c)
		if err != nil {
			return nil, err
		}
		name := t.Name
		if name == "" {
			name = OutputName(t.Val)
		}
		blk.outs, blk.names = append(blk.outs, s), append(blk.names, name)
	}
	out := &statement.Returning{}
	for i, s := range blk.outs {
		s, err := b.defaultToText(s)
		if err != nil {
			return nil, err
		}
		out.Exprs = append(out.Exprs, b.forOutput(s.expr))
		out.Columns = append(out.Columns, plan.Field{Name: blk.names[i], Type: s.expr.Type()})
	}
	if len(out.Exprs) > plan.MaxColumns {
		return nil, b.limitf(0, "54011", "a query can have at most %d columns", plan.MaxColumns)
	}
	if sc.space == nil || sc.space.subqueries == 0 {
		return out, b.checkExprs(types, out.Exprs)
	}
	var err error
	out.Asked, err = b.planOverRows(types, sc.space, out.Exprs)
	out.Exprs = nil
	return out, err
}
