package aggregates

import (
	"weir/stream/fn"
	"weir/stream/value"
)

var (
	_ = declare(Function{
		About: fn.About{
			Doc:      "Computes the bitwise AND of all non-NULL input values.",
			Examples: []fn.Example{{Call: "bit_and(x)", Want: "8", Over: "(12), (10)"}},
		},
		Name: "bit_and", ID: BitAnd, IgnoresDuplicates: true, Total: true, Mergeable: true,
		Forms: each(value.Int2, value.Int4, value.Int8),
		Naive: folded(func(all, x, _ int64) int64 { return all & x }),
	})
	_ = declare(Function{
		About: fn.About{
			Doc:      "Computes the bitwise OR of all non-NULL input values.",
			Examples: []fn.Example{{Call: "bit_or(x)", Want: "14", Over: "(12), (10)"}},
		},
		Name: "bit_or", ID: BitOr, IgnoresDuplicates: true, Total: true, Mergeable: true,
		Forms: each(value.Int2, value.Int4, value.Int8),
		Naive: folded(func(all, x, _ int64) int64 { return all | x }),
	})
	_ = declare(Function{
		About: fn.About{
			Doc:      "Computes the bitwise exclusive OR of all non-NULL input values.",
			Examples: []fn.Example{{Call: "bit_xor(x)", Want: "6", Over: "(12), (10)"}},
		},
		Name: "bit_xor", ID: BitXor, Total: true, Mergeable: true,
		Forms: each(value.Int2, value.Int4, value.Int8),
		Naive: func(c Call, rows []Input) (value.Datum, *value.Error) {
			all := int64(0)
			for _, g := range rows {
				if g.Weight%2 != 0 {
					all ^= g.Arg.I
				}
			}
			return value.NewInt(c.Type.Kind, all), nil
		},
	})
)
