package layout

import (
	"weir/ledger/pages"
	"weir/ledger/store"
)

// StatePage is a page of operator state with its location.
type StatePage struct {
	Loc  pages.Loc
	Body []byte
}

// StateKeeper reads and writes the pages of one operator's state.
type StateKeeper struct {
	KV      store.KV
	Cache   *StateCache // optional
	Writer  *PageWriter // nil if read-only
	Orphans []pages.Loc
}

var _ pages.ManyKeeper = (*StateKeeper)(nil)

// Fetch implements pages.Keeper.
func (k *StateKeeper) Fetch(loc pages.Loc) (stored []byte, same bool, err error) {
	if b := k.Cache.get(loc); b != nil {
		return b, true, nil
	}
	stored, err = Read(k.KV, PageKey(loc))
	return stored, false, err
}

// FetchInto implements pages.ManyKeeper.
func (k *StateKeeper) FetchInto(b []byte, loc pages.Loc) (stored []byte, same bool, err error) {
	if held := k.Cache.get(loc); held != nil {
		return append(b, held...), true, nil
	}
	key := PageKey(loc)
	stored, ok, err := store.Append(k.KV, b, key)
	return stored, false, missing(key, ok, err)
}

// Put implements pages.Keeper.
func (k *StateKeeper) Put(stored []byte) pages.Loc {
	loc := k.Writer.put(stored)
	k.Cache.add(loc, stored)
	return loc
}

// Orphan implements pages.Keeper.
func (k *StateKeeper) Orphan(loc pages.Loc) {
	k.Orphans = append(k.Orphans, loc)
	k.Cache.drop(loc)
}
