package ranges

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"net/http"
	"slices"

	"weir/app/units"
	"weir/client/api"
	"weir/client/ranges"
	"weir/ledger/proof"
	"weir/stream/catalog"
)

// mayRead checks the caller's privileges on every relation whose rows or watermarks are requested.
// The catalog and the roles are readable by any client that can connect.
func (s *Server) mayRead(r *http.Request, q *ranges.Request, cat *catalog.Catalog) error {
	var wanted []uint32
	for i := range q.Trees {
		u := q.Trees[i].Unit
		switch u.Kind() {
		case units.KindCatalog, units.KindAuth, units.KindMeta, units.KindRetention,
			units.KindLog, units.KindBlobs:
		case units.KindLinks:
			if u != units.System(units.KindLinks) {
				return badRequest("the positions of links cannot be requested")
			}
		case units.KindLanes:
			if err := s.MayReadLanes(r); err != nil {
				return err
			}
		case units.KindBlinded:
			if err := s.mayReadBlinded(r, q, &q.Trees[i]); err != nil {
				return err
			}
		case units.KindProducers:
			id, ok := streamOf(&q.Trees[i])
			if !ok {
				return badRequest("watermarks must be requested for one stream at a time")
			}
			wanted = append(wanted, id)
		case units.KindRows, units.KindIndex, units.KindConstraint:
			def := relationOf(cat, u)
			if def == nil {
				def = s.formerTable(cat, u, q.Height)
			}
			if def == nil { // dropped since that height
				return &api.Error{
					Status: http.StatusNotFound, SQLState: "42P01",
					Message: "these rows are gone: the relation was dropped or recreated",
				}
			}
			if err := s.App.Snapshot().KeyErasedAfter(def, q.Height); err != nil {
				return &api.Error{Status: http.StatusNotFound, SQLState: "55000", Message: err.Error()}
			}
			wanted = append(wanted, def.ID)
		default:
			return badRequest(fmt.Sprintf("units of kind %d cannot be requested", u.Kind()))
		}
	}
	for i := range q.Logs {
		wanted = append(wanted, q.Logs[i].Stream)
	}
	for _, id := range wanted {
		if err := s.MayRead(r, q.Height, id); err != nil {
			return err
		}
	}
	return nil
}

// formerTable returns the table whose rows a unit held at a height, before TRUNCATE or a load moved
// it to new storage. It returns nil if that table no longer exists.
func (s *Server) formerTable(cat *catalog.Catalog, u proof.Unit, height int64) *catalog.Relation {
	then, err := s.App.SnapshotAt(height)
	if err != nil {
		return nil
	}
	if def := relationOf(then.Catalog, u); def != nil && def.Kind == catalog.Table {
		return cat.ByID(def.ID)
	}
	return nil
}

// streamOf returns the stream whose producers a range covers. ok is false if it covers more than
// one stream.
func streamOf(t *ranges.Tree) (id uint32, ok bool) {
	prefix := len(units.RelationPrefix(0))
	if len(t.Lo) < prefix {
		return 0, false
	}
	id = binary.BigEndian.Uint32(t.Lo[prefix-4:])
	return id, bytes.HasPrefix(t.Lo, units.RelationPrefix(id)) &&
		bytes.Compare(t.Hi, units.RelationPrefix(id+1)) <= 0
}

// relationOf returns the relation whose rows or index a unit holds, or nil.
func relationOf(cat *catalog.Catalog, u proof.Unit) *catalog.Relation {
	all := cat.All()
	i := slices.IndexFunc(all, func(def *catalog.Relation) bool {
		if u.Kind() != units.KindIndex {
			return def.Stored() && def.StorageID() == u.ID()
		}
		return slices.ContainsFunc(cat.Indexes(def.ID), func(x *catalog.Index) bool {
			return units.Index(x.ID) == u
		})
	})
	if i < 0 {
		return nil
	}
	return all[i]
}

// asksForDropped reports whether a request refers to a stream that no longer exists. The privileges
// on such a stream are those of each height read, so one check does not cover further heights.
func asksForDropped(q *ranges.Request, cat *catalog.Catalog) bool {
	return slices.ContainsFunc(q.Logs, func(l ranges.Log) bool { return cat.ByID(l.Stream) == nil }) ||
		slices.ContainsFunc(q.Trees, func(t ranges.Tree) bool {
			id, _ := streamOf(&t)
			return t.Unit.Kind() == units.KindProducers && cat.ByID(id) == nil
		})
}
