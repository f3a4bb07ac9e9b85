package bind

import (
	"weir/protocol/legacy"
	"weir/stream/fn/times"
	"weir/stream/plan"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// warnOfUTCWindows warns if protocol versions 1 to 3 align windows to UTC although the session's
// time zone would give other bounds.
func (b *binder) warnOfUTCWindows(
	of plan.WindowKind, step, size value.IntervalValue, kind value.Kind,
) {
	if !b.rules.Has(legacy.WindowsIgnoreZone) || kind != value.TimestampTZ || b.followsSession() {
		return
	}
	offset := func(w times.Windows) int64 {
		if g, err := w.Grid(); err == nil {
			if offset, fixed := g.Fixed(); fixed {
				return offset
			}
		}
		return -1
	}
	w := times.Windows{Step: step, Size: size, Cumulative: of == plan.Cumulate}
	local := w
	if local.Zone = b.opts.Settings.Only(value.ZoneOffset).String(); offset(local) != offset(w) {
		b.unmeteredNotice("on this protocol version the windows are aligned to UTC, not to the "+
			"session's time zone", "Use TUMBLE with whole days, or upgrade to version 4.")
	}
}

// legacyInputWindowTime reports whether window_time resolves to the column that windows are over,
// and warns if it does.
func (b *binder) legacyInputWindowTime() bool {
	if !b.rules.Has(legacy.InputHidesWindowTime) {
		return false
	}
	b.unmeteredNotice("window_time is the column of the input, not the time of the new windows",
		"Rename the column of the input.")
	return true
}

// unmeteredNotice adds a warning once. It is free, because the work of frozen versions is fixed.
func (b *binder) unmeteredNotice(message, hint string) {
	n := statement.Notice{SQLState: "01000", Message: message, Hint: hint}
	if last := len(b.info.Notices) - 1; last < 0 || b.info.Notices[last] != n {
		b.info.Notices = append(b.info.Notices, n)
	}
}
