package nested

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// Pack and Unpack convert a record to a bytea and back, so that it can pass through operators that
// merge equal values. In packed form, 1.0 and 1.00 are different.
const (
	Pack   fn.Func = fn.ExactVariant + "pack(record)"
	Unpack fn.Func = fn.ExactVariant + "unpack(bytea)"
)

// exactFunctions returns the variants that preserve the trailing zeros of numbers in jsonb.
// Functions that only copy numbers from one jsonb value to another need no variant.
func exactFunctions() []*fn.Form {
	j := value.JSONB
	parse := func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		if err := x.CheckInput(a[0].S); err != nil {
			return value.NullDatum, err
		}
		return x.Parse(a[0].S, value.ParseExact)
	}
	forms := append(jsonPathFunctions(exactPaths),
		fn.Define("wide_jsonb", j, parse, value.Text),
		fn.Define(readArrayOf(j), fn.ArrayOf(j), parse, value.Text),
		fn.Define("wide_jsonb", j, exactJSONB, value.Record).Typed().Costs(convertWork),
		fn.Define("pack", value.Bytea, pack, value.Record).Safe().Costs(fn.Work{Bytes: 256}),
		fn.Define("unpack", value.Record, unpack, value.Bytea).Safe())
	forms = append(forms, populateFunctions()...)
	for _, k := range []fn.Shape{value.Numeric, value.Text} {
		forms = append(forms, fn.Define("to_jsonb", j, exactJSONB, k).Typed().Costs(convertWork),
			fn.Define("to_jsonb", j, exactJSONB, fn.ArrayOf(k)).Typed().Costs(convertWork))
	}
	return fn.Variants(fn.ExactVariant, forms)
}

// convertWork is the cost of formatting JSON and parsing it again.
var convertWork = fn.Work{Bytes: readJSON / 2}

func exactJSONB(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	d, err := toJSON(x, a)
	if err != nil {
		return d, err
	}
	parse := value.ParseExact
	if x.Wide || a[0].HasWideNumeric() {
		if err := x.ChargeExpansion(d.S); err != nil {
			return value.NullDatum, err
		}
		parse = value.ParseLossless
	}
	if d, err = parse(d.S, value.Of(value.JSONB)); !x.Fits(len(d.S)) {
		return value.NullDatum, x.TooLong()
	}
	return d, err
}

func pack(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	return value.Datum{Kind: value.Bytea, S: a[0].S}, nil
}

// unpack returns NULL for bytes that pack did not produce. Only a forged plan can pass such bytes.
func unpack(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	if !value.ValidRecord(x.Type, []byte(a[0].S)) {
		return value.NullDatum, nil
	}
	return value.Datum{Kind: value.Record, S: a[0].S}, nil
}
