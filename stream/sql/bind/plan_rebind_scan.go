package bind

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/plan"
)

// rebindScan converts a scan that was bound against an earlier definition of r to a scan of the
// same columns in the current definition.
func rebindScan(s *plan.Scan, r *catalog.Relation, through []plan.PlainView) *plan.Scan {
	space := r.RowSpace()
	known := make([]int, 0, len(space)) // current indexes of the columns that existed then
	for i, c := range space {
		if c.Since <= s.Version {
			known = append(known, i)
		}
	}
	now := ScanOf(r)
	out := &plan.Scan{
		Relation: r.ID, Name: r.Name, Version: r.Version, AppendOnly: now.AppendOnly,
		Stored: r.Stored(), Through: through,
	}
	for i, c := range s.Columns {
		at := known[c]
		out.Columns = append(out.Columns, at)
		out.Fields = append(out.Fields, now.Fields[at])
		if slices.Contains(now.Frozen, at) {
			out.Frozen = append(out.Frozen, i)
		}
	}
	for _, k := range now.Key {
		at := slices.Index(out.Columns, k)
		if at < 0 {
			out.Key = nil
			break
		}
		out.Key = append(out.Key, at)
	}
	return out
}
