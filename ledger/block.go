package ledger

import (
	"fmt"
	"maps"
	"slices"

	"weir/internal/invariant"
	"weir/internal/stages"
	"weir/ledger/eventlog"
	"weir/ledger/layout"
	"weir/ledger/pages"
	"weir/ledger/tree"
)

// Block collects the changes of one block. It belongs to the ledger's writer.
type Block struct {
	ledger  *Ledger
	base    *Version
	touched map[Unit]*layout.Content // nil: dropped
	done    map[Unit][]byte          // changes of trees so far, to be kept
	top     *tree.Top                // set by Root
	set     []tree.TopChange         // by which top differs from the base's; set by Root
	saved   *checkpoint              // set by Checkpoint
	shape   tree.Shape               // set by SetShape
	task    *stages.Task
	pins    tree.Pins

	journal    *journal       // set by Journal, if something changed
	journaled  *journalKeeper // its new pages
	time       int64          // set by SetTime
	erases     bool           // set by Erase
	replaced   int64          // see Replaced
	superseded int64          // the size of the pages of base that the block has copied
	ended      bool
}

// get returns a unit as the block has it so far, nil when it does not exist.
func (b *Block) get(u Unit) *layout.Content {
	if c, ok := b.touched[u]; ok {
		return c
	}
	return b.base.find(u)
}

// change checks that the block may still change.
func (b *Block) change() {
	invariant.Check(!b.ended && b.top == nil && b.saved == nil, "a change after the block's end")
}

// SetShape selects the rules for the leaves that the block writes. It must precede Apply.
func (b *Block) SetShape(shape tree.Shape) {
	invariant.Check(len(b.done) == 0, "the shape of leaves changes within a block")
	b.shape = shape
}

// Create makes an empty tree or log, unless the unit exists.
func (b *Block) Create(u Unit) {
	b.change()
	if b.get(u) != nil {
		return
	}
	switch {
	case u.IsTree():
		b.touched[u] = &layout.Content{Unit: u, Tree: tree.New()}
	case u.IsLog():
		b.touched[u] = &layout.Content{Unit: u, Log: eventlog.New(b.ledger.logSource(u))}
	default:
		invariant.Fail("unit %x is neither a tree nor a log", u[:])
	}
}

// Apply writes one batch of net changes with strictly ascending keys to a tree. The tree is
// created if it does not exist and the batch is not empty.
//
// Errors: tree.ErrBatch; the block is unchanged.
func (b *Block) Apply(u Unit, batch []tree.Change) error { return b.ApplyAll(Write{u, batch}) }

// Write is a batch of net changes for one tree.
type Write struct {
	Unit    Unit
	Changes []tree.Change
}

// parallelChanges is the number of changes from which writing them is worth several processors.
const parallelChanges = 256

// ApplyAll is Apply for several different trees, which it writes in parallel.
func (b *Block) ApplyAll(writes ...Write) error {
	b.change()
	type update struct {
		Write
		old, next *tree.Tree
		done      []byte
		err       error
	}
	var all []update
	changes := 0
	for _, w := range writes {
		invariant.Check(w.Unit.IsTree(), "unit %x is not a tree", w.Unit[:])
		if changes += len(w.Changes); len(w.Changes) > 0 {
			all = append(all, update{Write: w, old: b.treeOf(w.Unit), done: b.done[w.Unit]})
		}
	}
	var task *stages.Task
	if changes >= parallelChanges {
		task = b.task
		slices.SortStableFunc(all, func(x, y update) int { return len(y.Changes) - len(x.Changes) })
	}
	task.Run(2*len(all), func(task *stages.Task, i int) {
		switch u := &all[i/2]; {
		case i%2 == 0:
			u.next, u.err = u.old.ApplyWith(task, b.shape, u.Changes)
		case u.done == nil:
			u.done = layout.AppendBatch(layout.AppendShape(nil, b.shape), u.Changes)
		default:
			u.done = layout.AppendBatch(u.done, u.Changes)
		}
	})
	for i := range all {
		if u := &all[i]; u.err != nil {
			return fmt.Errorf("unit %x: %w", u.Unit[:], u.err)
		}
	}
	for i := range all {
		u := &all[i]
		now := b.get(u.Unit)
		invariant.Check(now == nil || now.Tree == u.old, "unit %x is written twice", u.Unit[:])
		if u.next != u.old || now == nil {
			b.touched[u.Unit], b.done[u.Unit] = &layout.Content{Unit: u.Unit, Tree: u.next}, u.done
			b.replaced += u.next.Replaced() - u.old.Replaced()
			b.superseded += u.next.Superseded() - u.old.Superseded()
		}
	}
	return nil
}

