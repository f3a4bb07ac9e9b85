package evidence

import (
	"maps"
	"slices"

	"weir/app"
	"weir/client/verify"
)

// proveRetention proves the erasures of each stream of which the file has batches from before an
// erasure. Other files need no such proof.
func proveRetention(e *verify.Evidence, snap *app.Snapshot) error {
	streams, err := e.FirstOffsets()
	maps.DeleteFunc(streams, func(id uint32, first uint64) bool {
		st, _ := snap.Status(id)
		return len(st.CompleteFrom) == 0 || first >= st.CompleteFrom[0]
	})
	if len(streams) == 0 {
		return err
	}
	unit, v := verify.RetentionUnit(), snap.Version
	e.Retention = &verify.Retention{}
	for _, id := range slices.Sorted(maps.Keys(streams)) {
		s := verify.StreamRetention{ID: id}
		lo, hi := verify.SegmentRange(id)
		v.Reader(unit).Scan(lo, hi, func(key, _ []byte) bool {
			hi = append(slices.Clone(key), 0)
			return false
		})
		if s.Oldest, err = v.ProveRange(unit, lo, hi); err != nil {
			return err
		}
		lo, hi = verify.ErasureRange(id)
		if s.Erasures, err = v.ProveRange(unit, lo, hi); err != nil {
			return err
		}
		e.Retention.Streams = append(e.Retention.Streams, s)
	}
	e.Retention.Units, err = v.ProveUnits(unit)
	return err
}
