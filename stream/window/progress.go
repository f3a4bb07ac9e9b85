package window

import "weir/stream/value"

// MaxSkewMicros is how far a row's time may be ahead of block time and still advance the watermark
// by its own value. Block time trails real time by about one block. A row that is further ahead is
// assumed to come from a faulty clock, and counts as block time instead.
const MaxSkewMicros = 10 * 1_000_000

// followStep is the granularity in microseconds with which an idle stream's watermark follows block
// time. It limits how often the stream's views run.
const followStep = 1_000_000

// Append describes a batch for the purpose of advancing watermarks.
type Append struct {
	Producer   string
	Times      []*value.Vec // the event-time column of each watermark
	Rejected   value.Bitmap
	BlockTime  int64
	IdleMicros int64 // the producer's idle timeout
	// Hold, if not 0, is the earliest time among the rows of the same statement or file that the
	// producer has yet to send. The producer's watermark does not pass it until the next append.
	Hold   int64
	Closes bool
}

// Classify determines which rows of a batch are late or must be rejected, and changes nothing. A
// NULL, or a time more than maxAheadMicros after block time, is rejected. Any other time below one
// of the stream's watermarks is late.
func (w Watermarks) Classify(times []*value.Vec, blockTime, maxAheadMicros int64) Verdict {
	return w.verdict(times, func(p *Producers, ts *value.Vec) Judgement {
		j := Judgement{ProducerBefore: p.Used(blockTime), StreamBefore: p.At(blockTime)}
		j.mark(ts.Ints, ts.Nulls, satAdd(blockTime, maxAheadMicros))
		return j
	})
}

// Accept advances the watermarks by the rows of a batch that are not rejected. It opens the
// producer, even for an empty batch. It must be called once for each batch, after Classify.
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

// Configure changes the stream's delay or idle timeout, and restarts that timeout. The watermark
// never moves backwards: after the delay is increased, it stays unchanged until the rows catch up.
func (p *Producers) Configure(cfg Config, blockTime int64) {
	p.Raise(p.followed(blockTime))
	active := int64(None)
	if cfg.IdleMicros > 0 {
		active = blockTime
	}
	p.cfg, p.active, p.moved = cfg, active, p.moved || active != p.active
}

// Raise advances the stream's watermark to at least w, regardless of its producers.
func (p *Producers) Raise(w int64) {
	if w > p.floor {
		p.floor, p.moved = w, true
	}
}

// followed returns the watermark of a stream that has had no append for its idle timeout, or None
// for any other stream. It is the watermark that a row as old as the timeout would produce. It is
// computed rather than stored, so that idle streams cause no writes.
func (p *Producers) followed(blockTime int64) int64 {
	if p.active == None || satSub(blockTime, p.active) < p.cfg.IdleMicros {
		return None
	}
	return satSub(TumbleStart(blockTime-p.cfg.IdleMicros, followStep, 0), p.cfg.DelayMicros)
}

// Follows reports whether the watermark follows block time while the stream is idle.
func (p *Producers) Follows() bool { return p.active != None }

// At returns the stream's watermark at a block time, without capping it at that time.
func (p *Producers) At(blockTime int64) int64 {
	return min(max(p.Uncapped(), p.followed(blockTime)), p.ceiling)
}

// At returns Producers.At for each watermark.
func (w Watermarks) At(blockTime int64) []int64 {
	out := make([]int64, len(w))
	for i, p := range w {
		out[i] = p.At(blockTime)
	}
	return out
}

// Progress describes the current value of a watermark and what it is waiting for.
type Progress struct {
	Watermark int64  // the effective value, capped at block time
	Producer  string // the open producer that is furthest behind, or "" if there is none
	Follows   bool   // the stream is idle, and the watermark follows block time
}

// Progress returns the progress of each watermark at a block time.
func (w Watermarks) Progress(blockTime int64) []Progress {
	out := make([]Progress, len(w))
	for i, p := range w {
		out[i] = Progress{Watermark: p.Used(blockTime), Follows: p.followed(blockTime) != None}
		// Which of several producers with the same watermark is reported can differ between nodes.
		if len(p.marks) > 0 {
			out[i].Producer = p.marks[0].of.name
		}
	}
	return out
}

// Before returns t - micros, saturating at the limits of int64.
func Before(t, micros int64) int64 { return satSub(t, micros) }

// LeastTime finds, by binary search, the earliest timestamp at which the non-decreasing function f
// reaches target. A failure of f is taken as an overflow at the nearer end of the range of
// timestamps.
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