// treeOf returns a tree as the block has it so far, or a new one.
func (b *Block) treeOf(u Unit) *tree.Tree {
	if c := b.get(u); c != nil {
		return c.Tree
	}
	return tree.New()
}

// Footprint returns tree.Tree.Footprint for a tree as the block has it so far.
func (b *Block) Footprint(u Unit, batch []tree.Change, prices tree.LeafPrices, limit int64) int64 {
	if c := b.get(u); c != nil {
		return c.Tree.Footprint(batch, prices, limit, &b.pins)
	}
	return 0
}

// Pins returns the pages that stay in memory until the block ends.
func (b *Block) Pins() *tree.Pins { return &b.pins }

// Replaced returns what the block has added to tree.Tree.Replaced, over all trees.
func (b *Block) Replaced() int64 { return b.replaced }

// Append adds a leaf, which covers rows offsets, and its payload to a log, which is created
// if it does not exist. It returns the leaf's index and its first offset. The block keeps leaf
// and payload.
//
// Errors: eventlog.ErrLimit; the block is unchanged.
func (b *Block) Append(u Unit, leaf []byte, rows uint32, payload []byte) (
	index, first uint64, err error,
) {
	b.change()
	invariant.Check(u.IsLog(), "unit %x is not a log", u[:])
	old := b.Log(u)
	if old == nil {
		old = eventlog.New(b.ledger.logSource(u))
	}
	next, err := old.Append(leaf, rows, payload)
	if err != nil {
		return 0, 0, fmt.Errorf("unit %x: %w", u[:], err)
	}
	b.touched[u] = &layout.Content{Unit: u, Log: next}
	return old.Size(), old.Next(), nil
}

// Forget makes a log forget the records of the leaves before an index; hashes stay. What is
// forgotten must be agreed, since it decides what later blocks can read.
//
// Errors: those of eventlog.Log.Forget.
func (b *Block) Forget(u Unit, before uint64) error {
	b.change()
	return b.edit(u, func(l *eventlog.Log) (*eventlog.Log, error) { return l.Forget(before) })
}

// Erase removes the payload of one leaf of a log.
//
// Errors: those of eventlog.Log.Erase.
func (b *Block) Erase(u Unit, index uint64) error { return b.EraseAll(u, []uint64{index}) }

// EraseAll is Erase for several leaves.
func (b *Block) EraseAll(u Unit, indexes []uint64) error {
	b.change()
	b.erases = true
	return b.edit(u, func(l *eventlog.Log) (*eventlog.Log, error) { return l.EraseAll(indexes) })
}

// edit changes what a log keeps, not what it commits to.
func (b *Block) edit(u Unit, f func(*eventlog.Log) (*eventlog.Log, error)) error {
	old := b.Log(u)
	if old == nil {
		return fmt.Errorf("%w: log %x", layout.ErrNoUnit, u[:])
	}
	next, err := f(old)
	if err == nil && next != old {
		b.touched[u] = &layout.Content{Unit: u, Log: next}
	}
	return err
}

