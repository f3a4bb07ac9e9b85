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
	"weir/stream/batch"
	"weir/stream/catalog"
)

// Block is the working state of FinalizeBlock: the ledger's next version, an overlay per system
// unit and table, and the segment of deltas that the engine has not seen yet.
//
// Invariant: between transactions every overlay holds exactly what the transactions so far did;
// in a transaction's check they may hold more, and are taken back if it is refused.
type Block struct {
	// Failpoint, if set, is called in each phase of a transaction, so that tests can panic there.
	Failpoint func(phase string, hash [32]byte)

	x        *replicated.State
	s        *writeset.State // what its transactions see and write
	height   int64
	now      int64 // block time, microseconds since 1970 UTC
	head     members.Head
	evidence uint64 // the parameter as the block began
	ledger   *ledger.Block

	meta, auth, lanes, catalogLeaves, producers, kept *replicated.Overlay

	segment  map[uint32][]*batch.Batch // deltas of base relations since the last step
	payload  int                       // bytes of payload that applied, unpacked
	rows     uint64                    // work beside it: see agreed.Work
	changed  bool                      // something under the app hash was written
	upgraded bool                      // the block is the first of a version of the rules
	applying bool                      // a body is being applied, under rules with EventTime
	loading  bool                      // parts of loads have come
	metered  map[uint32]uint64         // rows of the steps of each view
	costs    map[uint32]uint64         // the same as view_work counts them
	changes  map[uint32]int            // net rows of each view, for who counts them
	begun    []uint32                  // views that the body which applies has begun to fill
	fillLeft int64                     // rows of history that views may still read in this block
	fillRows int64                     // as the block began
	txWork   uint64                    // that transactions have used
	viewed   *replicated.SharedWork    // what the views did together
	freeing  int64                     // entries that views may still forget in this block
	drawn    int64                     // work that bodies without SQL have done beyond their own

	frames zstd.Decoder // unpacks one payload after the other

	wants   func(hash [32]byte) bool // whose RETURNING rows to keep; nil: nobody's
	results []tx.Result
	panics  []tx.Panic
	appHash [32]byte
}

// Begin begins a block over the agreed state at its time. Wants, if set, tells whether a client of
// this node waits for a transaction: then the rows of its RETURNING are kept.
func Begin(
	x *replicated.State, led *ledger.Ledger, head members.Head, wants func(hash [32]byte) bool,
) *Block {
	b := &Block{
		x: x, height: head.Height, now: head.Now, head: head, wants: wants,
		evidence: x.Params.EvidenceMS, ledger: led.Begin(),
		fillLeft: int64(x.Params.BackfillRows),
		freeing:  replicated.FreedEntries * int64(x.Params.DrainRows),
		changes:  map[uint32]int{}, segment: map[uint32][]*batch.Batch{},
	}
	b.fillRows = b.fillLeft
	b.s = writeset.New(x, inBlock{b}, head.Height, head.Now)
	b.s.Inherit, b.viewed = b.inherit, b.s.Viewed
	//weir:unordered each overlay is made on its own
	for kind, o := range b.system() {
		*o = b.s.System(kind)
	}
	return b
}

// Found writes the state of the genesis file.
func (b *Block) Found(domain tx.Domain, g *auth.Genesis) error {
	if err := auth.Install(b.auth, g); err != nil {
		return fmt.Errorf("app_state of the genesis file: %w", err)
	}
	b.meta.Set(units.MetaChain, []byte(domain.ChainID))
	b.meta.Set(units.MetaGenesis, domain.GenesisHash[:])
	b.meta.Set(units.MetaNextID, binary.BigEndian.AppendUint32(nil, catalog.FirstUserID))
	return nil
}

