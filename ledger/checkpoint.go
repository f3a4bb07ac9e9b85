package ledger

import (
	"bytes"
	"cmp"
	"errors"
	"maps"
	"slices"
	"sync/atomic"

	"weir/ledger/layout"
	"weir/ledger/pages"
	"weir/ledger/proof"
	"weir/ledger/store"
	"weir/ledger/tree"
)

// batchSize is the size from which a batch of deletions is written, in bytes.
const batchSize = 4 << 20

// checkpointsMin is how many checkpoints are kept, whatever the window.
const checkpointsMin = 2

// Points at which Options.CrashPoint is called while a checkpoint is written, in this order.
const (
	PointBegin  = "checkpoint/begin"  // nothing is written
	PointData   = "checkpoint/data"   // all pages and leaves are ready to be written
	PointSynced = "checkpoint/synced" // they are synced
	PointRecord = "checkpoint/record" // the record is synced: this checkpoint is the newest
	PointPruned = "checkpoint/pruned" // what left the window is deleted
	PointPacked = "checkpoint/packed" // the states of operators are ready for the next one
)

// checkpoint is what Block.Checkpoint prepared.
type checkpoint struct {
	height  uint64
	set     map[Unit]Hash         // page ids and operator state under the app hash
	states  map[Unit]*pages.State // of operators as of the checkpoint before, and the journal
	seq     atomic.Uint32         // of the next page of a tree
	fresh   []layout.StatePage    // pages of the journal
	orphans []pages.Loc           // pages of states that only the last checkpoint has
	failed  error                 // the writing of the checkpoint before
}

// replace adds to set what turns the units of the last checkpoint into those of this one.
func (s *checkpoint) replace(top *tree.Top, set map[Unit]*Hash) {
	for _, u := range top.Units() {
		if k := u.Unit.Kind(); k >= proof.KindStateMin && k <= proof.KindPageMax {
			set[u.Unit] = nil
		}
	}
	for _, u := range slices.SortedFunc(maps.Keys(s.set), Unit.Compare) {
		root := s.set[u]
		set[u] = &root
	}
}

// start writes a checkpoint, beside the blocks that follow if it may. There is no other one
// under way: Block.Checkpoint has waited for it.
func (l *Ledger) start(v *Version, s *checkpoint, recent []*layout.Changes) error {
	leaves := l.journal.entries()
	l.journal = newJournal(v.height)
	if s.failed != nil {
		return s.failed
	}
	if l.opts.Go == nil {
		err := l.write(v, s, recent)
		if err == nil {
			err = l.packNow(leaves)
		}
		return err
	}
	//weir:goroutine one job, whose result decides nothing but whether this node goes on
	done := make(chan error, 1)
	l.job = done
	l.opts.Go(func() {
		err := l.write(v, s, recent)
		if err == nil {
			err = l.packNow(leaves)
		}
		//weir:goroutine the job's only result, into a channel that has room for it
		done <- err
	})
	return nil
}

// ckptWriter writes one checkpoint.
type ckptWriter struct {
	l       *Ledger
	height  uint64
	bulk    store.Bulk
	last    [256][]byte // the last key of each class in bulk
	batch   store.Batch // what comes too late for that: a few records that are written again
	seq     *atomic.Uint32
	shared  map[tree.Loc]bool  // pages that the version before has too
	orphans layout.OrphanLists // what the one before has and this one does not use
	fresh   []*tree.Ref        // written pages
}

// write makes a version durable. The order is: data, synced, then one synced batch with the
// record and the list of what only older checkpoints use, then the removal of what has left
// the window. So a crash at any point leaves the newest record's data whole, and that of all
// records before it.
func (l *Ledger) write(v *Version, s *checkpoint, recent []*layout.Changes) (err error) {
	defer layout.RecoverFault(&err)
	l.opts.CrashPoint(PointBegin)
	w := &ckptWriter{
		l: l, height: v.height, bulk: l.kv.Bulk(), seq: &s.seq, shared: map[tree.Loc]bool{},
		orphans: layout.OrphanLists{},
	}
	if err := w.data(v, s, recent); err != nil {
		return errors.Join(err, w.bulk.Abort())
	}
	l.opts.CrashPoint(PointData)
	if err := w.bulk.Commit(); err != nil {
		return err
	}
	if err := l.kv.Write(&w.batch, false); err != nil {
		return err
	}
	l.opts.CrashPoint(PointSynced)
	if err := w.record(newRecord(v, s.states)); err != nil {
		return err
	}
	l.cache.AdmitAll(w.fresh)
	l.durable.Store(&durable{version: v.trimmed(), states: s.states})
	l.opts.CrashPoint(PointRecord)
	if err := l.prune(); err != nil {
		return err
	}
	l.opts.CrashPoint(PointPruned)
	return nil
}

