package aggregates

import (
	"math"

	"weir/stream/fn"
	"weir/stream/value"
)

var (
	_ = declare(Function{
		About: fn.About{
			Doc: "Computes the continuous percentile, interpolating between adjacent values if needed.",
			Examples: []fn.Example{
				{
					Call: "percentile_cont(0.5) WITHIN GROUP (ORDER BY x)", Want: "2.5",
					Over: "(1), (2), (3), (4)",
				},
			},
		},
		Name: "percentile_cont", ID: PercentileCont, Family: Ordered, WithinGroup: true,
		Forms: []Form{
			{Args: kinds(value.Float8, value.Float8), Result: value.Float8},
			{Args: kinds(value.Float8, value.Interval), Result: value.Interval},
		},
		Naive: func(c Call, rows []Input) (value.Datum, *value.Error) {
			return percentile(c, rows, true)
		},
	})
	_ = declare(Function{
		About: fn.About{
			Doc: "Computes the discrete percentile: the first value whose position reaches the fraction.",
			Examples: []fn.Example{
				{
					Call: "percentile_disc(0.5) WITHIN GROUP (ORDER BY x)", Want: "2",
					Over: "(1), (2), (3), (4)",
				},
			},
		},
		Name: "percentile_disc", ID: PercentileDisc, Family: Ordered, WithinGroup: true,
		Forms: []Form{{Args: kinds(value.Float8, Any)}},
		Naive: func(c Call, rows []Input) (value.Datum, *value.Error) {
			return percentile(c, rows, false)
		},
	})
)

// percentile computes a continuous percentile if interpolate is set, and a discrete one otherwise.
// It takes the fraction from the first row.
func percentile(c Call, list []Input, interpolate bool) (value.Datum, *value.Error) {
	count := total(list)
	if list[0].Extra.IsNull() {
		return value.Datum{}, nil
	}
	p := list[0].Extra.F
	if !(p >= 0 && p <= 1) {
		return value.Datum{}, value.Errorf(value.StateOutOfRange, "percentile out of range")
	}
	at := func(pos float64) value.Datum { // zero-based
		n := int64(pos)
		for _, g := range list {
			if n -= g.Weight; n < 0 {
				return g.Arg
			}
		}
		return list[len(list)-1].Arg
	}
	if !interpolate {
		pos := math.Ceil(float64(p * float64(count)))
		return at(float64(max(pos, 1) - 1)), nil
	}
	pos := float64(p * float64(count-1))
	lo, hi := at(math.Floor(pos)), at(math.Ceil(pos))
	part := float64(pos - math.Floor(pos))
	switch {
	case part == 0:
		return lo, nil
	case lo.Kind == value.Interval:
		delta, err := hi.V.Sub(lo.V)
		if err != nil {
			return value.Datum{}, err
		}
		if delta, err = delta.Mul(part); err != nil {
			return value.Datum{}, err
		}
		if delta, err = delta.Add(lo.V); err != nil {
			return value.Datum{}, err
		}
		return value.NewInterval(delta), nil
	}
	step := float64(part * float64(hi.F-lo.F))
	return value.NewFloat(c.Type.Kind, float64(lo.F+step)), nil
}
