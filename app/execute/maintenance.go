package execute

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"weir/app/auth"
	"weir/app/joint"
	"weir/app/lane"
	"weir/app/members"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/internal/stages"
	"weir/ledger"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// blockMaintenance does what a block does whatever its transactions are. Before them come upgrades,
// attendance and retention, and after them backfills, validation, training and the checkpoint.
//
// It never runs while a transaction is in the write set. Each task has a limit for one block, and
// keeps its progress in the replicated state.
type blockMaintenance struct {
	*blockState
	head     members.Head
	training *replicated.Overlay
	evidence uint64  // evidence_ms at the start of the block
	fillRows int64   // initial value of fillLeft
	busy     bool    // see yieldIfBusy
	party    *string // the only one that may use the rest of fillLeft, or nil; see chooseParty

	recovery        bool // see Recover; such a block has no header
	needsCheckpoint bool
	appHash         [32]byte // set by Seal
}

// InstallGenesis writes the initial state from the genesis file.
func (b *blockMaintenance) InstallGenesis(domain tx.Domain, g *auth.Genesis) error {
	if err := auth.Install(b.auth, g); err != nil {
		return fmt.Errorf("app_state of the genesis file: %w", err)
	}
	b.meta.Set(units.MetaChain, []byte(domain.ChainID))
	b.meta.Set(units.MetaGenesis, domain.GenesisHash[:])
	b.meta.Set(units.MetaNextID, binary.BigEndian.AppendUint32(nil, catalog.FirstUserID))
	return nil
}

// Retain expires old rows of streams and histories. It runs before the block's first transaction.
func (b *blockMaintenance) Retain() {
	b.expireBacklogs()
	b.retention.Retain()
	b.expireCorrections()
	b.maintainHistories()
}

// finish steps the final segment, backfills, and writes the overlays to the ledger. Its steps share
// the backfill budget, so their order is part of the protocol.
func (b *blockMaintenance) finish() {
	b.flush()
	overflown := b.updateDebts()
	b.stuck = nil // a later transaction may have suspended those views, or revoked their privileges
	b.purgeBacklogs()
	b.catchUpAll()
	b.rebuildStuck(b.stuck)
	b.rebuildOverflown(overflown)
	b.restartReplacements()
	b.backfill()
	b.handOver()
	b.boundStates()
	b.boundBacklogs()
	b.boundEntries() // such a successor must not be promoted
	b.promote()
	b.boundEntries()
	b.yieldIfBusy()
	b.chooseParty()
	b.validateConstraints()
	b.syncOrgSchemas()
	if b.delivered {
		_, err := lane.Sweep(b.lanes, uint64(b.height), lane.SweepEntries)
		invariant.Check(err == nil, "expired records cannot be forgotten: %v", err)
		sweepLocks(b.lanes, b.now)
	}
	b.applyLoads()
	b.writeTables()
	b.fillIndexes()
	b.maintainBlinded()
	b.train() // last, since it can take the whole backfill budget for days
	b.x.SaveProducers(b.producers)
	b.retention.Save()
	b.saveLinks()
	b.markFailedInputs()
	b.markLateRows()
	if b.appending {
		b.markLoading()
	}
	b.saveStatuses()
	if next := b.x.Catalog.NextID(); next != catalog.FirstUserID {
		b.meta.Set(units.MetaNextID, binary.BigEndian.AppendUint32(nil, next))
	}
	b.requestReview() // of what has changed since closeLapsed
	b.writeSystem()
}

