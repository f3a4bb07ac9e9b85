package tree

import (
	"bytes"
	"fmt"
	"slices"
	"sync"

	"weir/internal/invariant"
	"weir/internal/stages"
	"weir/ledger/proof"
)

// Change is one net write: a nil Value deletes Key.
type Change = struct{ Key, Value []byte }

// Apply is ApplyAs with the shape ByCount.
func (t *Tree) Apply(batch []Change) (*Tree, error) { return t.ApplyAs(ByCount, batch) }

// ApplyAs returns the tree after a batch of changes with strictly ascending keys. The batch's
// bytes are copied. Writing the value that a key has, or deleting an absent key, changes
// nothing; a batch of only such changes returns t itself. Hashing waits for Root.
//
// Errors: ErrBatch.
func (t *Tree) ApplyAs(shape Shape, batch []Change) (*Tree, error) {
	return t.ApplyWith(nil, shape, batch)
}

// ApplyWith is ApplyAs, with a large batch divided among subtasks of task.
func (t *Tree) ApplyWith(task *stages.Task, shape Shape, batch []Change) (*Tree, error) {
	if err := checkBatch(batch); err != nil || len(batch) == 0 {
		return t, err
	}
	next := t.apply(task, shape, batch)
	if invariant.Expensive && next != t {
		next.checkShape()
	}
	return next, nil
}

// apply is ApplyAs for a valid batch.
func (t *Tree) apply(task *stages.Task, shape Shape, batch []Change) *Tree {
	w := newWriter(task, t.epoch, shape, t.root, batch)
	defer w.release()
	base := t.root.Page()
	r, changed := w.rewrite(base, batch)
	if !changed {
		return t
	}
	pages := w.cut(r, base)
	for len(pages) > 1 {
		pages = w.cut(run{level: pages[0].Level() + 1, kids: pages}, nil)
	}
	root := pages[0]
	for root.level > 0 {
		p := root.Page()
		if len(p.kids) > 1 {
			break
		}
		root = p.kids[0]
	}
	return &Tree{root, t.epoch, t.replaced + w.replaced, t.superseded + w.superseded}
}

func checkBatch(batch []Change) error {
	for i := range batch {
		switch c := &batch[i]; {
		case !isUserKey(c.Key):
			return fmt.Errorf("%w: key %d is empty or starts with 00 or FF", ErrBatch, i)
		case len(c.Key) > KeyMax:
			return fmt.Errorf("%w: key %d has %d bytes, limit %d", ErrBatch, i, len(c.Key), KeyMax)
		case c.Value != nil && len(c.Value) == 0:
			return fmt.Errorf("%w: value %d is empty", ErrBatch, i)
		case len(c.Value) > ValueMax:
			return fmt.Errorf("%w: value %d has %d bytes, limit %d",
				ErrBatch, i, len(c.Value), ValueMax)
		case i > 0 && bytes.Compare(batch[i-1].Key, c.Key) >= 0:
			return fmt.Errorf("%w: keys are not in ascending order at %d", ErrBatch, i)
		}
	}
	return nil
}

// isUserKey reports whether a key may be stored beside the sentinels.
func isUserKey(k []byte) bool {
	return len(k) > 0 && k[0] != proof.SentinelLow && k[0] != proof.SentinelHigh
}

// run is the new content of a page before it is cut: any number of entries, perhaps none.
type run struct {
	level int
	rows  []row  // level 0
	kids  []*Ref // other levels
}

func (r run) len() int {
	if r.level == 0 {
		return len(r.rows)
	}
	return len(r.kids)
}

// writer holds what one Apply reuses from page to page.
type writer struct {
	rows  []row
	edits []edit
	epoch uint32
	shape Shape
	ahead prefetcher
	task  *stages.Task

	replaced   int64 // see Tree.Replaced
	superseded int64 // see Tree.Superseded
}

// writers recycles the rows, which for an append take as much memory as the new entries.
var writers = sync.Pool{New: func() any { return new(writer) }}

// newWriter returns a writer for a batch of the tree under root. It must be released.
func newWriter(task *stages.Task, epoch uint32, shape Shape, root *Ref, batch []Change) *writer {
	w := writers.Get().(*writer)
	w.task, w.epoch, w.shape = task, epoch, shape
	w.ahead = prefetcher{root: root, n: len(batch), key: func(i int) []byte { return batch[i].Key }}
	return w
}

