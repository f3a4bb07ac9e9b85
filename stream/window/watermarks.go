package window

import (
	"math"

	"weir/stream/value"
)

// Watermarks is the event-time state of one stream: the producers' for each of its watermarks, in
// their order. They are independent but for the judgement: a row is late if it lies below any.
type Watermarks []*Producers

// NewWatermarks returns the state of a stream that has no producer yet.
func NewWatermarks(cfgs ...Config) Watermarks {
	out := make(Watermarks, len(cfgs))
	for i, cfg := range cfgs {
		out[i] = New(cfg)
	}
	return out
}

// Verdict says which rows of one append are out, by all watermarks together.
type Verdict struct {
	Late, Rejected value.Bitmap
	// ProducerBefore and StreamBefore (uncapped) are the watermarks that judged, in order.
	ProducerBefore, StreamBefore []int64
}

// verdict combines what each watermark says of its column.
func (w Watermarks) verdict(times []*value.Vec, of func(*Producers, *value.Vec) Judgement) Verdict {
	var v Verdict
	for k, p := range w {
		j := of(p, times[k])
		v.ProducerBefore = append(v.ProducerBefore, j.ProducerBefore)
		v.StreamBefore = append(v.StreamBefore, j.StreamBefore)
		v.Late = joined(v.Late, j.Late)
		v.Rejected = joined(v.Rejected, j.Rejected)
	}
	for i := range v.Late {
		if i < len(v.Rejected) {
			v.Late[i] &^= v.Rejected[i]
		}
	}
	return v
}

// joined adds the bits of b to a.
func joined(a, b value.Bitmap) value.Bitmap {
	if a == nil {
		return b
	}
	for i := range b {
		a[i] |= b[i]
	}
	return a
}

// Grant opens a producer by a grant, before its first row.
func (w Watermarks) Grant(name string, blockTime, idleMicros int64) {
	for _, p := range w {
		p.Grant(name, blockTime, idleMicros)
	}
}

// Tick fires the timers that are due at this block time.
func (w Watermarks) Tick(blockTime int64) {
	for _, p := range w {
		p.Tick(blockTime)
	}
}

// noCeiling is the ceiling of a watermark that is not frozen.
const noCeiling = math.MaxInt64

// Freeze keeps the watermarks from passing the given values until Thaw. Producers and timers go on
// advancing in the meantime.
func (w Watermarks) Freeze(marks []int64) {
	for k, p := range w {
		p.ceiling, p.moved = min(p.ceiling, marks[k]), true
	}
}

// Thaw ends Freeze.
func (w Watermarks) Thaw() {
	for _, p := range w {
		p.ceiling, p.moved = noCeiling, true
	}
}

// Uncapped are the stream's watermarks as state keeps them.
func (w Watermarks) Uncapped() []int64 {
	out := make([]int64, len(w))
	for i, p := range w {
		out[i] = p.Uncapped()
	}
	return out
}

// Capped are watermarks as they are used: never above block time.
func Capped(uncapped []int64, blockTime int64) []int64 {
	out := make([]int64, len(uncapped))
	for i, m := range uncapped {
		out[i] = min(m, blockTime)
	}
	return out
}
