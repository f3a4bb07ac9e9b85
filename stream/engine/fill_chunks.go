package engine

import (
	"bytes"
	"cmp"

	"weir/stream/catalog"
)

// A backfill cannot know how many rows a join makes of its input, and a chunk that exceeds its work
// suspends the view. Two rules keep chunks small enough. The inputs share each chunk equally, so
// the few rows of a small input arrive before the many that they match. And the size of chunks
// starts low, and follows their work.
const (
	// FirstChunk is the number of rows in the first chunk of a backfill, and the least that it falls
	// back to.
	FirstChunk = 512
	// maxDoublings bounds cursor.doublings. The caller's limit on rows applies too.
	maxDoublings = 4
	// The size doubles after a chunk that has used at most 1/growBelow of the work that was available,
	// and halves after one that has used more than 1/shrinkAbove.
	growBelow, shrinkAbove = 8, 2
)

// chunk divides the rows of one chunk among the sources of a view. A source is a relation with
// those that belong to it. Its inputs are read one after another, since the late rows of a stream
// are compared with the on-time ones.
type chunk struct {
	doublings  int
	left, used int
	waiting    map[uint32]int // by source that may still read, its inputs that are to have a turn
}

func sourceOf(input *catalog.Relation) uint32 { return cmp.Or(input.Of, input.ID) }

func (e *Engine) newChunk(v *view, maxRows int) *chunk {
	k := &chunk{waiting: map[uint32]int{}}
	for _, in := range v.prog.Inputs {
		c := v.fill.get(in)
		if k.doublings = max(k.doublings, c.doublings); !c.done {
			k.waiting[sourceOf(e.input(v, in).def)]++
		}
	}
	k.left = min(maxRows, FirstChunk<<k.doublings)
	return k
}

// share returns the number of rows that the next input of a source may read.
func (k *chunk) share(source uint32) int {
	if k.waiting[source] == 0 {
		return 0
	}
	return (k.left + len(k.waiting) - 1) / len(k.waiting)
}

// record accounts for the turn of an input. Unless it has finished or stood still, it has used the
// whole share of its source, because it may have scanned rows that the view does not receive.
func (k *chunk) record(source uint32, from, to cursor, rows int) {
	if from.done {
		return
	}
	if !to.done && (to.offset != from.offset || !bytes.Equal(to.key, from.key)) {
		rows, k.waiting[source] = k.share(source), 0
	}
	if k.waiting[source]--; k.waiting[source] <= 0 {
		delete(k.waiting, source)
	}
	k.left, k.used = max(0, k.left-rows), k.used+rows
}

// next returns the doublings of the chunk after this one, which has taken work of the available
// units. Zero means that those are unlimited.
func (k *chunk) next(work, available int64) int {
	switch {
	case available == 0 || work <= available/growBelow:
		return min(k.doublings+1, maxDoublings)
	case work > available/shrinkAbove:
		return max(k.doublings-1, 0)
	}
	return k.doublings
}
