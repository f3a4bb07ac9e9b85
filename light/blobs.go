package light

import (
	"context"
	"errors"

	"weir/app/sysunits"
	"weir/app/units"
	"weir/client/lightclient"
	"weir/node/pgwire"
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
	return sysunits.LoadBlobs(cat, unit, known.Blob, func(
		u *sysunits.Upload,
	) (sysunits.Scanner, error) {
		lo, hi := u.ChunkRange()
		w := &rangeFetch{
			id:    rangeID{unit: units.System(units.KindBlobs), lo: string(lo), hi: string(hi)},
			about: "models and modules",
		}
		err := l.fetch(ctx, at, []*rangeFetch{w})
		if e, ok := errors.AsType[*pgwire.Error](err); ok && e.SQLState == "42501" {
			return nil, nil //nolint:nilnil // a model that the light node's role may not use
		}
		return w.got.rows, err
	})
}
