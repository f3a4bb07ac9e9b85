package ledger

import (
	"bytes"
	"fmt"
	"slices"
	"sync"

	"weir/ledger/layout"
	"weir/ledger/tree"
)

// Walk is a cursor over the history of one tree, which advances block by block. The cost of a step
// depends on how much the block changed, not on its age, whereas calling At for each height would
// start from a checkpoint every time.
//
//   - Recent versions are in memory and share pages, so a step diffs two adjacent trees.
//   - For older heights, a step looks up the old values in the tree and then applies the block's
//     stored changes.
//
// A Walk can be shared between goroutines, and its contents never change. It does not prevent
// pruning: once its height leaves the retained window, a step returns ErrOutside, and reading a
// deleted page panics with a Fault.
type Walk struct {
	l      *Ledger
	unit   Unit
	height uint64
	tree   *tree.Tree // empty if the unit does not exist
	hashed bool       // the tree's hashes are computed, so it can be diffed

	mu      sync.Mutex
	changes *blockChanges // the next block's changes; loaded on demand, unless trees are diffed
	next    *Walk
}

// blockChanges holds one block's changes to a tree.
type blockChanges struct {
	batches [][]tree.Change
	net     []tree.Change // all batches merged
	dropped bool
}

// Walk returns a cursor positioned on the tree of unit u as it was after the block at height. A
// unit that does not exist reads as empty.
//
// Errors: ErrOutside, ErrCorrupt, errors of the store.
func (l *Ledger) Walk(u Unit, height uint64) (*Walk, error) {
	v := l.inMemory(height)
	if v == nil {
		if height > l.Height() {
			return nil, ErrOutside
		}
		var err error
		if v, err = l.before(height); err != nil {
			return nil, err
		}
		if !l.floors.Load().Has(u, v.height) {
			return nil, ErrOutside
		}
	}
	w := &Walk{l: l, unit: u, height: v.height, tree: treeOf(v, u), hashed: true}
	for w.height < height {
		var err error
		if w, err = w.Next(); err != nil {
			return nil, err
		}
	}
	return w, nil
}

// treeOf returns the tree of a unit in a version, or an empty tree if the unit does not exist.
func treeOf(v *Version, u Unit) *tree.Tree {
	if t := v.Tree(u); t != nil {
		return t
	}
	t := tree.New()
	t.Root()
	return t
}

// Height returns the cursor's height.
func (w *Walk) Height() uint64 { return w.height }

// Scan visits the entries with keys from lo upwards, until visit returns false.
func (w *Walk) Scan(lo []byte, visit func(key, value []byte) bool) { w.tree.Scan(lo, nil, visit) }

// Changes visits the next block's changes to keys from lo upwards, until visit returns false. old
// is nil for an insertion and now is nil for a deletion.
//
// Errors: ErrOutside if the next block does not exist or is not retained; ErrCorrupt; errors of the
// store.
func (w *Walk) Changes(lo []byte, visit func(key, old, now []byte) bool) error {
	if v := w.l.inMemory(w.height + 1); v != nil && w.hashed {
		tree.DiffFrom(w.tree, treeOf(v, w.unit), lo, visit)
		return nil
	}
	d, err := w.load()
	switch {
	case err != nil:
		return err
	case d.dropped:
		w.tree.Scan(lo, nil, func(key, old []byte) bool { return visit(key, old, nil) })
	default:
		w.probe(d.from(lo), visit)
	}
	return nil
}

// probeKeys is the number of old values looked up at a time. It bounds the wasted work if the
// visitor stops early.
const probeKeys = 256

// probe visits changes together with the tree's current values for their keys, skipping those that
// change nothing.
func (w *Walk) probe(net []tree.Change, visit func(key, old, now []byte) bool) {
	var keys, olds [probeKeys][]byte
	for len(net) > 0 {
		n := min(len(net), probeKeys)
		for i, c := range net[:n] {
			keys[i] = c.Key
		}
		w.tree.ProbeSorted(keys[:n], func(i int, old []byte) { olds[i] = old })
		for i, c := range net[:n] {
			same := (olds[i] == nil) == (c.Value == nil) && bytes.Equal(olds[i], c.Value)
			if !same && !visit(c.Key, olds[i], c.Value) {
				return
			}
		}
		net = net[n:]
	}
}

