package expression

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/texttype"
	"weir/stream/value"
)

// operator binds an A_Expr, the grammar's node for all operator syntax.
func (b *Binder) operator(e *ast.A_Expr, c *Context) (scope.Scalar, error) {
	if parts, _ := scope.NameParts(e.Name); len(parts) > 1 && !b.Options.Former &&
		(len(parts) > 2 || parts[0] != "pg_catalog") {
		return scope.Scalar{}, b.Errorf(e.Location(), "42883", "operator does not exist: %s",
			strings.Join(parts, "."))
	}
	if hasRow(e) {
		return b.rowOperator(e, c)
	}
	if split := splitRowList(e); split != nil && b.Options.ExactValues {
		return b.Expr(split, c)
	}
	switch e.Kind {
	case ast.AEXPR_OP, ast.AEXPR_LIKE, ast.AEXPR_ILIKE, ast.AEXPR_SIMILAR:
		return b.plainOperator(e, c)
	case ast.AEXPR_DISTINCT:
		return b.binary(e, "is_distinct", c)
	case ast.AEXPR_NOT_DISTINCT:
		return b.binary(e, "is_not_distinct", c)
	case ast.AEXPR_NULLIF:
		return b.nullif(e, c)
	case ast.AEXPR_IN:
		return b.in(e, c)
	case ast.AEXPR_BETWEEN, ast.AEXPR_NOT_BETWEEN, ast.AEXPR_BETWEEN_SYM,
		ast.AEXPR_NOT_BETWEEN_SYM:
		return b.between(e, c)
	case ast.AEXPR_OP_ANY, ast.AEXPR_OP_ALL:
		return b.quantifiedArray(e, c)
	default:
		return scope.Scalar{}, b.Unsupported(e.Location(), "this operator is", "")
	}
}

// simpleOperator returns n and its operator name if n has the form x op y or op y, without a
// schema, row operands or ESCAPE. Otherwise it returns nil.
func simpleOperator(n ast.Node) (*ast.A_Expr, string) {
	e, ok := n.(*ast.A_Expr)
	if !ok || e.Kind != ast.AEXPR_OP || len(scope.Items(e.Name)) != 1 || hasRow(e) {
		return nil, ""
	}
	if f, ok := e.Rexpr.(*ast.FuncCall); ok && scope.LastPart(f.Funcname) == "like_escape" {
		return nil, ""
	}
	return e, scope.LastPart(e.Name)
}

// plainOperator binds x op y, op y and x LIKE y ESCAPE z.
func (b *Binder) plainOperator(e *ast.A_Expr, c *Context) (scope.Scalar, error) {
	name := scope.LastPart(e.Name)
	if f, ok := e.Rexpr.(*ast.FuncCall); ok && scope.LastPart(f.Funcname) == "like_escape" {
		return b.likeEscape(e, f, name, c)
	}
	if parse.IsNil(e.Lexpr) {
		return b.unary(e, name, c)
	}
	return b.binary(e, name, c)
}

// unary binds a prefix operator. As in PostgreSQL, a minus sign before a literal becomes part of
// the literal.
func (b *Binder) unary(e *ast.A_Expr, name string, c *Context) (scope.Scalar, error) {
	if k, ok := b.bare(e.Rexpr).(*ast.A_Const); ok && name == "-" {
		if lit, ok := negated(k); ok {
			lit.SetLocation(e.Location())
			return b.constant(lit)
		}
	}
	s, err := b.Expr(e.Rexpr, c)
	if err == nil && name == "|/" && s.Type().Kind == value.Numeric && b.Options.ExactValues {
		s.Expr, err = b.CoerceImplicit(s, value.Of(value.Float8)) // unlike sqrt, it has one overload
		s.Literal = ""
	}
	if err != nil {
		return scope.Scalar{}, err
	}
	return b.Apply(e.Location(), name, s)
}

// bare removes the parentheses around an operand whose syntax has a meaning. PostgreSQL's grammar
// drops them, but Weir's keeps them.
func (b *Binder) bare(n ast.Node) ast.Node {
	if b.Options.ExactValues {
		return scope.StripParens(n)
	}
	return n
}

