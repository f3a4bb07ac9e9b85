package call

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
)

// qualifiedCall binds a schema-qualified call of a user-defined function.
func (b *Binder) qualifiedCall(f *ast.FuncCall, parts []string, c *expression.Context) (
	scope.Scalar, error,
) {
	at := f.Location()
	if len(parts) > 2 || !b.Options.Schemas {
		return scope.Scalar{}, b.Errorf(at, "42883", "function %s does not exist",
			strings.Join(parts, "."))
	}
	in, err := b.calledSchema(parts[0], at)
	if err != nil {
		return scope.Scalar{}, err
	}
	if b.Options.MoreFunctions {
		if err := b.CheckPlainCall(f); err != nil {
			return scope.Scalar{}, err
		}
	}
	return b.userFunctionCall(f, in, parts[0], c)
}

// userFunctionCall binds a call that can only mean a user-defined scalar function.
func (b *Binder) userFunctionCall(
	f *ast.FuncCall, in *catalog.Catalog, schema string, c *expression.Context,
) (scope.Scalar, error) {
	name := scope.LastPart(f.Funcname)
	list, err := b.positional(f, name)
	if err != nil {
		return scope.Scalar{}, err
	}
	args, err := b.Exprs(list, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	fn, err := b.namedOverload(f, b.Candidates(in, schema, name), args)
	if err != nil {
		return scope.Scalar{}, err
	}
	if fn == nil {
		return scope.Scalar{}, b.noFunction(f, args)
	}
	return b.callUDF(f.Location(), schema, name, fn, args, c)
}

// noFunction returns the error for a call that no user-defined function matches.
func (b *Binder) noFunction(f *ast.FuncCall, args []scope.Scalar) error {
	parts, _ := scope.NameParts(f.Funcname)
	types := make([]string, len(args))
	for i, a := range args {
		if types[i] = a.Type().String(); a.Untyped() {
			types[i] = "unknown"
		}
	}
	e := b.Errorf(f.Location(), "42883", "function %s(%s) does not exist", strings.Join(parts, "."),
		strings.Join(types, ", "))
	e.Hint = "No function matches the given name and argument types. " +
		"You might need to add explicit type casts."
	return e
}

// calledSchema returns the catalog in which a qualified call looks for its function.
func (b *Binder) calledSchema(name string, at int) (*catalog.Catalog, error) {
	if b.InStoredFunction() { // only the bindings matter, and a proof may lack the schema
		return b.Catalog, nil
	}
	id, err := b.Schema(name, at)
	if err != nil {
		return nil, err
	}
	return b.Catalog.Within(id), nil
}
