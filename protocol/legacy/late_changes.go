package legacy

// Late rows in sessions and in new views. See docs/spec/plans.md.
const (
	// LateRowsMissOpenSessions: a late row is left out of an open session if it is more than a gap
	// before every session that was open at some earlier watermark. Fix: it counts, or is a failed row
	// (54000) if it is more than 32 gaps late. The watermark of window_start lags by as much, so a
	// view that groups by the start of each session also groups by its end. Old views keep it.
	LateRowsMissOpenSessions = fixedIn5
	// LateRowsEnterClosedResults: a new view that closes by several watermarks counts late rows in
	// results that had closed, if no view compared those watermarks when the rows arrived. Fix: it
	// needs FROM RETAINED (55000). Old views keep it.
	LateRowsEnterClosedResults = fixedIn5
)
