package execute

import (
	"maps"
	"slices"

	"weir/app/replicated"
	"weir/internal/invariant"
	"weir/ledger"
	"weir/ledger/eventlog"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/state"
	"weir/stream/window"
)

// flush ends a segment: the engine steps over its deltas, and every view's net writes go to the
// ledger. Nothing happens if there are no deltas, no watermark has moved and no row of a view is
// due by the clock.
func (b *Block) flush() {
	used := b.watermarks()
	if b.applying { // the rest of the body was classified against the watermarks before it
		used = nil
	}
	if len(b.segment) == 0 && maps.EqualFunc(used, b.x.Used, slices.Equal) && !b.x.Engine.Due(b.now) {
		return
	}
	seg := engine.Segment{
		Height: b.height, BlockTime: b.now, MeteredPatterns: b.x.Rules.MeteredPatterns,
		Wide: b.x.Rules.WideRows, Deltas: b.segment, Watermarks: used, Relations: b.x.BlockRows(b.ledger),
		CallWork: replicated.CallWork(b.x.Rules, &b.x.Params), Runner: b.ledger,
	}
	if b.x.Rules.CallWork {
		seg.Budget, seg.Freeing = viewBudget{b}, &b.freeing
	}
	seg.Metered, seg.SkipIdle = b.x.Rules.MeteredExecution, b.x.Rules.BudgetsByUse
	seg.Indexes = func(view uint32) int { return len(b.x.Indexes[view]) }
	res, err := b.x.Engine.Step(seg)
	invariant.Check(err == nil, "the engine refused a segment: %v", err)
	for i := range res.Views {
		indexed := b.applyView(&res.Views[i])
		if v := &res.Views[i]; !v.Filling {
			b.charge(v, indexed)
		}
	}
	b.x.Engine.Accept()
	for _, s := range res.Suspensions { // the engine has stopped them, dependents and all
		b.x.SetState(s.ID, catalog.Suspended, s.Reason)
	}
	b.viewsPanicked(res.Panics)
	b.stopSpenders(res)
	b.x.Used = used
	b.segment = map[uint32][]*batch.Batch{}
}

// stage adds to the segment which rows of a relation left and came.
func (b *Block) stage(relation uint32, delta *batch.Batch) {
	if delta.Len > 0 {
		b.segment[relation] = append(b.segment[relation], delta)
	}
}

// stageUnread notes that rows came to a stream that no view reads. The engine steps as if it had
// them, so that leaving them out changes nothing that is agreed.
func (b *Block) stageUnread(stream uint32) {
	if _, ok := b.segment[stream]; !ok {
		b.segment[stream] = nil
	}
}

// isRead reports whether a view or a successor, in whatever state, reads a stream or a relation
// beside it. The answer holds to the end of the segment, but not in a body with statements.
func (b *Block) isRead(stream uint32) bool { return b.x.Engine.Reads(stream) }

// watermarks are those of all streams as they are used now: capped by block time. An idle stream
// follows block time only if a view reads it, since only the steps of views are paid for.
func (b *Block) watermarks() map[uint32][]int64 {
	out := map[uint32][]int64{}
	b.x.Marked(func(r *replicated.Relation) {
		if r.Producers[0].Follows() && b.isRead(r.Def.ID) {
			out[r.Marked] = window.Capped(r.Producers.At(b.now), b.now)
		} else {
			out[r.Marked] = window.Capped(r.Producers.Uncapped(), b.now)
		}
	})
	return out
}

// Tick fires the timers that are due at this block's time, before its first transaction, so that
// what a transaction meets does not depend on how transactions were cut into blocks.
func (b *Block) Tick() {
	b.x.Marked(func(r *replicated.Relation) { r.Producers.Tick(b.now) })
}

// apply hands net writes to the ledger.
func (b *Block) apply(u ledger.Unit, net []state.Change) {
	if len(net) == 0 {
		return
	}
	err := b.ledger.Apply(u, replicated.TreeChanges(net))
	invariant.Check(err == nil, "unit %x refused its changes: %v", u[:], err)
	b.changed = true
	if b.x.Rules.MeteredExecution { // wide entries wait in memory for the checkpoint, like payloads
		for i := range net {
			b.payload += max(0, len(net[i].Key)+len(net[i].Value)-rowBytes)
		}
	}
}

// rowBytes is how many bytes of an entry its work pays for towards a checkpoint.
const rowBytes = 256

// inBlock is what transactions of a block find: the ledger's block in progress.
type inBlock struct{ b *Block }

// Reader implements staged.Base.
func (i inBlock) Reader(u ledger.Unit) ledger.Reader { return i.b.ledger.Reader(u) }

// Log implements staged.Base.
func (i inBlock) Log(u ledger.Unit) *eventlog.Log { return i.b.ledger.Log(u) }

// Watermarks implements staged.Base.
func (i inBlock) Watermarks() map[uint32][]int64 { return i.b.watermarks() }
