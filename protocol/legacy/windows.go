package legacy

// Time windows.
const (
	// WindowsIgnoreZone: HOP, CUMULATE, and TUMBLE unless it has whole days or months, are aligned to
	// UTC in every time zone.
	WindowsIgnoreZone = fixedIn4
	// UTCOffsetShiftsWindows: '+08:00' as the last argument of a window is an interval, or the POSIX
	// zone west of Greenwich, so that days begin at 08:00 UTC instead of 16:00 UTC.
	UTCOffsetShiftsWindows = fixedIn4
	// WindowTimeLosesWatermark: window_time has no watermark after EMIT ON WINDOW CLOSE, a join or a
	// window function, so a view cannot close windows over it.
	WindowTimeLosesWatermark = fixedIn4
	// DroppedPrecisionLosesWatermark: a time has no watermark once a cast or a union has dropped its
	// precision, as from timestamp(3) to timestamp, so a view cannot close windows over it.
	DroppedPrecisionLosesWatermark = fixedIn4
	// InputHidesWindowTime: in windows over a column that is named window_time, that name refers to
	// the input instead of the new windows.
	InputHidesWindowTime = fixedIn4
	// SessionSplitsAtGap: SESSION in FROM separates rows that are exactly one gap apart, unlike Flink
	// and GROUP BY SESSION.
	SessionSplitsAtGap = fixedIn4
	// WithinIsInclusive: a match of a row pattern can last exactly as long as WITHIN, unlike in Flink.
	WithinIsInclusive = fixedIn4
)
