package texts

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// Collation provides the sort order and case mappings of a language. It is not safe for concurrent
// use.
type Collation interface {
	// Key returns a sort key whose byte order is the collation order. It contains no zero byte.
	Key(s string) []byte
	Lower(s string) string
	Upper(s string) string
	Title(s string) string
}

// openCollation is set at most once, during initialisation.
var openCollation func(name string) Collation

// RegisterCollations makes language collations available. open returns nil for an unknown name. The
// engine has no collations of its own, because their tables come from an external library and are
// not part of the protocol. Only ad hoc queries are bound to the functions that use them.
func RegisterCollations(open func(name string) Collation) { openCollation = open }

// HasCollation reports whether the named collation is available in this binary.
func HasCollation(name string) bool { return openCollation != nil && openCollation(name) != nil }

// collateFunctions returns the variants that take a text and the name of a collation.
func collateFunctions() []*fn.Form {
	define := func(name string, result fn.Shape, apply func(Collation, string) string) *fn.Form {
		return fn.Define(name, result, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			if (x.Cache == nil || x.CacheKey != a[1].S) && openCollation != nil {
				x.Cache, x.CacheKey = openCollation(a[1].S), a[1].S
			}
			c, ok := x.Cache.(Collation)
			if !ok {
				return value.NullDatum, value.Errorf(value.StateUnsupported,
					"collation %q is not available in this program", a[1].S)
			}
			if result == value.Text {
				return x.TextResult(apply(c, a[0].S))
			}
			return value.Datum{Kind: result, S: apply(c, a[0].S)}, nil
		}, value.Text, value.Text).Costs(fn.Work{Call: 1, Bytes: 32})
	}
	return fn.Variants(fn.CollateVariant, []*fn.Form{
		define("collation_key", value.Bytea, func(c Collation, s string) string {
			return withText(c.Key(s), s)
		}),
		define("lower", value.Text, Collation.Lower), define("upper", value.Text, Collation.Upper),
		define("initcap", value.Text, Collation.Title),
	})
}
