package from

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/sql/expression"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/sql/unnest"
	"weir/stream/value"
)

// fromJoin binds a JOIN with ON or USING, or a NATURAL JOIN.
func (b *Binder) fromJoin(
	f *unnest.FromList, j *ast.JoinExpr, left *scope.Scope,
) (*scope.Scope, error) {
	var sc *scope.Scope
	var err error
	switch clause := b.Raw.Clauses.Joins[j.Location()]; {
	case clause != nil:
		b.Consume(j.Location())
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
func (b *Binder) usingAlias(sc *scope.Scope, j *ast.JoinExpr) error {
	name := j.JoinUsingAlias.AliasName
	if sc.Has(name) {
		return b.Errorf(j.Location(), scope.StateDuplicateAlias,
			"table name %q specified more than once", name)
	}
	sc.Tables = append(sc.Tables, name)
	for _, i := range sc.Star[:len(scope.Items(j.UsingClause))] {
		c := sc.Cols[i]
		c.Table, c.Merged, c.Joined = name, true, true
		sc.Cols = append(sc.Cols, c)
	}
	return nil
}

// aliasJoin returns the scope of a join that has an alias.
func (b *Binder) aliasJoin(sc *scope.Scope, j *ast.JoinExpr) (*scope.Scope, error) {
	out := &scope.Scope{Tables: []string{j.Alias.AliasName}, Outer: sc.Outer, Space: sc.Space}
	var names []string
	for i, k := range sc.Star {
		c := sc.Cols[k]
		c.Table, c.Merged, c.Joined = j.Alias.AliasName, false, true
		out.Cols = append(out.Cols, c)
		out.Star = append(out.Star, i)
		names = append(names, c.Name)
	}
	names, err := b.ColumnAliases(j.Alias.AliasName, names, j.Alias.ColNames, j.Location())
	if err != nil && b.Options.StrictStatements { // earlier versions return an internal error
		return nil, err
	}
	for i := range out.Cols {
		out.Cols[i].Name = names[i]
	}
	return out, err
}

// innerJoin adds both sides and the join conditions to f.
func (b *Binder) innerJoin(
	f *unnest.FromList, j *ast.JoinExpr, left *scope.Scope,
) (*scope.Scope, error) {
	sides, err := b.sides(f, f, j, left)
	if err != nil {
		return nil, err
	}
	conds, err := b.joinConds(sides, j)
	if err != nil {
		return nil, err
	}
	f.Conds = append(f.Conds, conds...)
	return sides.scope, b.castMerged(f, sides)
}

// joinSides holds the combined scope of a join, in which the columns of the left side come first.
type joinSides struct {
	scope *scope.Scope
	left  int // number of columns in scope that belong to the left side
	kind  ast.JoinType
	both  []mergedPair // the USING columns of a FULL JOIN
	casts []mergedCast
}

// mergedPair holds the scope indexes of the left and right column that FULL JOIN USING merges.
type mergedPair struct{ l, r int }

// sides binds the two sides of a join into the lists lf and rf. The right side can refer laterally
// to the left side only in INNER and LEFT joins.
func (b *Binder) sides(
	lf, rf *unnest.FromList, j *ast.JoinExpr, left *scope.Scope,
) (*joinSides, error) {
	l, err := b.FromNode(lf, j.Larg, left)
	if err != nil {
		return nil, err
	}
	seen := left
	if j.Jointype == ast.JOIN_INNER || j.Jointype == ast.JOIN_LEFT {
		b.Pay(4 * (len(left.Cols) + len(l.Cols)))
		seen = scope.Concat(left, l)
	}
	r, err := b.FromNode(rf, j.Rarg, seen)
	if err != nil {
		return nil, err
	}
	sc, err := b.ConcatScopes(l, r, j.Location())
	if err != nil {
		return nil, err
	}
	sc.Outer = left.Outer
	if j.Jointype == ast.JOIN_RIGHT || j.Jointype == ast.JOIN_FULL {
		scope.MarkNullable(sc.Cols[:len(l.Cols)])
	}
	if j.Jointype == ast.JOIN_LEFT || j.Jointype == ast.JOIN_FULL {
		scope.MarkNullable(sc.Cols[len(l.Cols):])
	}
	return &joinSides{scope: sc, left: len(l.Cols), kind: j.Jointype}, nil
}

// joinConds binds the condition of a join.
func (b *Binder) joinConds(s *joinSides, j *ast.JoinExpr) ([]expr.Expr, error) {
	if j.IsNatural || scope.HasItems(j.UsingClause) {
		return b.using(s, j)
	}
	if parse.IsNil(j.Quals) {
		return nil, nil
	}
	cond, err := b.Condition(j.Quals, &expression.Context{Scope: s.scope, Clause: "JOIN/ON"})
	if err != nil {
		return nil, err
	}
	return scope.Conjuncts(cond), nil
}

// using binds USING and NATURAL as equalities, and merges each pair of columns. The merged column
// appears once in *, before all others. Its unqualified name refers to the side that is not
// null-extended: the left column, the right column in a RIGHT JOIN, or the COALESCE of both in a
// FULL JOIN.
func (b *Binder) using(s *joinSides, j *ast.JoinExpr) ([]expr.Expr, error) {
	sc := s.scope
	var first []int
	var conds []expr.Expr
	for _, u := range b.usingNames(j, sc, s.left) {
		l, err := b.usingColumn(sc, u, 0, s.left, "left")
		if err != nil {
			return nil, err
		}
		r, err := b.usingColumn(sc, u, s.left, len(sc.Cols), "right")
		if err != nil {
			return nil, err
		}
		eq, err := b.Apply(u.at, "=", sc.Cols[l].Scalar(u.at), sc.Cols[r].Scalar(u.at))
		if err != nil {
			return nil, err
		}
		conds = append(conds, eq.Expr)
		if s.kind == ast.JOIN_FULL {
			s.both = append(s.both, mergedPair{l, r})
			sc.Cols[l].Merged, sc.Cols[r].Merged = true, true
		} else {
			first = append(first, b.mergeSides(s, l, r))
		}
		sc.Star = slices.DeleteFunc(sc.Star, func(i int) bool { return i == l || i == r })
	}
	sc.Star = append(first, sc.Star...)
	return conds, nil
}

type usingName struct {
	name string
	at   int
}

// usingNames returns the names in USING or, for a NATURAL JOIN, all visible column names that the
// two sides share.
func (b *Binder) usingNames(j *ast.JoinExpr, sc *scope.Scope, left int) []usingName {
	var out []usingName
	for _, n := range scope.Items(j.UsingClause) {
		if s, ok := n.(*ast.String); ok {
			out = append(out, usingName{s.SVal, s.Location()})
		}
	}
	if !j.IsNatural {
		return out
	}
	b.PaySearch(len(sc.Star) * len(sc.Star))
	for _, l := range sc.Star {
		for _, r := range sc.Star {
			if l < left && r >= left && sc.Cols[l].Name == sc.Cols[r].Name {
				out = append(out, usingName{sc.Cols[l].Name, j.Location()})
				break
			}
		}
	}
	return out
}

// usingColumn finds a USING column in sc.Cols[lo:hi].
func (b *Binder) usingColumn(sc *scope.Scope, u usingName, lo, hi int, side string) (int, error) {
	b.PaySearch(4 * len(sc.Cols))
	found := -1
	for i := lo; i < hi; i++ {
		if sc.Cols[i].Name != u.name || sc.Cols[i].Merged {
			continue
		}
		if found >= 0 {
			return 0, b.Errorf(u.at, scope.StateAmbiguousColumn,
				"common column name %q appears more than once in %s table", u.name, side)
		}
		found = i
	}
	if found < 0 {
		return 0, b.Errorf(u.at, scope.StateNoColumn,
			"column %q specified in USING clause does not exist in %s table", u.name, side)
	}
	return found, nil
}

// outerJoin binds a LEFT, RIGHT or FULL JOIN as a single item of f. Its condition is not merged
// with those of the list.
func (b *Binder) outerJoin(
	f *unnest.FromList, j *ast.JoinExpr, left *scope.Scope,
) (*scope.Scope, error) {
	lf, rf := &unnest.FromList{Space: f.Space}, &unnest.FromList{Space: f.Space}
	leave := func() {}
	if j.Jointype != ast.JOIN_LEFT {
		leave = b.Recursion.Enter(scope.OuterSide)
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
	l, err := b.Joined(lf)
	if err != nil {
		return nil, err
	}
	r, err := b.Joined(rf)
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
	on, err := b.OuterOn(f.Space, kind, l, r, conds, j.Location())
	if err != nil {
		return nil, err
	}
	var flat []expr.Expr
	for _, c := range on.Conds {
		flat = append(flat, scope.Conjuncts(c)...)
	}
	it, err := b.JoinItems(f.Space, kind, on.Left, on.Right, flat)
	if err != nil {
		return nil, err
	}
	it.At = j.Location()
	if err := b.mergeBoth(f, s, &it); err != nil {
		return nil, err
	}
	f.Items = append(f.Items, it)
	return s.scope, b.castMerged(f, s)
}

// outerSides binds the sides of an outer join. In a LEFT JOIN, only the right side is nullable and
// forbids recursive references.
func (b *Binder) outerSides(
	lf, rf *unnest.FromList, j *ast.JoinExpr, left *scope.Scope,
) (*joinSides, error) {
	if j.Jointype != ast.JOIN_LEFT {
		return b.sides(lf, rf, j, left)
	}
	l, err := b.FromNode(lf, j.Larg, left)
	if err != nil {
		return nil, err
	}
	leave := b.Recursion.Enter(scope.OuterSide)
	r, err := b.FromNode(rf, j.Rarg, scope.Concat(left, l))
	leave()
	if err != nil {
		return nil, err
	}
	sc, err := b.ConcatScopes(l, r, j.Location())
	if err != nil {
		return nil, err
	}
	sc.Outer = left.Outer
	scope.MarkNullable(sc.Cols[len(l.Cols):])
	return &joinSides{scope: sc, left: len(l.Cols), kind: j.Jointype}, nil
}

// mergeBoth adds the merged columns of FULL JOIN USING, each of which is the COALESCE of its two
// sides.
func (b *Binder) mergeBoth(f *unnest.FromList, s *joinSides, it *unnest.FromItem) error {
	if len(s.both) == 0 {
		return nil
	}
	sc := s.scope
	pos := it.Positions(f.Space.Width)
	var extra []expr.Expr
	var names []string
	var first []int
	for _, m := range s.both {
		l, r := sc.Cols[m.l], sc.Cols[m.r]
		first = append(first, len(sc.Cols))
		e, err := b.coalesceColumns(l, r, pos, it.At)
		if err != nil {
			return err
		}
		sc.Cols = append(sc.Cols, scope.Column{Name: l.Name, Type: e.Type(), Index: f.Space.Width})
		extra, names = append(extra, e), append(names, l.Name)
		it.Cols = append(it.Cols, f.Space.Width)
		f.Space.Width++
	}
	sc.Star = append(first, sc.Star...)
	it.Node = unnest.Extended(it.Node, extra, names, false)
	return nil
}

// coalesceColumns returns COALESCE(l, r) in the common type of the two columns.
func (b *Binder) coalesceColumns(l, r scope.Column, pos []int, at int) (expr.Expr, error) {
	le, re := scope.ColumnAt(pos[l.Index], l.Type), scope.ColumnAt(pos[r.Index], r.Type)
	if b.Options.ExactValues && (l.Type.HasChar() || r.Type.HasChar() || l.Type.Read()) {
		args, t, err := b.Unify([]scope.Scalar{{Expr: le, At: at}, {Expr: re, At: at}}, at)
		return &expr.Coalesce{Args: args, T: t}, err
	}
	t, err := library.CommonType([]value.Type{l.Type, r.Type})
	if err != nil {
		t = l.Type
	}
	cast := func(e expr.Expr) expr.Expr {
		if e.Type().Kind == t.Kind {
			return e
		}
		fn, err := library.Cast(e.Type(), t, true)
		if err != nil || fn == "" {
			return e
		}
		return b.Localize(&expr.Call{Fn: fn, Args: []expr.Expr{e}, T: t})
	}
	return &expr.Coalesce{Args: []expr.Expr{cast(le), cast(re)}, T: t}, nil
}
