package window

import "weir/stream/value"

// This file preserves legacy.LateByOwnWatermark.

// ClassifyV2 is Classify with the producer's own watermarks instead of the stream's.
func (w Watermarks) ClassifyV2(producer string, times []*value.Vec, blockTime, maxAheadMicros int64,
) Verdict {
	return w.verdict(times, func(p *Producers, ts *value.Vec) Judgement {
		return p.ClassifyV2(producer, ts.Ints, ts.Nulls, blockTime, maxAheadMicros)
	})
}

// ClassifyV2 classifies the times of a batch by one watermark.
func (p *Producers) ClassifyV2(
	producer string, ts []int64, nulls value.Bitmap, blockTime, maxAheadMicros int64,
) Judgement {
	j := Judgement{ProducerBefore: p.Bound(producer, blockTime), StreamBefore: p.stream}
	j.mark(ts, nulls, satAdd(blockTime, maxAheadMicros))
	return j
}

// AcceptV2 is Accept without holds, idle streams and MaxSkewMicros.
func (w Watermarks) AcceptV2(a Append) {
	for k, p := range w {
		p.AcceptV2(a.Producer, a.Times[k].Ints, a.Rejected, a.BlockTime, a.IdleMicros, a.Closes)
	}
}

// AcceptV2 advances one watermark by the times that are not in out.
func (p *Producers) AcceptV2(producer string, ts []int64, out value.Bitmap, blockTime,
	idleMicros int64, closes bool,
) {
	top := int64(None)
	for i, t := range ts {
		if t > top && !bit(out, i) {
			top = t
		}
	}
	p.advance(Append{
		Producer: producer, BlockTime: blockTime, IdleMicros: idleMicros, Closes: closes,
	}, top)
}
