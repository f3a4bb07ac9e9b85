package access

import (
	"math"

	"weir/stream/plan"
	"weir/stream/value"
)

// Bound is a range restriction that the filters above a scan place on an integer or time column. A
// row whose value is outside the interval neither passes those filters nor raises an error in them,
// so the scan can skip it. A Bound implies nothing about NULL values.
type Bound struct {
	Column int // index into the scan's columns
	Interval
}

// Bounds returns the range restrictions on the first scan of a relation in the plan. They are the
// input to predicate pushdown: the scan compares them with its zone maps.
func Bounds(n plan.Node, relation uint32) (out []Bound) {
	seen := false
	walk(n, nil, nil, func(scan *plan.Scan, _ plan.Node, above []plan.Node) {
		if seen || scan.Relation != relation {
			return
		}
		seen = true
		for i, l := range limits(scan, above) {
			switch t := scan.Fields[i].Type; t.Kind {
			case value.Int2, value.Int4, value.Int8, value.Date, value.Timestamp, value.TimestampTZ:
				if in := l.interval(t); in != (Interval{math.MinInt64, math.MaxInt64}) {
					out = append(out, Bound{i, in})
				}
			}
		}
	})
	return out
}
