package bind

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// qualifiedCall binds a schema-qualified call of a user-defined function.
func (b *binder) qualifiedCall(f *ast.FuncCall, parts []string, c *exprContext) (
	scalar, error,
) {
	at := f.Location()
	if len(parts) > 2 || !b.rules.Supports(feature.Schemas) {
		return scalar{}, b.errorf(at, "42883", "function %s does not exist",
			strings.Join(parts, "."))
	}
	in, err := b.calledSchema(parts[0], at)
	if err != nil {
		return scalar{}, err
	}
	if !b.rules.Has(legacy.QualifiedCallIgnoresClauses) {
		if err := b.checkPlainCall(f); err != nil {
			return scalar{}, err
		}
	}
	return b.userFunctionCall(f, in, parts[0], c)
}

// userFunctionCall binds a call that can only mean a user-defined scalar function.
func (b *binder) userFunctionCall(
	f *ast.FuncCall, in *catalog.Catalog, schema string, c *exprContext,
) (scalar, error) {
	name := LastPart(f.Funcname)
	list, err := b.positional(f, name)
	if err != nil {
		return scalar{}, err
	}
	args, err := b.exprs(list, c)
	if err != nil {
		return scalar{}, err
	}
	fn, err := b.namedOverload(f, b.candidates(in, schema, name), args)
	if err != nil {
		return scalar{}, err
	}
	if fn == nil {
		return scalar{}, b.noFunction(f, args)
	}
	return b.callUDF(f.Location(), schema, name, fn, args, c)
}

// noFunction returns the error for a call that no user-defined function matches.
func (b *binder) noFunction(f *ast.FuncCall, args []scalar) error {
	parts, _ := NameParts(f.Funcname)
	types := make([]string, len(args))
	for i, a := range args {
		if types[i] = a.typ().String(); a.untyped() {
			types[i] = "unknown"
		}
	}
	e := b.errorf(f.Location(), "42883", "function %s(%s) does not exist", strings.Join(parts, "."),
		strings.Join(types, ", "))
	e.Hint = "No function matches the given name and argument types. " +
		"You might need to add explicit type casts."
	return b.withAlternative(e, LastPart(f.Funcname), args)
}

// calledSchema returns the catalog in which a qualified call looks for its function.
func (b *binder) calledSchema(name string, at int) (*catalog.Catalog, error) {
	if b.inStoredFunction() { // only the bindings matter, and a proof may lack the schema
		return b.catalog, nil
	}
	id, err := b.schema(name, at)
	if err != nil {
		return nil, err
	}
	return b.catalog.Within(id), nil
}
