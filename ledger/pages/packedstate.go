package pages

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"sort"
)

// State is one version of one operator's state: a packed tree, of which the inner pages are in
// memory. It is immutable; Apply makes the next version.
type State struct {
	root ref // entries 0: empty
}

// RootRef is what must be known to open a stored State again. The zero value is the empty one.
type RootRef struct {
	Entries uint64
	ID      ID
	Loc     Loc
}

// Root is the unit root: SHA-256(04 || entries u64 || root page id), with an id of zeros for the
// empty state.
func (r RootRef) Root() [32]byte {
	var b [1 + 8 + sha256.Size]byte
	b[0] = domainState
	binary.BigEndian.PutUint64(b[1:], r.Entries)
	copy(b[9:], r.ID[:])
	return sha256.Sum256(b[:])
}

// EmptyState is the state without entries.
func EmptyState() *State { return &State{} }

// Root is the unit root of the state.
func (s *State) Root() [32]byte { return s.RootRef().Root() }

// Entries is the number of entries.
func (s *State) Entries() uint64 { return s.root.entries }

// RootRef is what OpenState takes.
func (s *State) RootRef() RootRef { return RootRef{s.root.entries, s.root.id, s.root.loc} }

// OpenState opens a stored state. It reads and verifies the root and all inner pages, side by side
// if the keeper can; leaves are read when they are needed.
//
// Errors: ErrInvalid, and those of the keeper.
func OpenState(r RootRef, k Keeper) (*State, error) {
	if r.Entries == 0 {
		if r != (RootRef{}) {
			return nil, invalid("an empty state with a page")
		}
		return EmptyState(), nil
	}
	b, same, err := k.Fetch(r.Loc)
	if err != nil {
		return nil, err
	}
	level, _, err := packedHeader(b)
	if err != nil {
		return nil, err
	}
	root := ref{id: r.ID, loc: r.Loc, entries: r.Entries}
	if level == 0 {
		var l leaf
		if err := l.verify(b, same, &root); err != nil {
			return nil, err
		}
		root.key, root.cost = bytes.Clone(l.key(0)), l.cost
		return &State{root}, nil
	}
	if err := root.open(b, level, k); err != nil {
		return nil, err
	}
	root.key, root.cost = root.kid.refs[0].key, root.kid.cost()
	return &State{root}, nil
}

// cost is what the references of a page cost together.
func (p *inner) cost() (sum uint64) {
	for i := range p.refs {
		sum += p.refs[i].refCost()
	}
	return sum
}

// open verifies the stored bytes of an inner page and reads the inner pages below it. It checks
// what a parent says of a page, other than its key and cost, which a root has no parent for.
func (r *ref) open(stored []byte, level int, k Keeper) error {
	if _, stays := k.(ManyKeeper); !stays {
		stored = bytes.Clone(stored)
	}
	b, err := CanonicalState(stored)
	if err != nil {
		return err
	}
	if sha256.Sum256(b) != r.id {
		return invalid("state page %x does not match its hash", r.id[:8])
	}
	p, err := decodeInner(b)
	if err != nil {
		return err
	}
	if p.level != level {
		return invalid("state page %x is at level %d, not %d", r.id[:8], p.level, level)
	}
	locs := stored[len(b):]
	sum := checkLocs(r.id, locs[:len(locs)-locCheck])
	if !bytes.Equal(sum[:locCheck], locs[len(locs)-locCheck:]) {
		return invalid("the locations of state page %x are damaged", r.id[:8])
	}
	entries := uint64(0)
	for i := range p.refs {
		kid := &p.refs[i]
		kid.loc.Batch = binary.BigEndian.Uint64(locs[i*locSize:])
		kid.loc.Seq = binary.BigEndian.Uint32(locs[i*locSize+8:])
		entries += kid.entries
	}
	if entries != r.entries {
		return invalid("state page %x has %d entries, not %d", r.id[:8], entries, r.entries)
	}
	r.kid = p
	return p.openChildren(k)
}

// openChildren opens the inner pages below one. Of several errors it returns the leftmost.
func (p *inner) openChildren(k Keeper) error {
	if p.level == 1 {
		return nil
	}
	errs := make([]error, len(p.refs))
	open := func(i int) { errs[i] = p.refs[i].fetchInner(p.level-1, k) }
	// Most pages are of level 1. Readers at each level above would multiply.
	if many, ok := k.(ManyKeeper); ok && p.level == 2 {
		many.Each(len(errs), open)
	} else {
		for i := range errs {
			open(i)
		}
	}
	return cmp.Or(errs...)
}

