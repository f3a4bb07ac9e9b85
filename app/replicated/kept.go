package replicated

import (
	"slices"

	"weir/app/units"
	"weir/ledger"
	"weir/ledger/tree"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/state"
)

// What follows is how the ledger keeps what the engine makes: a stored relation is a tree, and
// the state of an operator is a unit of pages. Blocks do it, and so do measurements that run the
// engine over the ledger without consensus.

// ApplyRows hands one stored relation's net writes of a step to a block of the ledger.
//
// Errors: tree.ErrBatch; the block is unchanged.
func ApplyRows(b *ledger.Block, relation uint32, net []state.Change) error {
	return b.Apply(units.Rows(relation), TreeChanges(net))
}

// TreeChanges are net writes as trees take them.
func TreeChanges(net []state.Change) []tree.Change {
	changes := make([]tree.Change, len(net))
	for i, c := range net {
		changes[i] = tree.Change{Key: c.Key, Value: c.Value}
	}
	return changes
}

// RowsOf is the unit of the rows of a stored relation, also of one that has just been dropped.
func (x *State) RowsOf(id uint32) ledger.Unit {
	if r := x.Relations[id]; r != nil {
		return units.RowsOf(r.Def)
	}
	return units.Rows(id)
}

// BlockRows reads stored relations as a block has them so far.
func (x *State) BlockRows(b *ledger.Block) state.Relations { return blockRows{x, b} }

type blockRows struct {
	x *State
	l *ledger.Block
}

// Relation implements state.Relations.
func (r blockRows) Relation(id uint32) state.Reader { return r.l.Reader(r.x.RowsOf(id)) }

// BlockRows reads stored relations as a block of the ledger has them so far.
func BlockRows(b *ledger.Block) state.Relations { return ledgerRows{b} }

type ledgerRows struct{ l *ledger.Block }

// Relation implements state.Relations.
func (r ledgerRows) Relation(id uint32) state.Reader { return r.l.Reader(units.Rows(id)) }

// JournalStates notes in a block what has changed in an engine's states since the last time, one
// unit per operator. From now on changes count from here, so the block must be committed.
func JournalStates(b *ledger.Block, e *engine.Engine) {
	journalStates(b, e, nil, func(relation uint32) uint64 { return uint64(relation) })
}

// JournalStates does it for the engine of a network, whose operators go by the storage ids of their
// relations: a view that is replaced has others from then on.
func (x *State) JournalStates(b *ledger.Block) {
	if x.Rules.LargeStates {
		x.Engine.WeighChanged()
	}
	journalStates(b, x.Engine, x.gone, x.StorageOf)
	x.gone = nil
}

// StorageOf is the storage id of a relation.
func (x *State) StorageOf(relation uint32) uint64 { return x.Relations[relation].Def.StorageID() }

// Weigh notes, between two blocks, which operators count as large in the next.
func (x *State) Weigh() {
	if x.Rules.LargeStates {
		x.Engine.Weigh()
	}
}

// DropStates drops what is kept of a relation's operators.
func (x *State) DropStates(def *catalog.Relation) {
	for _, s := range x.Engine.Unsave(def.ID) {
		x.gone = append(x.gone, units.Operator(def.StorageID(), s.Stream))
	}
}

func journalStates(
	b *ledger.Block, e *engine.Engine, gone []ledger.Unit, storage func(relation uint32) uint64,
) {
	var ops []ledger.OpChanges
	last := engine.StreamID{} // of no relation
	e.SaveChanges(func(relation uint32, stream int, key, value []byte) {
		if s := (engine.StreamID{Relation: relation, Stream: stream}); s != last {
			ops = append(ops, ledger.OpChanges{Unit: units.Operator(storage(relation), stream)})
			last = s
		}
		op := &ops[len(ops)-1]
		if len(op.Changes) == cap(op.Changes) { // append would grow by a quarter only
			op.Changes = slices.Grow(op.Changes, 8+2*len(op.Changes))
		}
		op.Changes = op.Changes[:len(op.Changes)+1]
		op.Changes[len(op.Changes)-1].Key, op.Changes[len(op.Changes)-1].Value = key, value
	})
	for _, s := range e.Gone() {
		gone = append(gone, units.Operator(storage(s.Relation), s.Stream))
	}
	for _, u := range gone {
		ops = append(ops, ledger.OpChanges{Unit: u, Gone: true})
	}
	slices.SortFunc(ops, func(a, b ledger.OpChanges) int { return a.Unit.Compare(b.Unit) })
	e.Saved()
	b.Journal(ops)
}
