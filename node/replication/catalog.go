package replication

import (
	"weir/node/pgcatalog"
	"weir/stream/catalog"
)

// Shown returns the publications and slots as pg_catalog lists them at the given height.
func (s *Store) Shown(cat *catalog.Catalog, height int64) *pgcatalog.Replication {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := &pgcatalog.Replication{Position: End(height).String()}
	for _, p := range s.all.Publications {
		out.Publications = append(out.Publications, pgcatalog.Publication{
			Name: p.Name, Owner: p.Owner, All: p.All, Relations: p.Of(cat), NoTruncate: p.NoTruncate,
		})
	}
	for _, one := range s.all.Slots {
		shown := pgcatalog.Slot{Name: one.Name, Kept: one.Kept.String(), Temporary: one.Temporary}
		if one.busy {
			shown.PID = one.user
		}
		out.Slots = append(out.Slots, shown)
	}
	return out
}
