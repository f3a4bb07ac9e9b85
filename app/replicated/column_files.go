package replicated

import (
	"cmp"
	"errors"
	"slices"

	"weir/app/columns"
	"weir/app/units"
	"weir/ledger/proof"
	"weir/ledger/tree"
	"weir/stream/catalog"
	"weir/stream/state"
	"weir/stream/zonemap"
)

// A table's files are written ahead of their first use only if its tree has at least fillLevel,
// and at least fillChunks of them are missing. Fewer do not delay a query noticeably.
const (
	fillLevel  = 3
	fillChunks = 4
)

// ColumnFiles keeps a node's column files in line with its newest state. It deletes the files of
// rows that were changed, erased or dropped or have expired, and writes those of a large table once
// it stops changing, or while it is being loaded. The zero value is ready for use, by one
// goroutine.
type ColumnFiles struct {
	swept   map[uint32]treeState // when the relation's files were last checked
	tables  map[uint32]treeState // of large tables, in the previous round
	loading map[proof.Hash]bool  // the roots and subtrees of loads, in the previous round
	pending []*columns.Chunk
}

// treeState is what the files of a stored relation depend on.
type treeState struct {
	root  proof.Hash
	shape uint64
	added uint64 // see columns.Cache.Retain
	// filling is set while its files are being written, and filled once all were written or tried.
	filling, filled bool
}

// Sweep starts a round: it deletes the files of chunks that s does not have, and chooses those that
// WriteNext writes. It should be called about once a second with the newest snapshot, and the
// definitions of the bulk loads that are receiving parts.
func (f *ColumnFiles) Sweep(s *Snapshot, copies ...*catalog.Relation) (err error) {
	defer Recover(&err)
	if !s.columns.HasFiles() {
		return nil
	}
	swept, loads := map[uint32]treeState{}, s.stagedRows(copies)
	stale := func(id uint32, added uint64, keys []columns.Key) []columns.Key {
		def := s.Catalog.ByID(id)
		if def == nil {
			return keys
		} else if !def.Stored() {
			return slices.DeleteFunc(keys, s.hasRun(def))
		}
		if i := slices.IndexFunc(loads, func(l stagedRows) bool { return l.table == id }); i >= 0 {
			return staleSubtrees(loads[i].Tree, storedShape(def), keys) // the table itself is empty
		}
		t, ok := s.Version.Reader(units.RowsOf(def)).(*tree.Tree)
		if !ok {
			return keys
		}
		now := treeState{root: t.Ref().Hash(), shape: storedShape(def), added: added}
		if swept[id] = now; f.swept[id] == now {
			return nil
		}
		return staleSubtrees(t, now.shape, keys)
	}
	s.columns.Retain(s.Version.Height(), stale)
	f.swept, f.pending = swept, nil
	if len(s.Reader(units.KindMeta).Keys(units.LoadKeys)) == len(copies) { // jobs have priority
		f.plan(s)
	}
	f.planLoads(s, loads)
	return nil
}

// stagedRows is the tree of a bulk load that an empty table will adopt.
type stagedRows struct {
	*tree.Tree
	table uint32
}

// Relation implements state.Relations.
func (l stagedRows) Relation(uint32) state.Reader { return l.Tree }

// stagedRows returns the large loads into empty tables, at most one for each table.
func (s *Snapshot) stagedRows(copies []*catalog.Relation) (loads []stagedRows) {
	for _, def := range copies {
		table := s.Catalog.ByID(def.ID)
		t, ok := s.Version.Reader(units.RowsOf(def)).(*tree.Tree)
		if ok && t.Ref().Level() >= fillLevel && table != nil && table.Version == def.Version &&
			slices.Equal(rowTypes(table), rowTypes(def)) && (statistics{s}).Rows(def.ID) == 0 &&
			!slices.ContainsFunc(loads, func(l stagedRows) bool { return l.table == def.ID }) {
			loads = append(loads, stagedRows{t, def.ID})
		}
	}
	return loads
}

