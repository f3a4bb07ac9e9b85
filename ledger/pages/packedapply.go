package pages

import (
	"bytes"
	"crypto/sha256"
	"slices"

	"weir/internal/invariant"
	"weir/ledger/multisha"
)

// Apply returns the state after net changes with strictly ascending keys. Writing the value that
// a key has, or deleting an absent one, changes nothing, and if nothing changes the state itself
// is returned. The pages of the new state that this one does not have are put, those that it no
// longer has are orphaned, and nothing else is touched; a caller that does not want the result
// throws both away, with whatever it had put when an error came.
//
// The cuts are a pure function of this state's pages and the changes. A leaf that changes is
// merged with its changes. What it then holds is cut evenly if it is too much; if it is too
// little, it waits and is joined with its right neighbour under the same parent, the last one
// with its left. The same holds for the references of inner pages. Where two inner pages are
// joined, so are the two children that meet if either has too little.
//
// Errors: ErrInvalid for pages that are damaged, and those of the keeper.
func (s *State) Apply(changes []Change, k Keeper) (*State, error) {
	return s.ApplyAs(false, changes, k)
}

// ApplyAs is like Apply. With separators, the references to new leaves hold only as much of a long
// key as is needed to find the leaf. Otherwise inner pages take twice the size of long keys.
func (s *State) ApplyAs(separators bool, changes []Change, k Keeper) (*State, error) {
	if len(changes) == 0 {
		return s, nil
	}
	return s.apply(&packer{k: k, separators: separators}, changes)
}

// AddFunc takes an entry whose key and value each consist of a head and a rest. It keeps no slice.
type AddFunc func(keyHead, key, valueHead, value []byte)

// Append returns the same state as ApplyAs for new entries at the end, but encodes them straight
// into pages. All keys of the state must be below floor. entries must add at least one entry, with
// strictly ascending keys from floor on.
func (s *State) Append(
	separators bool, floor []byte, entries func(add AddFunc), k Keeper,
) (*State, error) {
	last := &s.root
	for last.kid != nil {
		last = &last.kid.refs[len(last.kid.refs)-1]
	}
	invariant.Check(bytes.Compare(last.key, floor) < 0, "appended entries precede the last leaf")
	// Deleting floor changes nothing, and leads to the last leaf.
	return s.apply(&packer{k: k, separators: separators, tail: entries}, []Change{{Key: floor}})
}

func (s *State) apply(w *packer, changes []Change) (*State, error) {
	memory, k := leafRuns.Get().(*leafRun), w.k
	w.run = *memory
	w.resident, _ = k.(ResidentKeeper)
	w.run.reset()
	defer func() {
		*memory = w.run
		leafRuns.Put(memory)
	}()
	refs, changed, err := w.root(&s.root, changes)
	if err != nil || !changed {
		return s, err
	}
	if s.root.entries > 0 {
		k.Orphan(s.root.loc)
	}
	for len(refs) > 1 {
		w.out = nil
		w.cutRefs(refs)
		refs = w.out
	}
	if len(refs) == 0 {
		return EmptyState(), nil
	}
	root := refs[0]
	for root.kid != nil && len(root.kid.refs) == 1 {
		root = root.kid.refs[0] // what is stored has at least two: this page is not
	}
	w.finish(&root)
	return &State{root}, nil
}

// packer is one Apply under way.
type packer struct {
	k    Keeper
	old  leaf    // the leaf that is read
	run  leafRun // what is read and not cut yet
	side leafRun
	out  []ref // pages in place of those of the parent that is rewritten
	buf  []byte

	resident   ResidentKeeper // k, if it is one
	separators bool
	tail       func(AddFunc) // of Append: the entries that follow the changes
	last       *Change       // the latest change that was merged
	unhashed   int           // fresh leaves pushed since some were last finished
}

// push adds a page. Those before it can be joined with nothing any more and are finished, leaves as
// soon as they fill the lanes of multisha. The first may still be joined with what stands before
// its parent.
func (w *packer) push(r ref) {
	switch n := len(w.out); {
	case n <= 1:
		w.unhashed = 0
	case w.out[n-1].kid != nil:
		w.finish(&w.out[n-1])
	case w.out[n-1].fresh:
		if w.unhashed++; w.unhashed == multisha.Lanes {
			w.finishLeaves(w.out[1:], multisha.Lanes)
			w.unhashed = 0
		}
	}
	w.out = append(w.out, r)
}

