package expression

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// RowOf returns n as a row constructor, or nil if it is not one.
func RowOf(n ast.Node) *ast.RowExpr {
	row, _ := scope.StripParens(n).(*ast.RowExpr)
	return row
}

// hasRow reports whether e compares row constructors. These are compared field by field, so a NULL
// field can make the result unknown. Other records are compared as values, in which NULL equals
// NULL.
func hasRow(e *ast.A_Expr) bool {
	if e.Kind == ast.AEXPR_NULLIF || e.Lexpr == nil || e.Rexpr == nil || RowOf(e.Lexpr) == nil {
		return false
	}
	list, ok := e.Rexpr.(*ast.NodeList)
	if !ok {
		return RowOf(e.Rexpr) != nil || e.Kind == ast.AEXPR_OP && exprSubquery(e.Rexpr) != nil
	}
	return !slices.ContainsFunc(list.Items, func(n ast.Node) bool { return RowOf(n) == nil })
}

// splitRowList divides the IN list of a row constructor into constructors and other records, which
// are compared differently. It returns nil unless e has both.
func splitRowList(e *ast.A_Expr) ast.Node {
	list, ok := e.Rexpr.(*ast.NodeList)
	if !ok || e.Kind != ast.AEXPR_IN || RowOf(e.Lexpr) == nil {
		return nil
	}
	rows, others := ast.NewNodeList(), ast.NewNodeList()
	for _, n := range list.Items {
		if RowOf(n) != nil {
			rows.Append(n)
		} else {
			others.Append(n)
		}
	}
	if len(rows.Items) == 0 || len(others.Items) == 0 {
		return nil
	}
	first, second, op := *e, *e, ast.OR_EXPR
	if first.Rexpr, second.Rexpr = rows, others; scope.LastPart(e.Name) == "<>" {
		op = ast.AND_EXPR
	}
	return ast.NewBoolExpr(op, ast.NewNodeList(&first, &second))
}

// rowOperator binds an operator whose operands are row constructors.
func (b *Binder) rowOperator(e *ast.A_Expr, c *Context) (scope.Scalar, error) {
	switch e.Kind {
	case ast.AEXPR_IN:
		return b.rowIn(e, c)
	case ast.AEXPR_BETWEEN, ast.AEXPR_NOT_BETWEEN, ast.AEXPR_BETWEEN_SYM,
		ast.AEXPR_NOT_BETWEEN_SYM:
		return b.rowBetween(e, c)
	}
	if sub := exprSubquery(e.Rexpr); sub != nil {
		return b.Queries.RowSubquery(RowOf(e.Lexpr), sub, scope.LastPart(e.Name), e.Location(), c)
	}
	l, r, err := b.rowPair(e.Lexpr, e.Rexpr, e.Location(), c)
	if err != nil {
		return scope.Scalar{}, err
	}
	switch e.Kind {
	case ast.AEXPR_OP:
		return b.RowCompare(scope.LastPart(e.Name), l, r, e.Location())
	case ast.AEXPR_DISTINCT:
		return b.rowPairwise("is_distinct", scope.AnyOf, l, r, e.Location())
	case ast.AEXPR_NOT_DISTINCT:
		return b.rowPairwise("is_not_distinct", scope.AllOf, l, r, e.Location())
	}
	return scope.Scalar{}, b.Unsupported(e.Location(), "this operator between rows is", "")
}

// rowPair binds the fields of two row constructors.
func (b *Binder) rowPair(l, r ast.Node, at int, c *Context) (x, y []scope.Scalar, err error) {
	lr, rr := RowOf(l), RowOf(r)
	if lr == nil || rr == nil {
		return nil, nil, b.Unsupported(at, "comparison of a row with a non-row value is",
			"Write both sides as rows of columns: (a, b) = (c, d).")
	}
	if x, err = b.RowFields(lr, c); err != nil {
		return nil, nil, err
	}
	if y, err = b.RowFields(rr, c); err != nil {
		return nil, nil, err
	}
	return x, y, b.SameWidth(x, y, at)
}

