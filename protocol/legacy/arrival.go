package legacy

// The arrival order of streams.
const (
	// EqualTimesOrderedByValue: rows of a stream that tie in a sort, a window function, a row pattern
	// or an as-of join are ordered by their values, and not by arrival.
	EqualTimesOrderedByValue = fixedIn4 | arrivalOrder
	// LastValueIsGreatest: without ORDER BY, the aggregates first_value and last_value return the
	// least and the greatest value, and do not skip NULLs.
	LastValueIsGreatest = fixedIn4 | arrivalOrder
	// TimeWeightedTiesByValue: of rows with equal times, time_weighted_avg counts the greatest value,
	// and not the last by its ORDER BY or by arrival.
	TimeWeightedTiesByValue = fixedIn4 | arrivalOrder
	// ProctimeTiesStopAtUnion: ties in processing time go by arrival only through filters,
	// projections and joins.
	ProctimeTiesStopAtUnion = fixedIn4
)