// planLoads lists the missing files of the subtrees that a load has left unchanged while it grew.
// If its keys ascend, those are final, and their pages are still in memory. Reading them back after
// the load would cost several times as much as writing the files does.
func (f *ColumnFiles) planLoads(s *Snapshot, loads []stagedRows) {
	before := f.loading
	f.loading = map[proof.Hash]bool{}
	for _, l := range loads {
		p, root := s.backgroundPieces(), l.Ref().Hash()
		p.rows, f.loading[root] = l, true
		l.Parts(nil, nil, func(part tree.Part) bool {
			hash, _ := part.Hash()
			if f.loading[hash] = true; before[hash] && !before[root] {
				lo, hi := part.Bounds()
				p.Stored(l.table, lo, hi, f.addMissing)
			}
			return true
		})
	}
}

func (s *Snapshot) backgroundPieces() *pieces {
	p := s.pieces()
	p.background = true
	return p
}

// addMissing adds a chunk to the pending ones unless it has a file.
func (f *ColumnFiles) addMissing(c zonemap.Chunk) bool {
	if c := c.(*columns.Chunk); c.Cache != nil && !c.Cache.Filed(c.Key) {
		f.pending = append(f.pending, c)
	}
	return true
}

// hasRun returns a function that reports whether a log still has all rows of a chunk.
func (s *Snapshot) hasRun(def *catalog.Relation) func(columns.Key) bool {
	stream := s.Catalog.ByID(cmp.Or(def.Of, def.ID))
	log, shape := s.Version.Log(units.Log(stream.ID)), logShape(def, stream)
	return func(k columns.Key) bool {
		return log != nil && k.Shape == shape && k.First >= log.Kept().From && k.End <= log.Size() &&
			!slices.ContainsFunc(s.erasures(stream.ID), func(e Erased) bool {
				return e.First < k.End && k.First < e.End
			})
	}
}

// staleSubtrees returns the keys that name no subtree of t.
func staleSubtrees(t *tree.Tree, shape uint64, keys []columns.Key) []columns.Key {
	lowest := slices.MinFunc(keys, func(a, b columns.Key) int { return int(a.Level) - int(b.Level) })
	live := map[[32]byte]bool{}
	var walk func(tree.Part) bool
	walk = func(p tree.Part) bool {
		hash, _ := p.Hash()
		live[hash] = true
		return p.Level() <= int(lowest.Level) || p.Split(walk)
	}
	t.Parts(nil, nil, walk)
	return slices.DeleteFunc(keys, func(k columns.Key) bool {
		return k.Shape == shape && live[k.Hash]
	})
}

// plan lists the missing files of a large table that has not changed since the previous round.
func (f *ColumnFiles) plan(s *Snapshot) {
	before := f.tables
	f.tables = map[uint32]treeState{}
	for _, def := range s.Catalog.All() {
		if def.Kind != catalog.Table {
			continue
		}
		t, ok := s.Version.Reader(units.RowsOf(def)).(*tree.Tree)
		if !ok || t.Ref().Level() < fillLevel {
			continue
		}
		now, was := treeState{root: t.Ref().Hash(), shape: storedShape(def)}, before[def.ID]
		quiet := was.root == now.root && was.shape == now.shape
		if now.filled = quiet && was.filled; quiet && !now.filled && f.pending == nil {
			s.backgroundPieces().Stored(def.ID, nil, nil, f.addMissing)
			if len(f.pending) < fillChunks && !was.filling {
				f.pending = nil
			}
			now.filled, now.filling = f.pending == nil, f.pending != nil
		}
		f.tables[def.ID] = now
	}
}

// WriteNext writes one of the files that Sweep chose, and reports whether there are more. After a
// file that fails or does not fit, the table's others are left to queries.
func (f *ColumnFiles) WriteNext() (more bool, err error) {
	if len(f.pending) == 0 {
		return false, nil
	}
	c := f.pending[0]
	f.pending = f.pending[1:]
	ok, err := c.WriteFile()
	if errors.Is(err, errUnderestimated) {
		ok, err = true, nil // the next round lists its parts
	}
	if !ok {
		f.pending = nil
		if table, planned := f.tables[c.Key.Relation]; planned {
			table.filled = true
			f.tables[c.Key.Relation] = table
		}
	}
	return len(f.pending) > 0, err
}