// negated returns the literal with a minus sign in front.
func negated(c *ast.A_Const) (*ast.A_Const, bool) {
	switch v := c.Val.(type) {
	case *ast.Integer:
		return ast.NewA_Const(ast.NewInteger(-v.IVal), 0), true
	case *ast.Float:
		if len(v.FVal) > 0 && v.FVal[0] != '-' {
			return ast.NewA_Const(ast.NewFloat("-"+v.FVal), 0), true
		}
	}
	return nil, false
}

func (b *Binder) binary(e *ast.A_Expr, name string, c *Context) (scope.Scalar, error) {
	l, r, err := b.operands(e, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	return b.Apply(e.Location(), name, l, r)
}

func (b *Binder) operands(e *ast.A_Expr, c *Context) (l, r scope.Scalar, err error) {
	if l, err = b.Expr(e.Lexpr, c); err != nil {
		return l, r, err
	}
	r, err = b.Expr(e.Rexpr, c)
	return l, r, err
}

// likeEscape binds LIKE and ILIKE with an ESCAPE clause.
func (b *Binder) likeEscape(
	e *ast.A_Expr, f *ast.FuncCall, op string, c *Context,
) (scope.Scalar, error) {
	l, err := b.Expr(e.Lexpr, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	args, err := b.Exprs(f.Args, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	name := map[string]string{
		"~~": "like", "!~~": "not_like", "~~*": "ilike", "!~~*": "not_ilike",
	}[op]
	return b.Apply(e.Location(), name, append([]scope.Scalar{l}, args...)...)
}

// nullif binds NULLIF(x, y) as CASE WHEN x = y THEN NULL ELSE x END.
func (b *Binder) nullif(e *ast.A_Expr, c *Context) (scope.Scalar, error) {
	l, r, err := b.operands(e, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	if l.Untyped() {
		if l, err = b.CoerceOperand(l, typeOr(r.Type(), scope.TextType)); err != nil {
			return scope.Scalar{}, err
		}
	}
	l, bind := b.Share(l)
	if err := b.CountRepeat(l); err != nil {
		return scope.Scalar{}, err
	}
	eq, err := b.Apply(e.Location(), "=", l, r)
	if err == nil {
		l, err = b.LeftOperand(l, r, eq.Expr)
	}
	if err != nil {
		return scope.Scalar{}, err
	}
	t := l.Type()
	return scope.Scalar{At: e.Location(), Expr: bind(&expr.Case{
		Whens: []expr.Expr{eq.Expr}, Thens: []expr.Expr{expr.Const{T: t}}, Else: l.Expr, T: t,
	})}, nil
}

// in binds x IN (a, b, ...) as x = a OR x = b ..., and NOT IN as x <> a AND x <> b ...
func (b *Binder) in(e *ast.A_Expr, c *Context) (scope.Scalar, error) {
	l, err := b.Expr(e.Lexpr, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	list, ok := e.Rexpr.(*ast.NodeList)
	if !ok {
		return scope.Scalar{}, b.Unsupported(e.Location(), "subqueries in expressions are",
			"Write the subquery in FROM and join it.")
	}
	items, err := b.Exprs(list, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	if l.Untyped() {
		types := scope.NoType
		for _, s := range items {
			types = typeOr(types, s.Type())
		}
		if l, err = b.CoerceRepeatedOperand(l, typeOr(types, scope.TextType)); err != nil {
			return scope.Scalar{}, err
		}
	}
	if items, err = b.listConstants(l, items); err != nil {
		return scope.Scalar{}, err
	}
	op, join := "=", scope.AnyOf
	if scope.LastPart(e.Name) == "<>" {
		op, join = "<>", scope.AllOf
	}
	if op == "=" && l.Type().Spelling() == texttype.TID && len(items) <= value.MaxArrayLen &&
		!slices.ContainsFunc(items, func(s scope.Scalar) bool { return !s.Untyped() }) {
		return b.inTIDs(l, items, e.Location())
	}
	l, bind := b.Share(l)
	conds := make([]expr.Expr, len(items))
	for i, s := range items {
		if i > 0 {
			if err := b.CountRepeat(l); err != nil {
				return scope.Scalar{}, err
			}
		}
		s, err := b.Apply(e.Location(), op, l, s)
		if err != nil {
			return scope.Scalar{}, err
		}
		conds[i] = s.Expr
	}
	return scope.Scalar{Expr: bind(join(conds)), At: e.Location()}, nil
}

// inTIDs binds IN over tid literals as = ANY, so that a row's ctid is computed only once.
func (b *Binder) inTIDs(l scope.Scalar, items []scope.Scalar, at int) (scope.Scalar, error) {
	elems := make([]expr.Expr, len(items))
	for i, s := range items {
		var err error
		if elems[i], err = b.CoerceImplicit(s, l.Type()); err != nil {
			return s, err
		}
	}
	list, err := b.arrayOf(elems, l.Type(), at)
	args := []expr.Expr{l.Expr, list.Expr}
	call := &expr.Call{Fn: scope.EqualsAnyText, Args: args, T: scope.BoolType}
	return scope.Scalar{Expr: call, At: at}, err
}

// listConstants coerces the constants in an IN list to the type of the left operand, if that is a
// real, a char or a varchar and there are at least two. PostgreSQL turns them into an array of the
// common type, so 1.1::real IN (1.1, 2) is true although 1.1::real = 1.1 is not. An untyped
// literal among dates and timestamps, or among floats, is also read as the common type.
func (b *Binder) listConstants(l scope.Scalar, items []scope.Scalar) ([]scope.Scalar, error) {
	var consts []int
	types := []value.Type{l.Type()}
	for i, s := range items {
		if _, ok := s.Expr.(expr.Const); ok || b.Options.ExactValues && readsNoColumn(s.Expr) {
			consts, types = append(consts, i), append(types, s.Type())
		}
	}
	if b.Options.ExactValues && l.Type().IsChar() && len(consts) >= 2 {
		for _, i := range consts {
			items[i].Varchar = items[i].Type() == scope.TextType || items[i].Varchar
		}
	}
	if b.Options.ExactValues && l.IsVarchar() && len(consts) >= 2 {
		for _, i := range consts {
			if items[i].Type().IsChar() {
				items[i].Expr = scope.Relabel(items[i].Expr, scope.TextType)
			}
		}
	}
	untyped := b.Options.ExactValues && slices.Contains(types, scope.NoType)
	if l.Type().Kind != value.Float4 && !untyped || len(consts) < 2 {
		return items, nil
	}
	common, err := library.CommonType(types)
	widens := untyped && common.Kind != l.Type().Kind &&
		(scope.IsTime(common) || common.Kind.Class() == value.ClassFloat)
	if err != nil || common.Kind != value.Float4 && !widens {
		return items, nil //nolint:nilerr // the comparison reports the error
	}
	for _, i := range consts {
		e, err := b.CoerceImplicit(items[i], common)
		if err != nil {
			return nil, err
		}
		items[i].Expr = e
	}
	return items, nil
}

func readsNoColumn(e expr.Expr) bool {
	return scope.WalkWhile(e, func(e expr.Expr) bool {
		switch e.(type) {
		case expr.Column, expr.Outer:
			return false
		}
		return true
	})
}

// between binds x BETWEEN a AND b as x >= a AND x <= b.
func (b *Binder) between(e *ast.A_Expr, c *Context) (scope.Scalar, error) {
	l, err := b.Expr(e.Lexpr, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	list, ok := e.Rexpr.(*ast.NodeList)
	if !ok || len(list.Items) != 2 {
		return scope.Scalar{}, b.Errorf(e.Location(), scope.StateSyntax, "malformed BETWEEN")
	}
	ends, err := b.Exprs(list, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	if l.Untyped() {
		t := typeOr(typeOr(ends[0].Type(), ends[1].Type()), scope.TextType)
		if l, err = b.CoerceRepeatedOperand(l, t); err != nil {
			return scope.Scalar{}, err
		}
	}
	first := true
	return b.betweenEnds(e, func(op string, low bool) (expr.Expr, error) {
		if !first {
			if err := b.CountRepeat(l); err != nil {
				return nil, err
			}
		}
		first = false
		end := ends[1]
		if low {
			end = ends[0]
		}
		s, err := b.Apply(e.Location(), op, l, end)
		return s.Expr, err
	})
}

// typeOr returns t, or other if t is not known.
func typeOr(t, other value.Type) value.Type {
	if t.Kind == value.Null {
		return other
	}
	return t
}