// SameWidth checks that two rows have the same non-zero number of fields.
func (b *Binder) SameWidth(x, y []scope.Scalar, at int) error {
	switch {
	case len(x) != len(y):
		return b.Errorf(at, scope.StateSyntax, "unequal number of entries in row expressions")
	case len(x) == 0:
		return b.Unsupported(at, "comparison of rows of zero length is", "")
	}
	return nil
}

// RowCompare binds a row comparison. = and <> compare all fields. The ordering operators are
// decided by the first pair of fields that differ, and are unknown if a NULL precedes that pair.
func (b *Binder) RowCompare(op string, l, r []scope.Scalar, at int) (scope.Scalar, error) {
	switch op {
	case "=":
		return b.rowPairwise("=", scope.AllOf, l, r, at)
	case "<>", "!=":
		return b.rowPairwise("<>", scope.AnyOf, l, r, at)
	case "<", "<=", ">", ">=":
	default:
		return scope.Scalar{}, b.noRowComparison(op, l[0], r[0], at)
	}
	last := len(l) - 1
	out, err := b.Apply(at, op, l[last], r[last])
	if err != nil {
		return scope.Scalar{}, err
	}
	for i := last - 1; i >= 0; i-- { // l < r OR l = r AND rest
		if err := b.CountRepeat(l[i]); err != nil {
			return scope.Scalar{}, err
		}
		if err := b.CountRepeat(r[i]); err != nil {
			return scope.Scalar{}, err
		}
		x, bindX := b.Share(l[i])
		y, bindY := b.Share(r[i])
		differs, err := b.Apply(at, op[:1], x, y)
		if err != nil {
			return scope.Scalar{}, err
		}
		same, err := b.Apply(at, "=", x, y)
		if err != nil {
			return scope.Scalar{}, err
		}
		rest := scope.AllOf([]expr.Expr{same.Expr, out.Expr})
		out.Expr = bindX(bindY(scope.AnyOf([]expr.Expr{differs.Expr, rest})))
	}
	return scope.Scalar{Expr: out.Expr, At: at}, nil
}

// noRowComparison returns the error for an operator that cannot compare rows.
func (b *Binder) noRowComparison(op string, l, r scope.Scalar, at int) error {
	s, err := b.Apply(at, op, l, r)
	switch {
	case err != nil:
		return err
	case s.Type().Kind != value.Bool:
		return b.Errorf(at, scope.StateMismatch,
			"row comparison operator must yield type boolean, not type %s", s.Type())
	}
	e := b.Errorf(at, scope.StateUnsupported,
		"could not determine interpretation of row comparison operator %s", op)
	e.Hint = "Row comparison operators are =, <>, <, <=, > and >=."
	return e
}

// rowPairwise applies an operator to each pair of fields and combines the results with join.
func (b *Binder) rowPairwise(
	op string, join func([]expr.Expr) expr.Expr, l, r []scope.Scalar, at int,
) (scope.Scalar, error) {
	conds := make([]expr.Expr, len(l))
	for i := range l {
		s, err := b.Apply(at, op, l[i], r[i])
		if err != nil {
			return scope.Scalar{}, err
		}
		conds[i] = s.Expr
	}
	return scope.Scalar{Expr: join(conds), At: at}, nil
}

// rowIn binds (a, b) IN ((1, 2), (3, 4)).
func (b *Binder) rowIn(e *ast.A_Expr, c *Context) (scope.Scalar, error) {
	list, ok := e.Rexpr.(*ast.NodeList)
	if !ok {
		return scope.Scalar{}, b.Errorf(e.Location(), scope.StateSyntax, "malformed IN")
	}
	op, join := "=", scope.AnyOf
	if scope.LastPart(e.Name) == "<>" {
		op, join = "<>", scope.AllOf
	}
	var conds []expr.Expr
	for i, n := range list.Items {
		l, r, err := b.rowPair(e.Lexpr, n, e.Location(), c)
		if err != nil {
			return scope.Scalar{}, err
		}
		for _, s := range l {
			if i == 0 {
				break
			}
			if err := b.CountRepeat(s); err != nil {
				return scope.Scalar{}, err
			}
		}
		s, err := b.RowCompare(op, l, r, e.Location())
		if err != nil {
			return scope.Scalar{}, err
		}
		conds = append(conds, s.Expr)
	}
	return scope.Scalar{Expr: join(conds), At: e.Location()}, nil
}

