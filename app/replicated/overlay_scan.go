package replicated

import (
	"github.com/google/btree"

	"weir/stream/state"
)

// A scan merges the base with the written keys. Deleted keys yield no row and are therefore not
// charged, so skipping them repeatedly would let a short transaction take minutes. Scans therefore
// record long runs of deleted keys as gaps, like range tombstones, and jump over them from then on.

// gapKeys is the number of consecutive deleted keys that forms a gap.
const gapKeys = 16

// degree is the degree of an overlay's B-trees.
const degree = 32

// orderedSet is a *btree.BTreeG. With that type in a field of Overlay, every package that can reach
// an Overlay would compile the B-tree again.
type orderedSet[T any] interface {
	ReplaceOrInsert(T) (T, bool)
	Delete(T) (T, bool)
	Max() (T, bool)
	AscendGreaterOrEqual(T, btree.ItemIteratorG[T])
	DescendLessOrEqual(T, btree.ItemIteratorG[T])
}

// gap is a range of keys, lo <= key < hi, without a live entry.
type gap struct{ lo, hi string }

// Scan visits the entries with lo <= key < hi in key order, including all writes so far. A nil hi
// means no upper bound. visit must not write.
func (o *Overlay) Scan(lo, hi []byte, visit func(key, value []byte) bool) {
	if o.pages.count(lo, nil); o.metered() {
		o.charge(ScanWork, 0)
		unmetered := visit
		visit = func(key, value []byte) bool {
			o.charge(0, int64(len(key)+len(value)+ScanEntryBytes))
			return unmetered(key, value)
		}
	}
	if o.dequeue(); len(o.cur) == 0 {
		o.base.Scan(lo, hi, visit)
		return
	}
	o.indexKeys()
	for {
		run := o.merge(lo, hi, visit)
		if run == nil {
			return
		}
		if lo = []byte(o.addGap(*run).hi); hi != nil && string(lo) >= string(hi) {
			return
		}
	}
}

// merge scans until it meets gapKeys consecutive deleted keys, and returns their range. It returns
// nil at the end of the scan.
func (o *Overlay) merge(lo, hi []byte, visit func(key, value []byte) bool) (run *gap) {
	written := keyCursor{keys: o.keys, from: string(lo), hi: hi}
	first, deleted, stopped := string(lo), 0, false // a leading run joins the previous gap
	emit := func(k string) bool {
		if v := o.cur[k]; v != nil {
			first, deleted = "", -1
			return visit([]byte(k), v)
		}
		if deleted < 0 {
			first, deleted = k, 0
		}
		if deleted++; deleted == gapKeys {
			run = &gap{first, k + "\x00"}
		}
		return run == nil
	}
	o.base.Scan(lo, hi, func(key, value []byte) bool {
		for k, ok := written.peek(); ok && k <= string(key); k, ok = written.peek() {
			written.next()
			if stopped = !emit(k); stopped || k == string(key) {
				return !stopped
			}
		}
		deleted, stopped = -1, !visit(key, value)
		return !stopped
	})
	for k, ok := written.peek(); ok && !stopped; k, ok = written.peek() {
		written.next()
		stopped = !emit(k)
	}
	return run
}

// indexKeys updates the ordered index of written keys. It is built lazily, because most overlays
// are never scanned.
func (o *Overlay) indexKeys() {
	if o.keys == nil {
		o.keys = btree.NewOrderedG[string](degree)
	}
	for _, w := range o.journal[o.indexed:] {
		if !w.present {
			o.keys.ReplaceOrInsert(w.key)
		}
	}
	o.indexed = len(o.journal)
}

// addGap records a gap, merges it with adjacent or overlapping ones, and returns the result.
func (o *Overlay) addGap(g gap) gap {
	if o.gaps == nil {
		o.gaps = btree.NewG(degree, func(a, b gap) bool { return a.lo < b.lo })
	}
	for {
		other, ok := o.gapBefore(g.hi)
		if !ok || other.hi < g.lo {
			o.gaps.ReplaceOrInsert(g)
			return g
		}
		o.gaps.Delete(other)
		g = gap{min(g.lo, other.lo), max(g.hi, other.hi)}
	}
}

// gapBefore returns the last gap that begins at or before a key.
func (o *Overlay) gapBefore(key string) (g gap, ok bool) {
	o.gaps.DescendLessOrEqual(gap{lo: key}, func(found gap) bool {
		g, ok = found, true
		return false
	})
	return g, ok
}

// splitGap removes key from the gap that contains it, if any, because the key may now be live.
func (o *Overlay) splitGap(key string) {
	if o.gaps == nil {
		return
	}
	g, ok := o.gapBefore(key)
	if !ok || key >= g.hi {
		return
	}
	o.gaps.Delete(g)
	for _, part := range []gap{{g.lo, key}, {key + "\x00", g.hi}} {
		if part.lo < part.hi {
			o.gaps.ReplaceOrInsert(part)
		}
	}
}

// keyCursor iterates over ordered keys in growing chunks, so that a short scan reads few of them.
type keyCursor struct {
	keys  orderedSet[string]
	from  string // start of the next chunk
	hi    []byte
	chunk []string
	at    int
	done  bool
}

const maxChunk = 256

func (c *keyCursor) peek() (key string, ok bool) {
	if c.at == len(c.chunk) && !c.done {
		size := min(2*len(c.chunk)+2, maxChunk)
		c.chunk, c.at = c.chunk[:0], 0
		c.keys.AscendGreaterOrEqual(c.from, func(k string) bool {
			if c.hi != nil && k >= string(c.hi) {
				return false
			}
			c.chunk = append(c.chunk, k)
			return len(c.chunk) < size
		})
		if c.done = len(c.chunk) < size; !c.done {
			c.from = c.chunk[size-1] + "\x00"
		}
	}
	if c.at == len(c.chunk) {
		return "", false
	}
	return c.chunk[c.at], true
}

func (c *keyCursor) next() { c.at++ }

// written returns the writes with lo <= key < hi in key order, including deletions.
func (o *Overlay) written(lo, hi []byte) (writes []state.Change) {
	o.dequeue()
	o.indexKeys()
	o.keys.AscendGreaterOrEqual(string(lo), func(k string) bool {
		if hi != nil && k >= string(hi) {
			return false
		}
		writes = append(writes, state.Change{Key: []byte(k), Value: o.cur[k]})
		return true
	})
	return writes
}
