package library

import (
	"weir/stream/fn"
	"weir/stream/fn/nested"
	"weir/stream/value"
)

// jsonCastFunctions cast jsonb to the kinds that its scalars have. A jsonb null is no boolean
// and no number.
func jsonCastFunctions() []*fn.Form {
	var m castMaker
	m.add(value.JSONB, value.Bool, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		j := value.ReadJSON(a[0].S)
		if j.Kind != value.JSONBool {
			return value.NullDatum, jsonCastError(j, value.Bool)
		}
		return value.NewBool(j.Bool), nil
	})
	for _, k := range []fn.Shape{
		value.Int2, value.Int4, value.Int8, value.Numeric, value.Float4, value.Float8,
	} {
		m.add(value.JSONB, k, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			j := value.ReadJSON(a[0].S)
			if j.Kind != value.JSONNumber {
				return value.NullDatum, jsonCastError(j, k)
			}
			if j.Wide != "" && k.Class() == value.ClassFloat {
				if err := x.ChargeInput(j.Wide); err != nil {
					return value.NullDatum, err
				}
				return value.Parse(j.Wide, x.Type)
			}
			if x.Wide {
				return castNumeric(x, k, j.Exact())
			}
			d, err := j.Numeric()
			if err != nil {
				return value.NullDatum, err
			}
			return castNumeric(x, k, d)
		})
	}
	return m.fs
}

func jsonCastError(j value.JSON, to fn.Shape) *value.Error {
	return value.Errorf(value.StateBadParameter, "cannot cast jsonb %s to type %s",
		nested.JSONKindNames[j.Kind], value.Of(to))
}
