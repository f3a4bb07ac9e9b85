package window

import (
	"weir/internal/invariant"
	"weir/stream/value"
)

// Judgement says which rows of one append are out, and why.
type Judgement struct {
	Late, Rejected       value.Bitmap // bit i: row i; nil when no bit is set
	NumLate, NumRejected int
	// ProducerBefore and StreamBefore (uncapped) are the watermarks that judged.
	ProducerBefore, StreamBefore int64
}

// minusInfinity is no event time, and neither is infinity, which lies beyond every limit.
const minusInfinity = value.MinTimestamp - 1

// mark sets the bits of the rows that are beyond limit, or below ProducerBefore.
func (j *Judgement) mark(ts []int64, nulls value.Bitmap, limit int64) {
	for i, t := range ts {
		switch {
		case t > limit || t == minusInfinity || bit(nulls, i):
			j.Rejected = setBit(j.Rejected, i, len(ts))
			j.NumRejected++
		case t < j.ProducerBefore:
			j.Late = setBit(j.Late, i, len(ts))
			j.NumLate++
		}
	}
}

// advance takes over an append whose rows reach the time top, None if it has none.
func (p *Producers) advance(a Append, top int64) {
	w := int64(None)
	if top != None {
		w = satSub(top, p.cfg.DelayMicros)
	}
	if p.cfg.Global {
		was := p.withheld
		w, p.withheld = a.held(max(w, was))
		p.moved = p.moved || was != p.withheld
		p.setStream(max(p.stream, w))
		return
	}
	st := p.open(a.Producer, a.BlockTime, a.IdleMicros)
	invariant.Check(st.LastActive <= a.BlockTime, "block time moved back")
	st.LastActive = a.BlockTime
	w, st.withheld = a.held(max(w, st.withheld))
	held := st.Watermark == p.stream
	rises := w > st.Watermark
	st.Watermark = max(st.Watermark, w)
	p.enqueue(st)
	if held && rises {
		p.recompute()
	}
	if a.Closes {
		p.leave(a.Producer, Closed)
	}
}

// held applies the hold of an append to a watermark. withheld is the watermark if it has to wait
// for a later append, else None.
func (a Append) held(w int64) (now, withheld int64) {
	if a.Hold != 0 && a.Hold < w {
		return a.Hold, w
	}
	return w, None
}

func bit(b value.Bitmap, i int) bool {
	return i>>6 < len(b) && b[i>>6]>>(uint(i)&63)&1 != 0
}

func setBit(b value.Bitmap, i, n int) value.Bitmap {
	if b == nil {
		b = make(value.Bitmap, (n+63)/64)
	}
	b[i>>6] |= 1 << (uint(i) & 63)
	return b
}
