package execute

import (
	"weir/app/members"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/invariant"
	"weir/ledger"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/stream/batch"
	"weir/stream/catalog"
)

// Block is the working state of FinalizeBlock. It has two parts that cannot call each other, and
// communicate only through the state that they share.
type Block struct {
	*blockState
	blockExecutor
	blockMaintenance
}

// blockState is the next version of the replicated state. Its methods change relations and step
// views. They cannot fail: whatever is rejected must be rejected before they are called.
//
// Between transactions, the overlays hold exactly the effects of the transactions so far. While a
// transaction is being checked they also hold its writes, which are rolled back if it is rejected.
// A rollback restores only s.
type blockState struct {
	x         *replicated.State
	s         *writeset.State // the write set, with an overlay for each system unit and table
	ledger    *ledger.Block
	retention *logRetention
	height    int64
	now       int64          // block time, in Unix microseconds
	proposed  protocol.Rules // of the previous block, under which this one was proposed

	meta, auth, lanes, catalogLeaves, producers, links *replicated.Overlay // of s

	// What the views have yet to see. A step empties segment and pendingMarks.
	segment      map[uint32][]*batch.Batch // deltas of base relations
	pendingMarks map[uint32][]int64
	marksCatalog *catalog.Catalog  // under which all watermarks were last computed
	unstepped    map[uint32]uint64 // the first offset that the segment has of each stream
	applying     bool              // a transaction is being applied, so watermarks must wait
	started      []uint32          // views that it has started; empty between transactions
	stopped      []uint32          // views that it has suspended, for its notices
	continued    bool              // it has let a view catch up, or given one its privileges back
	stuck        []uint32          // see rebuildStuck

	// Budgets, which transactions and maintenance use up in the order in which they run.
	viewWork *replicated.SharedWork
	metered  map[uint32]uint64 // work towards each view's debt
	costs    map[uint32]uint64 // work of each view towards view_work
	fillLeft int64             // rows that backfills may still read; a chunk can make it negative
	freeing  int64             // state entries that views may still free
	// proposalWork is the work that the statements of passed proposals have used.
	proposalWork int64
	overheads    map[string]int64 // of scripts, by the organisation of the signer; see MaxOverhead

	// What a replay would have to repeat. These only grow, and decide when a checkpoint is due.
	payload int    // uncompressed bytes of applied payloads
	rows    uint64 // see replicated.Work
	written int    // bytes of all entries written to trees; see writtenPerByte
	changed bool   // replicated state was written
	// budgeted is the work that transactions took from their budgets, even if they were rejected.
	budgeted uint64

	// What maintenance must look at when the block ends.
	delivered       bool     // a transaction has got its result
	loading         bool     // the block contains load parts
	appending       bool     // loads were attached to streams when its transactions had ended
	copying         bool     // there may be a periodCopy
	imported        []uint32 // relations that have received imports
	linksChanged    bool     // the state of a link may have changed
	failuresChanged bool     // the failed rows of live views may have changed
	lapses          lapses

	// These must never affect replicated state.
	changes     map[uint32]int    // net row changes per view, for statistics
	inputRows   map[uint32]uint64 // see InputRows
	panics      []tx.Panic
	scheduled   []tx.OpResult // see tx.Committed.Scheduled
	cachedEdges catalogEdges  // see edges
	writeCounts map[uint32]tx.WriteCounts
}

