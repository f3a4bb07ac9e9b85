package aggregates

import (
	"math"

	"weir/stream/fn"
	"weir/stream/value"
)

var (
	_ = declare(Function{
		About: fn.About{
			Doc: "The value at a fraction of the values, in order; it may lie between two of them.",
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
			Doc: "The first value, in order, at or after a fraction of the values.",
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

// percentile takes the fraction of the first row.
func percentile(c Call, list []Input, between bool) (value.Datum, *value.Error) {
	count := total(list)
	if list[0].Extra.IsNull() {
		return value.Datum{}, nil
	}
	p := list[0].Extra.F
	if !(p >= 0 && p <= 1) {
		return value.Datum{}, value.Errorf(value.StateOutOfRange, "percentile out of range")
	}
	at := func(place float64) value.Datum { // counted from 0
		n := int64(place)
		for _, g := range list {
			if n -= g.Weight; n < 0 {
				return g.Arg
			}
		}
		return list[len(list)-1].Arg
	}
	if !between {
		place := math.Ceil(float64(p * float64(count)))
		return at(float64(max(place, 1) - 1)), nil
	}
	place := float64(p * float64(count-1))
	lo, hi := at(math.Floor(place)), at(math.Ceil(place))
	part := float64(place - math.Floor(place))
	switch {
	case part == 0:
		return lo, nil
	case lo.Kind == value.Interval:
		way, err := hi.V.Sub(lo.V)
		if err != nil {
			return value.Datum{}, err
		}
		if way, err = way.Mul(part); err != nil {
			return value.Datum{}, err
		}
		if way, err = way.Add(lo.V); err != nil {
			return value.Datum{}, err
		}
		return value.NewInterval(way), nil
	}
	step := float64(part * float64(hi.F-lo.F))
	return value.NewFloat(c.Type.Kind, float64(lo.F+step)), nil
}