// dropRows empties the rows, so that they keep no page or batch in memory.
func (w *writer) dropRows() {
	clear(w.rows)
	w.rows = w.rows[:0]
}

func (w *writer) release() {
	w.dropRows()
	*w = writer{rows: w.rows}
	writers.Put(w)
}

// rewrite applies a batch below a page and returns the page's new content. Unchanged children
// stay the same pages.
func (w *writer) rewrite(p *Page, batch []Change) (r run, changed bool) {
	if p.level == 0 {
		if r, changed = w.merge(p, batch); changed {
			w.replace(p)
		}
		return r, changed
	}
	out, children := make([]*Ref, 0, len(p.kids)+1), w.rewriteChildren(p, batch)
	var small run // an under-full run that waits for its right neighbour
	for i, kid := range p.kids {
		var part []Change
		part, batch = p.route(i, batch)
		waits := small.len() > 0
		if !waits {
			if len(part) == 0 {
				out = append(out, kid)
				continue
			}
			w.dropRows()
		}
		var r run
		var base *Page
		touched := false
		switch {
		case w.shape.isolates(kid) && (len(part) == 0 || !bytes.Equal(part[0].Key, kid.first)):
			if waits {
				out, small, waits = w.mergeLast(out, small), run{}, false
			}
			out = append(out, kid)
			if r, touched = w.merge(new(Page), part); !touched {
				continue
			}
		case len(part) > 0:
			base = w.ahead.page(kid, part[0].Key)
			if p.level == 1 && !waits {
				if next, edited, fits := w.patch(base, part); fits {
					if edited {
						kid, changed = newRef(next), true
						w.replace(base)
					}
					out = append(out, kid)
					continue
				}
			}
			if r, touched = w.rewriteChild(children, i, base, part); !touched && !waits {
				out = append(out, kid)
				continue
			}
		}
		if changed = true; !touched {
			base = kid.Page()
			r = w.content(base)
		}
		if waits {
			r, small = w.join(small, r), run{}
		}
		if w.shape.underfullRun(r) {
			small = r
		} else {
			out = append(out, w.cut(r, base)...)
		}
	}
	if small.len() > 0 {
		out = w.mergeLast(out, small)
	}
	if changed {
		w.replace(p)
	}
	return run{level: p.level, kids: out}, changed
}

// mergeLast joins an under-full run with its left neighbour, if it has one that is not oversized.
func (w *writer) mergeLast(out []*Ref, small run) []*Ref {
	if len(out) == 0 || w.shape.isolates(out[len(out)-1]) {
		return append(out, w.cut(small, nil)...)
	}
	last := out[len(out)-1].Page()
	return append(out[:len(out)-1], w.cut(w.join(w.content(last), small), last)...)
}

// route splits off the changes that belong below child i.
func (p *Page) route(i int, batch []Change) (part, rest []Change) {
	if i+1 == len(p.kids) || len(batch) == 0 {
		return batch, nil
	}
	// Most children get a change or two: the steps double until one goes too far.
	next := p.Key(i + 1)
	lo, hi := 0, 0
	for step := 1; hi < len(batch) && bytes.Compare(batch[hi].Key, next) < 0; step *= 2 {
		lo, hi = hi+1, hi+step
	}
	for hi = min(hi, len(batch)); lo < hi; {
		if mid := (lo + hi) / 2; bytes.Compare(batch[mid].Key, next) < 0 {
			lo = mid + 1
		} else {
			hi = mid
		}
	}
	return batch[:lo], batch[lo:]
}

// merge merges a batch into the rows of a leaf.
func (w *writer) merge(p *Page, batch []Change) (r run, changed bool) {
	start, n, at := len(w.rows), p.Len(), 0
	w.rows = slices.Grow(w.rows, n+len(batch))
	for i := range batch {
		c := &batch[i]
		next, old := p.seek(at, c.Key)
		if next > at {
			w.keep(p, at, next)
			at = next
		}
		if i == 0 && (at == n || bytes.Compare(batch[len(batch)-1].Key, p.Key(at)) < 0) {
			changed = w.insert(batch)
			break
		}
		switch {
		case old == nil && c.Value == nil:
			continue
		case old != nil && c.Value != nil && bytes.Equal(old, c.Value):
			w.keep(p, at, at+1)
		case c.Value != nil:
			w.add(c.Key, c.Value, nil)
			changed = true
		default:
			changed = true
		}
		if old != nil {
			at++
		}
	}
	w.keep(p, at, n)
	return run{rows: w.rows[start:len(w.rows):len(w.rows)]}, changed
}

