package feature

// Plans of views and writes, and backfills.
const (
	// JoinPlanning: materialized views and writes derive join keys and filters from their conditions,
	// and postpone the joins that can multiply rows.
	JoinPlanning Since = 4
	// AdaptiveBackfill: a backfill reads the inputs of a view side by side, in chunks whose size
	// follows their work.
	AdaptiveBackfill Since = 4
)
