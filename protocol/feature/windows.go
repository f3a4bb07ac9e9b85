package feature

// Time windows. See docs/spec/plans.md.
const (
	// CalendarSteps: every window can have a time zone, and HOP and CUMULATE accept months.
	CalendarSteps Since = 4
	// GapFill: there are time_bucket_gapfill, locf and interpolate, unless a user-defined function has
	// the name.
	GapFill Since = 4
	// LocalDayBands: a bound of days in a time zone gives a join a band, and so a watermark. The band
	// is wider on both sides by the greatest difference between two offsets of the zone.
	LocalDayBands Since = 4
	// QualifiedSessionInputs: the relation before PARTITION BY in SESSION can have a schema.
	QualifiedSessionInputs Since = 5
)
