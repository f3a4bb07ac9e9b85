package execute

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"weir/app/auth"
	"weir/app/lane"
	"weir/app/members"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/app/zstd"
	"weir/internal/invariant"
	"weir/ledger"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
)

// Block is the working state of FinalizeBlock: the ledger's next version, an overlay for each
// system unit and table, and the segment of deltas that the engine has not processed yet.
//
// Between transactions, the overlays hold exactly the effects of the transactions so far. While a
// transaction is being checked they also hold its writes, which are rolled back if it is rejected.
type Block struct {
	// Failpoint, if set, is called in each phase of a transaction, so that tests can inject panics.
	Failpoint func(phase string, hash [32]byte)

	x        *replicated.State
	s        *writeset.State // the write set of the block's transactions
	height   int64
	now      int64 // block time, in Unix microseconds
	head     members.Head
	proposed protocol.Rules // of the previous block, under which this one was proposed
	evidence uint64         // evidence_ms at the start of the block
	ledger   *ledger.Block

	meta, auth, lanes, catalogLeaves, producers, retentionUnit *replicated.Overlay
	blobs, training, links                                     *replicated.Overlay

	segment  map[uint32][]*batch.Batch // deltas of base relations since the last step
	payload  int                       // uncompressed bytes of applied payloads
	rows     uint64                    // rows towards a checkpoint; see replicated.Work
	written  int                       // bytes of all entries written to trees; see writtenPerByte
	changed  bool                      // replicated state was written
	applying bool                      // a transaction is being applied
	loading  bool                      // the block contains load parts
	metered  map[uint32]uint64         // work towards each view's debt
	costs    map[uint32]uint64         // work of each view towards view_work
	changes  map[uint32]int            // net row changes per view, for statistics
	started  []uint32                  // views started by the current transaction
	fillLeft int64                     // remaining backfill budget, in rows
	fillRows int64                     // initial value of fillLeft
	txWork   uint64                    // work used by transactions
	viewWork *replicated.SharedWork    // work budget that the views share
	freeing  int64                     // state entries that views may still free
	poolUsed int64                     // work taken from the block's shared pool

	imported        []uint32 // relations that have received imports
	failuresChanged bool     // the set of live views with failed rows may have changed
	linksChanged    bool     // the state of a link may have changed

	recovery        bool // see Recover; such a block has no header
	needsCheckpoint bool

	inputRows map[uint32]uint64 // see InputRows

	frames zstd.Decoder // reused for all payloads

	wants   func(hash [32]byte) bool // whose RETURNING rows to keep; may be nil
	results []tx.Result
	panics  []tx.Panic
	appHash [32]byte

	cachedEdges catalogEdges // see edges

	marksCatalog *catalog.Catalog   // under which all watermarks were last computed
	pendingMarks map[uint32][]int64 // watermarks for the engine's next step
}

// Begin starts a block on top of the replicated state x. If wants is not nil, it reports whether a
// client of this node is waiting for a transaction, in which case its RETURNING rows are kept.
func Begin(
	x *replicated.State, led *ledger.Ledger, head members.Head, wants func(hash [32]byte) bool,
) *Block {
	b := &Block{
		x: x, height: head.Height, now: head.Now, head: head, wants: wants, proposed: x.Rules,
		evidence: x.Params.EvidenceMS, ledger: led.Begin(),
		fillLeft: int64(x.Params.BackfillRows),
		freeing:  replicated.FreedEntries * int64(x.Params.DrainRows),
		changes:  map[uint32]int{}, segment: map[uint32][]*batch.Batch{},
		inputRows: map[uint32]uint64{},
	}
	b.fillRows = b.fillLeft
	b.ledger.SetShape(replicated.TreeShape(x.Rules))
	b.s = writeset.New(x, inBlock{b}, head.Height, head.Now)
	b.s.Inherit, b.viewWork = b.inherit, b.s.ViewWork
	//weir:unordered each overlay is made on its own
	for kind, o := range b.system() {
		*o = b.s.System(kind)
	}
	return b
}

// InstallGenesis writes the initial state from the genesis file.
func (b *Block) InstallGenesis(domain tx.Domain, g *auth.Genesis) error {
	if err := auth.Install(b.auth, g); err != nil {
		return fmt.Errorf("app_state of the genesis file: %w", err)
	}
	b.meta.Set(units.MetaChain, []byte(domain.ChainID))
	b.meta.Set(units.MetaGenesis, domain.GenesisHash[:])
	b.meta.Set(units.MetaNextID, binary.BigEndian.AppendUint32(nil, catalog.FirstUserID))
	return nil
}

