package tree

import (
	"bytes"
	"sort"
)

// AheadKeys is the number of keys of a batch whose pages are prefetched together.
const AheadKeys = 128

// ManySource is a Source that can load several pages at once.
type ManySource interface {
	Source
	// LoadAll loads the pages of refs, possibly in parallel. It ignores errors, which a later Load of
	// the same page reports.
	LoadAll(refs []*Ref)
}

// prefetcher prefetches the pages for the upcoming keys of a sorted batch after the first cache
// miss, because a disk serves many concurrent reads in little more time than one. It does nothing
// while all pages are in memory.
type prefetcher struct {
	root *Ref
	n    int
	key  func(i int) []byte
	next int // pages have been prefetched for the keys before this index
}

// absent reports whether the page would have to be read.
func (r *Ref) absent() bool { return r.Resident() == nil && r.pinned.Load() == nil }

// page returns r.Page(), first prefetching if that page is not in memory. key is the key of the
// batch that led to r.
func (a *prefetcher) page(r *Ref, key []byte) *Page {
	if a.n-a.next > 1 && r.absent() {
		if src, ok := r.src.(ManySource); ok && bytes.Compare(a.key(a.next), key) <= 0 {
			a.read(src, sort.Search(a.n, func(i int) bool { return bytes.Compare(a.key(i), key) >= 0 }))
		}
	}
	return r.Page()
}

// read loads the pages for up to AheadKeys keys starting at index from, one tree level at a time.
func (a *prefetcher) read(src ManySource, from int) {
	a.next = min(a.n, from+AheadKeys)
	at := make([]*Ref, a.next-from)
	for i := range at {
		at[i] = a.root
	}
	for range a.root.Level() {
		var absent []*Ref
		for i, r := range at {
			p := r.Page()
			at[i] = p.kids[max(0, p.floor(0, a.key(from+i)))]
			if at[i].absent() && (i == 0 || at[i] != at[i-1]) && !at[i].excludes(a.key(from+i)) {
				absent = append(absent, at[i])
			}
		}
		src.LoadAll(absent)
	}
}
