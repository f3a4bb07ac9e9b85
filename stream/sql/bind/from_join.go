package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// fromJoin binds a JOIN with ON or USING, or a NATURAL JOIN.
func (b *binder) fromJoin(
	f *fromList, j *ast.JoinExpr, left *scope,
) (*scope, error) {
	var sc *scope
	var err error
	switch clause := b.raw.Clauses.Joins[j.Location()]; {
	case clause != nil:
		b.consume(j.Location())
		sc, err = b.asofJoin(f, j, clause, left)
	case j.Jointype == ast.JOIN_INNER:
		sc, err = b.innerJoin(f, j, left)
	default:
		sc, err = b.outerJoin(f, j, left)
	}
	if err == nil && j.JoinUsingAlias != nil {
		err = b.usingAlias(sc, j)
	}
	if err != nil || j.Alias == nil {
		return sc, err
	}
	return b.aliasJoin(sc, j)
}

// usingAlias binds USING (...) AS alias. It exposes the join columns, which come first in *, under
// the alias. The joined tables keep their names.
func (b *binder) usingAlias(sc *scope, j *ast.JoinExpr) error {
	name := j.JoinUsingAlias.AliasName
	if sc.has(name) {
		return b.errorf(j.Location(), stateDuplicateAlias,
			"table name %q specified more than once", name)
	}
	sc.tables = append(sc.tables, name)
	for _, i := range sc.star[:len(Items(j.UsingClause))] {
		c := sc.cols[i]
		c.table, c.merged, c.joined = name, true, true
		sc.cols = append(sc.cols, c)
	}
	return nil
}

// aliasJoin returns the scope of a join that has an alias.
func (b *binder) aliasJoin(sc *scope, j *ast.JoinExpr) (*scope, error) {
	out := &scope{tables: []string{j.Alias.AliasName}, outer: sc.outer, space: sc.space}
	var names []string
	for i, k := range sc.star {
		c := sc.cols[k]
		c.table, c.merged, c.joined = j.Alias.AliasName, false, true
		out.cols = append(out.cols, c)
		out.star = append(out.star, i)
		names = append(names, c.name)
	}
	names, err := b.columnAliases(j.Alias.AliasName, names, j.Alias.ColNames, j.Location())
	if err != nil && !b.rules.Has(legacy.BadNamesPanic) {
		return nil, err
	}
	for i := range out.cols {
		out.cols[i].name = names[i]
	}
	return out, err
}

// innerJoin adds both sides and the join conditions to f.
func (b *binder) innerJoin(
	f *fromList, j *ast.JoinExpr, left *scope,
) (*scope, error) {
	sides, err := b.sides(f, f, j, left)
	if err != nil {
		return nil, err
	}
	conds, err := b.joinConds(sides, j)
	if err != nil {
		return nil, err
	}
	f.conds = append(f.conds, conds...)
	return sides.scope, b.castMerged(f, sides)
}

// joinSides holds the combined scope of a join, in which the columns of the left side come first.
type joinSides struct {
	scope *scope
	left  int // number of columns in scope that belong to the left side
	kind  ast.JoinType
	both  []mergedPair // the USING columns of a FULL JOIN
	casts []mergedCast
}

// mergedPair holds the scope indexes of the left and right column that FULL JOIN USING merges.
type mergedPair struct{ l, r int }

// sides binds the two sides of a join into the lists lf and rf. The right side can refer laterally
// to the left side only in INNER and LEFT joins.
func (b *binder) sides(
	lf, rf *fromList, j *ast.JoinExpr, left *scope,
) (*joinSides, error) {
	l, err := b.fromNode(lf, j.Larg, left)
	if err != nil {
		return nil, err
	}
	seen := left
	if j.Jointype == ast.JOIN_INNER || j.Jointype == ast.JOIN_LEFT {
		b.Pay(4 * (len(left.cols) + len(l.cols)))
		seen = concat(left, l)
	}
	r, err := b.fromNode(rf, j.Rarg, seen)
	if err != nil {
		return nil, err
	}
	sc, err := b.concatScopes(l, r, j.Location())
	if err != nil {
		return nil, err
	}
	sc.outer = left.outer
	if j.Jointype == ast.JOIN_RIGHT || j.Jointype == ast.JOIN_FULL {
		markNullable(sc.cols[:len(l.cols)])
	}
	if j.Jointype == ast.JOIN_LEFT || j.Jointype == ast.JOIN_FULL {
		markNullable(sc.cols[len(l.cols):])
	}
	return &joinSides{scope: sc, left: len(l.cols), kind: j.Jointype}, nil
}

