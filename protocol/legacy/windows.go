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
	// InputHidesWindowTime: in windows over a column that is named window_time, that name refers to
	// the input instead of the new windows.
	InputHidesWindowTime = fixedIn4
)