// data writes all that the record will refer to.
func (w *ckptWriter) data(v *Version, s *checkpoint, recent []*layout.Changes) error {
	old := w.l.durable.Load().version
	slices.SortFunc(s.fresh, func(a, b layout.StatePage) int {
		return cmp.Compare(a.Loc.Seq, b.Loc.Seq)
	})
	for _, p := range s.fresh {
		if err := w.set(layout.PageKey(p.Loc), p.Body); err != nil {
			return err
		}
	}
	for i := range v.contents {
		c := &v.contents[i]
		var err error
		if c.Tree != nil {
			err = w.tree(c, old)
		} else {
			err = w.log(c)
		}
		if err != nil {
			return err
		}
	}
	for _, c := range recent {
		if c.Height > old.height {
			if err := w.changes(c); err != nil {
				return err
			}
		}
	}
	w.droppedUnits(old, v)
	for _, loc := range s.orphans {
		w.orphans.Page(layout.JournalUnit, loc)
	}
	return nil
}

// set writes an entry. Keys of a class come in ascending order, but for records of logs that
// are written again.
func (w *ckptWriter) set(key, value []byte) error {
	last := &w.last[key[0]]
	if *last != nil && bytes.Compare(*last, key) >= 0 {
		w.batch.Set(bytes.Clone(key), bytes.Clone(value))
		return nil
	}
	*last = append((*last)[:0], key...)
	return w.bulk.Set(key, value)
}

// tree writes the pages of a tree that are not stored, and finds those of the old version that
// the new one no longer has. Neither looks below a page that both share.
func (w *ckptWriter) tree(c *layout.Content, old *Version) (err error) {
	put := func(r *tree.Ref, stored []byte) tree.Loc {
		loc := tree.Loc{Batch: w.height, Seq: w.seq.Add(1) - 1}
		w.fresh = append(w.fresh, r)
		if e := w.set(layout.PageKey(loc), stored); err == nil {
			err = e
		}
		return loc
	}
	clear(w.shared)
	pages.Save(c.Tree.Ref(), put, w.l.cache, func(at tree.Loc) { w.shared[at] = true })
	if err != nil {
		return err
	}
	if before := old.find(c.Unit); before != nil {
		w.orphanPages(c.Unit, before.Tree.Ref())
	}
	return nil
}

// orphanPages notes the pages of a stored tree that are not shared.
func (w *ckptWriter) orphanPages(u Unit, r *tree.Ref) {
	if w.shared[r.Loc()] {
		return
	}
	w.orphans.Page(u, r.Loc())
	if under := r.Loc().Under(); r.Loc().Patched() && !w.shared[under] {
		w.orphans.Page(u, under)
	}
	if r.Level() == 0 {
		return
	}
	p := r.Page()
	for i := range p.Len() {
		w.orphanPages(u, p.Child(i))
	}
}

// log writes what a log has only in memory.
func (w *ckptWriter) log(c *layout.Content) error {
	return c.Log.Save(layout.LogKeeper{Set: w.set, Unit: c.Unit})
}

// changes writes what a block did.
func (w *ckptWriter) changes(c *layout.Changes) error {
	if err := w.set(layout.HeightKey(layout.ClassChanges, c.Height), c.Header); err != nil {
		return err
	}
	for _, u := range c.Units {
		if err := w.set(layout.ChangesKey(c.Height, u.Unit), u.Body); err != nil {
			return err
		}
	}
	return nil
}

// droppedUnits finds the data of units that the new version does not have.
func (w *ckptWriter) droppedUnits(old, v *Version) {
	clear(w.shared)
	for i := range old.contents {
		c := &old.contents[i]
		if v.find(c.Unit) != nil {
			continue
		}
		if c.Tree != nil {
			w.orphanPages(c.Unit, c.Tree.Ref())
			continue
		}
		w.orphans.Of(c.Unit).Log(c.Unit)
	}
}

// record writes the record and the lists of orphans, synced.
func (w *ckptWriter) record(r *layout.Record) error {
	var b store.Batch
	w.orphans.Set(&b, r.Height)
	b.Set(layout.CheckpointKey(r.Height), r.Encode())
	return w.l.kv.Write(&b, true)
}

// trimmed returns the version without the records of logs in memory.
func (v *Version) trimmed() *Version {
	out := *v
	out.contents = slices.Clone(v.contents)
	for i := range out.contents {
		if log := out.contents[i].Log; log != nil {
			out.contents[i].Log = log.Trim()
		}
	}
	return &out
}

// newRecord describes a version.
func newRecord(v *Version, states map[Unit]*pages.State) *layout.Record {
	r := &layout.Record{Height: v.height, Time: v.time, AppHash: v.AppHash()}
	for _, e := range v.top.Units() {
		u := layout.UnitRecord{Unit: e.Unit, Root: e.Root}
		switch {
		case e.Unit.IsTree():
			ref := v.find(e.Unit).Tree.Ref()
			u.Level, u.Loc = uint8(ref.Level()), ref.Loc()
		case e.Unit.IsLog():
			log := v.find(e.Unit).Log
			u.Size, u.Next, u.Kept = log.Size(), log.Next(), log.Kept()
		case e.Unit.IsState():
			u.State = states[e.Unit].RootRef()
		}
		r.Units = append(r.Units, u)
	}
	return r
}
