package ledger

import (
	"bytes"
	"errors"

	"weir/ledger/layout"
	"weir/ledger/store"
)

// prune removes the checkpoints that have left the window, and what only they used. Its cost
// is that of what is removed: the list that each checkpoint left of what it no longer uses.
// What a crash interrupts is done the next time.
func (l *Ledger) prune() error {
	heights, gone, err := l.dropRecords()
	if err != nil || len(heights) == 0 {
		return err
	}
	oldest := heights[0]
	if err := l.deleteShorter(heights); err != nil {
		return err
	}
	if gone {
		if err := l.forgetRecords(oldest); err != nil {
			return err
		}
	}
	if err := l.deleteOrphans(oldest); err != nil {
		return err
	}
	if all, err := l.sinceFirst(heights); err != nil || all {
		return err
	}
	l.horizon.Store(oldest)
	var b store.Batch
	b.DeleteRange(layout.HeightKey(layout.ClassChanges, 0),
		layout.HeightKey(layout.ClassChanges, oldest+1))
	if gone {
		b.DeleteRange(layout.HeightKey(layout.ClassTombstone, 0),
			layout.HeightKey(layout.ClassTombstone, oldest+1))
	}
	if err := l.kv.Write(&b, false); err != nil || !gone {
		return err
	}
	return l.kv.Flush()
}

// Pruned reports whether some of the state at a height may have been deleted. A Version does not
// hold back pruning, so a failed read of such a height is no sign of corruption.
func (l *Ledger) Pruned(height uint64) bool {
	return height < max(l.horizon.Load(), (*l.floors.Load())[layout.JournalUnit].At)
}

// sinceFirst reports whether the window reaches below the oldest checkpoint, and the changes of
// every block since the first are there to answer for those heights.
func (l *Ledger) sinceFirst(heights []uint64) (bool, error) {
	newest := heights[len(heights)-1]
	if newest-min(newest, l.opts.Window) >= heights[0] {
		return false, nil
	}
	_, ok, err := l.kv.Get(layout.HeightKey(layout.ClassChanges, 1))
	return ok, err
}

// dropRecords removes the records of checkpoints that have left the window, and notes of which
// units less is kept. It returns the checkpoints that are left, and whether any went.
func (l *Ledger) dropRecords() (left []uint64, gone bool, err error) {
	l.pins.mu.Lock()
	defer l.pins.mu.Unlock()
	heights, err := layout.Checkpoints(l.kv)
	if err != nil || len(heights) == 0 {
		return nil, false, err
	}
	keep := l.keepFrom(heights, l.opts.Window)
	var b store.Batch
	for _, h := range heights[:keep] {
		b.Delete(layout.CheckpointKey(h))
	}
	next := l.raise(heights, heights[keep], &b)
	if b.Len() == 0 {
		return heights, false, nil
	}
	if keep > 0 {
		l.horizon.Store(heights[keep])
	}
	if err := l.kv.Write(&b, true); err != nil {
		return nil, false, err
	}
	l.floors.Store(&next)
	return heights[keep:], keep > 0, nil
}

// forgetRecords deletes the records of logs that the oldest kept checkpoint has forgotten.
func (l *Ledger) forgetRecords(oldest uint64) error {
	r, err := l.record(oldest)
	if err != nil {
		return err
	}
	var b store.Batch
	for i := range r.Units {
		u := &r.Units[i]
		if u.Kept.From == 0 {
			continue
		}
		for _, class := range []byte{layout.ClassLeaf, layout.ClassPayload} {
			b.DeleteRange(layout.IndexKey(class, u.Unit, 0), layout.IndexKey(class, u.Unit, u.Kept.From))
		}
	}
	if b.Len() == 0 {
		return nil
	}
	return l.kv.Write(&b, false)
}

// keepFrom returns the first of the checkpoints, ascending, that a window needs.
func (l *Ledger) keepFrom(heights []uint64, window uint64) int {
	newest := heights[len(heights)-1]
	low := newest - min(newest, window)
	if p := l.commits.Load(); p != nil { // readers of recent versions may need evicted pages
		low = min(low, (*p)[0].height)
	}
	low = l.pins.lowest(low)
	keep := 0
	for i := range heights {
		if heights[i] <= low && i <= len(heights)-checkpointsMin {
			keep = i
		}
	}
	return keep
}

// deleteOrphans deletes what checkpoints up to the oldest kept one have listed: it is used by
// none that is left.
func (l *Ledger) deleteOrphans(oldest uint64) error {
	var keys, lists [][]byte
	lo, hi := layout.HeightKey(layout.ClassOrphans, 0), layout.HeightKey(layout.ClassOrphans, oldest+1)
	err := l.kv.Scan(lo, hi, func(key, list []byte) error {
		keys, lists = append(keys, bytes.Clone(key)), append(lists, bytes.Clone(list))
		return nil
	})
	if err != nil {
		return err
	}
	for i, key := range keys {
		if err := l.deleteListed(key, lists[i]); err != nil {
			return err
		}
	}
	return nil
}

// deleteListed deletes what a list names, and then the list.
func (l *Ledger) deleteListed(at, list []byte) error {
	d, err := layout.DecodeDeletions(list)
	if err != nil {
		return err
	}
	var b store.Batch
	for _, r := range d.Ranges {
		b.DeleteRange(r[0], r[1])
	}
	for _, key := range d.Keys {
		b.Delete(key)
		if b.Size() < l.batchSize {
			continue
		}
		if err := l.kv.Write(&b, false); err != nil {
			return err
		}
		b.Reset()
	}
	b.Delete(at)
	return l.kv.Write(&b, false)
}

// Clear removes all that a ledger has in a store, in one synced batch.
//
// Errors: those of the store.
func Clear(kv store.KV) error {
	var b store.Batch
	b.DeleteRange([]byte{0}, []byte{0xFF})
	return kv.Write(&b, true)
}

var errFound = errors.New("found")

// cutAbove removes everything that checkpoints above a height wrote, whole or in part, but
// records of logs: those are written again by the blocks that are executed again.
func cutAbove(kv store.KV, height uint64) error {
	var b store.Batch
	found := false
	for _, class := range []byte{
		layout.ClassCheckpoint, layout.ClassOrphans, layout.ClassChanges, layout.ClassPage,
	} {
		lo, hi := layout.HeightKey(class, height+1), []byte{class + 1}
		b.DeleteRange(lo, hi)
		err := kv.Scan(lo, hi, func(_, _ []byte) error {
			found = true
			return errFound
		})
		if err != nil && !errors.Is(err, errFound) {
			return err
		}
	}
	if !found {
		return nil
	}
	return kv.Write(&b, true)
}
