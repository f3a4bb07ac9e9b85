package check

import (
	"bytes"
	"fmt"

	"weir/ledger/layout"
	"weir/ledger/pages"
	"weir/ledger/proof"
	"weir/ledger/tree"
)

// treeWalk verifies the pages of one tree of one checkpoint.
type treeWalk struct {
	f      *fsck
	height uint64
	unit   Unit
}

// Load implements tree.Source; the walk reads pages itself, so that none stays in memory.
func (w treeWalk) Load(r *tree.Ref) (*tree.Page, error) {
	return pages.Load(r, layout.PageGetter(w.f.kv), w)
}

func (f *fsck) tree(height uint64, u *layout.UnitRecord, id Hash) error {
	w := treeWalk{f, height, u.Unit}
	root := tree.StoredRef(int(u.Level), []byte{proof.SentinelLow}, u.Root, id, u.Loc, w)
	s, err := w.page(root, []byte{proof.SentinelHigh, 0}, true)
	if err == nil && s != nil && !bytes.Equal(s.last, []byte{proof.SentinelHigh}) {
		err = f.corrupt(height, u.Unit, s.last, "the last sentinel is missing")
	}
	return err
}

// page verifies a page and all below it, which lies below the key end. It returns nil when the
// page could not be read; that is noted already.
func (w treeWalk) page(r *tree.Ref, end []byte, root bool) (*seenPage, error) {
	id, _ := r.ID()
	at := r.Loc().Over(tree.Loc{})
	s := w.f.seen[at]
	if s == nil || s.copy {
		newest := w.height
		if s != nil {
			newest = s.newest
		}
		var err error
		if s, err = w.read(r, id); err != nil {
			return nil, w.f.problem(w.height, w.unit, r.First(), err)
		}
		if s == nil {
			return nil, nil
		}
		s.newest = newest
		w.f.seen[at] = s
		if r.Loc().Patched() && w.f.seen[r.Loc().Under()] == nil {
			w.f.seen[r.Loc().Under()] = &seenPage{unit: w.unit, newest: newest, copy: true}
		}
	}
	var err error
	switch {
	case s.id != id || s.level != r.Level():
		err = w.f.corrupt(w.height, w.unit, r.First(), "the page does not match its hash")
	case s.n < tree.MinEntries(s.level, root):
		err = w.f.corrupt(w.height, w.unit, r.First(), "the page has only %d entries", s.n)
	case bytes.Compare(s.last, end) >= 0:
		err = w.f.corrupt(w.height, w.unit, r.First(), "a key is outside the range of its page")
	}
	return s, err
}

// read reads a page that was not verified yet, and those below it.
func (w treeWalk) read(r *tree.Ref, id Hash) (*seenPage, error) {
	p, err := w.Load(r)
	if err != nil {
		return nil, err
	}
	w.f.r.Pages++
	w.f.progress(1)
	n := p.Len()
	s := &seenPage{id: id, unit: w.unit, newest: w.height, n: n, level: p.Level()}
	if w.height < r.Loc().Batch {
		return nil, fmt.Errorf(
			"%w: the page is from the later checkpoint %d", layout.ErrCorrupt, r.Loc().Batch)
	}
	if p.Level() == 0 {
		w.f.r.Entries += uint64(n)
		s.last = bytes.Clone(p.Key(n - 1))
		return s, checkEntries(p)
	}
	for i := range n {
		end := []byte{proof.SentinelHigh, 0}
		if i+1 < n {
			end = p.Key(i + 1)
		}
		kid, err := w.page(p.Child(i), end, false)
		if err != nil {
			return nil, err
		}
		if kid != nil {
			s.last = kid.last
		}
	}
	return s, nil
}

// checkEntries checks that only the sentinels have reserved keys. The order of keys within a page
// was checked when it was read.
func checkEntries(p *tree.Page) error {
	for i := range p.Len() {
		key, value := p.Entry(i)
		if key[0] != proof.SentinelLow && key[0] != proof.SentinelHigh {
			continue
		}
		if len(key) != 1 || !bytes.Equal(value, []byte{proof.SentinelValue}) {
			return fmt.Errorf("%w: entry %d has a reserved key", layout.ErrCorrupt, i)
		}
	}
	return nil
}

// state verifies the state of one operator at one checkpoint.
func (f *fsck) state(height uint64, u *layout.UnitRecord) error {
	k := &layout.StateKeeper{KV: f.kv}
	s, err := pages.OpenState(u.State, k)
	if err != nil {
		return err
	}
	if s.Root() != u.Root {
		return fmt.Errorf("%w: the pages of the state do not match its root hash", layout.ErrCorrupt)
	}
	last := map[tree.Loc][]byte{}
	err = s.Check(k, func(loc tree.Loc) ([]byte, bool) {
		p := f.seen[loc]
		if p == nil {
			return nil, false
		}
		return p.last, true
	}, func(loc tree.Loc, key []byte) { last[loc] = key })
	if err != nil {
		return err
	}
	s.EachPage(func(level int, id pages.ID, loc tree.Loc) {
		p := f.seen[loc]
		if p == nil {
			f.r.StatePages++
			f.progress(1)
			f.seen[loc] = &seenPage{
				id: id, unit: u.Unit, newest: height, last: last[loc], level: level,
			}
		} else if p.id != id || p.level != level {
			err = fmt.Errorf("%w: state page %x does not match its hash", layout.ErrCorrupt, id[:8])
		}
	})
	return err
}
