package execute

import (
	"weir/app/tx"
	"weir/stream/window"
)

// refuse refuses an Append that is whole if one of its rows is rejected.
func (e *appendEffect) refuse(b *Block) *tx.Reject {
	if !e.batch.Whole || !e.out.Any() {
		return nil
	}
	for i := range int(e.batch.Rows) {
		if e.out.Get(i) {
			rel := e.rel.SignedBy(e.batch.Lane.Role)
			return rel.Refusal(e.cols, i, e.batch.SchemaVersion, b.now, b.aheadMicros())
		}
	}
	return nil
}

// aheadMicros is how far beyond block time an event may lie.
func (b *Block) aheadMicros() int64 { return int64(b.x.Params.MaxAheadMS) * 1000 }

// overtaken is an Append whose late rows are late because other producers are further on than its
// own, which has begun or come back with it.
type overtaken struct {
	*appendEffect
	onTime int64 // from which time on its rows would have been on time
}

// apply implements effect.
func (e overtaken) apply(b *Block, txIndex int) tx.OpResult {
	res := e.appendEffect.apply(b, txIndex)
	res.OnTimeFrom = &e.onTime
	return res
}

// behind is the effect of a judged Append. It tells of others that are further on where the stream
// has one watermark: of several each may leave other rows behind.
func (e *appendEffect) behind(b *Block) effect {
	if !e.judged.Late.Any() {
		return e
	}
	late := false
	for i := range int(e.batch.Rows) {
		late = late || e.judged.Late.Get(i) && !e.out.Get(i)
	}
	if !late || len(e.rel.Producers) != 1 {
		return e
	}
	bound := e.judged.ProducerBefore[0]
	p, _ := e.rel.Producers[0].Get(e.producer())
	returns := !e.rel.Def.Watermarks[0].Global && p.Phase != window.Open && p.Watermark < bound
	if e.batch.FirstSeq == 1 || returns {
		return overtaken{e, bound}
	}
	return e
}
