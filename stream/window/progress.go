package window

import "weir/stream/value"

// This file has the rules of protocol version 3. A row is late only below the stream's watermark,
// a producer can hold its own back, and the stream's can move without rows.

// MaxSkewMicros is how far a row may be ahead of block time and still count with its own time
// towards the watermark. Block time trails real clocks by about a block; a row that is further
// ahead comes from a wrong clock, and counts as block time.
const MaxSkewMicros = 10 * 1_000_000

// followStep is the granularity with which an idle stream follows block time, so that its views
// run at most once in that time.
const followStep = 1_000_000

// Append is what one batch means for event time.
type Append struct {
	Producer   string
	Times      []*value.Vec // the column of each watermark
	Rejected   value.Bitmap
	BlockTime  int64
	IdleMicros int64 // of the producer
	// Hold, unless it is 0, is the least time of the rows that the producer has yet to send of the
	// same statement or file. Its watermark stays at or below that until its next append.
	Hold   int64
	Closes bool
}

// Classify is Judge against the streams' watermarks instead of the producer's.
func (w Watermarks) Classify(times []*value.Vec, blockTime, maxAheadMicros int64) Verdict {
	return w.verdict(times, func(p *Producers, ts *value.Vec) Judgement {
		j := Judgement{ProducerBefore: p.Used(blockTime), StreamBefore: p.At(blockTime)}
		j.mark(ts.Ints, ts.Nulls, satAdd(blockTime, maxAheadMicros))
		return j
	})
}

// Accept is Advance for an append that Classify has seen.
func (w Watermarks) Accept(a Append) {
	for k, p := range w {
		p.Configure(p.cfg, a.BlockTime)
		top, ahead := int64(None), satAdd(a.BlockTime, MaxSkewMicros)
		for i, t := range a.Times[k].Ints {
			if t > ahead {
				t = a.BlockTime
			}
			if t > top && !bit(a.Rejected, i) {
				top = t
			}
		}
		p.advance(a, top)
	}
}

// Configure gives the stream another delay or idle timeout, and restarts that timeout. The
// watermark does not move back: a longer delay keeps it where it is until rows catch up.
func (p *Producers) Configure(cfg Config, blockTime int64) {
	p.Raise(p.followed(blockTime))
	active := int64(None)
	if cfg.IdleMicros > 0 {
		active = blockTime
	}
	p.cfg, p.active, p.moved = cfg, active, p.moved || active != p.active
}

// Raise moves the stream's watermark to at least w, wherever its producers are.
func (p *Producers) Raise(w int64) {
	if w > p.floor {
		p.floor, p.moved = w, true
	}
}

// followed is the watermark of a stream that has had no append for its idle timeout, None for any
// other: what a row would give that is as old as the timeout. It is computed, not stored, so that
// idle streams write nothing.
func (p *Producers) followed(blockTime int64) int64 {
	if p.active == None || satSub(blockTime, p.active) < p.cfg.IdleMicros {
		return None
	}
	return satSub(TumbleStart(blockTime-p.cfg.IdleMicros, followStep, 0), p.cfg.DelayMicros)
}

// Follows reports whether the watermark follows block time while the stream is idle.
func (p *Producers) Follows() bool { return p.active != None }

// At is the stream's watermark at a block time, before the cap by that time.
func (p *Producers) At(blockTime int64) int64 { return max(p.Uncapped(), p.followed(blockTime)) }

// At is Producers.At of each watermark.
func (w Watermarks) At(blockTime int64) []int64 {
	out := make([]int64, len(w))
	for i, p := range w {
		out[i] = p.At(blockTime)
	}
	return out
}

// Progress is where a watermark stands, and what moves it next.
type Progress struct {
	Watermark int64  // as it is used
	Producer  string // the open producer that is furthest behind, "" if there is none
	Follows   bool   // the stream is idle, and the watermark follows block time
}

// Progress returns that of each watermark at a block time.
func (w Watermarks) Progress(blockTime int64) []Progress {
	out := make([]Progress, len(w))
	for i, p := range w {
		out[i] = Progress{Watermark: p.Used(blockTime), Follows: p.followed(blockTime) != None}
		// Producers at the same watermark are in no particular order, which differs between nodes.
		if len(p.marks) > 0 {
			out[i].Producer = p.marks[0].of.name
		}
	}
	return out
}

// Before is t less a span, saturating at the ends of int64.
func Before(t, micros int64) int64 { return satSub(t, micros) }

// LeastTime returns the least timestamp at which a non-decreasing function reaches target. Where f
// fails it has left the range of times, at the nearer end.
func LeastTime(target int64, f func(t int64) (int64, bool)) int64 {
	lo, hi := int64(value.MinTimestamp), int64(value.MaxTimestamp)
	for lo < hi {
		mid := lo + int64((uint64(hi)-uint64(lo))/2)
		if v, ok := f(mid); ok && v >= target || !ok && mid > 0 {
			hi = mid
		} else {
			lo = mid + 1
		}
	}
	return lo
}
