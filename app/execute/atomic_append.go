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

// lateHint returns the earliest event time that would have been on time, if a classified Append is
// from a new or returning producer, whose rows are late because other producers have already
// advanced the watermark. It returns nil otherwise, and for a stream with several watermarks,
// because each could make different rows late.
func (e *appendEffect) lateHint() *int64 {
	if !e.verdict.Late.Any() {
		return nil
	}
	late := false
	for i := range int(e.batch.Rows) {
		late = late || e.verdict.Late.Get(i) && !e.rejected.Get(i)
	}
	if !late || len(e.rel.Producers) != 1 {
		return nil
	}
	bound := e.verdict.ProducerBefore[0]
	p, _ := e.rel.Producers[0].Get(e.producer())
	returns := !e.rel.Def.Watermarks[0].Global && p.Phase != window.Open && p.Watermark < bound
	if e.batch.FirstSeq == 1 || returns {
		return &bound
	}
	return nil
}
