package feature

// Time windows.
const (
	// CalendarSteps: every window can have a time zone, and HOP and CUMULATE accept months.
	CalendarSteps Since = 4
	// GapFill: there are time_bucket_gapfill, locf and interpolate.
	GapFill Since = 4
	// LocalDayBands: a bound of days in a time zone gives a join a band, and so a watermark.
	LocalDayBands Since = 4
)
