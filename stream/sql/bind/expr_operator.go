package bind

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/sql/parse"
	"weir/stream/texttype"
	"weir/stream/value"
)

// operator binds an A_Expr, the grammar's node for all operator syntax.
func (b *binder) operator(e *ast.A_Expr, c *exprContext) (scalar, error) {
	if parts, _ := NameParts(e.Name); len(parts) > 1 && !b.rules.Has(legacy.OperatorSchemaIgnored) &&
		(len(parts) > 2 || parts[0] != "pg_catalog") {
		return scalar{}, b.errorf(e.Location(), "42883", "operator does not exist: %s",
			strings.Join(parts, "."))
	}
	if hasRowOperand(e) {
		return b.rowOperator(e, c)
	}
	if split := splitRowList(e); split != nil && !b.rules.Has(legacy.RowInListComparedWhole) {
		return b.bindExpr(split, c)
	}
	if err := b.checkRegclassList(e); err != nil {
		return scalar{}, err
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
		return scalar{}, b.unsupported(e.Location(), "this operator is",
			"Write it as a call of a function.")
	}
}

// simpleOperator returns n and its operator name if n has the form x op y or op y, without a
// schema, row operands or ESCAPE. Otherwise it returns nil.
func simpleOperator(n ast.Node) (*ast.A_Expr, string) {
	e, ok := n.(*ast.A_Expr)
	if !ok || e.Kind != ast.AEXPR_OP || len(Items(e.Name)) != 1 || hasRowOperand(e) {
		return nil, ""
	}
	if f, ok := e.Rexpr.(*ast.FuncCall); ok && LastPart(f.Funcname) == "like_escape" {
		return nil, ""
	}
	return e, LastPart(e.Name)
}

// plainOperator binds x op y, op y and x LIKE y ESCAPE z.
func (b *binder) plainOperator(e *ast.A_Expr, c *exprContext) (scalar, error) {
	name := LastPart(e.Name)
	if f, ok := e.Rexpr.(*ast.FuncCall); ok && LastPart(f.Funcname) == "like_escape" {
		return b.likeEscape(e, f, name, c)
	}
	if parse.IsNil(e.Lexpr) {
		return b.unary(e, name, c)
	}
	return b.binary(e, name, c)
}

// unary binds a prefix operator. As in PostgreSQL, a minus sign before a literal becomes part of
// the literal.
func (b *binder) unary(e *ast.A_Expr, name string, c *exprContext) (scalar, error) {
	if k, ok := b.bare(e.Rexpr).(*ast.A_Const); ok && name == "-" {
		if lit, ok := negated(k); ok {
			lit.SetLocation(e.Location())
			return b.constant(lit)
		}
	}
	s, err := b.bindExpr(e.Rexpr, c)
	if err == nil && name == "|/" && s.typ().Kind == value.Numeric &&
		!b.rules.Has(legacy.WrongOverloads) {
		s.expr, err = b.coerceImplicit(s, value.Of(value.Float8)) // unlike sqrt, it has one overload
		s.literal = ""
	}
	if err != nil {
		return scalar{}, err
	}
	s, err = b.apply(e.Location(), name, s)
	if err == nil && b.exactModifiers && !b.rules.Has(legacy.TableAsRoundsLaterRows) {
		s.expr = relabel(s.expr, withoutModifier(s.typ()))
	}
	return s, err
}

