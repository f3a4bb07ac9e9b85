package bind

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/plan"
)

// rebindScan converts a scan that was bound against an earlier definition of r to a scan of the
// same columns in the current definition.
func rebindScan(s *plan.Scan, r *catalog.Relation, through []plan.PlainView) *plan.Scan {
	known := r.ColumnsAt(s.Version)
	now := ScanOf(r)
	out := &plan.Scan{
		Relation: r.ID, Name: r.Name, Version: r.Version, AppendOnly: now.AppendOnly,
		Stored: r.Stored(), Through: through,
	}
	for i, c := range s.Columns {
		at := max(known[c], 0) // a plan does not use a column that a view has lost; see usedScans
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

// CurrentScan is like rebindScan, but keeps the properties of the scan, except for a key that its
// view no longer has.
func CurrentScan(s *plan.Scan, r *catalog.Relation) *plan.Scan {
	out, now := *s, rebindScan(s, r, nil)
	if out.Version, out.Columns = r.Version, now.Columns; r.WasReshaped() {
		out.Key = now.Key
	}
	return &out
}
