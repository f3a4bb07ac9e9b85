package abcisim

import (
	"weir/app"
	"weir/app/leaf"
	"weir/app/replicated"
	"weir/app/units"
)

// arrivals implements oracle.Arrivals for one view. It remembers its answers, because retention
// removes their sources.
type arrivals struct {
	snap  *app.Snapshot
	known map[[4]int64]int64
}

// arrivalsOf returns the arrivals for a view in a snapshot.
func (s *sim) arrivalsOf(snap *app.Snapshot, view uint32) arrivals {
	if s.arrivals == nil {
		s.arrivals = map[uint32]map[[4]int64]int64{}
	}
	if s.arrivals[view] == nil {
		s.arrivals[view] = map[[4]int64]int64{}
	}
	return arrivals{snap, s.arrivals[view]}
}

// Tx implements oracle.Arrivals.
func (a arrivals) Tx(late uint32, offset int64) uint32 {
	key := [4]int64{int64(late), -1, offset}
	if _, ok := a.known[key]; ok {
		return uint32(a.known[key])
	}
	log := a.snap.Log(units.Log(a.snap.Catalog.ByID(late).Of))
	if at, ok, err := log.Find(uint64(offset)); ok && err == nil {
		raw, _ := log.Leaf(at)
		if lf, err := leaf.Decode(raw); err == nil { // otherwise the batch has been erased
			a.known[key] = int64(lf.Tx)
		}
	}
	return uint32(a.known[key])
}

// Watermark implements oracle.Arrivals.
func (a arrivals) Watermark(late uint32, k int, height int64, tx uint32) int64 {
	key := [4]int64{int64(late), int64(k), height, int64(tx)}
	if _, ok := a.known[key]; !ok {
		a.known[key] = replicated.PastWatermark(a.snap.Reader(units.KindProducers), late, k, height, tx)
	}
	return a.known[key]
}