// Finish runs the phases that follow the last transaction. It steps the final segment, backfills,
// and writes the overlays to the ledger. The caller must then call Seal or Abort.
func (b *Block) Finish() {
	b.flush()
	b.updateDebts()
	b.backfill()
	b.boundStates()
	b.boundEntries() // such a successor must not be promoted
	b.promote()
	b.boundEntries()
	b.validateConstraints()
	b.syncOrgSchemas()
	if len(b.results) > 0 {
		_, err := lane.Sweep(b.lanes, uint64(b.height), lane.SweepEntries)
		invariant.Check(err == nil, "expired records cannot be forgotten: %v", err)
		sweepLocks(b.lanes, b.now)
	}
	b.applyLoads()
	for _, id := range slices.Sorted(maps.Keys(b.s.AllWritten())) {
		if b.x.Relations[id] != nil {
			net := b.s.Rows(id).Net()
			b.rows += uint64(len(net))
			b.applyWrites(b.writesOf(id, net))
		}
	}
	b.applyConstraintEntries()
	b.fillIndexes()
	b.maintainBlinded()
	b.train() // last, since it can take the whole backfill budget for days
	b.x.SaveProducers(b.producers)
	b.retention().Save()
	b.saveLinks()
	b.markFailedInputs()
	b.saveStatuses()
	if next := b.x.Catalog.NextID(); next != catalog.FirstUserID {
		b.meta.Set(units.MetaNextID, binary.BigEndian.AppendUint32(nil, next))
	}
	b.writeSystem()
	for i := range b.results {
		if r := &b.results[i]; r.Rejected == nil {
			b.failpoint(PhaseFinish, r.Hash)
		}
	}
}

// Abort discards an unsealed block. The caller must rewind the in-memory state.
func (b *Block) Abort() { b.ledger.Discard() }

// replacedPerByte is the size of replaced leaves that counts as one byte towards checkpoint_work.
// By default, nodes then hold about 1 GiB of their copies, however the writes are scattered.
const replacedPerByte = 16

// The entries that a block writes to trees stay in memory until the next checkpoint, including
// those of indexes, constraints and backfills, which count neither as payload nor as rows. A block
// therefore counts at least one byte for every writtenPerByte of them, with entryOverhead for each.
const writtenPerByte, entryOverhead = 4, 32

// Seal ends the block. It takes a checkpoint if one is due and computes the app hash, hashing each
// dirty page once. It cannot be undone.
func (b *Block) Seal() {
	if !b.x.Rules.Has(legacy.LateCheckpoints) {
		b.payload = max(b.payload, b.written/writtenPerByte-replicated.RowReplayBytes*int(b.rows))
		b.x.Work.Payload += uint64(b.ledger.Replaced() / replacedPerByte)
	}
	b.x.Work.Payload += uint64(b.payload)
	b.x.Work.Rows += b.rows
	if b.x.Work.Height++; b.changed {
		b.x.Work.Blocks++
	}
	if b.x.Rules.Supports(feature.HeaderTree) && !b.recovery {
		b.x.Headers.Add(uint64(b.height), [32]byte(b.head.Hash))
	}
	b.x.JournalStates(b.ledger)
	b.x.Work.Journal = uint64(b.ledger.JournalBytes())
	checkpoint := b.x.Work.Due(b.x.Params) || b.retention().Overdue() || b.upgraded() ||
		b.needsCheckpoint || b.idleCheckpointDue()
	if checkpoint {
		b.retention().AdvanceErasures()
	}
	b.apply(units.System(units.KindRetention), b.retentionUnit.Net())
	if checkpoint {
		b.saveCounts()
		b.ledger.Checkpoint(uint64(b.height))
		b.x.Work = replicated.Work{}
	}
	b.appHash = b.ledger.Root()
	if b.s.Agenda.Params != nil {
		b.x.Params = *b.s.Agenda.Params
	}
}

// idleCheckpointDue reports whether idle_blocks blocks have passed since the last checkpoint.
// Without this rule, an idle network would have to retain and replay all of its blocks.
func (b *Block) idleCheckpointDue() bool {
	return b.x.Rules.Supports(feature.IdleCheckpoints) && b.x.Work.Height >= b.x.Params.IdleBlocks
}

// writeSystem writes the system units to the ledger, except for the retention unit, which a
// checkpoint may still change.
func (b *Block) writeSystem() {
	overlays := b.system()
	for _, kind := range systemKinds {
		if kind != units.KindRetention {
			b.apply(units.System(kind), (*overlays[kind]).Net())
		}
	}
}

// Summary returns the results and statistics of the block.
func (b *Block) Summary() *tx.Committed {
	return &tx.Committed{
		Height: b.height, TimeMicros: b.now, AppHash: b.appHash, Txs: b.results, Work: b.viewWork.Done,
		Changes: b.changes, Panics: b.panics,
		TxWork: b.txWork, FillRows: uint64(b.fillRows - b.fillLeft),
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

// system returns the overlay fields of the system units, by kind.
func (b *Block) system() map[byte]**replicated.Overlay {
	return map[byte]**replicated.Overlay{
		units.KindMeta: &b.meta, units.KindAuth: &b.auth, units.KindLanes: &b.lanes,
		units.KindCatalog: &b.catalogLeaves, units.KindProducers: &b.producers,
		units.KindRetention: &b.retentionUnit, units.KindBlobs: &b.blobs,
		units.KindTraining: &b.training, units.KindLinks: &b.links,
	}
}

// systemKinds lists, in order, the system units for which a block keeps overlays.
var systemKinds = [...]byte{
	units.KindMeta, units.KindAuth, units.KindLanes, units.KindCatalog, units.KindProducers,
	units.KindRetention, units.KindLinks, units.KindBlobs, units.KindTraining,
}

// relation returns the definition of a relation that must exist.
func (b *Block) relation(id uint32) *catalog.Relation {
	r := b.x.Catalog.ByID(id)
	invariant.Check(r != nil, "relation %d has left the catalog", id)
	return r
}
