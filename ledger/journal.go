package ledger

import (
	"maps"
	"sync/atomic"

	"weir/internal/invariant"
	"weir/ledger/layout"
	"weir/ledger/pages"
)

// The state of operators is packed into pages beside the blocks, which takes its time, and yet a
// checkpoint holds all of it: what the operators' pages lack is in a journal.
//
//	       P                               H                              H2
//	───────┼───────────────────────────────┼──────────────────────────────┼──────
//	blocks   journal: net changes of each    journal, from nothing again
//	beside   pack: pages as of P             pack: pages as of H
//	checkpoint H has: pages as of P, journal P to H   H2: pages as of H, journal H to H2
//
// The journal is a packed state like those of operators, of ascending keys: block by block, within
// one by operator, within one by key. Each block adds to its right edge. Its root enters the app
// hash at checkpoints, as the others do, so every page of a checkpoint is verified by its id.

// journal is what has changed in the states of operators since the last checkpoint: immutable, but
// for the counter. A block that is discarded leaves that of its base as it was.
type journal struct {
	state  *pages.State
	bodies map[pages.Loc][]byte // its leaves
	parts  uint32               // one for each block that changed something
	bytes  int                  // of keys and values
	batch  uint64               // of its pages
	seq    *atomic.Uint32       // of the next page
}

// journalSeq is the place of a journal's first page in its batch. Before it lie the pages that are
// packed meanwhile and written earlier, so that what is written later has greater keys.
const journalSeq = 1 << 31

// newJournal is the empty one behind a checkpoint. Its pages lie behind all that the checkpoint
// has.
func newJournal(height uint64) *journal {
	j := &journal{
		state: pages.EmptyState(), bodies: map[pages.Loc][]byte{},
		batch: height + 1, seq: &atomic.Uint32{},
	}
	j.seq.Store(journalSeq)
	return j
}

// entries returns the contents of the journal's leaves, in order.
func (j *journal) entries() (leaves []pages.Chunk) {
	j.state.EachPage(func(level int, _ pages.ID, loc pages.Loc) {
		if level == 0 {
			leaves = append(leaves, pages.LeafChunk(j.bodies[loc]))
		}
	})
	return leaves
}

// journalKeeper collects the pages of one block's part of a journal.
type journalKeeper struct {
	old     *journal
	bodies  map[pages.Loc][]byte // new leaves
	orphans []pages.Loc
}

// Fetch implements pages.Keeper.
func (k *journalKeeper) Fetch(loc pages.Loc) (stored []byte, same bool, err error) {
	b := k.bodies[loc]
	if b == nil {
		b = k.old.bodies[loc]
	}
	invariant.Check(b != nil, "a page of the journal is not in memory")
	return b, true, nil
}

// Put implements pages.Keeper.
func (k *journalKeeper) Put(stored []byte) pages.Loc {
	loc := k.Place()
	k.bodies[loc] = stored
	return loc
}

// Place implements pages.ResidentKeeper.
func (k *journalKeeper) Place() pages.Loc {
	return pages.Loc{Batch: k.old.batch, Seq: k.old.seq.Add(1) - 1}
}

// Orphan implements pages.Keeper.
func (k *journalKeeper) Orphan(loc pages.Loc) { k.orphans = append(k.orphans, loc) }

// Journal notes what the block changed in the states of operators, ascending by unit. It comes once
// a block, before Checkpoint.
func (b *Block) Journal(ops []layout.OpChanges) {
	b.change()
	invariant.Check(b.journal == nil, "a block has two parts of the journal")
	old := b.ledger.journal
	k := journalKeeper{old: old, bodies: map[pages.Loc][]byte{}}
	state, size, err := layout.AppendJournal(old.state, old.parts, ops, &k)
	invariant.Check(err == nil, "journal: %v", err)
	if state == old.state {
		return
	}
	next := *old
	next.state, next.parts, next.bytes = state, old.parts+1, old.bytes+size
	b.journal, b.journaled = &next, &k
}

// JournalBytes is the size of the journal with this block's part, in bytes of keys and values.
func (b *Block) JournalBytes() int { return b.journalNow().bytes }

func (b *Block) journalNow() *journal {
	if b.journal != nil {
		return b.journal
	}
	return b.ledger.journal
}

// journalPages are the pages of the journal with this block's part.
func (b *Block) journalPages() []layout.StatePage {
	var out []layout.StatePage
	b.journalNow().state.EachStored(func(loc pages.Loc, body []byte) {
		if body == nil {
			body = b.ledger.journal.bodies[loc]
		}
		if b.journal != nil && body == nil {
			body = b.journaled.bodies[loc]
		}
		invariant.Check(body != nil, "a page of the journal is not in memory")
		out = append(out, layout.StatePage{Loc: loc, Body: body})
	})
	return out
}

// keep makes a block's part of the journal that of the ledger.
func (l *Ledger) keep(j *journal, k *journalKeeper) {
	if j == nil {
		return
	}
	for _, loc := range k.orphans {
		delete(k.bodies, loc)
		delete(j.bodies, loc)
	}
	maps.Copy(j.bodies, k.bodies) // the map is the ledger's: only its writer comes here
	l.journal = j
}