// Next returns the cursor at the next height. The block's changes are applied only once, however
// many callers share w.
//
// Errors: as for Changes.
func (w *Walk) Next() (*Walk, error) {
	if v := w.l.inMemory(w.height + 1); v != nil {
		return &Walk{l: w.l, unit: w.unit, height: v.height, tree: treeOf(v, w.unit), hashed: true}, nil
	}
	d, err := w.load()
	if err != nil {
		return nil, err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.next == nil {
		w.next, err = w.apply(d)
	}
	return w.next, err
}

// apply returns the cursor that results from applying the next block's changes.
func (w *Walk) apply(d *blockChanges) (next *Walk, err error) {
	next = &Walk{l: w.l, unit: w.unit, height: w.height + 1, tree: w.tree, hashed: w.hashed}
	if d.dropped {
		next.tree, next.hashed = tree.New(), false
	}
	if next.tree, err = layout.ApplyBatches(next.tree, d.batches); err != nil {
		return nil, err
	}
	next.hashed = next.hashed && len(d.batches) == 0
	if err := next.adoptCheckpoint(); err != nil {
		return nil, err // not cached, so the next caller fails too
	}
	return next, nil
}

// adoptCheckpoint replaces the tree with the equal stored tree if the cursor is at a checkpoint,
// because only stored pages can be evicted from memory. Comparing the two roots also verifies all
// changes applied since the previous checkpoint.
func (w *Walk) adoptCheckpoint() error {
	if w.hashed {
		return nil
	}
	_, ok, err := w.l.kv.Get(layout.CheckpointKey(w.height))
	if err != nil || !ok {
		return err
	}
	r, err := w.l.record(w.height)
	if err != nil {
		return err
	}
	v, err := w.l.version(r)
	if err != nil {
		return err
	}
	t := treeOf(v, w.unit)
	if !w.l.floors.Load().Has(w.unit, w.height) {
		return ErrOutside
	}
	if t.Root() != w.tree.Root() {
		return fmt.Errorf("%w: the changes up to height %d do not reproduce the root of unit %x",
			layout.ErrCorrupt, w.height, w.unit[:])
	}
	w.tree, w.hashed = t, true
	return nil
}

func (w *Walk) load() (*blockChanges, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.changes == nil {
		d, err := w.l.readChanges(w.unit, w.height+1)
		if err != nil {
			return nil, err
		}
		w.changes = d
	}
	return w.changes, nil
}

// readChanges reads a block's changes to a tree.
func (l *Ledger) readChanges(u Unit, height uint64) (*blockChanges, error) {
	// load before reading the store: changes leave recent only once stored
	p := past{l: l, recent: *l.recent.Load()}
	header, ok, err := p.header(height)
	if err != nil {
		return nil, err
	}
	if !ok {
		return nil, ErrOutside
	}
	_, _, set, err := layout.DecodeHeader(header)
	if err != nil {
		return nil, err
	}
	i, ok := slices.BinarySearchFunc(set, u, func(c tree.TopChange, u Unit) int {
		return c.Unit.Compare(u)
	})
	if !ok {
		return &blockChanges{}, nil
	}
	if set[i].Root == nil {
		return &blockChanges{dropped: true}, nil
	}
	body, err := p.body(height, u)
	if err != nil {
		return nil, err
	}
	if body == nil { // pruned since the header was read, or the unit has a shorter history
		return nil, ErrOutside
	}
	d := &blockChanges{}
	d.batches, err = layout.DecodeBatches(body)
	d.net = mergeBatches(d.batches)
	return d, err
}

// mergeBatches merges sorted batches into one, keeping the last write to each key.
func mergeBatches(batches [][]tree.Change) []tree.Change {
	if len(batches) < 2 || len(batches) == 2 && len(batches[0]) == 0 { // see layout.AppendShape
		return slices.Concat(batches...)
	}
	all := slices.Concat(batches...)
	slices.SortStableFunc(all, func(a, b tree.Change) int { return bytes.Compare(a.Key, b.Key) })
	net := all[:0]
	for i, c := range all {
		if i+1 == len(all) || !bytes.Equal(c.Key, all[i+1].Key) {
			net = append(net, c)
		}
	}
	return net
}

// from returns the changes to keys from lo upwards.
func (d *blockChanges) from(lo []byte) []tree.Change {
	i, _ := slices.BinarySearchFunc(d.net, lo, func(c tree.Change, lo []byte) int {
		return bytes.Compare(c.Key, lo)
	})
	return d.net[i:]
}

// Wrote visits the writes of the block at height to the keys lo <= key < hi of a tree. A nil
// value is a deletion. It may also visit writes that left the value unchanged.
//
// Errors: as for Walk.Changes.
func (l *Ledger) Wrote(u Unit, height uint64, lo, hi []byte, visit func(key, value []byte)) error {
	before, v := l.inMemory(height-1), l.inMemory(height)
	if before != nil && v != nil {
		tree.DiffFrom(treeOf(before, u), treeOf(v, u), lo, func(key, _, now []byte) bool {
			if bytes.Compare(key, hi) >= 0 {
				return false
			}
			visit(key, now)
			return true
		})
		return nil
	}
	d, err := l.readChanges(u, height)
	if err != nil {
		return err
	}
	for _, c := range d.from(lo) {
		if bytes.Compare(c.Key, hi) >= 0 {
			break
		}
		visit(c.Key, c.Value)
	}
	return nil
}

// Differences visits the differences between tree a of version old and tree b of version now, for
// keys from lo upwards, until visit returns false.
func Differences(old *Version, a Unit, now *Version, b Unit, lo []byte,
	visit func(key, old, now []byte) bool,
) {
	tree.DiffFrom(treeOf(old, a), treeOf(now, b), lo, visit)
}

// Near reports whether the version at height is in memory, so that a Walk can start there
// without reading the store.
func (l *Ledger) Near(height uint64) bool { return l.inMemory(height) != nil }

// inMemory returns the version at height if it is one of the recent versions, and nil otherwise.
func (l *Ledger) inMemory(height uint64) *Version {
	versions := *l.versions.Load()
	for i := len(versions) - 1; i >= 0 && versions[i].height >= height; i-- {
		if versions[i].height == height {
			return versions[i]
		}
	}
	return nil
}
