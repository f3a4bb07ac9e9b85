package value

import "weir/stream/texttype"

// TimeTZ returns the type time with time zone.
func TimeTZ() Type { return Spelled(texttype.TimeTZ) }

// ParseTimeTZ parses a time with time zone into microseconds since midnight and an offset in
// seconds east of UTC. A text without a zone is in UTC.
func ParseTimeTZ(text string) (micros, east int64, err *Error) {
	return readTime(text, TimeTZ())
}

// AppendTimeTZ is the inverse of ParseTimeTZ. It uses PostgreSQL's output format.
func AppendTimeTZ(dst []byte, micros, east int64) []byte {
	return appendOffset(appendClock(dst, micros), east)
}

// appendOffset appends an offset in seconds east of UTC as +hh[:mm[:ss]].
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