// bare removes the parentheses around an operand whose syntax has a meaning. PostgreSQL's grammar
// drops them, but Weir's keeps them.
func (b *binder) bare(n ast.Node) ast.Node {
	if b.rules.Has(legacy.ParenthesesHideOperands) {
		return n
	}
	return StripParens(n)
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

func (b *binder) binary(e *ast.A_Expr, name string, c *exprContext) (scalar, error) {
	l, r, err := b.operands(e, c)
	if err != nil {
		return scalar{}, err
	}
	if name == "=" || name == "<>" {
		l, r = b.asID(l, e.Lexpr, r), b.asID(r, e.Rexpr, l)
	}
	s, err := b.apply(e.Location(), name, l, r)
	if err != nil && !l.typ().IsJSON() && l.typ().Kind != value.JSONB {
		err = b.withAlternative(err, name, nil)
	}
	return s, err
}

func (b *binder) operands(e *ast.A_Expr, c *exprContext) (l, r scalar, err error) {
	if l, err = b.bindExpr(e.Lexpr, c); err != nil {
		return l, r, err
	}
	right := e.Rexpr
	if _, cast := right.(*ast.TypeCast); cast &&
		(LastPart(e.Name) == "@?" || LastPart(e.Name) == "@@") {
		right = b.asPathText(right)
	}
	r, err = b.bindExpr(right, c)
	return l, r, err
}

// likeEscape binds LIKE and ILIKE with an ESCAPE clause.
func (b *binder) likeEscape(
	e *ast.A_Expr, f *ast.FuncCall, op string, c *exprContext,
) (scalar, error) {
	l, err := b.bindExpr(e.Lexpr, c)
	if err != nil {
		return scalar{}, err
	}
	args, err := b.exprs(f.Args, c)
	if err != nil {
		return scalar{}, err
	}
	name := map[string]string{
		"~~": "like", "!~~": "not_like", "~~*": "ilike", "!~~*": "not_ilike",
	}[op]
	return b.apply(e.Location(), name, append([]scalar{l}, args...)...)
}

// nullif binds NULLIF(x, y) as CASE WHEN x = y THEN NULL ELSE x END.
func (b *binder) nullif(e *ast.A_Expr, c *exprContext) (scalar, error) {
	l, r, err := b.operands(e, c)
	if err != nil {
		return scalar{}, err
	}
	if l.untyped() {
		if l, err = b.coerceOperand(l, typeOr(r.typ(), textType)); err != nil {
			return scalar{}, err
		}
	}
	l, bind := b.share(l)
	if err := b.countRepeat(l); err != nil {
		return scalar{}, err
	}
	eq, err := b.apply(e.Location(), "=", l, r)
	if err == nil {
		l, err = b.leftOperand(l, r, eq.expr)
	}
	if err != nil {
		return scalar{}, err
	}
	t := l.typ()
	return scalar{at: e.Location(), expr: bind(&expr.Case{
		Whens: []expr.Expr{eq.expr}, Thens: []expr.Expr{expr.Const{T: t}}, Else: l.expr, T: t,
	})}, nil
}

// in binds x IN (a, b, ...) as x = a OR x = b ..., and NOT IN as x <> a AND x <> b ...
func (b *binder) in(e *ast.A_Expr, c *exprContext) (scalar, error) {
	l, err := b.bindExpr(e.Lexpr, c)
	if err != nil {
		return scalar{}, err
	}
	list, ok := e.Rexpr.(*ast.NodeList)
	if !ok {
		return scalar{}, b.unsupported(e.Location(), "subqueries in expressions are",
			"Write the subquery in FROM and join it.")
	}
	items, err := b.exprs(list, c)
	if err != nil {
		return scalar{}, err
	}
	if l.untyped() {
		types := noType
		for _, s := range items {
			types = typeOr(types, s.typ())
		}
		if l, err = b.coerceRepeatedOperand(l, typeOr(types, textType)); err != nil {
			return scalar{}, err
		}
	}
	if items, err = b.listConstants(l, items); err != nil {
		return scalar{}, err
	}
	op, join := "=", anyOf
	if LastPart(e.Name) == "<>" {
		op, join = "<>", allOf
	}
	if op == "=" && l.typ().Spelling() == texttype.TID && len(items) <= value.MaxArrayLen &&
		!slices.ContainsFunc(items, func(s scalar) bool { return !s.untyped() }) {
		return b.inTIDs(l, items, e.Location())
	}
	l, bind := b.share(l)
	conds := make([]expr.Expr, len(items))
	for i, s := range items {
		if i > 0 {
			if err := b.countRepeat(l); err != nil {
				return scalar{}, err
			}
		}
		s, err := b.apply(e.Location(), op, l, s)
		if err != nil {
			return scalar{}, err
		}
		conds[i] = s.expr
	}
	return scalar{expr: bind(join(conds)), at: e.Location()}, nil
}

// inTIDs binds IN over tid literals as = ANY, so that a row's ctid is computed only once.
func (b *binder) inTIDs(l scalar, items []scalar, at int) (scalar, error) {
	elems := make([]expr.Expr, len(items))
	for i, s := range items {
		var err error
		if elems[i], err = b.coerceImplicit(s, l.typ()); err != nil {
			return s, err
		}
	}
	list, err := b.arrayOf(elems, l.typ(), at)
	args := []expr.Expr{l.expr, list.expr}
	call := &expr.Call{Fn: equalsAnyText, Args: args, T: boolType}
	return scalar{expr: call, at: at}, err
}

// listConstants coerces the constants in an IN list to the type of the left operand, if that is a
// real, a char or a varchar and there are at least two. PostgreSQL turns them into an array of the
// common type, so 1.1::real IN (1.1, 2) is true although 1.1::real = 1.1 is not. An untyped
// literal among dates and timestamps, or among floats, is also read as the common type.
func (b *binder) listConstants(l scalar, items []scalar) ([]scalar, error) {
	var consts []int
	types := []value.Type{l.typ()}
	for i, s := range items {
		if _, ok := s.expr.(expr.Const); ok ||
			!b.rules.Has(legacy.InListKeepsTypes) && readsNoColumn(s.expr) {
			consts, types = append(consts, i), append(types, s.typ())
		}
	}
	if !b.rules.Has(legacy.CharBecomesText) && l.typ().IsChar() && len(consts) >= 2 {
		for _, i := range consts {
			items[i].varchar = items[i].typ() == textType || items[i].varchar
		}
	}
	if !b.rules.Has(legacy.VarcharBecomesText) && l.isVarchar() && len(consts) >= 2 {
		for _, i := range consts {
			if items[i].typ().IsChar() {
				items[i].expr = relabel(items[i].expr, textType)
			}
		}
	}
	untyped := !b.rules.Has(legacy.InListKeepsTypes) && slices.Contains(types, noType)
	if l.typ().Kind != value.Float4 && !untyped || len(consts) < 2 {
		return items, nil
	}
	common, err := library.CommonType(types)
	widens := untyped && common.Kind != l.typ().Kind &&
		(isTime(common) || common.Kind.Class() == value.ClassFloat)
	if err != nil || common.Kind != value.Float4 && !widens {
		return items, nil //nolint:nilerr // the comparison reports the error
	}
	for _, i := range consts {
		e, err := b.coerceImplicit(items[i], common)
		if err != nil {
			return nil, err
		}
		items[i].expr = e
	}
	return items, nil
}

func readsNoColumn(e expr.Expr) bool {
	return walkWhile(e, func(e expr.Expr) bool {
		switch e.(type) {
		case expr.Column, expr.Outer:
			return false
		}
		return true
	})
}

// between binds x BETWEEN a AND b as x >= a AND x <= b.
func (b *binder) between(e *ast.A_Expr, c *exprContext) (scalar, error) {
	l, err := b.bindExpr(e.Lexpr, c)
	if err != nil {
		return scalar{}, err
	}
	list, ok := e.Rexpr.(*ast.NodeList)
	if !ok || len(list.Items) != 2 {
		return scalar{}, b.errorf(e.Location(), stateSyntax, "malformed BETWEEN")
	}
	ends, err := b.exprs(list, c)
	if err != nil {
		return scalar{}, err
	}
	if l.untyped() {
		t := typeOr(typeOr(ends[0].typ(), ends[1].typ()), textType)
		if l, err = b.coerceRepeatedOperand(l, t); err != nil {
			return scalar{}, err
		}
	}
	first := true
	return b.betweenEnds(e, func(op string, low bool) (expr.Expr, error) {
		if !first {
			if err := b.countRepeat(l); err != nil {
				return nil, err
			}
		}
		first = false
		end := ends[1]
		if low {
			end = ends[0]
		}
		s, err := b.apply(e.Location(), op, l, end)
		return s.expr, err
	})
}

// typeOr returns t, or other if t is not known.
func typeOr(t, other value.Type) value.Type {
	if t.Kind == value.Null {
		return other
	}
	return t
}
