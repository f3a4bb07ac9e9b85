package execute

import (
	"weir/app/table"
	"weir/app/tx"
	"weir/stream/window"
)

// checkAtomic rejects an atomic Append if any of its rows is rejected.
func (e *appendEffect) checkAtomic(b *blockExecutor) *tx.Reject {
	if !e.batch.Whole || !e.rejected.Any() {
		return nil
	}
	if b.s.Calls.IsDetailed() && b.s.Calls.Out() { // Refusal would evaluate the row without a limit
		return table.BudgetExceeded()
	}
	for i := range int(e.batch.Rows) {
		if e.rejected.Get(i) {
			rel := e.rel.SignedBy(e.batch.Lane.Role)
			return rel.Refusal(e.cols, i, e.batch.SchemaVersion, b.now, b.aheadMicros())
		}
	}
	return nil
}

// aheadMicros returns how far an event time may be after block time.
func (b *blockExecutor) aheadMicros() int64 { return int64(b.x.Params.MaxAheadMS) * 1000 }

// overtakenEffect is an Append from a new or returning producer, whose rows are late because other
// producers have already advanced the watermark.
type overtakenEffect struct {
	*appendEffect
	onTime int64 // earliest event time that would have been on time
}

// apply implements effect.
func (e overtakenEffect) apply(b *blockState, txIndex int) tx.OpResult {
	res := e.appendEffect.apply(b, txIndex)
	res.OnTimeFrom = &e.onTime
	return res
}

// withLateHint returns the effect of a classified Append, wrapped in an overtakenEffect if that
// applies. It does so only for a stream with one watermark, because each of several could make
// different rows late.
func (e *appendEffect) withLateHint(b *blockExecutor) effect {
	if !e.verdict.Late.Any() {
		return e
	}
	late := false
	for i := range int(e.batch.Rows) {
		late = late || e.verdict.Late.Get(i) && !e.rejected.Get(i)
	}
	if !late || len(e.rel.Producers) != 1 {
		return e
	}
	bound := e.verdict.ProducerBefore[0]
	p, _ := e.rel.Producers[0].Get(e.producer())
	returns := !e.rel.Def.Watermarks[0].Global && p.Phase != window.Open && p.Watermark < bound
	if e.batch.FirstSeq == 1 || returns {
		return overtakenEffect{e, bound}
	}
	return e
}
