package tree

import (
	"math/bits"

	"weir/internal/stages"
	"weir/ledger/proof"
)

// This file divides the rewriting and hashing of a tree among subtasks. The new content of an inner
// page depends only on its subtree and its part of the batch, and pages are joined and cut by their
// parent, so the tree is the same however the work is divided.

const (
	// splitChanges is the size from which a batch is divided among the children of a page.
	splitChanges = 256
	// taskPages is the number of unhashed children from which pages are hashed by a task of their own.
	taskPages = 64
)

// rewritten is the result of writer.rewrite for an inner page.
type rewritten struct {
	run
	changed bool
}

// rewriteChildren rewrites the children of p in parallel, and returns the results by child. It
// returns nil if they are leaves, or the batch is small.
func (w *writer) rewriteChildren(p *Page, batch []Change) []rewritten {
	if w.task == nil || p.level < 2 || len(batch) < splitChanges {
		return nil
	}
	type child struct {
		index                int
		batch                []Change
		replaced, superseded int64
	}
	var children []child
	for i := range p.kids {
		var part []Change
		if part, batch = p.route(i, batch); len(part) > 0 {
			children = append(children, child{index: i, batch: part})
		}
	}
	out := make([]rewritten, len(p.kids))
	w.task.Run(len(children), func(task *stages.Task, i int) {
		c := &children[i]
		sub := newWriter(task, w.epoch, w.shape, w.ahead.root, c.batch)
		defer sub.release()
		r := &out[c.index]
		r.run, r.changed = sub.rewrite(sub.ahead.page(p.kids[c.index], c.batch[0].Key), c.batch)
		c.replaced, c.superseded = sub.replaced, sub.superseded
	})
	for _, c := range children {
		w.replaced, w.superseded = w.replaced+c.replaced, w.superseded+c.superseded
	}
	return out
}

// rewriteChild is rewrite for child i, unless rewriteChildren has done that.
func (w *writer) rewriteChild(done []rewritten, i int, child *Page, batch []Change) (run, bool) {
	if done != nil {
		return done[i].run, done[i].changed
	}
	return w.rewrite(child, batch)
}

// RootWith is Root, with the hashing divided among subtasks of task.
func (t *Tree) RootWith(task *stages.Task) proof.Hash {
	if t.Hashed() {
		return t.root.hash
	}
	levels := [][]*Ref{{t.root}} // the root, and the unhashed inner pages of each level below it
	for range t.root.Level() - 1 {
		var below []*Ref
		for _, r := range levels[len(levels)-1] {
			p := r.Page()
			for m := p.fresh; m != 0; m &= m - 1 {
				if kid := p.kids[bits.TrailingZeros32(m)]; kid.unhashed() {
					below = append(below, kid)
				}
			}
		}
		levels = append(levels, below)
	}
	for i := len(levels) - 1; i > 0; i-- {
		groups := groupsOf(levels[i])
		task.Run(len(groups), func(_ *stages.Task, i int) { hashGroup(groups[i]) })
	}
	return t.Root()
}

// Hashed reports whether Root has nothing to hash.
func (t *Tree) Hashed() bool { return !t.root.unhashed() }

func (r *Ref) unhashed() bool {
	p := r.Resident()
	return p != nil && !p.hashed
}

// groupsOf divides unhashed inner pages into groups that are worth a task.
func groupsOf(refs []*Ref) (groups [][]*Ref) {
	from, children := 0, 0
	for i, r := range refs {
		children += bits.OnesCount32(r.Page().fresh)
		if children >= taskPages || i+1-from == groupPages || i+1 == len(refs) {
			groups, from, children = append(groups, refs[from:i+1]), i+1, 0
		}
	}
	return groups
}

// hashGroup hashes up to groupPages unhashed pages of one level, and all below them.
func hashGroup(refs []*Ref) {
	var pages [groupPages]*Page
	for i, r := range refs {
		pages[i] = r.Page()
	}
	h := hashers.Get().(*hasher)
	h.pages(pages[:len(refs)])
	hashers.Put(h)
	for i, r := range refs {
		r.hash = pages[i].Hash()
	}
}
