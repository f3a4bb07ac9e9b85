package value

import "weir/stream/texttype"

// TimeTZ returns the type of a time of day with its zone.
func TimeTZ() Type { return Spelled(texttype.TimeTZ) }

// ParseTimeTZ reads a time of day with a zone: microseconds, and seconds east of UTC, which is the
// zone of a text without one.
func ParseTimeTZ(text string) (micros, east int64, err *Error) {
	return readTime(text, TimeTZ())
}

// AppendTimeTZ is the inverse of ParseTimeTZ, as PostgreSQL writes it.
func AppendTimeTZ(dst []byte, micros, east int64) []byte {
	return appendOffset(appendClock(dst, micros), east)
}

// appendOffset writes seconds east of UTC as +hh[:mm[:ss]].
func appendOffset(dst []byte, east int64) []byte {
	sign := byte('+')
	if east < 0 {
		sign, east = '-', -east
	}
	dst = appendPadded(append(dst, sign), east/3600, 2)
	if east%3600 != 0 {
		dst = appendPadded(append(dst, ':'), east/60%60, 2)
	}
	if east%60 != 0 {
		dst = appendPadded(append(dst, ':'), east%60, 2)
	}
	return dst
}
