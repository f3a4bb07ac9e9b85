package agg

import (
	"math/big"

	"weir/stream/fn/aggregates"
	"weir/stream/value"
)

var (
	_ = foldWith(timeWeighted, aggregates.TimeWeighted)
	_ = foldWith(timeWeighted, aggregates.TimeWeightedInOrder)
)

// timeWeighted computes time_weighted_avg. It weights each value by the microseconds until the next
// one, sums the products exactly, and divides once at the end.
func timeWeighted(c Call, cols []*value.Vec, weights []int64) (value.Datum, *value.Error) {
	if len(weights) == 0 {
		return value.Datum{}, nil
	}
	x, at := cols[0], cols[1].Ints
	last := len(weights) - 1
	if c.Meter != nil {
		err := aggregates.CheckTimeSpan(cols[1].Datum(0), cols[1].Datum(last), c.Meter.Limits())
		if err != nil {
			return value.Datum{}, err
		}
	}
	all := at[last] - at[0]
	if all == 0 {
		return x.Datum(last), nil
	}
	var sum limbs
	var odd specials
	for i := range last {
		if held := at[i+1] - at[i]; held > 0 && !odd.add(x.Floats[i], 1) {
			sum.addFloat(x.Floats[i], held)
		}
	}
	if odd.any() {
		return value.NewFloat(c.Type.Kind, odd.sum()), nil
	}
	r, err := ratio(sum.big(), -sumZero, big.NewInt(all))
	if err != nil {
		return value.Datum{}, err
	}
	return value.NewFloat(c.Type.Kind, r), nil
}
