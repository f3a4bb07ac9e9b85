package access

import (
	"math"
	"slices"

	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// Span is what a plan needs of a relation whose rows lie in a log: the rows between bounds of the
// three columns by which a log ascends. Filters narrow them as they narrow an Access.
type Span struct {
	Relation uint32
	Offset   Interval // weir_offset
	Height   Interval // weir_height
	Time     Interval // weir_time, microseconds
}

// Interval are the integers from From to To, both included; none if From is above To.
type Interval struct{ From, To int64 }

// Spans lists what a plan needs of logs, each different span once, in the order of first use.
func Spans(n plan.Node) (out []Span) {
	walk(n, nil, nil, func(scan *plan.Scan, _ plan.Node, above []plan.Node) {
		if scan.Stored {
			return
		}
		s, found := Span{Relation: scan.Relation}, limits(scan, above)
		for column, of := range [...]*Interval{
			catalog.HiddenOffset: &s.Offset, catalog.HiddenHeight: &s.Height,
			catalog.HiddenTime: &s.Time,
		} {
			var l limit
			t := catalog.HiddenTypes[column]
			if i := slices.IndexFunc(scan.Fields, func(f plan.Field) bool {
				return f.Name == catalog.HiddenNames[column] && f.Type == t
			}); i >= 0 {
				l = found[i]
			}
			*of = l.interval(t)
		}
		if !slices.Contains(out, s) {
			out = append(out, s)
		}
	})
	return out
}

// interval is what a limit says about a column of integers.
func (l *limit) interval(t value.Type) Interval {
	n := Interval{math.MinInt64, math.MaxInt64}
	if l.lo != nil {
		if x, ok := integer(t, l.lo.Part); ok && l.lo.Past {
			n = n.above(x)
		} else if ok {
			n.From = x
		}
	}
	if l.hi != nil {
		if x, ok := integer(t, l.hi.Part); ok && !l.hi.Past {
			n = n.below(x)
		} else if ok {
			n.To = min(n.To, x)
		}
	}
	if l.point != nil {
		if x, ok := integer(t, l.point); ok {
			n.From, n.To = max(n.From, x), min(n.To, x)
		}
	}
	return n
}

// above and below cut off a value and what lies on its other side.
func (n Interval) above(x int64) Interval {
	if x == math.MaxInt64 {
		return Interval{math.MaxInt64, math.MinInt64}
	}
	return Interval{x + 1, n.To}
}

func (n Interval) below(x int64) Interval {
	if x == math.MinInt64 {
		return Interval{math.MaxInt64, math.MinInt64}
	}
	return Interval{n.From, min(n.To, x-1)}
}

// integer reads the key part of a constant; a value that no row can have is no bound.
func integer(t value.Type, part []byte) (x int64, ok bool) {
	ds, err := row.DecodeKey([]value.Type{t}, slices.Concat([]byte{row.KeyTag}, part))
	if err != nil {
		return 0, false
	}
	return ds[0].I, true
}
