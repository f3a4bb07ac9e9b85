package access

import (
	"math"

	"weir/stream/plan"
	"weir/stream/value"
)

// Bound says that a row whose value in a column of integers or times lies outside an interval
// neither passes the filters above its scan nor raises an error in them. It says nothing of NULL.
type Bound struct {
	Column int // of the scan
	Interval
}

// Bounds returns what the filters say about the first scan of a relation.
func Bounds(n plan.Node, relation uint32) (out []Bound) {
	seen := false
	walk(n, nil, func(scan *plan.Scan, above []plan.Node) {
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
