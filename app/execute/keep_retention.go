package execute

import (
	"maps"
	"slices"

	"weir/app/units"
	"weir/stream/catalog"
)

// RetentionSegments is how many segments one block forgets at most; more wait for the next.
const RetentionSegments = 64

// Retain forgets the segments of streams that their retention does not ask to keep. It is a timer:
// it comes before the block's first transaction, and a block in which nothing is due changes
// nothing. What is due is agreed: block time, and the bytes that there are.
func (k *keeper) Retain() {
	left := RetentionSegments
	for _, id := range slices.Sorted(maps.Keys(k.State.Segments)) {
		if left == 0 {
			return
		}
		if n := min(k.due(id), left); n > 0 {
			k.cut(id, n)
			left -= n
		}
	}
}

// due is how many of the first segments of a stream's log may go: those whose last row is older
// than retention, and those without which retention_bytes are still kept; none that a backfill has
// still to read.
func (k *keeper) due(id uint32) int {
	def, s := k.State.Catalog.ByID(id), k.State.Segments[id]
	r := def.Retention
	if r == (catalog.Retention{}) {
		return 0
	}
	unread := k.State.Unread(def)
	if at, ok := s.Pending(); ok {
		unread = min(unread, at)
	}
	return s.Due(r, k.Now, unread, k.Ledger.Log(units.Log(id)).Next())
}