// insert appends the rows of changes whose keys the leaf does not have, and reports if there are
// any.
func (w *writer) insert(batch []Change) bool {
	start := len(w.rows)
	rows := w.rows[:start+len(batch)] // dropRows has cleared them
	n := start
	for i := range batch {
		if c := &batch[i]; c.Value != nil {
			rows[n].key, rows[n].value = c.Key, c.Value
			n++
		}
	}
	w.rows = rows[:n]
	return n > start
}

// keep appends the rows from..to of a leaf, with their hashes where they are known.
func (w *writer) keep(p *Page, from, to int) {
	for i := from; i < to; i++ {
		key, value := p.Entry(i)
		var hash *proof.Hash
		if p.fresh>>i&1 == 0 {
			hash = &p.hashes[i]
		}
		w.add(key, value, hash)
	}
}

// add appends a row field by field, because copying a fresh struct literal stalls the processor.
func (w *writer) add(key, value []byte, hash *proof.Hash) {
	w.rows = append(w.rows, row{})
	r := &w.rows[len(w.rows)-1]
	r.key, r.value, r.hash = key, value, hash
}

// content returns a page as a run.
func (w *writer) content(p *Page) run {
	if p.level > 0 {
		return run{level: p.level, kids: p.kids}
	}
	start := len(w.rows)
	w.keep(p, 0, p.Len())
	return run{rows: w.rows[start:len(w.rows):len(w.rows)]}
}

// join puts two neighbouring runs of one level together. Where they meet, an only child that
// is under-full is joined with its new neighbour, down to the leaves.
func (w *writer) join(a, b run) run {
	if a.len() == 0 || b.len() == 0 {
		if a.len() == 0 {
			return b
		}
		return a
	}
	if a.level == 0 {
		rows := make([]row, 0, len(a.rows)+len(b.rows))
		return run{rows: append(append(rows, a.rows...), b.rows...)}
	}
	kids := make([]*Ref, 0, len(a.kids)+len(b.kids)+1)
	last, first := a.kids[len(a.kids)-1], b.kids[0]
	if w.shape.isolates(last) || w.shape.isolates(first) ||
		!w.shape.underfullPage(last.Page()) && !w.shape.underfullPage(first.Page()) {
		return run{level: a.level, kids: append(append(kids, a.kids...), b.kids...)}
	}
	left, right := last.Page(), first.Page()
	seam := w.cut(w.join(w.content(left), w.content(right)), left)
	kids = append(append(kids, a.kids[:len(a.kids)-1]...), seam...)
	return run{level: a.level, kids: append(kids, b.kids[1:]...)}
}

// cut makes the pages of a run that is not empty: one if it fits, else even parts of at most
// cutFill entries. Hashes are reused from base, the page that the run replaces.
func (w *writer) cut(r run, base *Page) []*Ref {
	n := r.len()
	parts := 1
	if n > Fanout {
		parts = (n + cutFill - 1) / cutFill
	}
	pages := make([]*Ref, 0, parts)
	for q := range parts {
		from, to := n*q/parts, n*(q+1)/parts
		if r.level == 0 {
			pages = w.appendLeaves(pages, r.rows[from:to], base)
		} else {
			pages = append(pages, newRef(newInner(r.kids[from:to], base)))
		}
		base = nil
	}
	return pages
}

// appendLeaves appends the leaf of at most Fanout rows, or those of its halves if it is too large.
func (w *writer) appendLeaves(pages []*Ref, rows []row, base *Page) []*Ref {
	size := sizeOf(rows)
	if half := len(rows) / 2; w.shape.overfull(len(rows), size) {
		return w.appendLeaves(w.appendLeaves(pages, rows[:half], base), rows[half:], nil)
	}
	return append(pages, newRef(newLeaf(rows, size, base, w.epoch)))
}
