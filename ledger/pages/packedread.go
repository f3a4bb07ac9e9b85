package pages

import (
	"bytes"
	"crypto/sha256"
	"iter"
	"slices"
	"sort"
	"sync"
)

// Want asks for the first Entries entries of a state whose keys are not below From. All of them are
// below Below, unless that is nil.
type Want = struct {
	From, Below []byte
	Entries     int
}

// readLeaves is how many leaves a Read has in memory at once, beside those of one want.
const readLeaves = 256

// Read visits the entries of each want, ascending; wants ascend too, and get fewer entries if there
// are no more. Slices are valid only during the call. The leaves are known before one is read, so
// they are fetched and verified side by side.
//
// Errors: ErrInvalid, and those of the keeper.
func (s *State) Read(k ManyKeeper, wants []Want, visit func(want int, key, value []byte)) error {
	for done := 0; done < len(wants) && s.root.entries > 0; {
		var refs []*ref
		var first []int // of each want, its first leaf in refs
		for done+len(first) < len(wants) && len(refs) < readLeaves {
			var at int
			refs, at = s.leavesOf(refs, &wants[done+len(first)])
			first = append(first, at)
		}
		leaves := fetchLeaves(k, refs)
		for _, l := range leaves {
			if l.err != nil {
				return l.err
			}
		}
		for _, at := range first {
			i, _ := leaves[at].find(wants[done].From, 0)
			for n := wants[done].Entries; n > 0 && at < len(leaves); at, i = at+1, 0 {
				for l := leaves[at]; n > 0 && i < len(l.spans); i, n = i+1, n-1 {
					visit(done, l.key(i), l.value(i))
				}
			}
			done++
		}
		release(leaves)
	}
	return nil
}

// fetched is a leaf that was read for a moment, or why it was not.
type fetched struct {
	leaf
	memory []byte
	err    error
}

// spare has fetched leaves for their memory: to get it anew, and to collect it, would take a tenth
// of the time of a read.
var spare = sync.Pool{New: func() any { return new(fetched) }}

// fetchLeaves reads and verifies leaves: side by side, or only one if the keeper cannot.
func fetchLeaves(k Keeper, refs []*ref) []*fetched {
	leaves := make([]*fetched, len(refs))
	for i := range leaves {
		leaves[i] = spare.Get().(*fetched)
	}
	many, ok := k.(ManyKeeper)
	if !ok {
		leaves[0].err = leaves[0].fetch(refs[0], k)
		return leaves
	}
	many.Each(len(refs), func(i int) {
		l, same := leaves[i], false
		if l.memory, same, l.err = many.FetchInto(l.memory[:0], refs[i].loc); l.err == nil {
			l.err = l.fit(l.memory, same, refs[i])
		}
	})
	return leaves
}

// release ends the use of leaves. The memory of one that has a long entry is not kept.
func release(leaves []*fetched) {
	for _, l := range leaves {
		if l.b = nil; cap(l.memory) <= 2*pageCost {
			spare.Put(l)
		}
	}
}

// eachFetched visits all leaves, ascending, until visit returns false. If the keeper can, it reads
// twice as many at once each time, up to readLeaves: whoever stops early has read few in vain.
func (s *State) eachFetched(k Keeper, visit func(*fetched) bool) {
	var refs []*ref
	_, many := k.(ManyKeeper)
	n := 1
	flush := func() bool {
		leaves := fetchLeaves(k, refs)
		defer release(leaves)
		if refs = refs[:0]; many {
			n = min(2*n, readLeaves)
		}
		return !slices.ContainsFunc(leaves, func(l *fetched) bool { return !visit(l) })
	}
	all := eachLeaf(&s.root, func(r *ref) bool {
		refs = append(refs, r)
		return len(refs) < n || flush()
	})
	if all && len(refs) > 0 {
		flush()
	}
}

// leavesOf adds the leaves that may have entries of a want to those of the wants before, and tells
// where its first one is.
func (s *State) leavesOf(refs []*ref, w *Want) (_ []*ref, first int) {
	at, behind := -1, 0 // entries of the leaves behind the first
	eachLeafFrom(&s.root, w.From, func(r *ref) bool {
		if at < 0 {
			for at = len(refs); at > 0 && bytes.Compare(refs[at-1].key, r.key) >= 0; {
				at--
			}
			if first = at; bytes.Compare(r.key, w.From) >= 0 {
				behind = int(r.entries)
			}
		} else if behind >= w.Entries || w.Below != nil && bytes.Compare(r.key, w.Below) >= 0 {
			return false
		} else {
			behind += int(r.entries)
		}
		if at == len(refs) {
			refs = append(refs, r)
		}
		at++
		return true
	})
	return refs, first
}

// eachLeafFrom is eachLeaf from the leaf on that has a key or would.
func eachLeafFrom(r *ref, key []byte, visit func(*ref) bool) bool {
	if r.kid == nil {
		return visit(r)
	}
	refs := r.kid.refs
	i := sort.Search(len(refs), func(i int) bool { return bytes.Compare(refs[i].key, key) > 0 })
	for i = max(i-1, 0); i < len(refs); i++ {
		if !eachLeafFrom(&refs[i], key, visit) {
			return false
		}
	}
	return true
}

// readAhead reads and verifies the leaves below a page of level 1 that changes fall into, if the
// keeper does that side by side. What fails is left out: its turn will tell why.
func readAhead(p *inner, changes []Change, k Keeper) map[int][]byte {
	many, ok := k.(ManyKeeper)
	if !ok {
		return nil
	}
	var touched []int
	for i := 0; len(changes) > 0; i++ {
		var part []Change
		if part, changes = p.route(i, changes); len(part) > 0 {
			touched = append(touched, i)
		}
	}
	bodies := make([][]byte, len(touched))
	many.Each(len(touched), func(i int) {
		r := &p.refs[touched[i]]
		if b, same, err := k.Fetch(r.loc); err == nil && (same || sha256.Sum256(b) == r.id) {
			bodies[i] = b
		}
	})
	read := make(map[int][]byte, len(touched))
	for i, b := range bodies {
		read[touched[i]] = b
	}
	return read
}

// fetchRead is fetch for a leaf that readAhead may have read.
func (l *leaf) fetchRead(r *ref, read []byte, k Keeper) error {
	if read == nil {
		return l.fetch(r, k)
	}
	return l.fit(read, true, r)
}

// Leaf is what the parent of a leaf says of it: its first key, its entries, and their cost.
type Leaf struct {
	Key           []byte
	Entries, Cost int
}

// Leaves lists the leaves, ascending, and reads none.
func (s *State) Leaves() iter.Seq[Leaf] {
	return func(yield func(Leaf) bool) {
		eachLeaf(&s.root, func(r *ref) bool { return yield(Leaf{r.key, int(r.entries), int(r.cost)}) })
	}
}
