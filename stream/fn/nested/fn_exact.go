package nested

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// Pack and Unpack carry a record through operators that treat equal values as one: in the bytea
// that Pack makes, 1.0 and 1.00 differ.
const (
	Pack   fn.Func = fn.ExactVariant + "pack(record)"
	Unpack fn.Func = fn.ExactVariant + "unpack(bytea)"
)

// exactFunctions are the variants that keep the trailing zeros of numbers in a jsonb. Functions
// that only move numbers from one jsonb to another need none.
func exactFunctions() []*fn.Form {
	j := value.JSONB
	parse := func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		return value.ParseExact(a[0].S, x.Type)
	}
	forms := append(jsonPathFunctions(exactPaths),
		fn.Define("wide_jsonb", j, parse, value.Text),
		fn.Define(readArrayOf(j), fn.ArrayOf(j), parse, value.Text),
		fn.Define("wide_jsonb", j, exactJSONB, value.Record).Typed().Costs(convertWork),
		fn.Define("pack", value.Bytea, pack, value.Record).Safe().Costs(fn.Work{Bytes: 256}),
		fn.Define("unpack", value.Record, unpack, value.Bytea).Safe())
	for _, k := range []fn.Shape{value.Numeric, value.Text} {
		forms = append(forms, fn.Define("to_jsonb", j, exactJSONB, k).Typed().Costs(convertWork),
			fn.Define("to_jsonb", j, exactJSONB, fn.ArrayOf(k)).Typed().Costs(convertWork))
	}
	return fn.Variants(fn.ExactVariant, forms)
}

// convertWork is that of writing JSON and parsing it again.
var convertWork = fn.Work{Bytes: readJSON / 2}

func exactJSONB(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	d, err := toJSON(x, a)
	if err != nil {
		return d, err
	}
	if d, err = value.ParseExact(d.S, value.Of(value.JSONB)); len(d.S) > fn.MaxTextResult {
		return value.NullDatum, fn.ErrTextResult
	}
	return d, err
}

func pack(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	return value.Datum{Kind: value.Bytea, S: a[0].S}, nil
}

// unpack gives NULL for bytes that pack has not made, which only a forged plan can pass.
func unpack(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	if !value.ValidRecord(x.Type, []byte(a[0].S)) {
		return value.NullDatum, nil
	}
	return value.Datum{Kind: value.Record, S: a[0].S}, nil
}
