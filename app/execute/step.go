package execute

import (
	"sync"

	"weir/app/blind"
	"weir/app/replicated"
	"weir/internal/invariant"
	"weir/internal/stages"
	"weir/ledger"
	"weir/ledger/eventlog"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/state"
)

// flush ends the current segment. The engine runs one step over its deltas, and the net changes of
// each view are written to the ledger. It does nothing if there are no deltas, no watermark has
// advanced and no row of a temporal filter is due.
func (b *blockState) flush() {
	if moved := b.updateWatermarks(); !moved && len(b.segment) == 0 && !b.x.Engine.Due(b.now) {
		return
	}
	task := b.Task()
	defer task.Enter(task.Enter(stages.Views))
	seg := engine.Segment{
		Height: b.height, BlockTime: b.now, Rules: b.x.Rules, Deltas: b.segment,
		Relations: b.x.BlockRows(b.ledger), Watermarks: b.pendingMarks, Indexes: b.copiesOf,
		CallWork: replicated.CallWork(b.x.Rules, &b.x.Params), Runner: subtasks{task},
	}
	if !b.x.Rules.Has(legacy.ViewsOverrunBudgets) {
		seg.Budget, seg.Freeing = viewBudget{b}, &b.freeing
	}
	backlogs := b.backlogs()
	if backlogs != nil {
		seg.Budget = engine.BacklogBudget{Budget: seg.Budget, Backlogs: backlogs}
	}
	var mu sync.Mutex
	writes := map[uint32]rowWrites{}
	seg.Storage = func(v *engine.ViewResult, limit int64) int64 {
		w := b.viewWrites(v)
		mu.Lock()
		writes[v.ID] = w
		mu.Unlock()
		return b.pageWork(limit, w.trees...)
	}
	if !b.x.Rules.Has(legacy.CheapScatteredKeys) {
		seg.Lookups = b.lookupWork
	}
	res, err := b.x.Engine.Step(seg)
	invariant.Check(err == nil, "the engine refused a segment: %v", err)
	var trees []ledger.Write
	agreed := b.agreedViews(res.Views)
	for i := range res.Views {
		v := &res.Views[i]
		if b.recordView(v, agreed[v.ID]); !v.Filling {
			b.charge(v, writes[v.ID].indexed)
		}
		trees = append(trees, writes[v.ID].trees...)
	}
	b.applyTrees(trees...)
	b.x.Engine.Accept()
	clear(b.unstepped)
	earlier := len(b.stopped)
	b.noteSuspended(res.Suspensions) // the engine has already stopped them and their dependents
	if backlogs != nil {
		for _, id := range backlogs.Overflown {
			b.dropBacklog(id, replicated.ReasonBudget)
		}
	}
	b.viewsPanicked(res.Panics)
	b.suspendOverBudget(res)
	b.heal(b.stopped[earlier:])
	b.pendingMarks = map[uint32][]int64{}
	b.segment = map[uint32][]*batch.Batch{}
}

// Task returns the task that executes the block.
func (b *blockState) Task() *stages.Task { return b.ledger.Task() }

// subtasks implements engine.Runner.
type subtasks struct{ task *stages.Task }

// Run implements engine.Runner.
func (s subtasks) Run(n int, work func(i int)) {
	s.task.Run(n, func(_ *stages.Task, i int) { work(i) })
}

// copiesOf returns the number of index entries that a row of a view is charged for.
func (b *blockState) copiesOf(view uint32) int {
	return len(b.x.Indexes[view]) + blind.WeightOf(b.x.Catalog.ByID(view))
}

// stage adds a relation's delta to the segment.
func (b *blockState) stage(relation uint32, delta *batch.Batch) {
	if delta.Len > 0 {
		b.segment[relation] = append(b.segment[relation], delta)
		b.inputRows[relation] += uint64(delta.Len)
	}
}

// stageUnread records that a stream which no view reads has received rows. The engine still runs a
// step, so that omitting the rows does not affect replicated state.
func (b *blockState) stageUnread(stream uint32) {
	if _, ok := b.segment[stream]; !ok {
		b.segment[stream] = nil
	}
}

// isRead reports whether any view or successor, in any state, reads a stream or a relation derived
// from it. The result is valid until the end of the segment, except in a transaction with
// statements.
func (b *blockState) isRead(stream uint32) bool { return b.x.Engine.Reads(stream) }

// apply writes the net changes of a unit to the ledger.
func (b *blockState) apply(u ledger.Unit, net []state.Change) {
	if len(net) > 0 {
		b.applyTrees(ledger.Write{Unit: u, Changes: net})
	}
}

// applyTrees writes the net changes of different units to the ledger, in parallel.
func (b *blockState) applyTrees(writes ...ledger.Write) {
	defer b.Task().Enter(b.Task().Enter(stages.Trees))
	err := b.ledger.ApplyAll(writes...)
	invariant.Check(err == nil, "a tree refused its changes: %v", err)
	for _, w := range writes {
		if b.changed = b.changed || len(w.Changes) > 0; b.x.Rules.Has(legacy.LateCheckpoints) {
			continue
		}
		for _, c := range w.Changes { // large entries stay in memory until the checkpoint, like payloads
			size := len(c.Key) + len(c.Value)
			b.payload += max(0, size-rowBytes)
			b.written += size + entryOverhead
		}
	}
}

// rowBytes is the size up to which an entry counts only as a row towards checkpoint_work.
const rowBytes = 256

// inBlock is the base of a block's write set: the ledger block in progress.
type inBlock struct{ b *blockState }

// Reader implements writeset.Base.
func (i inBlock) Reader(u ledger.Unit) ledger.Reader { return i.b.ledger.Reader(u) }

// Log implements writeset.Base.
func (i inBlock) Log(u ledger.Unit) *eventlog.Log { return i.b.ledger.Log(u) }

// WatermarksOf implements writeset.Base.
func (i inBlock) WatermarksOf(marked uint32) []int64 {
	r := i.b.x.Relations[marked]
	if r != nil && r.Def.Kind == catalog.OnTime {
		r = i.b.x.Relations[r.Def.Of]
	}
	if r == nil || r.Producers == nil || r.Marked != marked {
		return nil
	}
	return i.b.watermarksOf(r)
}
