package group

import (
	"slices"

	"weir/stream/fn/aggregates"
	"weir/stream/value"
)

// Merger is an accumulator that can be combined with another one, as is needed when two sessions
// merge.
type Merger interface {
	Keeper
	// AddTimes adds row i the given number of times, which must be at least 1.
	AddTimes(cols []*value.Vec, i int, times int64)
	// Merge adds all rows of another Merger for the same call.
	Merge(other Merger)
}

// mergedDigits is the greatest numeric precision for which a sum cannot overflow, however many rows
// it has.
const mergedDigits = 18

// NewMerger returns a Merger for a call, or nil if the call cannot be merged or its result can
// fail.
func NewMerger(c Call, in []value.Type) Merger {
	if c.Distinct || len(c.OrderBy) > 0 {
		return nil
	}
	if c.Func == aggregates.Sum || c.Func == aggregates.Avg {
		if t := in[c.Arg]; t.Kind == value.Numeric && (t.Precision == 0 || t.Precision > mergedDigits) {
			return nil
		}
	}
	m, _ := NewAccumulator(c, in).(Merger)
	return m
}

func (f *countFold) AddTimes(cols []*value.Vec, i int, times int64) {
	if f.call.takes(cols, i) {
		f.n += times
	}
}

func (f *countFold) Merge(other Merger) { f.n += other.(*countFold).n }

func (f *sumFold) AddTimes(cols []*value.Vec, i int, times int64) { f.add(cols, i, times) }

func (f *sumFold) Merge(other Merger) {
	if wide := &other.(*sumFold).wide; !wide.IsEmpty() {
		f.wide.Merge(wide)
	}
	for _, o := range other.(*sumFold).parts {
		k, ok := slices.BinarySearchFunc(f.parts, o.scale,
			func(p scaleSum, scale uint8) int { return int(p.scale) - int(scale) })
		if !ok {
			f.parts = slices.Insert(f.parts, k, scaleSum{scale: o.scale})
		}
		p := &f.parts[k]
		p.n, p.total, f.n = p.n+o.n, p.total.Add(o.total), f.n+o.n
	}
}

func (f *extremeFold) AddTimes(cols []*value.Vec, i int, _ int64) { f.Add(cols, i) }

func (f *extremeFold) Merge(other Merger) {
	if d := other.(*extremeFold).best; !d.IsNull() && (f.best.IsNull() || f.beyond(d)) {
		f.best = d
	}
}