// Finish does what follows the last transaction: the last segment is stepped, and every overlay
// goes to the ledger. Seal or Abort comes next.
func (b *Block) Finish() {
	b.flush()
	b.settle()
	b.backfill()
	b.boundStates()
	b.boundEntries() // such a successor must not take the place of its view
	b.promote()
	b.boundEntries()
	b.checkRows()
	b.seatSchemas()
	if len(b.results) > 0 {
		_, err := lane.Sweep(b.lanes, uint64(b.height), lane.SweepEntries)
		invariant.Check(err == nil, "expired records cannot be forgotten: %v", err)
		if b.x.Rules.Programs {
			sweep(b.lanes, b.now)
		}
	}
	b.applyLoads()
	for _, id := range slices.Sorted(maps.Keys(b.s.AllWritten())) {
		if b.x.Relations[id] != nil {
			net := b.s.Rows(id).Net()
			b.rows += uint64(len(net))
			b.applyRows(id, net)
		}
	}
	b.applyJudged()
	b.fillIndexes()
	b.x.SaveProducers(b.producers)
	b.keep().Save()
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

// Abort drops a block that was not sealed. The state in memory must be rewound.
func (b *Block) Abort() { b.ledger.Discard() }

// Seal ends the block: a checkpoint is put under the app hash if one is due, and the dirty pages
// are hashed once. It cannot be undone.
func (b *Block) Seal() {
	b.x.Work.Payload += uint64(b.payload)
	b.x.Work.Rows += b.rows
	if b.x.Work.Height++; b.changed {
		b.x.Work.Blocks++
	}
	if b.x.Rules.OldHeaders {
		b.x.Headers.Add(uint64(b.height), [32]byte(b.head.Hash))
	}
	b.x.JournalStates(b.ledger)
	b.x.Work.Journal = uint64(b.ledger.JournalBytes())
	checkpoint := b.x.Work.Due(b.x.Params) || b.keep().Overdue() || b.upgraded || b.idled()
	if checkpoint {
		b.keep().MoveErasures()
	}
	b.apply(units.System(units.KindKept), b.kept.Net())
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

// idled reports whether so many blocks have passed since the last checkpoint that another one is
// due, whatever they did: an idle network would keep and execute again all of them.
func (b *Block) idled() bool {
	return b.x.Rules.IdleCheckpoints && b.x.Work.Height >= b.x.Params.IdleBlocks
}

// writeSystem hands the system units to the ledger, but for that of segments, which a checkpoint
// changes.
func (b *Block) writeSystem() {
	overlays := b.system()
	for _, kind := range systemKinds {
		if kind != units.KindKept {
			b.apply(units.System(kind), (*overlays[kind]).Net())
		}
	}
}

// Did tells what the block did.
func (b *Block) Did() *tx.Committed {
	return &tx.Committed{
		Height: b.height, TimeMicros: b.now, AppHash: b.appHash, Txs: b.results, Work: b.viewed.Done,
		Changes: b.changes, Panics: b.panics,
		TxWork: b.txWork, FillRows: uint64(b.fillRows - b.fillLeft),
	}
}

// Commit publishes the block as a version of the ledger.
//
// Errors: those of ledger.Block.Commit.
func (b *Block) Commit() (*ledger.Version, error) {
	b.ledger.SetTime(b.now)
	return b.ledger.Commit(uint64(b.height))
}

// Discard ends a block without transactions and returns the app hash that it would have had.
func (b *Block) Discard() [32]byte {
	b.writeSystem()
	hash := b.ledger.Root()
	b.ledger.Discard()
	return hash
}

// system lists the overlays of the system units by kind.
func (b *Block) system() map[byte]**replicated.Overlay {
	return map[byte]**replicated.Overlay{
		units.KindMeta: &b.meta, units.KindAuth: &b.auth, units.KindLanes: &b.lanes,
		units.KindCatalog: &b.catalogLeaves, units.KindProducers: &b.producers, units.KindKept: &b.kept,
	}
}

// systemKinds are the units that a block in progress keeps in overlays, in order.
var systemKinds = [...]byte{
	units.KindMeta, units.KindAuth, units.KindLanes, units.KindCatalog, units.KindProducers,
	units.KindKept,
}

// relation returns the definition of a relation that is known to exist.
func (b *Block) relation(id uint32) *catalog.Relation {
	r := b.x.Catalog.ByID(id)
	invariant.Check(r != nil, "relation %d has left the catalog", id)
	return r
}
