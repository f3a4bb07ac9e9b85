package replicated

import (
	"slices"
	"sync"

	"weir/app/units"
	"weir/internal/stages"
	"weir/ledger"
	"weir/ledger/tree"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/state"
)

// This file stores the engine's output in the ledger: a stored relation as a tree, and the state of
// an operator as a unit of pages. Block execution uses it, and so do benchmarks that run the engine
// on the ledger without consensus.

// TreeShape returns the rules for the leaves of trees.
func TreeShape(rules protocol.Rules) tree.Shape {
	if rules.Supports(feature.BoundedLeaves) {
		return tree.BySize
	}
	return tree.ByCount
}

// ApplyRows applies the net changes that one step made to a stored relation to a ledger block. It
// can fail with tree.ErrBatch, which leaves the block unchanged.
func ApplyRows(b *ledger.Block, relation uint32, net []state.Change) error {
	return b.Apply(units.Rows(relation), net)
}

// RowsOf returns the unit that holds the rows of a stored relation, even one that has just been
// dropped.
func (x *State) RowsOf(id uint32) ledger.Unit {
	if r := x.Relations[id]; r != nil {
		return units.RowsOf(r.Def)
	}
	return units.Rows(id)
}

// BlockRows returns a reader of stored relations that includes the changes made so far in b.
func (x *State) BlockRows(b *ledger.Block) state.Relations { return blockRows{x, b} }

type blockRows struct {
	x *State
	l *ledger.Block
}

// Relation implements state.Relations.
func (r blockRows) Relation(id uint32) state.Reader { return r.l.Reader(r.x.RowsOf(id)) }

// BlockRows is like State.BlockRows, for relations without storage ids.
func BlockRows(b *ledger.Block) state.Relations { return ledgerRows{b} }

type ledgerRows struct{ l *ledger.Block }

// Relation implements state.Relations.
func (r ledgerRows) Relation(id uint32) state.Reader { return r.l.Reader(units.Rows(id)) }

// JournalStates records in b the changes to the engine's operator state since the previous call, in
// one unit per operator. It resets the engine's change tracking, so b must be committed.
func JournalStates(b *ledger.Block, e *engine.Engine) {
	journalStates(b, b.Task(), e, protocol.Rules{}, nil, func(id engine.StreamID) ledger.Unit {
		return units.Operator(uint64(id.Relation), id.Stream)
	})
}

// JournalStates is like the function of that name, but identifies operators by the storage ids of
// their relations, which change when a view is replaced.
func (x *State) JournalStates(b *ledger.Block, task *stages.Task) {
	if !x.Rules.Has(legacy.CheapLargeStates) {
		x.Engine.WeighChanged()
	}
	journalStates(b, task, x.Engine, x.Rules, x.droppedStates, x.OperatorUnit)
	x.droppedStates = nil
}

// StorageOf returns the storage id of a relation.
func (x *State) StorageOf(relation uint32) uint64 { return x.Relations[relation].Def.StorageID() }

// Weigh determines, between two blocks, which operators count as large in the next one.
func (x *State) Weigh() {
	if !x.Rules.Has(legacy.CheapLargeStates) {
		x.Engine.Weigh()
	}
}

// DropStates schedules the stored state of a relation's operators for deletion.
func (x *State) DropStates(def *catalog.Relation) {
	for _, s := range x.Engine.Unsave(def.ID) {
		x.droppedStates = append(x.droppedStates, operatorUnit(def, s.Stream))
	}
}

// diffTasks limits the tasks that compare operator states, of which there may be thousands.
const diffTasks = 64

// changeLists recycles the lists in which tasks collect changes of operator state.
var changeLists = sync.Pool{New: func() any { return new([]state.Change) }}

func journalStates(
	b *ledger.Block, task *stages.Task, e *engine.Engine, rules protocol.Rules, gone []ledger.Unit,
	unit func(engine.StreamID) ledger.Unit,
) {
	streams := e.ChangedStreams()
	ops := make([]ledger.OpChanges, len(streams))
	lists := make([]*[]state.Change, min(diffTasks, len(streams)))
	task.Run(len(lists), func(_ *stages.Task, first int) {
		list := changeLists.Get().(*[]state.Change)
		all := *list
		for i := first; i < len(streams); i += len(lists) {
			start := len(all)
			streams[i].Changes(func(key, value []byte) {
				if len(all) == cap(all) { // append would grow it by only a quarter
					all = slices.Grow(all, 8+len(all))
				}
				all = state.AppendChange(all, key, value)
			})
			ops[i] = ledger.OpChanges{Unit: unit(streams[i].StreamID), Changes: all[start:]}
		}
		lists[first], *list = list, all
	})
	ops = slices.DeleteFunc(ops, func(op ledger.OpChanges) bool { return len(op.Changes) == 0 })
	for _, s := range e.Gone() {
		gone = append(gone, unit(s))
	}
	for _, u := range gone {
		ops = append(ops, ledger.OpChanges{Unit: u, Gone: true})
	}
	for i := range ops {
		ops[i].Separators = rules.Supports(feature.StateSeparators)
	}
	slices.SortFunc(ops, func(a, b ledger.OpChanges) int { return a.Unit.Compare(b.Unit) })
	e.Saved()
	b.Journal(ops)
	for _, list := range lists {
		clear(*list) // the entries would keep replaced pages in memory
		*list = (*list)[:0]
		changeLists.Put(list)
	}
}