// Drop removes a tree or a log, if it exists. Its name must not be used again. The id of its
// root page stays under the app hash until the next checkpoint.
func (b *Block) Drop(u Unit) {
	b.change()
	b.touched[u] = nil
	delete(b.done, u)
}

// Reader reads a tree as the block has it so far. A unit that does not exist reads as empty.
func (b *Block) Reader(u Unit) Reader {
	if c := b.get(u); c != nil && c.Tree != nil {
		return c.Tree
	}
	return empty{}
}

// Task returns the task of the ledger's writer, which began with the block.
func (b *Block) Task() *stages.Task { return b.task }

// Log returns a log as the block has it so far, nil when it does not exist.
func (b *Block) Log(u Unit) *eventlog.Log {
	if c := b.get(u); c != nil {
		return c.Log
	}
	return nil
}

// Checkpoint makes this block, which will have the given height, a checkpoint. It puts under the
// app hash, in place of those of the checkpoint before, the root page id of every tree, the root
// of every operator's state as of that checkpoint, and the root of the journal since. It comes
// after all changes and before Root, and waits until the checkpoint before is written and packed.
//
// Pages of operator state that are damaged, or could not be written, are a Fault.
func (b *Block) Checkpoint(height uint64) {
	b.change()
	l := b.ledger
	s := &checkpoint{height: height, set: map[Unit]Hash{}}
	s.failed = l.Wait()
	b.pageIDs(s)
	p, err := l.packs()
	if err != nil {
		invariant.Raise(err)
	}
	j := b.journalNow()
	s.states, s.orphans = maps.Clone(p.States), p.orphans
	if j.state.Entries() > 0 {
		s.states[layout.JournalUnit] = j.state
		s.fresh = b.journalPages()
	}
	for _, u := range slices.SortedFunc(maps.Keys(s.states), Unit.Compare) {
		s.set[u] = s.states[u].Root()
	}
	if height == j.batch { // trees take places behind those of states
		s.seq.Store(j.seq.Load())
	}
	b.saved = s
}

// pageIDs puts the root page id of every tree into what a checkpoint adds to the app hash.
func (b *Block) pageIDs(s *checkpoint) {
	contents := b.contents()
	b.task.Run(len(contents), func(task *stages.Task, i int) {
		if t := contents[i].Tree; t != nil {
			t.RootWith(task)
		}
	})
	var parts []*tree.Ref // most of the work may be in one tree
	for i := range contents {
		if t := contents[i].Tree; t != nil {
			parts = pages.AppendUnnamed(parts, t.Ref())
		}
	}
	b.task.Run(len(parts), func(_ *stages.Task, i int) { pages.SetIDs(parts[i]) })
	for i := range contents {
		if c := &contents[i]; c.Tree != nil {
			s.set[c.Unit.PageIDUnit()] = pages.SetIDs(c.Tree.Ref())
		}
	}
}

// contents merges the touched units into those of the base version.
func (b *Block) contents() []layout.Content {
	if len(b.touched) == 0 {
		return b.base.contents
	}
	out := make([]layout.Content, 0, len(b.base.contents)+len(b.touched))
	at := 0
	for _, u := range slices.SortedFunc(maps.Keys(b.touched), Unit.Compare) {
		for at < len(b.base.contents) && b.base.contents[at].Unit.Compare(u) < 0 {
			out = append(out, b.base.contents[at])
			at++
		}
		if at < len(b.base.contents) && b.base.contents[at].Unit == u {
			at++
		}
		if c := b.touched[u]; c != nil {
			out = append(out, *c)
		}
	}
	return append(out, b.base.contents[at:]...)
}

// HashTrees hashes the pages that the block has written so far, which Root then need not do. It may
// run beside Journal.
func (b *Block) HashTrees(task *stages.Task) {
	var trees []*tree.Tree
	for _, u := range slices.SortedFunc(maps.Keys(b.touched), Unit.Compare) {
		if c := b.touched[u]; c != nil && c.Tree != nil && !c.Tree.Hashed() {
			trees = append(trees, c.Tree)
		}
	}
	task.Run(len(trees), func(task *stages.Task, i int) { trees[i].RootWith(task) })
}