// fetchInner reads an inner page and those below, and checks it against what its parent says.
func (r *ref) fetchInner(level int, k Keeper) error {
	stored, _, err := k.Fetch(r.loc)
	if err == nil {
		err = r.open(stored, level, k)
	}
	if err == nil && (!bytes.Equal(r.key, r.kid.refs[0].key) || r.cost != r.kid.cost()) {
		err = invalid("state page %x does not fit its parent", r.id[:8])
	}
	return err
}

// verify reads a leaf whose id and number of entries are known; same as Keeper.Fetch has it.
func (l *leaf) verify(b []byte, same bool, r *ref) error {
	if !same && sha256.Sum256(b) != r.id {
		return invalid("state page %x does not match its hash", r.id[:8])
	}
	if err := l.index(b); err != nil {
		return err
	}
	if uint64(len(l.spans)) != r.entries {
		return invalid("state page %x has %d entries, not %d", r.id[:8], len(l.spans), r.entries)
	}
	return nil
}

// fetch reads a stored leaf and checks it against what its parent says.
func (l *leaf) fetch(r *ref, k Keeper) error {
	b, same, err := k.Fetch(r.loc)
	if err != nil {
		return err
	}
	return l.fit(b, same, r)
}

// fit is fetch for bytes that have been read.
func (l *leaf) fit(b []byte, same bool, r *ref) error {
	if err := l.verify(b, same, r); err != nil {
		return err
	}
	first := l.key(0)
	if l.cost != r.cost || !bytes.HasPrefix(first, r.key) ||
		len(r.key) < min(len(first), MinSeparator) {
		return invalid("state page %x does not fit its parent", r.id[:8])
	}
	return nil
}

// Scan visits every entry in ascending key order until visit returns false; each page is
// verified by its id before. Slices are valid only during the call.
//
// Errors: ErrInvalid, and those of the keeper.
func (s *State) Scan(k Keeper, visit func(key, value []byte) bool) error {
	var last []byte
	var err error
	first := true
	s.eachFetched(k, func(l *fetchedLeaf) bool {
		if err = l.err; err == nil {
			err = l.decode(l.b)
		}
		if err != nil {
			return false
		}
		if !first && bytes.Compare(last, l.key(0)) >= 0 {
			err = invalid("keys are not in ascending order from page to page")
			return false
		}
		for i := range l.spans {
			if !visit(l.key(i), l.value(i)) {
				return false
			}
		}
		first, last = false, append(last[:0], l.key(len(l.spans)-1)...)
		return true
	})
	return err
}

// Get returns the value of a key, nil if the state does not have it; the page is verified.
//
// Errors: ErrInvalid, and those of the keeper.
func (s *State) Get(k Keeper, key []byte) ([]byte, error) {
	r := &s.root
	if r.entries == 0 {
		return nil, nil
	}
	for r.kid != nil {
		refs := r.kid.refs
		i := sort.Search(len(refs), func(i int) bool { return bytes.Compare(refs[i].key, key) > 0 })
		r = &refs[max(i-1, 0)]
	}
	var l leaf
	if err := l.fetch(r, k); err != nil {
		return nil, err
	}
	if err := l.decode(l.b); err != nil {
		return nil, err
	}
	if at, found := l.find(key, 0); found {
		return l.value(at), nil
	}
	return nil, nil
}

func eachLeaf(r *ref, visit func(*ref) bool) bool {
	if r.entries == 0 || r.kid == nil {
		return r.entries == 0 || visit(r)
	}
	for i := range r.kid.refs {
		if !eachLeaf(&r.kid.refs[i], visit) {
			return false
		}
	}
	return true
}

// EachPage visits every page, children before their parent.
func (s *State) EachPage(visit func(level int, id ID, loc Loc)) {
	if s.root.entries > 0 {
		eachPage(&s.root, func(r *ref) { visit(r.level(), r.id, r.loc) })
	}
}

// EachStored is EachPage for a state with a ResidentKeeper. inner is what another keeper would have
// been given for an inner page, and nil for a leaf.
func (s *State) EachStored(visit func(loc Loc, inner []byte)) {
	if s.root.entries == 0 {
		return
	}
	var buf []byte
	eachPage(&s.root, func(r *ref) {
		if r.kid == nil {
			visit(r.loc, nil)
			return
		}
		buf = r.kid.appendLocs(r.kid.append(buf[:0]), r.id)
		visit(r.loc, bytes.Clone(buf))
	})
}

func eachPage(r *ref, visit func(*ref)) {
	if r.kid != nil {
		for i := range r.kid.refs {
			eachPage(&r.kid.refs[i], visit)
		}
	}
	visit(r)
}

// OrphanAll orphans every page: the state is dropped.
func (s *State) OrphanAll(k Keeper) {
	s.EachPage(func(_ int, _ ID, loc Loc) { k.Orphan(loc) })
}
