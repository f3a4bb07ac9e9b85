package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
)

// checkNotShadowed rejects an unqualified name of a built-in object if a schema that precedes
// pg_catalog in the search path has that name too. Built-in objects are always found first, since a
// node could otherwise change the meaning of a proven query by omitting the user's object.
func (b *binder) checkNotShadowed() (err error) {
	before := slices.Index(b.opts.Path, "pg_catalog")
	if before <= 0 || b.inStoredText() || b.rules.Has(legacy.PathOrderIgnored) {
		return nil
	}
	for _, schema := range b.opts.Path[:before] {
		id, ok := b.catalog.SchemaNamed(schema)
		if !ok {
			continue
		}
		in := b.catalog.Within(id)
		parse.Visit(b.raw.Tree, func(n ast.Node) bool {
			b.Pay(1)
			if name := b.shadowedName(n, in); name != "" && err == nil {
				e := b.errorf(n.Location(), stateUnsupported,
					"%q exists in pg_catalog, and in a schema before it in the search path", name)
				e.Hint, err = "Qualify the name with "+schema+" or pg_catalog.", e
			}
			return err == nil
		})
	}
	return err
}

// shadowedName returns the name in n if it means a built-in object, although a user's object in the
// schema of in has it too. Otherwise it returns "". The names of system relations are reserved.
func (b *binder) shadowedName(n ast.Node, in *catalog.Catalog) string {
	switch n := n.(type) {
	case *ast.TypeName:
		name := LastPart(n.Names)
		if len(Items(n.Names)) == 1 && isBuiltinType(name) && in.TypeNamed(name) != nil {
			return name
		}
	case *ast.FuncCall:
		name := LastPart(n.Funcname)
		for _, own := range in.Functions(name) {
			if len(Items(n.Funcname)) == 1 && own.ID >= catalog.FirstUserID &&
				slices.ContainsFunc(b.catalog.SystemFunctions(name), own.SameKinds) {
				return name
			}
		}
	}
	return ""
}
