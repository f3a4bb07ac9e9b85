package node

import (
	"time"

	"weir/app"
	"weir/client/api"
	"weir/node/httpquery"
	"weir/node/pgcatalog"
	"weir/stream/catalog"
	"weir/stream/value"
)

// watermarkFunc returns the watermarks of a view's columns after the last block, or nil if it has
// none.
type watermarkFunc func(view uint32) []int64

// listRelations lists all relations that queries can read, ordered by name. Definitions are
// included unless brief is set, and figures as far as readsAll allows.
func listRelations(
	s *app.Snapshot, c *rowCounter, marks watermarkFunc, readsAll func([]uint32) bool, brief bool,
) (*api.Relations, error) {
	left := c.begin()
	defer c.end()
	out := &api.Relations{
		Height: s.Height(), BlockTime: time.UnixMicro(s.TimeMicros).UTC(),
		Relations: []api.RelationInfo{},
	}
	waits := pgcatalog.Waits{Catalog: s.Catalog, Streams: s, ReadsAll: readsAll}
	for _, def := range httpquery.All(s.Catalog) {
		one := describeRelation(s, def, brief)
		if err := c.count(&one, s, def, left); err != nil {
			return nil, err
		}
		if def.Kind == catalog.View && len(def.Frozen) > 0 {
			one.Watermarks = visibleWatermarks(def, marks(def.ID))
		}
		if one.State == pgcatalog.StateName(catalog.Live) {
			one.WaitingFor = waits.For(def)
		}
		if !pgcatalog.SeesRows(def, readsAll) {
			one.Private, one.Rows, one.Approximate, one.Watermarks = true, nil, false, nil
			one.Next, one.Late, one.Rejected, one.Errors = 0, 0, 0, 0
		} else if one.Late > 0 && !readsAll(def.Inputs) {
			one.Late = 0 // as in weir_views
		}
		out.Relations = append(out.Relations, one)
	}
	c.sweep()
	return out, nil
}

// describeRelation returns the list entry of a relation, without its row counts.
func describeRelation(s *app.Snapshot, def *catalog.Relation, brief bool) api.RelationInfo {
	one := httpquery.Listed(s.Catalog, s.Status, def, brief)
	if one.State != "" {
		one.Late = s.LeftOut(def.ID)
	}
	if def.Kind == catalog.Stream {
		at := s.Watermarks(def.ID)
		for i, w := range def.Watermarks {
			m := apiWatermark(def, w.Column, at[i])
			m.Waits = float64(w.DelayMicros) / 1e6
			one.Watermarks = append(one.Watermarks, m)
		}
	}
	return one
}

// count fills in the row counts of an entry, if they are complete.
func (c *rowCounter) count(
	one *api.RelationInfo, s *app.Snapshot, def *catalog.Relation, left *countBudget,
) error {
	if def.Stored() {
		if n, all := c.countTree(s.Version, def, left); all {
			one.Rows = &n
		}
		return nil
	}
	of := def.ID
	if def.Of != 0 {
		of = def.Of
	}
	l := s.Version.Log(app.LogUnit(of))
	if l == nil {
		one.Rows = new(uint64)
		return nil
	}
	one.Next = l.Next()
	j, all, err := c.countLog(l, app.LogUnit(of), left)
	if err != nil || !all {
		return err
	}
	rows := l.Next() - l.Kept().Offset - j.rejected
	switch def.Shown() {
	case catalog.Late:
		rows = j.late
	case catalog.Rejected:
		rows = j.rejected
	case catalog.OnTime:
		rows -= j.late
	}
	one.Rows = &rows
	if def.Kind == catalog.Stream {
		one.Late, one.Rejected = j.late, j.rejected
		c.subtractRemoved(one, s, def, l.Kept().Offset, left)
	}
	return nil
}

// subtractRemoved subtracts the retracted and erased rows of a stream, which its log still counts.
// kept is the offset of its oldest row.
func (c *rowCounter) subtractRemoved(
	one *api.RelationInfo, s *app.Snapshot, def *catalog.Relation, kept uint64, left *countBudget,
) {
	var retracted, erased uint64
	if def.Corrected() {
		var all bool
		if retracted, all = c.countTree(s.Version, s.Catalog.CorrectionsOf(def), left); !all {
			one.Rows = nil
			return
		}
	}
	for _, e := range s.Erasures() {
		if e.Stream == def.ID && e.Last >= kept {
			erased += e.Last - max(e.First, kept) + 1
		}
	}
	*one.Rows -= min(*one.Rows, retracted+erased)
	one.Approximate = retracted > 0 && erased+kept > 0 || erased > 0 && one.Rejected > 0
}

// visibleWatermarks returns the watermarks of a view's visible columns.
func visibleWatermarks(def *catalog.Relation, at []int64) (out []api.Watermark) {
	for _, i := range def.Frozen {
		if i < len(at) && i < len(def.Columns) && !def.Columns[i].Hidden {
			out = append(out, apiWatermark(def, i, at[i]))
		}
	}
	return out
}

func apiWatermark(def *catalog.Relation, column int, at int64) api.Watermark {
	m := api.Watermark{Column: def.Columns[column].Name}
	if at > value.MinTimestamp {
		if def.Columns[column].Type.Kind == value.Date {
			at *= value.MicrosPerDay
		}
		t := time.UnixMicro(at).UTC()
		m.Upto = &t
	}
	return m
}
