package pages

import "weir/ledger/tree"

// Loc is where a node has stored a page. It differs between nodes and is never hashed.
type Loc = tree.Loc

// Keeper stores pages for a State.
type Keeper interface {
	// Fetch returns what was put at a place. The State does not change it, and does not use it
	// after the next call. same says that it was in memory since it was put or verified: its hash
	// need not be computed again.
	Fetch(Loc) (stored []byte, same bool, err error)
	// Put stores a page, which it may keep, and says where.
	Put(stored []byte) Loc
	// Orphan tells that a page is not used by the version under way.
	Orphan(Loc)
}

// ResidentKeeper is a Keeper that holds all leaves in memory. With long keys, inner pages are
// larger than the leaves, so the State then points into the leaves for its keys, and encodes inner
// pages only in EachStored.
type ResidentKeeper interface {
	Keeper
	// Place is Put for an inner page.
	Place() Loc
}

// ManyKeeper is a Keeper that fetches several pages at once. What it has fetched stays valid.
type ManyKeeper interface {
	Keeper
	// FetchInto is Fetch that appends the page to memory of the caller.
	FetchInto(b []byte, at Loc) (stored []byte, same bool, err error)
	// Each runs f, which fetches, for 0 to n-1, perhaps side by side, and returns when all are done.
	Each(n int, f func(i int))
}
