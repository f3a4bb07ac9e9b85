package aggregates

import (
	"weir/protocol/feature"
	"weir/stream/fn"
	"weir/stream/value"
)

// The aggregates of ranges and multiranges.
var (
	RangeAgg = declare(Function{
		About: fn.About{
			Doc: "Returns the union of the input ranges or multiranges.", Since: feature.Ranges,
			Examples: []fn.Example{
				{Call: "range_agg(int4range(x, y))", Want: "{[1,5),[7,9)}", Over: "(1, 3), (7, 9), (3, 5)"},
			},
		},
		Name: "range_agg", ID: 60, Family: Ordered, Forms: rangeForms(true), Naive: united,
	})
	RangeIntersectAgg = declare(Function{
		About: fn.About{
			Doc: "Returns the intersection of the input ranges or multiranges.", Since: feature.Ranges,
			Examples: []fn.Example{
				{Call: "range_intersect_agg(int4range(x, y))", Want: "[3,5)", Over: "(1, 5), (3, 9)"},
			},
		},
		Name: "range_intersect_agg", ID: 61, Family: Ordered, Forms: rangeForms(false),
		Naive: intersected,
	})
)

// rangeForms returns a form for each range and multirange kind. Its result has that kind, or the
// multirange kind if multi is set.
func rangeForms(multi bool) (out []Form) {
	for k := value.Int4Range; k.Ranged(); k++ {
		f := Form{Args: kinds(k), Result: k}
		if multi {
			f.Result = k.MultirangeKind()
		}
		out = append(out, f)
	}
	return out
}

func united(c Call, rows []Input) (value.Datum, *value.Error) {
	var all []value.Range
	for _, g := range rows {
		all = append(all, value.Ranges(g.Arg)...)
	}
	return rangesWithin(c, value.UniteRanges(all))
}

func intersected(c Call, rows []Input) (value.Datum, *value.Error) {
	common := value.Ranges(rows[0].Arg)
	for _, g := range rows[1:] {
		common = value.IntersectRanges(common, value.Ranges(g.Arg))
	}
	return rangesWithin(c, common)
}

func rangesWithin(c Call, rs []value.Range) (value.Datum, *value.Error) {
	if len(rs) > value.MaxRanges {
		return value.Datum{}, value.ErrTooManyRanges
	}
	d := value.FromRanges(c.Type.Kind, rs)
	if len(d.S) > c.Limits.MaxValue() {
		return value.Datum{}, tooLarge()
	}
	return d, nil
}