// finishLeaves hashes and stores the last fresh ones of some leaves, at most n.
func (w *packer) finishLeaves(leaves []ref, n int) {
	from := len(leaves)
	for ; from > 0 && n > 0; from-- {
		if leaves[from-1].fresh {
			n--
		}
	}
	var group [multisha.Lanes]*ref
	var bodies [multisha.Lanes][]byte
	var ids [multisha.Lanes]ID
	for leaves = leaves[from:]; len(leaves) > 0; {
		for n = 0; n < len(group) && len(leaves) > 0; leaves = leaves[1:] {
			if r := &leaves[0]; r.fresh {
				group[n], bodies[n] = r, r.body
				n++
			}
		}
		multisha.Sum(ids[:], bodies[:n])
		for i, r := range group[:n] {
			w.storeLeaf(r, ids[i])
		}
	}
}

func (w *packer) storeLeaf(r *ref, id ID) {
	r.id, r.loc = id, w.k.Put(r.body)
	r.body, r.fresh = nil, false
}

// finish hashes and stores a fresh page and all fresh ones below.
func (w *packer) finish(r *ref) {
	if !r.fresh {
		return
	}
	if r.kid == nil {
		w.storeLeaf(r, sha256.Sum256(r.body))
		return
	}
	invariant.Check(len(r.kid.refs) >= minRefs && len(r.kid.refs) <= StatePageLen,
		"an inner state page of %d references", len(r.kid.refs))
	if r.kid.level == 1 {
		w.finishLeaves(r.kid.refs, len(r.kid.refs))
	}
	for i := range r.kid.refs {
		w.finish(&r.kid.refs[i])
	}
	w.buf = r.kid.append(slices.Grow(w.buf[:0], int(r.cost)))
	r.id = sha256.Sum256(w.buf)
	if w.resident != nil {
		r.loc, r.fresh = w.resident.Place(), false
		return
	}
	w.buf = r.kid.appendLocs(w.buf, r.id)
	r.loc, r.fresh = w.k.Put(bytes.Clone(w.buf)), false
}

// replaced orphans a page, unless it is of this Apply and was never stored.
func (w *packer) replaced(r *ref) {
	if !r.fresh {
		w.k.Orphan(r.loc)
	}
}

// root returns the pages that stand in place of the root.
func (w *packer) root(r *ref, changes []Change) (out []ref, changed bool, err error) {
	if r.kid != nil {
		return w.children(r.kid, changes)
	}
	w.old.spans = w.old.spans[:0]
	if r.entries > 0 {
		if err := w.old.fetch(r, w.k); err != nil {
			return nil, false, err
		}
	}
	if changed = w.merge(&w.old, changes); changed {
		w.cut()
	}
	return w.out, changed, nil
}

// children applies changes below an inner page and returns its new references. An unchanged
// child stays the same page.
func (w *packer) children(p *inner, changes []Change) (out []ref, changed bool, err error) {
	before := w.out
	w.out = make([]ref, 0, len(p.refs)+4)
	if p.level == 1 {
		changed, err = w.leaves(p, changes)
	} else {
		changed, err = w.inners(p, changes)
	}
	out, w.out = w.out, before
	return out, changed, err
}

// route splits off the changes that belong below child i.
func (p *inner) route(i int, changes []Change) (part, rest []Change) {
	if i+1 == len(p.refs) || len(changes) == 0 {
		return changes, nil
	}
	next := p.refs[i+1].key
	if bytes.Compare(changes[0].Key, next) >= 0 {
		return nil, changes
	}
	n, _ := slices.BinarySearchFunc(changes, next, func(c Change, next []byte) int {
		return bytes.Compare(c.Key, next)
	})
	return changes[:n], changes[n:]
}

// leaves rewrites the children of a page of level 1. A run that is too small stays in w.run.
func (w *packer) leaves(p *inner, changes []Change) (changed bool, err error) {
	w.run.reset()
	ahead := readAhead(p, changes, w.k)
	for i := range p.refs {
		kid := &p.refs[i]
		var part []Change
		part, changes = p.route(i, changes)
		if len(part) == 0 && (w.run.len() == 0 || kid.single()) {
			w.cut()
			w.push(*kid)
			continue
		}
		if err := w.old.fetchRead(kid, ahead[i], w.k); err != nil {
			return false, err
		}
		waited := w.run.len() > 0
		w.run.begin(kid)
		if !w.merge(&w.old, part) && !waited {
			w.run.reset()
			w.push(*kid)
			continue
		}
		changed = true
		w.replaced(kid)
		if w.run.cost >= mergeCost {
			w.cut()
		}
	}
	if n := len(w.out); w.run.len() > 0 && n > 0 && !w.out[n-1].single() {
		w.run, w.side = w.side, w.run
		w.run.reset()
		last := w.out[n-1]
		w.out = w.out[:n-1]
		if err := w.content(&last); err != nil {
			return false, err
		}
		w.run.join(&w.side)
	}
	w.cut()
	return changed, nil
}