// joinConds binds the condition of a join.
func (b *binder) joinConds(s *joinSides, j *ast.JoinExpr) ([]expr.Expr, error) {
	if j.IsNatural || HasItems(j.UsingClause) {
		return b.using(s, j)
	}
	if parse.IsNil(j.Quals) {
		return nil, nil
	}
	cond, err := b.bindCondition(j.Quals, &exprContext{scope: s.scope, clause: "JOIN/ON"})
	if err != nil {
		return nil, err
	}
	return Conjuncts(cond), nil
}

// using binds USING and NATURAL as equalities, and merges each pair of columns. The merged column
// appears once in *, before all others. Its unqualified name refers to the side that is not
// null-extended: the left column, the right column in a RIGHT JOIN, or the COALESCE of both in a
// FULL JOIN.
func (b *binder) using(s *joinSides, j *ast.JoinExpr) ([]expr.Expr, error) {
	sc := s.scope
	var first []int
	var conds []expr.Expr
	for _, u := range b.usingNames(j, sc, s.left) {
		l, err := b.usingColumn(sc, u, 0, s.left, "left")
		if err != nil {
			return nil, err
		}
		r, err := b.usingColumn(sc, u, s.left, len(sc.cols), "right")
		if err != nil {
			return nil, err
		}
		eq, err := b.apply(u.at, "=", sc.cols[l].scalar(u.at), sc.cols[r].scalar(u.at))
		if err != nil {
			return nil, err
		}
		conds = append(conds, eq.expr)
		if s.kind == ast.JOIN_FULL {
			s.both = append(s.both, mergedPair{l, r})
			sc.cols[l].merged, sc.cols[r].merged = true, true
		} else {
			first = append(first, b.mergeSides(s, l, r))
		}
		sc.star = slices.DeleteFunc(sc.star, func(i int) bool { return i == l || i == r })
	}
	sc.star = append(first, sc.star...)
	return conds, nil
}

type usingName struct {
	name string
	at   int
}

// usingNames returns the names in USING or, for a NATURAL JOIN, all visible column names that the
// two sides share.
func (b *binder) usingNames(j *ast.JoinExpr, sc *scope, left int) []usingName {
	var out []usingName
	for _, n := range Items(j.UsingClause) {
		if s, ok := n.(*ast.String); ok {
			out = append(out, usingName{s.SVal, s.Location()})
		}
	}
	if !j.IsNatural {
		return out
	}
	b.PaySearch(len(sc.star) * len(sc.star))
	for _, l := range sc.star {
		for _, r := range sc.star {
			if l < left && r >= left && sc.cols[l].name == sc.cols[r].name {
				out = append(out, usingName{sc.cols[l].name, j.Location()})
				break
			}
		}
	}
	return out
}

// usingColumn finds a USING column in sc.Cols[lo:hi].
func (b *binder) usingColumn(sc *scope, u usingName, lo, hi int, side string) (int, error) {
	b.PaySearch(4 * len(sc.cols))
	found := -1
	for i := lo; i < hi; i++ {
		if sc.cols[i].name != u.name || sc.cols[i].merged {
			continue
		}
		if found >= 0 {
			return 0, b.errorf(u.at, stateAmbiguousColumn,
				"common column name %q appears more than once in %s table", u.name, side)
		}
		found = i
	}
	if found < 0 {
		return 0, b.errorf(u.at, stateNoColumn,
			"column %q specified in USING clause does not exist in %s table", u.name, side)
	}
	return found, nil
}

