package writeset

import (
	"bytes"
	"encoding/binary"
	"maps"
	"slices"

	"github.com/google/btree"

	"weir/app/replicated"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/ledger"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// Temporaries holds a session's temporary relations and their rows. They are not replicated, and no
// transaction carries them. A value is immutable: each commit produces a new one. A nil
// *Temporaries is empty.
type Temporaries struct {
	defs      catalog.Temporaries
	relations map[uint32]*replicated.Relation
	atCommit  map[uint32]sql.AtCommit
	units     map[ledger.Unit]*tree
	// inlined has the functions whose bodies each relation contains, as they were at the commit.
	inlined map[uint32][]*catalog.Function
}

// tree holds the entries of one unit in a copy-on-write B-tree.
type tree struct {
	leaves
	size int64
}

// leaves is a *btree.BTreeG[leaf], which importers would compile again if a field had that type.
type leaves interface {
	Get(leaf) (leaf, bool)
	ReplaceOrInsert(leaf) (leaf, bool)
	Delete(leaf) (leaf, bool)
	AscendGreaterOrEqual(from leaf, visit btree.ItemIteratorG[leaf])
	AscendRange(from, to leaf, visit btree.ItemIteratorG[leaf])
}

type leaf struct {
	key   string
	value []byte
}

func (l leaf) size() int64 { return int64(len(l.key)+len(l.value)) + leafBytes }

const (
	leafBytes = 64 // approximate overhead of an entry
	degree    = 32 // keeps most of a B-tree node within one or two memory pages
)

func newTree() *tree {
	return &tree{leaves: btree.NewG(degree, func(a, b leaf) bool { return a.key < b.key })}
}

// next returns a writable copy.
func (t *tree) next() *tree { return &tree{t.leaves.(*btree.BTreeG[leaf]).Clone(), t.size} }

func (t *tree) put(key string, v []byte) {
	l := leaf{key, v}
	was, had := t.ReplaceOrInsert(l)
	if t.size += l.size(); had {
		t.size -= was.size()
	}
}

func (t *tree) remove(key string) {
	if was, had := t.Delete(leaf{key: key}); had {
		t.size -= was.size()
	}
}

// Size returns the approximate memory use of the temporary relations.
func (t *Temporaries) Size() (sum int64) {
	if t == nil {
		return 0
	}
	//weir:unordered a sum has no order
	for _, tree := range t.units {
		sum += tree.size
	}
	return sum
}

// Adopt marks a new State as belonging to a session, which may create temporary relations, and
// gives it the existing ones.
func (s *State) Adopt(t *Temporaries) {
	s.session = true
	if t == nil || len(t.relations) == 0 {
		return
	}
	s.temporaries, s.atCommit = t, t.atCommit
	s.Define().Adopt(t.definitionsIn(s.Catalog()))
	s.relations = maps.Clone(t.relations)
}

// definitionsIn returns the definitions, and marks those whose functions have changed in cat.
func (t *Temporaries) definitionsIn(cat *catalog.Catalog) catalog.Temporaries {
	defs := t.defs
	defs.Relations = slices.Clone(defs.Relations)
	for i, r := range defs.Relations {
		for _, f := range t.inlined[r.ID] {
			if now := cat.FunctionByID(f.ID); now == nil || !bytes.Equal(now.Body, f.Body) {
				marked := *r
				marked.Options = r.Options.With(catalog.OptionOutdated, f.Signature())
				defs.Relations[i] = &marked
			}
		}
	}
	return defs
}

// inlinedFunctions returns the functions whose bodies are part of the definition of r.
func inlinedFunctions(cat *catalog.Catalog, r *catalog.Relation) (out []*catalog.Function) {
	ids := sql.Callees(r)
	bindings, _ := r.Options.Bindings()
	for _, b := range bindings {
		ids = append(ids, b.ID)
	}
	for _, id := range ids {
		if f := cat.FunctionByID(id); f != nil && !f.Interpreted() {
			out = append(out, f)
		}
	}
	return out
}

// AtCommit records the ON COMMIT action of a temporary table.
func (s *State) AtCommit(table uint32, do sql.AtCommit) {
	next := map[uint32]sql.AtCommit{table: do}
	maps.Copy(next, s.atCommit)
	next[table] = do
	s.atCommit = next // a Mark may share the old map
}

// TemporariesAtCommit returns the temporary relations as they will be after the transaction
// commits.
func (s *State) TemporariesAtCommit() *Temporaries {
	if !s.Catalog().HasTemporaries() {
		return nil
	}
	for _, r := range s.Catalog().Temporaries().Relations {
		if s.atCommit[r.ID] == sql.DropTable {
			s.dropTemporary(r.ID)
		}
	}
	out := &Temporaries{
		defs: s.Catalog().Temporaries(), relations: map[uint32]*replicated.Relation{},
		atCommit: s.atCommit, units: map[ledger.Unit]*tree{},
		inlined: map[uint32][]*catalog.Function{},
	}
	if len(out.defs.Relations) == 0 {
		return nil
	}
	live := map[uint64]bool{units.FirstTemporary: true}
	for _, r := range out.defs.Relations {
		out.relations[r.ID], out.inlined[r.ID] = s.Relation(r.ID), inlinedFunctions(s.Catalog(), r)
		live[r.Storage] = s.atCommit[r.ID] != sql.DeleteRows
	}
	if s.temporaries != nil {
		//weir:unordered copies one map into another
		for u, tree := range s.temporaries.units {
			if live[storageOf(u)] {
				out.units[u] = tree.next()
			}
		}
	}
	for i, u := range s.units {
		if units.IsTemporary(u) && live[storageOf(u)] {
			out.apply(u, s.order[i])
		}
	}
	return out
}

func storageOf(u ledger.Unit) uint64 { return binary.BigEndian.Uint64(u[1:]) }

func (t *Temporaries) apply(u ledger.Unit, o *replicated.Overlay) {
	into := t.units[u]
	if into == nil {
		into = newTree()
		t.units[u] = into
	}
	for _, c := range o.Net() {
		if c.Value == nil {
			into.remove(string(c.Key))
		} else {
			into.put(string(c.Key), c.Value)
		}
	}
}

// dropTemporary drops a temporary relation and its dependents.
func (s *State) dropTemporary(id uint32) {
	for _, r := range s.Catalog().Users(id) {
		s.dropTemporary(r.ID)
	}
	if s.Catalog().ByID(id) == nil {
		return
	}
	gone, err := s.Define().Drop(id)
	invariant.Check(err == nil, "a temporary relation cannot be dropped: %v", err)
	for _, r := range gone {
		s.Dropped(r.ID)
	}
}

// reader returns a reader for a unit without the write set's changes.
func (s *State) reader(u ledger.Unit) ledger.Reader {
	if one := s.stagedUnit(u); one != nil {
		return &one.Patched
	}
	if !s.session || !units.IsTemporary(u) {
		return s.Base.Reader(u)
	}
	if s.temporaries != nil {
		if tree := s.temporaries.units[u]; tree != nil {
			return rowsOf{tree}
		}
	}
	return rowsOf{newTree()}
}

// meta returns the overlay that holds the counters of a relation.
func (s *State) meta(relation uint32) *replicated.Overlay {
	if s.session && catalog.IsTemporary(relation) {
		return s.Overlay(units.TemporaryMeta())
	}
	if own := ownUnit(relation); s.screen.pass(own) != own {
		return s.Overlay(own)
	}
	return s.System(units.KindMeta)
}

// rowsOf implements ledger.Reader.
type rowsOf struct{ *tree }

// ProbeSorted implements ledger.Reader.
func (t rowsOf) ProbeSorted(keys [][]byte, visit func(i int, value []byte)) {
	for i, k := range keys {
		l, _ := t.Get(leaf{key: string(k)})
		visit(i, l.value)
	}
}

// Scan implements ledger.Reader.
func (t rowsOf) Scan(lo, hi []byte, visit func(key, value []byte) bool) {
	each := func(l leaf) bool { return visit([]byte(l.key), l.value) }
	if hi == nil {
		t.AscendGreaterOrEqual(leaf{key: string(lo)}, each)
		return
	}
	t.AscendRange(leaf{key: string(lo)}, leaf{key: string(hi)}, each)
}
