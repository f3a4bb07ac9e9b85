package texts

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// Converter converts text from UTF-8 to the named encoding or, with decode, in the other direction.
type Converter func(text, encoding string, decode bool) (string, *value.Error)

// converter is set at most once, during initialisation.
var converter Converter

// RegisterEncodings makes encodings other than UTF-8 available. Like collations, they come from an
// external library and are not part of the protocol, so only ad hoc queries use them.
func RegisterEncodings(c Converter) { converter = c }

// convertFunctions returns the variants of convert_from and convert_to for any encoding.
func convertFunctions() []*fn.Form {
	define := func(name string, from, to fn.Shape) *fn.Form {
		return fn.Define(name, to, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			if converter == nil {
				return value.NullDatum, errNoConversion(a[1].S)
			}
			out, err := converter(a[0].S, a[1].S, to == value.Text)
			if err == nil && !x.Fits(len(out)) {
				err = x.TooLong()
			}
			if err != nil {
				return value.NullDatum, err
			}
			return value.Datum{Kind: to, S: out}, nil
		}, from, value.Text).Costs(fn.Work{Call: 1, Bytes: 32})
	}
	return fn.Variants(fn.CollateVariant, []*fn.Form{
		define("convert_from", value.Bytea, value.Text), define("convert_to", value.Text, value.Bytea),
	})
}
