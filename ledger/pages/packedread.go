package pages

import (
	"bytes"
	"crypto/sha256"
	"iter"
	"slices"
	"sort"
	"sync"
)

// Want requests the first Entries entries with keys >= From. If Below is not nil, the caller
// guarantees that all their keys are less than Below.
type Want = struct {
	From, Below []byte
	Entries     int
}

// readLeaves is the number of leaves that Read loads at a time. It can be exceeded by the leaves of
// a single Want.
const readLeaves = 256

// Read visits the entries of each Want in key order. wants must be sorted, and a Want gets fewer
// entries than it requests if the state has no more. The slices passed to visit are valid only
// during the call. The inner pages identify all the required leaves in advance, so these are
// fetched and verified in parallel.
//
// Errors: ErrInvalid, errors of the keeper.
func (s *State) Read(k ManyKeeper, wants []Want, visit func(want int, key, value []byte)) error {
	for done := 0; done < len(wants) && s.root.entries > 0; {
		var refs []*ref
		var first []int // for each Want, the index in refs of its first leaf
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

// fetchedLeaf is a leaf that is loaded temporarily, or the error from loading it.
type fetchedLeaf struct {
	leaf
	memory []byte
	err    error
}

// leafPool recycles the buffers of fetched leaves. Allocating and collecting them would take a
// tenth of the time of a read.
var leafPool = sync.Pool{New: func() any { return new(fetchedLeaf) }}

// fetchLeaves reads and verifies leaves in parallel. If k is not a ManyKeeper, it reads only the
// first.
func fetchLeaves(k Keeper, refs []*ref) []*fetchedLeaf {
	leaves := make([]*fetchedLeaf, len(refs))
	for i := range leaves {
		leaves[i] = leafPool.Get().(*fetchedLeaf)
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

// release returns leaves to the pool, except those whose buffer has grown to hold a large entry.
func release(leaves []*fetchedLeaf) {
	for _, l := range leaves {
		if l.b = nil; cap(l.memory) <= 2*pageCost {
			leafPool.Put(l)
		}
	}
}

// eachFetched visits all leaves in key order until visit returns false. With a ManyKeeper it
// doubles the read-ahead after each batch, up to readLeaves, so a scan that stops early wastes few
// reads.
func (s *State) eachFetched(k Keeper, visit func(*fetchedLeaf) bool) {
	var refs []*ref
	_, many := k.(ManyKeeper)
	n := 1
	flush := func() bool {
		leaves := fetchLeaves(k, refs)
		defer release(leaves)
		if refs = refs[:0]; many {
			n = min(2*n, readLeaves)
		}
		return !slices.ContainsFunc(leaves, func(l *fetchedLeaf) bool { return !visit(l) })
	}
	all := eachLeaf(&s.root, func(r *ref) bool {
		refs = append(refs, r)
		return len(refs) < n || flush()
	})
	if all && len(refs) > 0 {
		flush()
	}
}

// leavesOf appends the leaves that may contain the entries of w to refs, without repeating those of
// earlier wants. It also returns the index of w's first leaf.
func (s *State) leavesOf(refs []*ref, w *Want) (_ []*ref, first int) {
	at, counted := -1, 0 // counts the entries known to be at or after w.From
	eachLeafFrom(&s.root, w.From, func(r *ref) bool {
		if at < 0 {
			for at = len(refs); at > 0 && bytes.Compare(refs[at-1].key, r.key) >= 0; {
				at--
			}
			if first = at; bytes.Compare(r.key, w.From) >= 0 {
				counted = int(r.entries)
			}
		} else if counted >= w.Entries || w.Below != nil && bytes.Compare(r.key, w.Below) >= 0 {
			return false
		} else {
			counted += int(r.entries)
		}
		if at == len(refs) {
			refs = append(refs, r)
		}
		at++
		return true
	})
	return refs, first
}

// eachLeafFrom is like eachLeaf, but starts at the leaf that would contain key.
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

// readAhead prefetches and verifies the leaves of the level-1 page p that changes affect, if k
// supports parallel reads. A leaf that fails is omitted; the error is reported when it is read
// again.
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

// fetchRead is like fetch, but uses the bytes from readAhead if there are any.
func (l *leaf) fetchRead(r *ref, read []byte, k Keeper) error {
	if read == nil {
		return l.fetch(r, k)
	}
	return l.fit(read, true, r)
}

// Leaf is the summary of a leaf page that its parent stores: its first key or a separator, its
// number of entries and their cost.
type Leaf struct {
	Key           []byte
	Entries, Cost int
}

// Leaves returns the summaries of all leaves in key order, without reading any leaf.
func (s *State) Leaves() iter.Seq[Leaf] {
	return func(yield func(Leaf) bool) {
		eachLeaf(&s.root, func(r *ref) bool { return yield(Leaf{r.key, int(r.entries), int(r.cost)}) })
	}
}
