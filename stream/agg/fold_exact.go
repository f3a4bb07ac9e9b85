package agg

import (
	"weir/stream/fn/aggregates"
	"weir/stream/value"
)

var (
	_ = foldWith(sumOnce(aggregates.Sum), aggregates.SumDistinct)
	_ = foldWith(sumOnce(aggregates.Avg), aggregates.AvgDistinct)
	_ = foldWith(jsonAgg, aggregates.JSONAgg)
	_ = foldWith(jsonObjectAgg, aggregates.JSONObjectAgg)
)

// sumOnce returns a Fold that computes an additive aggregate over rows that DISTINCT has already
// deduplicated.
func sumOnce(additive aggregates.ID) Fold {
	return func(c Call, cols []*value.Vec, weights []int64) (value.Datum, *value.Error) {
		sum := NewAccumulator(
			Call{Func: additive, Extra: -1, Filter: -1, Type: c.Type, Wide: c.Wide, Meter: c.Meter},
			[]value.Type{cols[0].Type})
		for i, w := range weights {
			if w > 0 {
				sum.AddTimes(cols, i, w)
			}
		}
		return sum.Result()
	}
}

// jsonAgg builds a json array.
func jsonAgg(c Call, cols []*value.Vec, weights []int64) (value.Datum, *value.Error) {
	return joinJSON(&c, "[", "]", weights, func(i int) ([]byte, string, *value.Error) {
		d, separator := cols[0].Datum(i), ", "
		if !d.IsNull() {
			separator = string(cols[1].Text(i))
		}
		return value.AppendJSON(nil, cols[0].Type, d), separator, nil
	})
}

// jsonObjectAgg builds a json object. Unlike jsonb, it preserves duplicate keys.
func jsonObjectAgg(c Call, cols []*value.Vec, weights []int64) (value.Datum, *value.Error) {
	return joinJSON(&c, "{ ", " }", weights, func(i int) ([]byte, string, *value.Error) {
		if cols[0].IsNull(i) {
			return nil, "", errNullKey
		}
		key, err := value.AppendJSONKey(nil, cols[0].Type, cols[0].Datum(i))
		return value.AppendJSON(append(key, " : "...), value.JSONText(), cols[1].Datum(i)), ", ", err
	})
}

// joinJSON concatenates the fragments of all rows between opening and closing, repeating each
// according to its weight. It returns NULL if there are no rows.
func joinJSON(
	c *Call, opening, closing string, weights []int64,
	partOf func(i int) (part []byte, separator string, err *value.Error),
) (value.Datum, *value.Error) {
	if len(weights) == 0 {
		return value.Datum{}, nil
	}
	out, size := []byte(opening), newResultSize(c, 3)
	for i, w := range weights {
		part, separator, err := partOf(i)
		if err != nil {
			return value.Datum{}, err
		}
		for range w {
			if len(out) > len(opening) {
				out = append(out, separator...)
			}
			if out = append(out, part...); !size.fits(len(out) - len(opening)) {
				return value.Datum{}, size.tooLarge()
			}
		}
	}
	if out = append(out, closing...); !size.fits(len(out)) {
		return value.Datum{}, size.tooLarge()
	}
	return value.NewText(string(out)), value.CheckJSONDepth(out)
}
