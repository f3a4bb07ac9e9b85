package light

import (
	"context"

	"weir/app/entries"
	"weir/app/units"
	"weir/client/lightclient"
	"weir/stream/catalog"
)

// loadBlobs adds the models and modules that the catalog unit lists to cat. It downloads only those
// that the previous metadata lacks.
func (l *Light) loadBlobs(
	ctx context.Context, at *lightclient.Head, cat *catalog.Catalog, unit sortedEntries,
) error {
	known := cat
	if last := l.last.Load(); last != nil {
		known = last.catalog
	}
	return entries.LoadBlobs(cat, unit, known.Blob, func(u *entries.Upload) (entries.Scanner, error) {
		lo, hi := u.ChunkRange()
		w := &rangeFetch{
			id:    rangeID{unit: units.System(units.KindBlobs), lo: string(lo), hi: string(hi)},
			about: "models and modules",
		}
		err := l.fetch(ctx, at, []*rangeFetch{w})
		return w.got.rows, err
	})
}
