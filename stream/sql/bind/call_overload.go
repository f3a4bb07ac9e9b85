package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/fn/library"
	"weir/stream/value"
)

// isString reports whether t is text, varchar or char, or an array of them, and not another type
// that is stored as text.
func isString(t value.Type) bool {
	t = ElementOf(t)
	return t.Kind == value.Text && !t.Read() && t.EnumNumber() == 0
}

// coercible reports whether PostgreSQL would pass a for a parameter of type t. Weir also accepts
// the types that are stored as text for each other.
func coercible(a scalar, t value.Type) bool {
	return a.untyped() || library.ImplicitlyCastable(a.typ(), t) &&
		(ElementOf(t).Kind != value.Text || isString(t) && isString(a.typ()) ||
			withoutModifier(a.typ()) == t)
}

// accepts reports whether PostgreSQL could call f with the arguments.
func accepts(f *catalog.Function, args []scalar) bool {
	ok := f.Required() <= len(args) && len(args) <= len(f.Args)
	for i, a := range args {
		ok = ok && coercible(a, f.Args[i].Type)
	}
	return ok
}

// closestTypes narrows the candidates of a call by the types that share the kind Text. Of those
// with the same kinds it keeps the best match, and then the first in the search path.
func (b *binder) closestTypes(list []*catalog.Function, args []scalar) []*catalog.Function {
	b.PaySearch(len(list) * len(list) * (1 + len(args)))
	score := func(f *catalog.Function) (n int) {
		for i, a := range args[:min(len(args), len(f.Args))] {
			have := withoutModifier(a.typ())
			if a.varchar && have == textType {
				have = value.UnboundedVarchar()
			}
			switch t := f.Args[i].Type; {
			case t == have:
				n += 3
			case t == textType:
				n += 2
			case isString(t):
				n++
			}
		}
		return n
	}
	strict := slices.ContainsFunc(list, func(f *catalog.Function) bool { return accepts(f, args) })
	var out []*catalog.Function
	for _, f := range list {
		switch i := slices.IndexFunc(out, f.SameKinds); {
		case strict && !accepts(f, args):
		case i < 0:
			out = append(out, f)
		case f.Kind() == out[i].Kind() && score(f) > score(out[i]):
			out[i] = f
		}
	}
	return out
}

// checkNotOutranked rejects a call that resolved to a built-in function if PostgreSQL would prefer
// a user-defined one. Calling that instead would let a node change the meaning of a proven query by
// omitting the function, because a proof lists no overloads for a call of a built-in function.
func (b *binder) checkNotOutranked(f *ast.FuncCall, args []scalar) error {
	name, types := LastPart(f.Funcname), typesOf(args)
	if b.rules.Has(legacy.BuiltinHidesUserFunction) || len(f.Funcname.Items) > 1 || b.inStoredText() ||
		!library.Outranked(name, types, bestParameters(types)) { // avoids searching the catalog
		return nil
	}
	for _, o := range b.catalog.FunctionsWithHidden(name) {
		if o.ID < catalog.FirstUserID || o.IsModel() || !accepts(o, args) {
			continue
		}
		b.Pay(exprTicks * (1 + len(args)))
		params := make([]value.Type, len(args))
		for i := range params {
			params[i] = o.Args[i].Type
		}
		if library.Outranked(name, types, params) {
			e := b.errorf(f.Location(), "42725", "function %s is not unique", name)
			e.Detail = "A built-in function accepts these arguments, but " + o.Signature() +
				" matches them better."
			e.Hint = "Qualify the name with " + b.catalog.SchemaName(o.Schema) + " or pg_catalog."
			return e
		}
	}
	return nil
}

// bestParameters returns the parameter types that would match the arguments best.
func bestParameters(args []value.Type) []value.Type {
	out := slices.Clone(args)
	for i, t := range out {
		if t.Kind == value.Null {
			out[i] = textType
		}
	}
	return out
}
