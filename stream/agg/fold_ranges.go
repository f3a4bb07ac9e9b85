package agg

import (
	"weir/stream/fn/aggregates"
	"weir/stream/value"
)

var (
	_ = foldWith(rangeAgg, aggregates.RangeAgg)
	_ = foldWith(rangeIntersectAgg, aggregates.RangeIntersectAgg)
)

// rangeBytes is the memory of a parsed range, allowing for the growth of its list.
const rangeBytes = 400

// rangesAt parses value i of a column.
func (c *Call) rangesAt(v *value.Vec, i int) []value.Range {
	c.parse(v.ElementsAt(i))
	return value.Ranges(v.Datum(i))
}

func rangeAgg(c Call, cols []*value.Vec, weights []int64) (value.Datum, *value.Error) {
	var all []value.Range
	for i, w := range weights {
		if w > 0 {
			rs := c.rangesAt(cols[0], i)
			c.charge(0, rangeBytes*int64(len(rs)))
			all = append(all, rs...)
		}
	}
	return rangeResult(&c, value.UniteRanges(all), weights)
}

func rangeIntersectAgg(c Call, cols []*value.Vec, weights []int64) (value.Datum, *value.Error) {
	var common []value.Range
	for i, w := range weights {
		if i == 0 {
			common = c.rangesAt(cols[0], i)
		} else if w > 0 && len(common) > 0 {
			c.parse(2 * int64(len(common))) // the intersection of multiranges can grow with each row
			common = value.IntersectRanges(common, c.rangesAt(cols[0], i))
		}
	}
	return rangeResult(&c, common, weights)
}

// rangeResult returns the value that consists of rs, or NULL if the group has no rows.
func rangeResult(c *Call, rs []value.Range, weights []int64) (value.Datum, *value.Error) {
	if len(weights) == 0 {
		return value.Datum{}, nil
	}
	if len(rs) > value.MaxRanges {
		return value.Datum{}, value.ErrTooManyRanges
	}
	c.charge(0, rangeBytes*int64(len(rs))) // formatting a range takes as long as parsing it
	d, size := value.FromRanges(c.Type.Kind, rs), newResultSize(c, 2)
	if c.parse(value.Elements(d)); !size.fits(len(d.S)) {
		return value.Datum{}, size.tooLarge()
	}
	return d, nil
}
