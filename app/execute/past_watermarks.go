package execute

import (
	"slices"

	"weir/app/replicated"
	"weir/app/units"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
)

// lateStreams returns the streams to which a validated operation appends late rows, or whose rows
// it retracts.
func lateStreams(e effect) (out []uint32) {
	switch e := e.(type) {
	case *appendEffect:
		if e.verdict.Late.Any() {
			return []uint32{e.rel.Def.ID}
		}
	case *importEffect:
		for _, rows := range e.rows {
			out = append(out, lateStreams(rows)...)
		}
	case *sideEffects:
		for _, rows := range e.appends {
			out = append(out, lateStreams(rows)...)
		}
	case dmlEffect:
		return e.Corrected()
	}
	return out
}

// recordPastWatermarks records the watermarks that views need to admit the late changes of a
// transaction. It runs before any effect is applied, so they are those before the transaction.
func (b *blockExecutor) recordPastWatermarks(effects []effect) {
	if b.x.Rules.Has(legacy.LateRowsMissOpenResults) {
		return
	}
	var streams, peers []uint32
	for _, e := range effects {
		streams = append(streams, lateStreams(e)...)
	}
	slices.Sort(streams)
	for _, stream := range slices.Compact(streams) {
		for _, late := range b.edges().derived[stream] {
			if late.Kind != catalog.Late {
				continue
			}
			for _, view := range b.edges().readers[late.ID] {
				list := b.x.Engine.Peers(view.ID)
				b.s.Budget.Charge(int64(1+len(list)/readersPerUnit), 0)
				peers = append(peers, list...)
			}
		}
	}
	slices.Sort(peers)
	for _, late := range slices.Compact(peers) {
		if b.x.Relations[late] == nil { // dropped since the view between them was replaced
			continue
		}
		stream := b.x.Relations[b.x.Relations[late].Def.Of]
		log := b.ledger.Log(units.Log(stream.Def.ID))
		replicated.PastWatermarks{
			Late: late, Height: b.height, Tx: uint32(b.position), Kept: log.Kept().Offset,
			Next: log.Next(), Watermarks: b.watermarksOf(stream),
		}.Record(b.producers)
	}
}

// pastWatermark implements operator.PastWatermarks. The view pays for it, not a transaction.
func (b *blockState) pastWatermark(late uint32, k int, height int64, tx uint32) int64 {
	defer func(of *batch.Budget) { b.s.Budget = of }(b.s.Budget)
	b.s.Budget = nil
	return replicated.PastWatermark(b.producers, late, k, height, tx)
}
