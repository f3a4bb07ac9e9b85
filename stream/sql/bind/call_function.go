package bind

import (
	"cmp"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/fn/windows"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// funcCall binds a call of a scalar, aggregate or window function.
func (b *binder) funcCall(f *ast.FuncCall, c *exprContext) (scalar, error) {
	if b.callsExtension(f) {
		return b.extensionCall(f, c)
	}
	return b.coreCall(f, c)
}

// coreCall is funcCall for a function that belongs to no extension.
func (b *binder) coreCall(f *ast.FuncCall, c *exprContext) (scalar, error) {
	f = b.withoutRegclassCasts(f)
	parts, _ := NameParts(f.Funcname)
	name := calledName(f)
	at := f.Location()
	if cast := parse.TryCast(f); cast != nil &&
		(b.raw.Clauses.TryCast || b.rules.Supports(feature.TryCast)) {
		return b.tryCast(f, cast, c)
	}
	if len(parts) == 1 && b.callsListAgg(f, name) {
		return b.funcCall(asStringAgg(f), c)
	}
	if b.callsKind(f, catalog.AggregateFunction) {
		return b.userAggregate(f, c)
	}
	if b.callsRoutine(f, returnsSet) {
		return b.setRoutineCall(f, c)
	}
	if f.FuncVariadic && b.callsRoutine(f, (*catalog.Function).IsVariadic) {
		user, args, err := b.resolveRoutine(f, c)
		if err != nil {
			return scalar{}, err
		}
		_, schema, name := b.calledIn(f)
		return b.callUDF(at, schema, name, user, args, c)
	}
	if len(parts) > 2 || len(parts) == 2 && parts[0] != "pg_catalog" {
		return b.qualifiedCall(f, parts, c)
	}
	if c.match != nil {
		if s, ok, err := c.match.call(f); ok {
			return s, err
		}
	}
	if f.Over != nil {
		return b.overCall(f, name, c)
	}
	if e, err := b.expandAggregate(f, name); e != nil || err != nil {
		if err != nil {
			return scalar{}, err
		}
		return b.bindExpansion(f, e, c)
	}
	if b.callsAggregate(f, name) {
		return b.aggregate(f, name, c)
	}
	if windows.ByName(name) != nil {
		return scalar{}, b.errorf(at, stateWrongObject,
			"window function %s requires an OVER clause", name)
	}
	if f.AggStar || f.AggDistinct || f.AggFilter != nil || f.AggWithinGroup ||
		f.AggOrder != nil && len(f.AggOrder.Items) > 0 {
		return scalar{}, b.errorf(at, stateWrongObject, "%s is not an aggregate function",
			name)
	}
	if f.FuncVariadic {
		return b.variadic(f, name, c)
	}
	if s, ok, err := b.builtinRoutineCall(f, name, c); ok {
		return s, err
	}
	if s, ok, err := b.sessionCall(f, name, c); ok {
		return s, err
	}
	if s, ok, err := b.callerCall(f, name, c); ok {
		return s, err
	}
	return b.scalarCall(f, name, c)
}

// variadic binds f(x, VARIADIC array).
func (b *binder) variadic(
	f *ast.FuncCall, name string, c *exprContext,
) (scalar, error) {
	if b.rules.Has(legacy.VariadicRejected) {
		return scalar{}, b.unsupported(f.Location(), "VARIADIC is",
			"Pass the elements as separate arguments.")
	}
	args, err := b.exprs(f.Args, c)
	if err != nil {
		return scalar{}, err
	}
	if s, ok, err := b.applyVariadicJSON(f, args); ok {
		return s, err
	}
	return b.applyVariadic(f.Location(), name, args)
}

// scalarCall binds a call of a scalar function.
func (b *binder) scalarCall(f *ast.FuncCall, name string, c *exprContext) (scalar, error) {
	at := f.Location()
	if name == "uuid_generate_v4" && !b.rules.Has(legacy.BuiltinHidesUserFunction) &&
		b.userDefined(name) {
		return b.userFunctionCall(f, b.catalog, "", c) // PostgreSQL has it only in an extension
	}
	if s, ok, err := b.volatileCall(f, name, c); ok {
		return s, err
	}
	if s, ok, err := b.functionCast(f, name, c); ok {
		return s, err
	}
	if s, ok, err := b.rangeCall(f, name, c); ok {
		return s, err
	}
	if s, ok, err := b.modelCall(f, name, c); ok {
		return s, err
	}
	if b.fillsGapsWith(name) {
		return b.gapCall(f, name, c)
	}
	if b.callsFallback(name) {
		return b.fallbackCall(at, name, Items(f.Args), c)
	}
	if b.callsFlink(f) {
		return b.flinkCall(f, name, c)
	}
	switch name {
	case "now", "transaction_timestamp", "statement_timestamp", "current_timestamp":
		if f.Args == nil || len(f.Args.Items) == 0 {
			return b.blockTime(value.TimestampTZ, at, c)
		}
	case "clock_timestamp":
		if !HasItems(f.Args) || !b.rules.Supports(feature.ClockFunctions) {
			return b.clockTimestamp(at, c)
		}
	case "timeofday", "random", "gen_random_uuid", "setseed":
		return scalar{}, b.unsupported(at, name+"() is", "Every validator must get the same value.")
	case "timezone":
		return b.atTimeZone(f, c)
	case "tumble", "tumble_start", "tumble_end":
		if len(Items(f.Args)) == 2 {
			return b.tumbleExpr(f, name, c)
		}
		fallthrough
	case "hop", "cumulate", "session":
		return scalar{}, b.errorf(at, stateWrongObject,
			"%s is a table function and can only be used in FROM", txt.ToUpper(name))
	case "hop_start", "hop_end", "session_start", "session_end":
		window, _, _ := strings.Cut(txt.ToUpper(name), "_")
		return scalar{}, b.unsupported(at, txt.ToUpper(name)+" is",
			"Use "+window+" in FROM, which adds the columns window_start and window_end.")
	}
	return b.overloadedCall(f, name, c)
}

// overloadedCall binds a call whose arguments select a built-in or user-defined function.
func (b *binder) overloadedCall(f *ast.FuncCall, name string, c *exprContext) (scalar, error) {
	at := f.Location()
	if b.namesUserParameters(f) {
		return b.userFunctionCall(f, b.catalog, "", c)
	}
	list, err := b.positional(f, name)
	if err != nil {
		return scalar{}, err
	}
	args, err := b.exprs(b.pathAsText(name, list), c)
	if err != nil {
		return scalar{}, err
	}
	s, err := b.builtinCall(f, name, args, c)
	if err == nil {
		return s, b.checkNotOutranked(f, args)
	}
	if b.rules.Has(legacy.BuiltinHidesUserFunction) {
		return b.legacyOrUserCall(err, at, name, args, c)
	}
	name = LastPart(f.Funcname) // not the jsonb counterpart of a json function
	s, err = b.orUserCall(err, at, name, args, c)
	return s, b.withAlternative(b.withCastHint(err, name, len(args)), name, args)
}

// builtinCall applies a built-in scalar function to its bound arguments.
func (b *binder) builtinCall(
	f *ast.FuncCall, name string, args []scalar, c *exprContext,
) (_ scalar, err error) {
	at := f.Location()
	if b.populates(name, "_record") {
		return b.populate(name, args, at)
	}
	if name == "age" && len(args) == 1 {
		return b.ageOf(args[0], c)
	}
	if name == "like" && !b.rules.Has(legacy.CharLosesPadding) && len(args) == 2 &&
		args[0].typ().IsChar() {
		// Unlike the operator, PostgreSQL's function has no overload for char.
		if args[0].expr, err = b.castTo(args[0], textType, true); err != nil {
			return scalar{}, err
		}
	}
	if name == "to_timestamp" {
		if s, ok, err := b.flinkTimestamp(at, args); ok {
			return s, err
		}
	}
	if jsonName := b.jsonName(f); jsonName != "" {
		if s, ok, err := b.applyJSON(at, jsonName, args); ok {
			return s, err
		}
	}
	return b.apply(at, name, args...)
}

// ageOf binds age(x), which subtracts x from midnight of the current date.
func (b *binder) ageOf(x scalar, c *exprContext) (scalar, error) {
	today, err := b.blockTime(value.Date, x.at, c)
	if err != nil {
		return scalar{}, err
	}
	kind := value.Timestamp
	if x.typ().Kind == value.TimestampTZ || x.untyped() || x.typ().Kind == value.Date {
		kind = value.TimestampTZ
	}
	e, err := b.castTo(today, value.Of(kind), true)
	if err != nil {
		return scalar{}, err
	}
	return b.apply(x.at, "age", scalar{expr: e, at: x.at}, x)
}

// valueFunction binds the SQL value functions, such as CURRENT_TIMESTAMP.
func (b *binder) valueFunction(
	f *ast.SQLValueFunction, c *exprContext,
) (scalar, error) {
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
		if !b.rules.Has(legacy.DeclaredTypesMissing) {
			return b.currentTime(f.Location(), c)
		}
		fallthrough
	default:
		if s, ok, err := b.systemValue(f, c); ok {
			return s, err
		}
		name := cmp.Or(valueFunctionNames[f.Op], "this function of time or session")
		return scalar{}, b.unsupported(f.Location(), name+" in this statement is",
			"Compute the value in the client, and pass it as a constant or a parameter.")
	}
	return b.blockTime(kind, f.Location(), c)
}

