package bind

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/aggregates"
	"weir/stream/fn/library"
	"weir/stream/fn/volatile"
	"weir/stream/fn/windows"
	"weir/stream/value"
)

// isBuiltin reports whether any built-in function has the given name. Aggregates and table
// functions cannot share it, because the kind of a call is chosen before its arguments are bound.
func (b *binder) isBuiltin(name string) bool {
	call := ast.NewFuncCall(ast.NewNodeList(ast.NewString(name)), nil, 0)
	if strings.HasPrefix(name, "jsonb_path_") && b.builtinParameters(name) == nil &&
		strings.HasSuffix(name, "_tz") {
		return false // the version lacks it
	}
	return library.Has(name) || b.isSet(call) || windows.ByName(name) != nil ||
		b.isAggregate(name) && !aggregatesRanges(name) ||
		calledName(call) != name || b.jsonName(call) != "" ||
		strings.HasPrefix(name, "regr_") || slices.Contains(castNames, name)
}

// calledIn returns the catalog in which a call looks for user-defined functions, and the schema and
// name as written. The catalog is nil if there is no such schema.
func (b *binder) calledIn(f *ast.FuncCall) (in *catalog.Catalog, schema, name string) {
	parts, _ := NameParts(f.Funcname)
	if len(parts) == 1 {
		return b.catalog, "", parts[0]
	}
	if len(parts) != 2 || parts[0] == "pg_catalog" {
		return nil, "", ""
	}
	in, _ = b.calledSchema(parts[0], 0)
	return in, parts[0], parts[1]
}

// callsKind reports whether a call names a user-defined function of the given kind.
func (b *binder) callsKind(f *ast.FuncCall, kind catalog.FunctionKind) bool {
	if !b.rules.Supports(feature.FunctionKinds) || b.isBuiltin(LastPart(f.Funcname)) {
		return false
	}
	in, schema, name := b.calledIn(f)
	if in == nil {
		return false
	}
	callable := b.info.Callable // the call itself records the names that a proof must cover
	list := b.candidates(in, schema, name)
	if aggregates.Forecast(name) == nil { // these can bind without another lookup
		b.info.Callable = callable
	}
	b.PaySearch(len(list) * (len(list) - 1))
	return slices.ContainsFunc(list, func(f *catalog.Function) bool {
		return f.Kind() == kind && list[slices.IndexFunc(list, f.SameKinds)] == f
	})
}

// resolveKind resolves a call for which callsKind holds. It returns the function, and an argument
// of the declared type for each parameter.
func (b *binder) resolveKind(
	f *ast.FuncCall, kind catalog.FunctionKind, c *exprContext,
) (*catalog.Function, []scalar, error) {
	at := f.Location()
	in, schema, name := b.calledIn(f)
	list, err := b.positional(f, name)
	if err != nil {
		return nil, nil, err
	}
	args, err := b.exprs(list, c)
	if err != nil {
		return nil, nil, err
	}
	fn, err := b.namedOverload(f, b.candidates(in, schema, name), args)
	switch {
	case err != nil:
		return nil, nil, err
	case fn == nil:
		return nil, nil, b.noFunction(f, args)
	case fn.Kind() != kind:
		return nil, nil, b.wrongFunctionKind(at, fn)
	}
	b.noteBinding(catalog.ClassFunction, schema, name, fn.ID)
	b.callsUDF = true
	if args, err = b.withDefaults(at, fn, args, len(fn.Args), c); err != nil {
		return nil, nil, err
	}
	if err := b.checkCollation(fn, args); err != nil {
		return nil, nil, err
	}
	for i, a := range args {
		e, err := b.coerceImplicit(a, fn.Args[i].Type)
		if err != nil {
			return nil, nil, err
		}
		if args[i] = (scalar{expr: e, at: a.at}); expr.Draws(e) { // it would be evaluated often
			return nil, nil, b.unsupported(at, "a volatile argument of "+fn.Name+" is",
				"Compute it in a subquery in FROM.")
		}
	}
	return fn, args, nil
}

// wrongFunctionKind returns the error for a function that cannot be called in this place.
func (b *binder) wrongFunctionKind(at int, f *catalog.Function) error {
	if f.Kind() == catalog.Procedure {
		e := b.errorf(at, stateWrongObject, "%s is a procedure", f.Signature())
		e.Hint = "To call a procedure, use CALL."
		return e
	}
	if f.Kind() == catalog.TableFunction {
		return b.unsupported(at, "table function "+f.Name+" outside FROM is",
			"Call it in FROM. Its arguments can refer to the items to its left.")
	}
	return b.errorf(at, stateWrongObject, "function %s cannot be called here", f.Signature())
}

// omitted is the location of the NULL that stands for an argument that named notation skips.
const omitted = -2

// withDefaults returns n arguments, with the defaults of f in place of the omitted ones.
func (b *binder) withDefaults(
	at int, f *catalog.Function, args []scalar, n int, c *exprContext,
) ([]scalar, error) {
	required := f.Required()
	if required == len(f.Args) {
		return args, nil
	}
	defaults, out := f.Defaults(), make([]scalar, n)
	copy(out, args)
	for i := required; i < n; i++ {
		if i < len(args) && args[i].at != omitted {
			continue
		}
		e, err := b.instantiateFunction(at, f, defaults[i-required], c)
		if err != nil {
			return nil, err
		}
		out[i] = scalar{expr: e, at: at}
	}
	return out, nil
}

// instantiateFunction decodes an expression of function f for one use in this statement.
func (b *binder) instantiateFunction(
	at int, f *catalog.Function, code []byte, c *exprContext,
) (expr.Expr, error) {
	e, err := b.withRole(b.applySettings(b.storedExpr(code), f.SQL), "current_user", c.clause, at)
	if err != nil {
		return nil, err
	}
	b.avoidLets(e)
	if err := b.checkStable(at, e, c); err != nil {
		return nil, err
	}
	return e, b.countRepeat(scalar{expr: e, at: at})
}

// checkStable rejects a stored expression that reads the time where that is not allowed, and
// records its volatile calls as if the statement had made them itself.
func (b *binder) checkStable(at int, e expr.Expr, c *exprContext) (err error) {
	if c.noTime && expr.CallsRoutine(e) {
		return b.checkRoutinePlace(at, "a routine through another function", c)
	}
	// The functions of a session are volatile too, but validators never see them.
	if !b.rules.Has(legacy.VolatileBodyUnnoticed) && expr.Draws(e) && !expr.Calls(e, volatile.Ask) {
		if b.inView && !b.inPlainView {
			return b.unsupported(at, "a volatile function in a materialized view is",
				"Every validator must get the same value.")
		}
		b.hasVolatile = true
		expr.Walk(e, func(e expr.Expr) bool {
			if call, ok := e.(*expr.Call); ok {
				b.info.Sets = b.info.Sets || call.Fn == volatile.Set
				b.info.Recalls = b.info.Recalls || call.Fn == volatile.Last
			}
			return true
		})
	}
	if ReadsNow(e) {
		_, err = b.blockTime(value.TimestampTZ, at, c)
	}
	return err
}
