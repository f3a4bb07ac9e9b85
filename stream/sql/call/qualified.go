package call

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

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
	schema, err := b.Schema(parts[0], at)
	if err != nil {
		return scope.Scalar{}, err
	}
	list, err := b.positional(f, parts[1])
	if err != nil {
		return scope.Scalar{}, err
	}
	args, err := b.Exprs(list, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	fn, err := b.overload(at, b.Candidates(b.Catalog.Within(schema), parts[0], parts[1]), args)
	if err != nil {
		return scope.Scalar{}, err
	}
	if fn == nil {
		types := make([]string, len(args))
		for i, a := range args {
			if types[i] = a.Type().String(); a.Untyped() {
				types[i] = "unknown"
			}
		}
		e := b.Errorf(at, "42883", "function %s(%s) does not exist", strings.Join(parts, "."),
			strings.Join(types, ", "))
		e.Hint = "No function matches the given name and argument types. " +
			"You might need to add explicit type casts."
		return scope.Scalar{}, e
	}
	return b.callUDF(at, parts[0], parts[1], fn, args, c)
}
