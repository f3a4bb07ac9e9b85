package ddl

import "weir/stream/catalog"

// legacyResumes reports whether RESUME restarts a view in versions 1 and 2, which see only its
// state before the transaction.
func (d *Runner) legacyResumes(v *catalog.Relation) bool {
	st := d.s.X.Status[d.s.X.Upcoming(v.ID)]
	return st != nil && st.State == catalog.Suspended && !d.resumed[v.ID]
}