// rowBetween binds r BETWEEN s AND t.
func (b *Binder) rowBetween(e *ast.A_Expr, c *Context) (scope.Scalar, error) {
	list, ok := e.Rexpr.(*ast.NodeList)
	if !ok || len(list.Items) != 2 {
		return scope.Scalar{}, b.Errorf(e.Location(), scope.StateSyntax, "malformed BETWEEN")
	}
	l, lo, err := b.rowPair(e.Lexpr, list.Items[0], e.Location(), c)
	if err != nil {
		return scope.Scalar{}, err
	}
	_, hi, err := b.rowPair(e.Lexpr, list.Items[1], e.Location(), c)
	if err != nil {
		return scope.Scalar{}, err
	}
	return b.betweenEnds(e, func(op string, low bool) (expr.Expr, error) {
		end := hi
		if low {
			end = lo
		}
		for _, s := range l {
			if err := b.CountRepeat(s); err != nil {
				return nil, err
			}
		}
		s, err := b.RowCompare(op, l, end, e.Location())
		return s.Expr, err
	})
}

// betweenEnds expands BETWEEN to x >= lo AND x <= hi, using compare to build each comparison.
// BETWEEN SYMMETRIC also accepts the bounds in reverse order.
func (b *Binder) betweenEnds(
	e *ast.A_Expr, compare func(op string, low bool) (expr.Expr, error),
) (scope.Scalar, error) {
	ge, le, in, either := ">=", "<=", scope.AllOf, scope.AnyOf
	if e.Kind == ast.AEXPR_NOT_BETWEEN || e.Kind == ast.AEXPR_NOT_BETWEEN_SYM {
		ge, le, in, either = "<", ">", scope.AnyOf, scope.AllOf
	}
	pair := func(low bool) (expr.Expr, error) {
		x, err := compare(ge, low)
		if err != nil {
			return nil, err
		}
		y, err := compare(le, !low)
		return in([]expr.Expr{x, y}), err
	}
	out, err := pair(true)
	if err != nil {
		return scope.Scalar{}, err
	}
	if e.Kind == ast.AEXPR_BETWEEN_SYM || e.Kind == ast.AEXPR_NOT_BETWEEN_SYM {
		other, err := pair(false)
		if err != nil {
			return scope.Scalar{}, err
		}
		out = either([]expr.Expr{out, other})
	}
	return scope.Scalar{Expr: out, At: e.Location()}, nil
}

// rowTest binds IS NULL (all fields are NULL) and IS NOT NULL (no field is NULL) on a row
// constructor.
func (b *Binder) rowTest(row *ast.RowExpr, name string, at int, c *Context) (scope.Scalar, error) {
	fields, err := b.RowFields(row, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	return b.fieldsTest(fields, name, at)
}

func (b *Binder) fieldsTest(fields []scope.Scalar, name string, at int) (scope.Scalar, error) {
	if len(fields) == 0 {
		return scope.Scalar{Expr: scope.Bool(true), At: at}, nil
	}
	conds := make([]expr.Expr, len(fields))
	for i, s := range fields {
		s, err := b.DefaultToText(s)
		if err != nil {
			return scope.Scalar{}, err
		}
		if s, err = b.Apply(at, name, s); err != nil {
			return scope.Scalar{}, err
		}
		conds[i] = s.Expr
	}
	return scope.Scalar{Expr: scope.AllOf(conds), At: at}, nil
}
