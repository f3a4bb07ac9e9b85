package execute

import (
	"fmt"
	"slices"

	"weir/app/ddl"
	"weir/app/leaf"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/window"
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
	case nestedChange:
		return e.Corrected()
	}
	return out
}

// recordPastWatermarks records the watermarks that views need to admit the late changes of a
// transaction, including the views that it defines. It runs before any effect is applied, so they
// are those before the transaction.
func (b *blockExecutor) recordPastWatermarks(effects []effect, begun []ddl.Comparison) {
	if b.x.Rules.Has(legacy.LateRowsMissOpenResults) {
		return
	}
	var streams, peers []uint32
	for _, e := range effects {
		streams = append(streams, lateStreams(e)...)
	}
	slices.Sort(streams)
	tracked := !b.x.Rules.Has(legacy.LateRowsEnterClosedResults)
	for _, stream := range slices.Compact(streams) {
		late := b.derivedFrom(stream, catalog.Late)
		if late == nil {
			continue
		}
		own := b.peersOf(late.ID)
		for _, c := range begun {
			if c.Late == late.ID {
				own = append(own, c.Peer)
			}
		}
		if peers = append(peers, own...); tracked {
			replicated.NoteLateChange(b.producers, late.ID, own)
		}
	}
	slices.Sort(peers)
	for _, late := range slices.Compact(peers) {
		if b.x.Relations[late] == nil { // new, or dropped since the view between them was replaced
			continue
		}
		stream := b.x.Relations[b.x.Relations[late].Def.Of]
		replicated.PastWatermarks{
			Late: late, Height: b.height, Tx: uint32(b.position), Now: b.now, NotesLoss: tracked,
			Watermarks: b.watermarksOf(stream), Horizon: func() int64 { return b.horizon(late) },
		}.Record(b.producers)
	}
}

// derivedFrom returns the relation of a kind that belongs to a stream, or nil.
func (b *blockState) derivedFrom(stream uint32, kind catalog.Kind) *catalog.Relation {
	for _, r := range b.edges().derived[stream] {
		if r.Kind == kind {
			return r
		}
	}
	return nil
}

// peersOf returns the late relations of the streams by whose past watermarks views admit the
// changes in a late relation.
func (b *blockState) peersOf(late uint32) (peers []uint32) {
	for _, view := range b.closingBy(late) {
		list := b.x.Engine.Peers(view.ID)
		b.s.Budget.Charge(int64(1+len(list)/readersPerUnit), 0)
		if slices.Contains(view.Inputs, late) { // not only through another view
			peers = append(peers, list...)
		}
	}
	return peers
}

// checkComparisons refuses a view that could not tell which results were open for the late changes
// that its streams already have.
func (b *blockExecutor) checkComparisons(begun []ddl.Comparison) *tx.Reject {
	for _, c := range begun {
		late, peer := b.x.Relations[c.Late], b.x.Relations[c.Peer]
		if c.Retained || late == nil || peer == nil || !everAdvanced(b.x.Relations[peer.Def.Of]) {
			continue // without a watermark, the peer has kept all results open
		}
		since := b.now
		if s := b.x.Segments[late.Def.Of]; s != nil && len(s.List) > 0 {
			since = s.List[0].Began
		}
		if replicated.KnowsPastWatermarks(b.producers, c.Comparison, since) {
			continue
		}
		rej := tx.RejectSQL("55000", txt.Sprintf("materialized view %q cannot tell which results had "+
			"closed when late rows or corrections of %q arrived", c.View, b.relation(late.Def.Of).Name))
		rej.Detail = txt.Sprintf("The past watermarks of %q are kept only while a view compares them.",
			b.relation(peer.Def.Of).Name)
		rej.Hint = "With FROM RETAINED before AS, those rows and corrections can count in closed " +
			"results too, and the view lacks the rows that have expired, if any."
		return rej
	}
	return nil
}

// everAdvanced reports whether a stream has or may have had a watermark.
func everAdvanced(stream *replicated.Relation) bool {
	return stream.Producers[0].Follows() ||
		slices.ContainsFunc(stream.Producers.Uncapped(), func(w int64) bool { return w != window.None })
}

// MaxUpgradeBatches is the number of batches that an upgrade searches for late rows. A stream that
// does not fit is assumed to have some.
const MaxUpgradeBatches = 10_000

// noteEarlierLateChanges notes the streams that may have late changes from before an upgrade. Which
// past watermarks were recorded for those is not known.
func (b *blockMaintenance) noteEarlierLateChanges() error {
	left := uint64(MaxUpgradeBatches)
	for _, late := range b.x.Catalog.All() {
		if late.Kind != catalog.Late {
			continue
		}
		log := b.ledger.Log(units.Log(late.Of))
		first, end := log.Kept().From, log.Size()
		found := end-first > left || first < end && b.derivedFrom(late.Of, catalog.Corrections) != nil
		for at := first; at < end && !found; at, left = at+1, left-1 {
			raw, err := log.Leaf(at)
			if err != nil {
				return fmt.Errorf("reading batch %d of stream %d: %w", at, late.Of, err)
			}
			lf, err := leaf.Decode(raw)
			found = err == nil && lf.Late.Count() > 0 // otherwise it has been erased
		}
		if found {
			replicated.NoteLateChange(b.producers, late.ID, nil)
		}
	}
	return nil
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