// writeTables writes the changed rows of tables, and the entries of their indexes and constraints,
// to the ledger.
func (b *blockMaintenance) writeTables() {
	task := b.Task()
	defer task.Enter(task.Enter(stages.Trees))
	var trees []ledger.Write
	b.writeCounts = make(map[uint32]tx.WriteCounts, len(b.s.AllWritten()))
	for _, id := range slices.Sorted(maps.Keys(b.s.AllWritten())) {
		if b.x.Relations[id] != nil {
			b.writeCounts[id] = b.s.Rows(id).Counts
			net := b.s.Rows(id).NetWith(task)
			b.rows += uint64(len(net))
			if len(net) > 0 && b.x.Rules.Supports(feature.JointRoles) &&
				b.s.Rows(id).Mark() > b.lapses.agreed[id] {
				joint.Context{Auth: b.auth}.RowsChanged(id)
			}
			trees = append(trees, b.writesOf(id, net).trees...)
		}
	}
	for _, u := range b.s.ConstraintUnits() {
		trees = append(trees, ledger.Write{Unit: u, Changes: b.s.Overlay(u).NetWith(task)})
	}
	b.applyTrees(trees...)
}

// replacedPerByte is the size of replaced leaves that counts as one byte towards checkpoint_work.
// By default, nodes then hold about 1 GiB of their copies, however the writes are scattered.
const replacedPerByte = 16

// The entries that a block writes to trees stay in memory until the next checkpoint, including
// those of indexes, constraints and backfills, which count neither as payload nor as rows. A block
// therefore counts at least one byte for every writtenPerByte of them, with entryOverhead for each.
const writtenPerByte, entryOverhead = 4, 32

// Seal ends the block. It takes a checkpoint if one is due and computes the app hash, hashing each
// dirty page once. It cannot be undone.
func (b *blockMaintenance) Seal() {
	if !b.x.Rules.Has(legacy.LateCheckpoints) {
		b.payload = max(b.payload, b.written/writtenPerByte-replicated.RowReplayBytes*int(b.rows))
		b.x.Work.Payload += uint64(b.ledger.Replaced() / replacedPerByte)
	}
	b.x.Work.Payload += uint64(b.payload)
	b.x.Work.Rows += b.rows + b.budgeted
	if b.x.Work.Height++; b.changed {
		b.x.Work.Blocks++
	}
	if b.x.Rules.Supports(feature.HeaderTree) && !b.recovery {
		b.x.Headers.Add(uint64(b.height), [32]byte(b.head.Hash))
	}
	b.journalAndHash()
	b.x.Work.Journal = uint64(b.ledger.JournalBytes())
	checkpoint := b.x.Work.Due(b.x.Params) || b.retention.Overdue() || b.upgraded() ||
		b.needsCheckpoint || b.idleCheckpointDue()
	if checkpoint {
		b.retention.AdvanceErasures()
	}
	b.apply(units.System(units.KindRetention), b.retention.Leaves.Net())
	if checkpoint {
		b.saveCounts()
		b.Task().Enter(stages.Checkpoint)
		b.ledger.Checkpoint(uint64(b.height))
		b.x.Work = replicated.Work{}
	}
	b.Task().Enter(stages.Hash)
	b.appHash = b.ledger.Root()
	b.Task().Enter(stages.Maintenance)
	if b.s.Agenda.Params != nil {
		b.x.Params = *b.s.Agenda.Params
	}
}

// journalAndHash journals the changes of operator state while the trees are hashed.
func (b *blockMaintenance) journalAndHash() {
	b.Task().Run(2, func(task *stages.Task, i int) {
		if i == 0 {
			task.Enter(stages.Journal)
			b.x.JournalStates(b.ledger, task)
		} else {
			task.Enter(stages.Hash)
			b.ledger.HashTrees(task)
		}
	})
}

// idleCheckpointDue reports whether idle_blocks blocks have passed since the last checkpoint.
// Without this rule, an idle network would have to retain and replay all of its blocks.
func (b *blockMaintenance) idleCheckpointDue() bool {
	return b.x.Rules.Supports(feature.IdleCheckpoints) && b.x.Work.Height >= b.x.Params.IdleBlocks
}

// writeSystem writes the system units to the ledger, except for the retention unit, which a
// checkpoint may still change.
func (b *blockMaintenance) writeSystem() {
	for _, kind := range systemKinds {
		if kind != units.KindRetention {
			b.apply(units.System(kind), b.s.System(kind).Net())
		}
	}
}
