package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/value"
)

// castNames are the types whose name can be called like a function. As in PostgreSQL, these are the
// names in pg_type, so there is int4(x) but no integer(x). The geometric types are left out,
// because their functions compute other shapes.
var castNames = []string{
	"bool", "int2", "int4", "int8", "numeric", "float4", "float8", "text", "varchar", "bytea", "date",
	"time", "timetz", "timestamp", "timestamptz", "interval", "uuid", "jsonb", "inet", "macaddr",
	"tid",
}

// functionCast binds a function-style cast, such as date(x). ok is false for any other call. A
// user-defined function of that name takes precedence.
func (b *binder) functionCast(
	f *ast.FuncCall, name string, c *exprContext,
) (s scalar, ok bool, err error) {
	args := Items(f.Args)
	if !b.rules.Supports(feature.FunctionCasts) || len(args) != 1 ||
		!slices.Contains(castNames, name) ||
		slices.ContainsFunc(b.candidates(b.catalog, "", name), func(f *catalog.Function) bool {
			return len(f.Args) == 1
		}) {
		return s, false, nil
	}
	to := &ast.TypeName{Names: ast.NewNodeList(ast.NewString(name))}
	s, err = b.bindExpr(ast.NewTypeCast(args[0], to, f.Location()), c)
	if err != nil && b.asError(err).SQLState == value.StateCannotCoerce {
		b.asError(err).SQLState = value.StateUndefined
	}
	return s, true, err
}

// withCastHint explains why a function-style cast is missing on an older network.
func (b *binder) withCastHint(err error, name string, args int) error {
	if err == nil || b.rules.Supports(feature.FunctionCasts) || args != 1 ||
		!slices.Contains(castNames, name) {
		return err
	}
	e := b.asError(err)
	if e.SQLState == value.StateUndefined {
		e.Hint = "A function-style cast needs protocol version 3 here. Write x::" + name + " instead."
	}
	return e
}

// roundedTimes maps the value functions that take a precision to the kinds of their results.
var roundedTimes = map[ast.SQLValueFunctionOp]value.Kind{
	ast.SVFOP_CURRENT_TIMESTAMP_N: value.TimestampTZ, ast.SVFOP_CURRENT_TIME_N: value.TimestampTZ,
	ast.SVFOP_LOCALTIMESTAMP_N: value.Timestamp, ast.SVFOP_LOCALTIME_N: value.Time,
}

// roundedTime binds CURRENT_TIMESTAMP(n) and its relatives.
func (b *binder) roundedTime(
	f *ast.SQLValueFunction, kind value.Kind, c *exprContext,
) (scalar, error) {
	s, err := b.otherClock(valueFunctionNames[f.Op]+"(n)", kind, f.Location(), c)
	if err == nil {
		s.expr, err = b.castTo(s, value.Rounded(kind, f.TypeMod), true)
	}
	if err == nil && f.Op == ast.SVFOP_CURRENT_TIME_N {
		s.expr, err = b.castTo(s, value.TimeTZ(), true)
	}
	return s, err
}

// otherClock binds a function that returns block time like now(), but cannot be a temporal filter.
func (b *binder) otherClock(
	name string, kind value.Kind, at int, c *exprContext,
) (scalar, error) {
	switch {
	case b.inView:
		return scalar{}, b.unsupported(at, name+" in a materialized view is", "Use now().")
	case !b.rules.Supports(feature.ClockFunctions):
		return scalar{}, b.needsVersion3(at, name+" in a write or a definition")
	}
	return b.blockTime(kind, at, c)
}
