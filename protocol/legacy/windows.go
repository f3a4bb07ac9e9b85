package legacy

// Time windows. See docs/spec/plans.md.
const (
	// WindowsIgnoreZone: HOP, CUMULATE, and TUMBLE unless it has whole days or months, are aligned to
	// UTC in every time zone. Old views keep it. Old objects: Once a view is replaced or restored from
	// a dump, its windows follow its zone, and an offset that stood for that zone applies in addition.
	// Remove the offset.
	WindowsIgnoreZone = fixedIn4
	// UTCOffsetShiftsWindows: '+08:00' as the last argument of a window is an interval, or the POSIX
	// zone west of Greenwich, so that days begin at 08:00 UTC instead of 16:00 UTC. Old views keep it.
	UTCOffsetShiftsWindows = fixedIn4
	// WindowTimeLosesWatermark: window_time has no watermark after EMIT ON WINDOW CLOSE, a join or a
	// window function, so a view cannot close windows over it. Old objects: To close windows over the
	// window_time of a view that closes windows itself, replace that view.
	WindowTimeLosesWatermark = fixedIn4
	// DroppedPrecisionLosesWatermark: a time has no watermark once a cast or a union has dropped its
	// precision, as from timestamp(3) to timestamp, so a view cannot close windows over it. Fix: below
	// emit on close, it is a call of in_order.
	DroppedPrecisionLosesWatermark = fixedIn4
	// InputHidesWindowTime: in windows over a column that is named window_time, that name refers to
	// the input instead of the new windows. Fix: it is ambiguous. Hidden columns do not conflict.
	InputHidesWindowTime = fixedIn4
	// SessionSplitsAtGap: SESSION in FROM separates rows that are exactly one gap apart, unlike Flink
	// and GROUP BY SESSION. Old views keep it.
	SessionSplitsAtGap = fixedIn4
	// WithinIsInclusive: a match of a row pattern can last exactly as long as WITHIN, unlike in Flink.
	// Fix: its plan has a microsecond less, and one microsecond is 22023. Old views keep it.
	// Old objects: To keep the old meaning in a view that is replaced or restored, add a microsecond
	// to WITHIN, or subtract one from the gap of SESSION, which also moves window_end.
	WithinIsInclusive = fixedIn4
)
