package group

import (
	"weir/stream/agg"
	"weir/stream/operator"
	"weir/stream/state"
)

// sumBytes is the typical memory of one additive state for one local group.
const sumBytes = 48

// ScratchBytes implements operator.Scratch.
func (a *Aggregate) ScratchBytes() int {
	n := a.table.Memory() + cap(a.local)*(8+sumBytes*len(a.sums)+12*len(a.firsts)) +
		2*state.ChangeBytes*cap(a.now.writes) + cap(a.now.arena)
	for _, f := range a.firsts {
		n += cap(f.key) + cap(f.rest) + cap(f.buf)
	}
	for _, r := range a.runs {
		n += r.entries.Memory() + 2*state.ChangeBytes*cap(r.writes) + cap(r.arena) + cap(r.key) +
			8*(cap(r.passes)+cap(r.net)+cap(r.weights)*(1+len(r.cols)))
		for _, v := range r.cols {
			n += cap(v.Bytes)
		}
	}
	return n
}

// ReleaseScratch implements operator.Scratch.
func (a *Aggregate) ReleaseScratch() {
	a.table, a.local, a.now = operator.LocalTable{}, nil, scratch{}
	for i := range a.sums {
		a.sums[i].Linear = agg.NewLinear(a.sums[i].call, a.in)
	}
	for _, f := range a.firsts {
		*f = *newFirstSlot(f.call, a.in)
	}
	for _, r := range a.runs {
		r.runScratch = runScratch{}
	}
}
