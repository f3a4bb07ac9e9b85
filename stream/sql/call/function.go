package call

import (
	"cmp"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/fn/windows"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// FuncCall binds a call of a scalar, aggregate or window function.
func (b *Binder) FuncCall(f *ast.FuncCall, c *expression.Context) (scope.Scalar, error) {
	parts, _ := scope.NameParts(f.Funcname)
	name := scope.CalledName(f)
	at := f.Location()
	if b.CallsKind(f, catalog.AggregateFunction) {
		return b.userAggregate(f, c)
	}
	if len(parts) > 2 || len(parts) == 2 && parts[0] != "pg_catalog" {
		return b.qualifiedCall(f, parts, c)
	}
	if c.Match != nil {
		if s, ok, err := c.Match.Call(f); ok {
			return s, err
		}
	}
	if f.Over != nil {
		return b.overCall(f, name, c)
	}
	if e, err := b.expandAggregate(f, name); e != nil || err != nil {
		if err != nil {
			return scope.Scalar{}, err
		}
		return b.bindExpansion(f, e, c)
	}
	if b.callsAggregate(f, name) {
		return b.aggregate(f, name, c)
	}
	if windows.ByName(name) != nil {
		return scope.Scalar{}, b.Errorf(at, scope.StateWrongObject,
			"window function %s requires an OVER clause", name)
	}
	if f.AggStar || f.AggDistinct || f.AggFilter != nil || f.AggWithinGroup ||
		f.AggOrder != nil && len(f.AggOrder.Items) > 0 {
		return scope.Scalar{}, b.Errorf(at, scope.StateWrongObject, "%s is not an aggregate function",
			name)
	}
	if f.FuncVariadic {
		return b.variadic(f, name, c)
	}
	return b.scalarCall(f, name, c)
}

// variadic binds f(x, VARIADIC array).
func (b *Binder) variadic(
	f *ast.FuncCall, name string, c *expression.Context,
) (scope.Scalar, error) {
	if b.Options.Former {
		return scope.Scalar{}, b.Unsupported(f.Location(), "VARIADIC is", "")
	}
	args, err := b.Exprs(f.Args, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	if s, ok, err := b.ApplyVariadicJSON(f, args); ok {
		return s, err
	}
	return b.ApplyVariadic(f.Location(), name, args)
}

// scalarCall binds a call of a scalar function.
func (b *Binder) scalarCall(
	f *ast.FuncCall, name string, c *expression.Context,
) (scope.Scalar, error) {
	at := f.Location()
	if name == "uuid_generate_v4" && b.Options.MoreFunctions && b.userDefined(name) {
		return b.userFunctionCall(f, b.Catalog, "", c) // PostgreSQL has it only in an extension
	}
	if s, ok, err := b.volatileCall(f, name, c); ok {
		return s, err
	}
	if s, ok, err := b.functionCast(f, name, c); ok {
		return s, err
	}
	if s, ok, err := b.modelCall(f, name, c); ok {
		return s, err
	}
	if b.CallsFlink(f) {
		return b.flinkCall(f, name, c)
	}
	switch name {
	case "now", "transaction_timestamp", "statement_timestamp", "current_timestamp":
		if f.Args == nil || len(f.Args.Items) == 0 {
			return b.blockTime(value.TimestampTZ, at, c)
		}
	case "clock_timestamp":
		if !scope.HasItems(f.Args) || !b.Options.MoreDML {
			return b.otherClock(name+"()", value.TimestampTZ, at, c)
		}
	case "timeofday", "random", "gen_random_uuid", "setseed":
		return scope.Scalar{}, b.Unsupported(at, name+"() is", "Every validator must get the same value.")
	case "timezone":
		return b.atTimeZone(f, c)
	case "tumble", "tumble_start", "tumble_end":
		if len(scope.Items(f.Args)) == 2 {
			return b.tumbleExpr(f, name, c)
		}
		fallthrough
	case "hop", "cumulate", "session":
		return scope.Scalar{}, b.Errorf(at, scope.StateWrongObject,
			"%s is a table function and can only be used in FROM", strings.ToUpper(name))
	case "hop_start", "hop_end", "session_start", "session_end":
		window, _, _ := strings.Cut(strings.ToUpper(name), "_")
		return scope.Scalar{}, b.Unsupported(at, strings.ToUpper(name)+" is",
			"Use "+window+" in FROM, which adds the columns window_start and window_end.")
	}
	if b.namesUserParameters(f) {
		return b.userFunctionCall(f, b.Catalog, "", c)
	}
	list, err := b.positional(f, name)
	if err != nil {
		return scope.Scalar{}, err
	}
	args, err := b.Exprs(list, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	s, err := b.builtinCall(f, name, args, c)
	if err == nil {
		return s, b.checkNotOutranked(f, args)
	}
	if b.Options.MoreFunctions {
		name = scope.LastPart(f.Funcname) // not the jsonb counterpart of a json function
	} else if name == "age" && len(args) == 1 {
		return s, err
	}
	s, err = b.orUserCall(err, at, name, args, c)
	return s, b.withCastHint(err, name, len(args))
}

// builtinCall applies a built-in scalar function to its bound arguments.
func (b *Binder) builtinCall(
	f *ast.FuncCall, name string, args []scope.Scalar, c *expression.Context,
) (_ scope.Scalar, err error) {
	at := f.Location()
	if name == "age" && len(args) == 1 {
		return b.ageOf(args[0], c)
	}
	if name == "like" && b.Options.ExactValues && len(args) == 2 && args[0].Type().IsChar() {
		// Unlike the operator, PostgreSQL's function has no overload for char.
		if args[0].Expr, err = b.CastTo(args[0], scope.TextType, true); err != nil {
			return scope.Scalar{}, err
		}
	}
	if name == "to_timestamp" {
		if s, ok, err := b.flinkTimestamp(at, args); ok {
			return s, err
		}
	}
	if jsonName := b.JSONName(f); jsonName != "" {
		if s, ok, err := b.ApplyJSON(at, jsonName, args); ok {
			return s, err
		}
	}
	return b.Apply(at, name, args...)
}

// ageOf binds age(x), which subtracts x from midnight of the current date.
func (b *Binder) ageOf(x scope.Scalar, c *expression.Context) (scope.Scalar, error) {
	today, err := b.blockTime(value.Date, x.At, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	kind := value.Timestamp
	if x.Type().Kind == value.TimestampTZ || x.Untyped() || x.Type().Kind == value.Date {
		kind = value.TimestampTZ
	}
	e, err := b.CastTo(today, value.Of(kind), true)
	if err != nil {
		return scope.Scalar{}, err
	}
	return b.Apply(x.At, "age", scope.Scalar{Expr: e, At: x.At}, x)
}

// ValueFunction binds the SQL value functions, such as CURRENT_TIMESTAMP.
func (b *Binder) ValueFunction(
	f *ast.SQLValueFunction, c *expression.Context,
) (scope.Scalar, error) {
	if kind, ok := roundedTimes[f.Op]; ok {
		return b.roundedTime(f, kind, c)
	}
	kind := value.TimestampTZ
	switch f.Op {
	case ast.SVFOP_CURRENT_TIMESTAMP:
	case ast.SVFOP_CURRENT_DATE:
		kind = value.Date
	case ast.SVFOP_LOCALTIMESTAMP:
		kind = value.Timestamp
	case ast.SVFOP_LOCALTIME:
		kind = value.Time
	case ast.SVFOP_CURRENT_TIME:
		if !b.Options.Former {
			if kind = value.Time; b.Options.SessionZones && !b.InView {
				kind = value.TimestampTZ // so that the result has the session's offset
			}
			s, err := b.blockTime(kind, f.Location(), c)
			if err == nil {
				s.Expr, err = b.CastTo(s, value.TimeTZ(), true)
			}
			return s, err
		}
		fallthrough
	default:
		if s, ok, err := b.systemValue(f, c); ok {
			return s, err
		}
		name := cmp.Or(scope.ValueFunctionNames[f.Op], "this function of time or session")
		return scope.Scalar{}, b.Unsupported(f.Location(), name+" in this statement is", "")
	}
	return b.blockTime(kind, f.Location(), c)
}

// blockTime binds now() and casts it to the given kind.
func (b *Binder) blockTime(kind value.Kind, at int, c *expression.Context) (scope.Scalar, error) {
	if b.InView {
		return b.viewTime(kind, at, c)
	}
	if c.NoTime {
		return scope.Scalar{}, b.Unsupported(at, "now() in "+c.Clause+" is", "")
	}
	b.UsesNow = true
	s, err := b.Apply(at, "now")
	if err != nil {
		return scope.Scalar{}, err
	}
	e, err := b.CastTo(s, value.Type{Kind: kind}, true)
	return scope.Scalar{Expr: e, At: at}, err
}

// atTimeZone binds x AT TIME ZONE. For UTC it only changes the type, so that watermarks propagate
// through it.
func (b *Binder) atTimeZone(f *ast.FuncCall, c *expression.Context) (scope.Scalar, error) {
	args, err := b.Exprs(f.Args, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	if len(args) != 2 {
		return b.Apply(f.Location(), "timezone", args...)
	}
	zone, ok := args[0].Expr.(expr.Const)
	name := strings.ToUpper(zone.D.S)
	s, err := b.zoneOperand(args[1])
	if err != nil {
		return scope.Scalar{}, err
	}
	// A stored default or function body is printed from its expression, in which a cast would imply
	// the session's time zone.
	stored := b.Options.SessionZones && (b.InDefault || b.Function != nil)
	if !ok || stored || zone.D.Kind != value.Text || name != "UTC" && name != "GMT" && name != "Z" {
		return b.Apply(f.Location(), "timezone", args[0], s)
	}
	to := value.Timestamp
	if s.Type().Kind == value.Timestamp {
		to = value.TimestampTZ
	}
	e, err := b.InUTC(s, to)
	return scope.Scalar{Expr: e, At: f.Location()}, err
}

// zoneOperand coerces the left operand of AT TIME ZONE. Untyped literals and dates become
// timestamptz.
func (b *Binder) zoneOperand(s scope.Scalar) (scope.Scalar, error) {
	s, err := b.CoerceUntyped(s, value.Type{Kind: value.TimestampTZ})
	if err != nil || s.Type().Kind != value.Date {
		return s, err
	}
	e, err := b.CastTo(s, value.Type{Kind: value.TimestampTZ}, true)
	return scope.Scalar{Expr: e, At: s.At}, err
}

// systemValue binds CURRENT_USER and similar keywords, which may also be system functions in the
// catalog. The boolean result is false for other value functions.
func (b *Binder) systemValue(
	f *ast.SQLValueFunction, c *expression.Context,
) (scope.Scalar, bool, error) {
	name, ok := scope.ValueFunctionNames[f.Op]
	system := ok && len(b.Catalog.SystemFunctions(name)) > 0
	switch f.Op {
	case ast.SVFOP_CURRENT_USER, ast.SVFOP_CURRENT_ROLE, ast.SVFOP_SESSION_USER, ast.SVFOP_USER:
		if b.Options.Histories && (!system || b.Options.Role != "") {
			call := &expr.Call{Fn: library.CurrentUser, T: scope.TextType}
			e, err := b.WithRole(call, name, c.Clause, f.Location())
			return scope.Scalar{Expr: e, At: f.Location()}, true, err
		}
		if !system {
			return scope.Scalar{}, true, b.NeedsVersion3(f.Location(), name+" in a write or a definition")
		}
	}
	if !system {
		return scope.Scalar{}, false, nil
	}
	s, err := b.UserCall(f.Location(), name, nil, c)
	return s, true, err
}
