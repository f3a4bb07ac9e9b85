package ddl

import (
	"strconv"

	"weir/app/tx"
	"weir/stream/catalog"
)

// legacyResumes reports whether RESUME restarts a view in versions 1 and 2, which see only its
// state before the transaction. Sessions reject a RESUME that would be ignored.
func (d *Runner) legacyResumes(v *catalog.Relation) (bool, *tx.Reject) {
	st := d.s.X.Status[d.s.X.Upcoming(v.ID)]
	resumes := st != nil && st.State == catalog.Suspended && !d.resumed[v.ID]
	if resumes || !d.s.InSession() || !d.suspended(v) {
		return resumes, nil
	}
	rej := tx.RejectSQL("55000", "cannot resume "+strconv.Quote(v.Name)+
		" in the transaction that suspends it")
	rej.Hint = HintResumeLater
	return false, rej
}