// Root returns the app hash after this block and ends its changes. Each changed page is hashed
// once.
func (b *Block) Root() Hash {
	invariant.Check(!b.ended, "the block has ended")
	if b.top != nil {
		return b.top.Root()
	}
	set := map[Unit]*Hash{}
	b.HashTrees(b.task)
	//weir:unordered fills a map
	for u, c := range b.touched {
		if set[u] = nil; c != nil {
			set[u] = new(c.Root())
		}
	}
	if b.saved != nil {
		b.saved.replace(b.base.top, set)
	}
	changes := make([]tree.TopChange, 0, len(set))
	for _, u := range slices.SortedFunc(maps.Keys(set), Unit.Compare) {
		changes = append(changes, tree.TopChange{Unit: u, Root: set[u]})
	}
	top, err := b.base.top.Apply(changes)
	invariant.Check(err == nil, "top tree: %v", err)
	b.top, b.set = top, changes
	return top.Root()
}

// changes describes the block for those who will ask for its height.
func (b *Block) changes(height uint64) *layout.Changes {
	c := &layout.Changes{Height: height, Header: layout.AppendHeader(b.top.Root(), b.time, b.set)}
	for _, u := range slices.SortedFunc(maps.Keys(b.touched), Unit.Compare) {
		switch t := b.touched[u]; {
		case t == nil:
		case t.Tree != nil && b.done[u] == nil: // made, and empty
			c.Units = append(c.Units, layout.UnitChanges{Unit: u, Body: []byte{}})
		case t.Tree != nil:
			c.Units = append(c.Units, layout.UnitChanges{Unit: u, Body: b.done[u]})
		default:
			c.Units = append(c.Units, layout.UnitChanges{Unit: u, Body: layout.AppendLogState(t.Log)})
		}
	}
	return c
}

// SetTime keeps the block's time with its version and in its checkpoint. It is not under the app
// hash, which does not change because time passes.
func (b *Block) SetTime(micros int64) { b.time = micros }

// Commit publishes the block as the version of a height, which must be above the last. If the
// block is a checkpoint its writing begins; without Options.Go, Commit returns only when it is
// durable.
//
// Errors: those of the store, for this checkpoint or the one before. Nothing is published then,
// and the ledger must be opened again.
func (b *Block) Commit(height uint64) (*Version, error) {
	b.Root()
	b.pins.Release()
	invariant.Check(height > b.base.height, "height %d after %d", height, b.base.height)
	v := &Version{height: height, time: b.time, top: b.top, contents: b.contents()}
	if b.saved != nil {
		v.contents = sealed(v.contents)
	}
	l := b.ledger
	recent := *l.recent.Load()
	if l.opts.Window > 0 {
		recent = append(slices.Clip(recent), b.changes(height))
	}
	l.keep(b.journal, b.journaled)
	if b.saved != nil {
		invariant.Check(b.saved.height == height, "a checkpoint of another height")
		if err := l.start(v, b.saved, recent); err != nil {
			return nil, fmt.Errorf("checkpoint of height %d: %w", height, err)
		}
	}
	if b.erases {
		l.erased.Store(height)
	}
	l.recent.Store(&recent)
	b.ended = true
	b.ledger.publish(v, b.superseded)
	b.ledger.writing = false
	return v, nil
}

// sealed returns the contents for the blocks behind a checkpoint of them.
func sealed(list []layout.Content) []layout.Content {
	list = slices.Clone(list)
	for i := range list {
		if t := list[i].Tree; t != nil {
			list[i].Tree = t.Seal()
		}
	}
	return list
}

// Discard ends the block without a trace.
func (b *Block) Discard() {
	if !b.ended {
		b.ended, b.ledger.writing = true, false
		b.pins.Release()
	}
}