// outerJoin binds a LEFT, RIGHT or FULL JOIN as a single item of f. Its condition is not merged
// with those of the list.
func (b *binder) outerJoin(
	f *fromList, j *ast.JoinExpr, left *scope,
) (*scope, error) {
	lf, rf := &fromList{space: f.space}, &fromList{space: f.space}
	leave := func() {}
	if j.Jointype != ast.JOIN_LEFT {
		leave = b.recursion.enter(outerSide)
	}
	s, err := b.outerSides(lf, rf, j, left)
	leave()
	if err != nil {
		return nil, err
	}
	conds, err := b.joinConds(s, j)
	if err != nil {
		return nil, err
	}
	l, err := b.joined(lf)
	if err != nil {
		return nil, err
	}
	r, err := b.joined(rf)
	if err != nil {
		return nil, err
	}
	kind := plan.LeftJoin
	switch j.Jointype {
	case ast.JOIN_RIGHT:
		l, r = r, l
	case ast.JOIN_FULL:
		kind = plan.FullJoin
	}
	if kind == plan.LeftJoin {
		if err := b.checkWritingSide(rf, r); err != nil {
			return nil, err
		}
	}
	on, err := b.outerOn(f.space, kind, l, r, conds, j.Location())
	if err != nil {
		return nil, err
	}
	var flat []expr.Expr
	for _, c := range on.conds {
		flat = append(flat, Conjuncts(c)...)
	}
	it, err := b.joinItems(f.space, kind, on.left, on.right, flat)
	if err != nil {
		return nil, err
	}
	it.at = j.Location()
	if err := b.mergeBoth(f, s, &it); err != nil {
		return nil, err
	}
	f.items = append(f.items, it)
	return s.scope, b.castMerged(f, s)
}

// outerSides binds the sides of an outer join. In a LEFT JOIN, only the right side is nullable and
// forbids recursive references.
func (b *binder) outerSides(
	lf, rf *fromList, j *ast.JoinExpr, left *scope,
) (*joinSides, error) {
	if j.Jointype != ast.JOIN_LEFT {
		return b.sides(lf, rf, j, left)
	}
	l, err := b.fromNode(lf, j.Larg, left)
	if err != nil {
		return nil, err
	}
	leave := b.recursion.enter(outerSide)
	r, err := b.fromNode(rf, j.Rarg, concat(left, l))
	leave()
	if err != nil {
		return nil, err
	}
	sc, err := b.concatScopes(l, r, j.Location())
	if err != nil {
		return nil, err
	}
	sc.outer = left.outer
	markNullable(sc.cols[len(l.cols):])
	return &joinSides{scope: sc, left: len(l.cols), kind: j.Jointype}, nil
}

// mergeBoth adds the merged columns of FULL JOIN USING, each of which is the COALESCE of its two
// sides.
func (b *binder) mergeBoth(f *fromList, s *joinSides, it *fromItem) error {
	if len(s.both) == 0 {
		return nil
	}
	sc := s.scope
	pos := it.positions(f.space.width)
	var extra []expr.Expr
	var names []string
	var first []int
	for _, m := range s.both {
		l, r := sc.cols[m.l], sc.cols[m.r]
		first = append(first, len(sc.cols))
		e, err := b.coalesceColumns(l, r, pos, it.at)
		if err != nil {
			return err
		}
		sc.cols = append(sc.cols, scopeColumn{name: l.name, typ: e.Type(), index: f.space.width})
		extra, names = append(extra, e), append(names, l.name)
		it.cols = append(it.cols, f.space.width)
		f.space.width++
	}
	sc.star = append(first, sc.star...)
	it.node = extended(it.node, extra, names, false)
	return nil
}

// coalesceColumns returns COALESCE(l, r) in the common type of the two columns.
func (b *binder) coalesceColumns(l, r scopeColumn, pos []int, at int) (expr.Expr, error) {
	le, re := ColumnAt(pos[l.index], l.typ), ColumnAt(pos[r.index], r.typ)
	if !b.rules.Has(legacy.UsingKeepsOneType) && (l.typ.HasChar() || r.typ.HasChar() || l.typ.Read()) {
		args, t, err := b.unify([]scalar{{expr: le, at: at}, {expr: re, at: at}}, at)
		return &expr.Coalesce{Args: args, T: t}, err
	}
	t, err := library.CommonType([]value.Type{l.typ, r.typ})
	if err != nil {
		t = l.typ
	}
	cast := func(e expr.Expr) expr.Expr {
		if e.Type().Kind == t.Kind {
			return e
		}
		fn, err := library.Cast(e.Type(), t, true)
		if err != nil || fn == "" {
			return e
		}
		return b.localize(&expr.Call{Fn: fn, Args: []expr.Expr{e}, T: t})
	}
	return &expr.Coalesce{Args: []expr.Expr{cast(le), cast(re)}, T: t}, nil
}
