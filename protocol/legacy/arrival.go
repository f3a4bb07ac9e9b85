package legacy

// The arrival order of streams. See docs/spec/plans.md.
const (
	// EqualTimesOrderedByValue: rows of a stream that tie in a sort, a window function, a row pattern
	// or an as-of join are ordered by their values, and not by arrival. Old views keep it.
	EqualTimesOrderedByValue = fixedIn4
	// LastValueIsGreatest: without ORDER BY, the aggregates first_value and last_value return the
	// least and the greatest value, and do not skip NULLs. Old views keep it.
	LastValueIsGreatest = fixedIn4
	// TimeWeightedTiesByValue: of rows with equal times, time_weighted_avg counts the greatest value,
	// and not the last by its ORDER BY or by arrival. Old views keep it.
	TimeWeightedTiesByValue = fixedIn4
	// ProctimeTiesStopAtUnion: ties in processing time go by arrival only through filters,
	// projections and joins.
	ProctimeTiesStopAtUnion = fixedIn4
)
