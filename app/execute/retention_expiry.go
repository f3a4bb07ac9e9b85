package execute

import (
	"maps"
	"math"
	"slices"

	"weir/app/units"
	"weir/stream/catalog"
)

// RetentionSegments is the maximum number of log segments that one block expires. The rest wait for
// the next block.
const RetentionSegments = 64

// Retain expires the log segments that have left their stream's retention. It runs before the
// block's first transaction, and changes nothing if no segment is due. It is deterministic, because
// it depends only on block time and stored sizes.
func (k *logRetention) Retain() {
	left, unread := RetentionSegments, k.State.Unread()
	for _, id := range slices.Sorted(maps.Keys(k.State.Segments)) {
		if left == 0 {
			return
		}
		if n := min(k.due(id, unread), left); n > 0 {
			k.expire(id, n)
			left -= n
		}
	}
}

// due returns how many leading segments of a stream's log can expire. A segment can if its last row
// is older than the retention period, or if retention_bytes remain without it, unless a backfill
// has yet to read it.
func (k *logRetention) due(id uint32, backfills map[uint32]uint64) int {
	def, s := k.State.Catalog.ByID(id), k.State.Segments[id]
	r := def.Retention
	if r == (catalog.Retention{}) {
		return 0
	}
	unread, ok := backfills[id]
	if !ok {
		unread = math.MaxUint64
	}
	if at, ok := s.Pending(); ok {
		unread = min(unread, at)
	}
	return s.Due(r, k.Now, unread, k.Ledger.Log(units.Log(id)).Next())
}
