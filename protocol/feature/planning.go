package feature

// Plans of views and writes, and backfills. See docs/spec/planning.md.
const (
	// JoinPlanning: materialized views and writes derive join keys and filters from their conditions,
	// and postpone the joins that can multiply rows. Old objects: A view keeps its plan, so an
	// equality in each branch of an OR compares all pairs until it is replaced.
	JoinPlanning Since = 4
	// AdaptiveBackfill: a backfill reads the inputs of a view side by side, in chunks whose size
	// follows their work.
	AdaptiveBackfill Since = 4
)