// blockTime binds now() and casts it to the given kind.
func (b *binder) blockTime(kind value.Kind, at int, c *exprContext) (scalar, error) {
	if b.inView {
		return b.viewTime(kind, at, c)
	}
	if c.noTime {
		return scalar{}, b.unsupported(at, "now() in "+c.clause+" is",
			"Use a constant, or a column whose default is now().")
	}
	b.usesNow = true
	s, err := b.apply(at, "now")
	if err != nil {
		return scalar{}, err
	}
	e, err := b.castTo(s, value.Type{Kind: kind}, true)
	return scalar{expr: e, at: at}, err
}

// clockTimestamp binds clock_timestamp().
func (b *binder) clockTimestamp(at int, c *exprContext) (scalar, error) {
	s, err := b.otherClock("clock_timestamp()", value.TimestampTZ, at, c)
	if err == nil && !b.rules.Has(legacy.SignerChoosesClock) {
		s.expr = &expr.Call{Fn: library.ClockTimestamp, Args: []expr.Expr{s.expr}, T: s.typ()}
	}
	return s, err
}

// currentTime binds CURRENT_TIME, which is a timetz.
func (b *binder) currentTime(at int, c *exprContext) (scalar, error) {
	kind := value.Time
	if b.rules.Supports(feature.SessionZones) && !b.inView {
		kind = value.TimestampTZ // so that the result has the session's offset
	}
	s, err := b.blockTime(kind, at, c)
	if err == nil {
		s.expr, err = b.castTo(s, value.TimeTZ(), true)
	}
	return s, err
}