// join adds the entries of another run.
func (r *leafRun) join(o *leafRun) {
	shift := uint32(len(r.data))
	r.data = append(r.data, o.data...)
	for _, e := range o.ends {
		r.ends = append(r.ends, e+shift)
	}
	r.cost += o.cost
}

// content adds the entries of a leaf, stored or fresh, that is replaced.
func (w *packer) content(r *ref) error {
	if !r.fresh {
		if err := w.old.fetch(r, w.k); err != nil {
			return err
		}
	} else {
		err := w.old.index(r.body)
		invariant.Check(err == nil, "a leaf that was just written does not read: %v", err)
	}
	w.run.begin(r)
	w.run.take(&w.old, 0, len(w.old.spans))
	w.replaced(r)
	return nil
}

// inners rewrites the children of a page above level 1.
func (w *packer) inners(p *inner, changes []Change) (changed bool, err error) {
	var wait []ref // the references of a page that has too few
	for i := range p.refs {
		kid := &p.refs[i]
		var part []Change
		part, changes = p.route(i, changes)
		refs, touched := kid.kid.refs, false
		if len(part) > 0 {
			if refs, touched, err = w.children(kid.kid, part); err != nil {
				return false, err
			}
			if !touched {
				refs = kid.kid.refs
			}
		}
		if !touched && len(wait) == 0 {
			w.push(*kid)
			continue
		}
		changed = true
		w.replaced(kid)
		if refs, err = w.join(wait, refs); err != nil {
			return false, err
		}
		if wait = nil; few(refs) {
			wait = refs
		} else {
			w.cutRefs(refs)
		}
	}
	if n := len(w.out); len(wait) > 0 && n > 0 {
		last := w.out[n-1]
		w.out = w.out[:n-1]
		w.replaced(&last)
		if wait, err = w.join(last.kid.refs, wait); err != nil {
			return false, err
		}
	}
	w.cutRefs(wait)
	return changed, nil
}

// few reports whether references are too few for a page of their own.
func few(refs []ref) bool {
	return len(refs) < minRefs || (&inner{refs: refs}).cost() < mergeCost
}

// join puts the references of two neighbouring pages together. Where they meet, two children of
// which one has too little are joined, down to the leaves.
func (w *packer) join(a, b []ref) ([]ref, error) {
	if len(a) == 0 || len(b) == 0 {
		return append(a, b...), nil
	}
	out := make([]ref, 0, len(a)+len(b)+1)
	left, right := a[len(a)-1], b[0]
	if !left.small() && !right.small() || left.single() || right.single() {
		return append(append(out, a...), b...), nil
	}
	out = append(out, a[:len(a)-1]...)
	before := w.out
	w.out = nil
	if left.kid == nil {
		w.run.reset()
		if err := w.content(&left); err != nil {
			return nil, err
		}
		if err := w.content(&right); err != nil {
			return nil, err
		}
		w.cut()
	} else {
		w.replaced(&left)
		w.replaced(&right)
		refs, err := w.join(left.kid.refs, right.kid.refs)
		if err != nil {
			return nil, err
		}
		w.cutRefs(refs)
	}
	out = append(out, w.out...)
	w.out = before
	return append(out, b[1:]...), nil
}

// cutRefs makes inner pages of references: one if they fit, else parts that cost about the same,
// of at least minRefs each.
func (w *packer) cutRefs(refs []ref) {
	cost := (&inner{refs: refs}).cost()
	for len(refs) >= 2*minRefs && cost > pageCost {
		to, part := 0, uint64(0)
		for goal := evenly(cost); to < len(refs); to++ {
			c := refs[to].refCost()
			if to >= minRefs && part+c > goal || len(refs)-to == minRefs {
				break
			}
			part += c
		}
		w.inner(refs[:to:to], part)
		refs, cost = refs[to:], cost-part
	}
	if len(refs) > 0 {
		w.inner(refs, cost)
	}
}

func (w *packer) inner(refs []ref, cost uint64) {
	r := ref{key: refs[0].key, cost: cost, fresh: true}
	r.kid = &inner{level: refs[0].level() + 1, refs: refs}
	for i := range refs {
		r.entries += refs[i].entries
	}
	w.push(r)
}
