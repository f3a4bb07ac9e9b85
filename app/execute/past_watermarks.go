package execute

import (
	"slices"

	"weir/app/replicated"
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
			for _, view := range b.closingBy(late.ID) {
				list := b.x.Engine.Peers(view.ID)
				b.s.Budget.Charge(int64(1+len(list)/readersPerUnit), 0)
				if slices.Contains(view.Inputs, late.ID) { // not only through another view
					peers = append(peers, list...)
				}
			}
		}
	}
	slices.Sort(peers)
	for _, late := range slices.Compact(peers) {
		if b.x.Relations[late] == nil { // dropped since the view between them was replaced
			continue
		}
		stream := b.x.Relations[b.x.Relations[late].Def.Of]
		replicated.PastWatermarks{
			Late: late, Height: b.height, Tx: uint32(b.position), Now: b.now,
			Watermarks: b.watermarksOf(stream), Horizon: func() int64 { return b.horizon(late) },
		}.Record(b.producers)
	}
}

// horizon returns the block time of the oldest late change for which a view may look up the past
// watermarks of a stream, given its late relation. A rebuild reads all rows that are retained, and
// a backlog keeps the corrections of rows that have expired.
func (b *blockState) horizon(peer uint32) int64 {
	oldest := b.now
	for _, view := range b.closingBy(peer) {
		b.s.Budget.Charge(int64(1+len(view.Inputs)/readersPerUnit), 0)
		if since := b.x.Status[view.ID].Watermark; since != nil {
			oldest = min(oldest, *since)
		}
		for _, in := range view.Inputs {
			def := b.relation(in)
			if s := b.x.Segments[def.Of]; def.Kind == catalog.Late && s != nil && len(s.List) > 0 {
				oldest = min(oldest, s.List[0].Began)
			}
		}
	}
	return oldest
}

// closingBy returns the views and successors that have a late relation among their Peers.
func (b *blockState) closingBy(peer uint32) []*catalog.Relation {
	e := b.edges()
	if e.closing == nil {
		e.closing = map[uint32][]*catalog.Relation{}
		for _, view := range append(e.of.All(), e.of.Successors()...) {
			peers := b.x.Engine.Peers(view.ID)
			slices.Sort(peers)
			for _, late := range slices.Compact(peers) {
				e.closing[late] = append(e.closing[late], view)
			}
		}
	}
	return e.closing[peer]
}

// pastWatermark implements operator.PastWatermarks. The view pays for it, not a transaction.
func (b *blockState) pastWatermark(late uint32, k int, height int64, tx uint32) int64 {
	defer func(of *batch.Budget) { b.s.Budget = of }(b.s.Budget)
	b.s.Budget = nil
	return replicated.PastWatermark(b.producers, late, k, height, tx)
}
