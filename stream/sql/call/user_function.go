package call

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/aggregates"
	"weir/stream/fn/library"
	"weir/stream/fn/volatile"
	"weir/stream/fn/windows"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// IsBuiltin reports whether any built-in function has the given name. Aggregates and table
// functions cannot share it, because the kind of a call is chosen before its arguments are bound.
func (b *Binder) IsBuiltin(name string) bool {
	call := ast.NewFuncCall(ast.NewNodeList(ast.NewString(name)), nil, 0)
	return library.Has(name) || b.IsSet(call) || b.IsAggregate(name) || windows.ByName(name) != nil ||
		scope.CalledName(call) != name || b.JSONName(call) != "" ||
		strings.HasPrefix(name, "regr_") || slices.Contains(castNames, name)
}

// calledIn returns the catalog in which a call looks for user-defined functions, and the schema and
// name as written. The catalog is nil if there is no such schema.
func (b *Binder) calledIn(f *ast.FuncCall) (in *catalog.Catalog, schema, name string) {
	parts, _ := scope.NameParts(f.Funcname)
	if len(parts) == 1 {
		return b.Catalog, "", parts[0]
	}
	if len(parts) != 2 || parts[0] == "pg_catalog" {
		return nil, "", ""
	}
	in, _ = b.calledSchema(parts[0], 0)
	return in, parts[0], parts[1]
}

// CallsKind reports whether a call names a user-defined function of the given kind.
func (b *Binder) CallsKind(f *ast.FuncCall, kind catalog.FunctionKind) bool {
	if !b.Options.MoreFunctions || b.IsBuiltin(scope.LastPart(f.Funcname)) {
		return false
	}
	in, schema, name := b.calledIn(f)
	if in == nil {
		return false
	}
	callable := b.Callable // the call itself records the names that a proof must cover
	list := b.Candidates(in, schema, name)
	if aggregates.Forecast(name) == nil { // these can bind without another lookup
		b.Callable = callable
	}
	b.PaySearch(len(list) * (len(list) - 1))
	return slices.ContainsFunc(list, func(f *catalog.Function) bool {
		return f.Kind() == kind && list[slices.IndexFunc(list, f.SameKinds)] == f
	})
}

// ResolveKind resolves a call for which CallsKind holds. It returns the function, and an argument
// of the declared type for each parameter.
func (b *Binder) ResolveKind(
	f *ast.FuncCall, kind catalog.FunctionKind, c *expression.Context,
) (*catalog.Function, []scope.Scalar, error) {
	at := f.Location()
	in, schema, name := b.calledIn(f)
	list, err := b.positional(f, name)
	if err != nil {
		return nil, nil, err
	}
	args, err := b.Exprs(list, c)
	if err != nil {
		return nil, nil, err
	}
	fn, err := b.namedOverload(f, b.Candidates(in, schema, name), args)
	switch {
	case err != nil:
		return nil, nil, err
	case fn == nil:
		return nil, nil, b.noFunction(f, args)
	case fn.Kind() != kind:
		return nil, nil, b.wrongKind(at, fn)
	}
	b.NoteBinding(catalog.ClassFunction, schema, name, fn.ID)
	b.CallsUDF = true
	if args, err = b.withDefaults(at, fn, args, len(fn.Args), c); err != nil {
		return nil, nil, err
	}
	if err := b.RejectCollation(fn.Name, args); err != nil {
		return nil, nil, err
	}
	for i, a := range args {
		e, err := b.CoerceImplicit(a, fn.Args[i].Type)
		if err != nil {
			return nil, nil, err
		}
		if args[i] = (scope.Scalar{Expr: e, At: a.At}); expr.Draws(e) { // it would be evaluated often
			return nil, nil, b.Unsupported(at, "a volatile argument of "+fn.Name+" is",
				"Compute it in a subquery in FROM.")
		}
	}
	return fn, args, nil
}

// wrongKind returns the error for a function that cannot be called in this place.
func (b *Binder) wrongKind(at int, f *catalog.Function) error {
	if f.Kind() == catalog.TableFunction {
		return b.Unsupported(at, "table function "+f.Name+" outside FROM is",
			"Call it in FROM. Its arguments can refer to the items to its left.")
	}
	return b.Errorf(at, scope.StateWrongObject, "function %s cannot be called here", f.Signature())
}

// omitted is the location of the NULL that stands for an argument that named notation skips.
const omitted = -2

// withDefaults returns n arguments, with the defaults of f in place of the omitted ones.
func (b *Binder) withDefaults(
	at int, f *catalog.Function, args []scope.Scalar, n int, c *expression.Context,
) ([]scope.Scalar, error) {
	required := f.Required()
	if required == len(f.Args) {
		return args, nil
	}
	defaults, out := f.Defaults(), make([]scope.Scalar, n)
	copy(out, args)
	for i := required; i < n; i++ {
		if i < len(args) && args[i].At != omitted {
			continue
		}
		e, err := b.instantiate(at, f, defaults[i-required], c)
		if err != nil {
			return nil, err
		}
		out[i] = scope.Scalar{Expr: e, At: at}
	}
	return out, nil
}

// instantiate decodes an expression of function f for one use in this statement.
func (b *Binder) instantiate(
	at int, f *catalog.Function, code []byte, c *expression.Context,
) (expr.Expr, error) {
	e, err := b.WithRole(b.ApplySettings(b.StoredExpr(code), f.SQL), "current_user", c.Clause, at)
	if err != nil {
		return nil, err
	}
	b.AvoidLets(e)
	if err := b.checkStable(at, e, c); err != nil {
		return nil, err
	}
	return e, b.CountRepeat(scope.Scalar{Expr: e, At: at})
}

// checkStable rejects a stored expression that reads the time where that is not allowed, and
// records its volatile calls as if the statement had made them itself.
func (b *Binder) checkStable(at int, e expr.Expr, c *expression.Context) (err error) {
	// The functions of a session are volatile too, but validators never see them.
	if b.Options.MoreFunctions && expr.Draws(e) && !expr.Calls(e, volatile.Ask) {
		if b.InView && !b.InPlainView {
			return b.Unsupported(at, "a volatile function in a materialized view is",
				"Every validator must get the same value.")
		}
		b.HasVolatile = true
		expr.Walk(e, func(e expr.Expr) bool {
			if call, ok := e.(*expr.Call); ok {
				b.CallsSetval = b.CallsSetval || call.Fn == volatile.Set
				b.CallsCurrval = b.CallsCurrval || call.Fn == volatile.Last
			}
			return true
		})
	}
	if scope.ReadsNow(e) {
		_, err = b.blockTime(value.TimestampTZ, at, c)
	}
	return err
}