// Begin starts a block on top of the replicated state x. If wants is not nil, it reports whether a
// client of this node is waiting for a transaction, in which case its RETURNING rows are kept.
func Begin(
	x *replicated.State, led *ledger.Ledger, head members.Head, wants func(hash [32]byte) bool,
) *Block {
	b := &blockState{
		x: x, height: head.Height, now: head.Now, proposed: x.Rules, ledger: led.Begin(),
		fillLeft: int64(x.Params.BackfillRows),
		freeing:  replicated.FreedEntries * int64(x.Params.DrainRows),
		metered:  map[uint32]uint64{}, costs: map[uint32]uint64{}, inputRows: map[uint32]uint64{},
		changes: map[uint32]int{}, segment: map[uint32][]*batch.Batch{}, unstepped: map[uint32]uint64{},
	}
	b.overheads = map[string]int64{}
	b.lapses = lapses{logged: map[uint32]bool{}, agreed: map[uint32]int{}, catalog: x.Catalog}
	b.ledger.SetShape(replicated.TreeShape(x.Rules))
	b.s = writeset.New(x, inBlock{b}, head.Height, head.Now)
	b.s.Inherit, b.viewWork = b.inherit, b.s.ViewWork
	b.s.Pages.PinTo(b.ledger.Pins())
	unit := b.s.System
	for _, kind := range systemKinds {
		unit(kind) // the price of a statement depends on the number of overlays
	}
	b.meta, b.auth, b.lanes = unit(units.KindMeta), unit(units.KindAuth), unit(units.KindLanes)
	b.catalogLeaves, b.producers = unit(units.KindCatalog), unit(units.KindProducers)
	b.x.Engine.SetPast(b.pastWatermark)
	b.links = unit(units.KindLinks)
	b.findPeriodCopies()
	b.retention = &logRetention{
		x, b.ledger, unit(units.KindRetention), b.height, b.now, &b.changed, b.lapses.logged,
	}
	return &Block{b, blockExecutor{blockState: b, wants: wants}, blockMaintenance{
		blockState: b, head: head, training: unit(units.KindTraining),
		evidence: x.Params.EvidenceMS, fillRows: b.fillLeft,
	}}
}

// RunGovernance executes the proposals that passed in this block, holds an election if one is due,
// and returns the validator updates. It runs after the last transaction.
func (b *Block) RunGovernance() (updates []members.Update) {
	if !b.x.Rules.Supports(feature.Members) {
		return nil
	}
	for _, id := range b.s.Agenda.Passed {
		rej := b.runPassed(id)
		b.changeMembers(func(s *members.State) { s.RecordOutcome(id, rej) })
	}
	b.runDueScripts()
	b.cleanUp()
	b.changeMembers(func(s *members.State) {
		updates = s.Elect()
		s.PrepareUpgrade()
	})
	return updates
}

// Finish runs the phases that follow the last transaction. The caller must then call Seal or Abort.
func (b *Block) Finish() {
	b.appendLoads()
	b.copyPeriods()
	b.closeLapsed()
	b.updateRegistry()
	b.finish()
	for i := range b.results {
		if r := &b.results[i]; r.Rejected == nil {
			b.failpoint(PhaseFinish, r.Hash)
		}
	}
}

// Abort discards an unsealed block. The caller must rewind the in-memory state.
func (b *Block) Abort() { b.ledger.Discard() }

// Summary returns the results and statistics of the block.
func (b *Block) Summary() *tx.Committed {
	return &tx.Committed{
		Height: b.height, TimeMicros: b.now, AppHash: b.appHash, Txs: b.results, Work: b.viewWork.Done,
		Changes: b.changes, ViewWork: b.costs, Panics: b.panics, Writes: b.writeCounts,
		Idle:   !b.changed && len(b.results) == 0 && b.fillRows == b.fillLeft,
		TxWork: b.txWork, Budgeted: b.budgeted, FillRows: uint64(b.fillRows - b.fillLeft),
		Scheduled: b.scheduled,
	}
}

// Commit publishes the block as a ledger version. It returns the errors of ledger.Block.Commit.
func (b *Block) Commit() (*ledger.Version, error) {
	b.ledger.SetTime(b.now)
	return b.ledger.Commit(uint64(b.height))
}

// Discard drops a block without transactions, and returns the app hash that it would have had.
func (b *Block) Discard() [32]byte {
	b.writeSystem()
	hash := b.ledger.Root()
	b.ledger.Discard()
	return hash
}

// systemKinds lists, in order, the system units for which a block keeps overlays.
var systemKinds = [...]byte{
	units.KindMeta, units.KindAuth, units.KindLanes, units.KindCatalog, units.KindProducers,
	units.KindRetention, units.KindLinks, units.KindBlobs, units.KindTraining,
}

// relation returns the definition of a relation that must exist.
func (b *blockState) relation(id uint32) *catalog.Relation {
	r := b.x.Catalog.ByID(id)
	invariant.Check(r != nil, "relation %d has left the catalog", id)
	return r
}
