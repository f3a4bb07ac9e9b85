package aggregates

import (
	"weir/stream/fn"
	"weir/stream/value"
)

var (
	_ = declare(Function{
		About: fn.About{
			Doc: "Returns true if all non-NULL input values are true.", Aliases: []string{"every"},
			Examples: []fn.Example{{Call: "bool_and(x)", Want: "f", Over: "(true), (false)"}},
		},
		Name: "bool_and", ID: BoolAnd, IgnoresDuplicates: true, Total: true, Mergeable: true,
		Forms: each(value.Bool),
		Naive: folded(func(all, x, _ int64) int64 { return all & x }),
	})
	_ = declare(Function{
		About: fn.About{
			Doc:      "Returns true if any non-NULL input value is true.",
			Examples: []fn.Example{{Call: "bool_or(x)", Want: "t", Over: "(true), (false)"}},
		},
		Name: "bool_or", ID: BoolOr, IgnoresDuplicates: true, Total: true, Mergeable: true,
		Forms: each(value.Bool),
		Naive: folded(func(all, x, _ int64) int64 { return all | x }),
	})
)

// folded returns a naive implementation that folds step over the values. The first value is also
// the initial accumulator, so step must be idempotent.
func folded(step func(all, x, weight int64) int64) func(Call, []Input) (value.Datum, *value.Error) {
	return func(c Call, rows []Input) (value.Datum, *value.Error) {
		all := rows[0].Arg.I
		for _, g := range rows {
			all = step(all, g.Arg.I, g.Weight)
		}
		return value.NewInt(c.Type.Kind, all), nil
	}
}
