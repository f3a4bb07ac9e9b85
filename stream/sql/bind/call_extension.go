package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/fn/volatile"
	"weir/stream/value"
)

// CREATE EXTENSION changes nothing, so the functions of pgcrypto and uuid-ossp are found in every
// schema that has no function of the same name and number of arguments.

// extensionFunction is the signature of such a function. constant is the result, if that is fixed.
type extensionFunction struct {
	args     []value.Kind
	result   value.Kind
	constant string
}

var extensionFunctions = map[string]extensionFunction{
	"digest":           {[]value.Kind{value.Text, value.Text}, value.Bytea, ""},
	"hmac":             {[]value.Kind{value.Text, value.Text, value.Text}, value.Bytea, ""},
	"gen_random_bytes": {[]value.Kind{value.Int4}, value.Bytea, ""},
	"gen_random_uuid":  {nil, value.UUID, ""},
	"uuid_generate_v3": {[]value.Kind{value.UUID, value.Text}, value.UUID, ""},
	"uuid_generate_v4": {nil, value.UUID, ""},
	"uuid_generate_v5": {[]value.Kind{value.UUID, value.Text}, value.UUID, ""},
	"uuid_nil":         {nil, value.UUID, "00000000-0000-0000-0000-000000000000"},
	"uuid_ns_dns":      {nil, value.UUID, "6ba7b810-9dad-11d1-80b4-00c04fd430c8"},
	"uuid_ns_url":      {nil, value.UUID, "6ba7b811-9dad-11d1-80b4-00c04fd430c8"},
	"uuid_ns_oid":      {nil, value.UUID, "6ba7b812-9dad-11d1-80b4-00c04fd430c8"},
	"uuid_ns_x500":     {nil, value.UUID, "6ba7b814-9dad-11d1-80b4-00c04fd430c8"},
}

// callsExtension reports whether a call names a function of an extension.
func (b *binder) callsExtension(f *ast.FuncCall) bool {
	parts, _ := NameParts(f.Funcname)
	name, n := LastPart(f.Funcname), len(Items(f.Args))
	x, ok := extensionFunctions[name]
	if !ok || n != len(x.args) || !b.rules.Supports(feature.ExtensionFunctions) ||
		name == "gen_random_uuid" && len(parts) == 1 { // it is also in pg_catalog
		return false
	}
	in, schema, _ := b.calledIn(f)
	if in == nil {
		return len(parts) == 2 && parts[0] == "pg_catalog"
	}
	return !slices.ContainsFunc(b.candidates(in, schema, name), func(o *catalog.Function) bool {
		return n >= o.Required() && (n <= len(o.Args) || o.IsVariadic())
	})
}

// extensionCall binds a call for which callsExtension holds.
func (b *binder) extensionCall(f *ast.FuncCall, c *exprContext) (scalar, error) {
	at, name := f.Location(), LastPart(f.Funcname)
	x := extensionFunctions[name]
	if err := b.checkPlainCall(f); err != nil {
		return scalar{}, err
	}
	if x.constant != "" {
		e, err := b.castTo(scalar{expr: expr.Const{D: value.NewText(x.constant), T: textType}},
			value.Of(x.result), true)
		return scalar{expr: e, at: at}, err
	}
	if name == "gen_random_bytes" || x.args == nil {
		if err := b.useVolatile(at, name, c); err != nil || x.args == nil {
			return volatileScalar(at, volatile.UUID, value.UUID), err
		}
	}
	args, err := b.exprs(f.Args, c)
	if err != nil {
		return scalar{}, err
	}
	binary := slices.ContainsFunc(args, func(s scalar) bool { return s.typ().Kind == value.Bytea })
	list := make([]expr.Expr, len(args))
	for i, kind := range x.args {
		if binary && kind == value.Text && i < len(args)-1 {
			kind = value.Bytea
		}
		if t := value.Of(kind); !args[i].untyped() && !library.ImplicitlyCastable(args[i].typ(), t) {
			return scalar{}, b.noFunction(f, args)
		} else if list[i], err = b.coerceImplicit(args[i], t); err != nil {
			return scalar{}, err
		}
	}
	return scalar{expr: hiddenCall(name, value.Of(x.result), list...), at: at}, nil
}

// What the accepted extensions lack.
const (
	hintPasswords = "Weir lacks crypt and gen_salt, because validators keep the statements that " +
		"write, with any password in them. Hash passwords in the client."
	hintCiphers = "Weir lacks encrypt, decrypt, armor, dearmor and the pgp_ functions, because " +
		"validators would see the keys. Encrypt in the client."
	hintTimeUUIDs = "Weir lacks uuid_generate_v1 and uuid_generate_v1mc. Use uuid_generate_v4."
)

// ExtensionLacks says which functions of an accepted extension are missing, or returns "".
func ExtensionLacks(extension string) string {
	return map[string]string{
		"pgcrypto": hintPasswords + " " + hintCiphers, "uuid-ossp": hintTimeUUIDs,
	}[extension]
}