// atTimeZone binds x AT TIME ZONE. For UTC it only changes the type, so that watermarks propagate
// through it.
func (b *binder) atTimeZone(f *ast.FuncCall, c *exprContext) (scalar, error) {
	args, err := b.exprs(f.Args, c)
	if err != nil {
		return scalar{}, err
	}
	if len(args) != 2 {
		return b.apply(f.Location(), "timezone", args...)
	}
	zone, ok := args[0].expr.(expr.Const)
	name := txt.ToUpper(zone.D.S)
	s, err := b.zoneOperand(args[1])
	if err != nil {
		return scalar{}, err
	}
	// A stored default or function body is printed from its expression, in which a cast would imply
	// the session's time zone.
	stored := b.rules.Supports(feature.SessionZones) && (b.inDefault || b.function != nil)
	if !ok || stored || zone.D.Kind != value.Text || name != "UTC" && name != "GMT" && name != "Z" {
		return b.apply(f.Location(), "timezone", args[0], s)
	}
	to := value.Timestamp
	if s.typ().Kind == value.Timestamp {
		to = value.TimestampTZ
	}
	e, err := b.inUTC(s, to)
	return scalar{expr: e, at: f.Location()}, err
}

// zoneOperand coerces the left operand of AT TIME ZONE. Untyped literals and dates become
// timestamptz.
func (b *binder) zoneOperand(s scalar) (scalar, error) {
	s, err := b.coerceUntyped(s, value.Type{Kind: value.TimestampTZ})
	if err != nil || s.typ().Kind != value.Date {
		return s, err
	}
	e, err := b.castTo(s, value.Type{Kind: value.TimestampTZ}, true)
	return scalar{expr: e, at: s.at}, err
}

// systemValue binds CURRENT_USER and similar keywords, which may also be system functions in the
// catalog. The boolean result is false for other value functions.
func (b *binder) systemValue(
	f *ast.SQLValueFunction, c *exprContext,
) (scalar, bool, error) {
	name, ok := valueFunctionNames[f.Op]
	system := ok && len(b.catalog.SystemFunctions(name)) > 0
	switch f.Op {
	case ast.SVFOP_CURRENT_USER, ast.SVFOP_CURRENT_ROLE, ast.SVFOP_SESSION_USER, ast.SVFOP_USER:
		if b.rules.Supports(feature.CurrentUser) && (!system || b.opts.Role != "") {
			call := currentUser()
			if f.Op == ast.SVFOP_SESSION_USER && b.rules.Supports(feature.RoleMembership) {
				call = &expr.Call{Fn: library.SessionUser, T: textType, Args: []expr.Expr{call}}
			}
			e, err := b.withRole(b.withOwnCaller(call, c), name, c.clause, f.Location())
			return scalar{expr: e, at: f.Location()}, true, err
		}
		if !system {
			return scalar{}, true, b.needsVersion3(f.Location(), name+" in a write or a definition")
		}
	case ast.SVFOP_CURRENT_SCHEMA:
		if s, ok := b.homeSchema(f.Location()); ok {
			return s, true, nil
		}
	}
	if !system {
		return scalar{}, false, nil
	}
	s, err := b.userCall(f.Location(), name, nil, c)
	return s, true, err
}
