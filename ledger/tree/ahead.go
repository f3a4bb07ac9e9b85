package tree

import (
	"bytes"
	"sort"
)

// AheadKeys is for how many keys of a batch pages are read at once.
const AheadKeys = 128

// ManySource is a Source that brings back several pages at once.
type ManySource interface {
	Source
	// LoadAll is Load for each, perhaps side by side. What fails stays out: its turn will tell why.
	LoadAll(refs []*Ref)
}

// ahead reads the pages that a sorted batch will come to, as soon as it misses one: a disk answers
// many reads at once in little more time than one. While all is in memory it does nothing.
type ahead struct {
	root *Ref
	n    int
	key  func(i int) []byte
	next int // the pages of the keys before this one have been asked for
}

// page is r.Page() for a key of the batch that leads to r.
func (a *ahead) page(r *Ref, key []byte) *Page {
	if a.n-a.next > 1 && r.Resident() == nil {
		if src, ok := r.src.(ManySource); ok && bytes.Compare(a.key(a.next), key) <= 0 {
			a.read(src, sort.Search(a.n, func(i int) bool { return bytes.Compare(a.key(i), key) >= 0 }))
		}
	}
	return r.Page()
}

// read brings the pages of the keys from one on, a level at a time.
func (a *ahead) read(src ManySource, from int) {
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
			if at[i].Resident() == nil && (i == 0 || at[i] != at[i-1]) {
				absent = append(absent, at[i])
			}
		}
		src.LoadAll(absent)
	}
}
