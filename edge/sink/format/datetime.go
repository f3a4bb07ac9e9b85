package format

import "weir/client/detect"

// parseTimestamp parses the usual SQL output form of a timestamp: 2026-03-04 05:06:07, with an
// optional fraction and +00. It is a fast path, many times faster than value.Parse, which handles
// all other forms.
func parseTimestamp(text string) (micros int64, ok bool) {
	const form = "0000-00-00 00:00:00"
	if len(text) < len(form) {
		return 0, false
	}
	if micros, ok = detect.PlainTime(text[:len(form)]); !ok {
		return 0, false
	}
	rest := text[len(form):]
	fraction := int64(0)
	if rest != "" && rest[0] == '.' {
		digits := 0
		for rest = rest[1:]; rest != "" && rest[0]-'0' <= 9; rest = rest[1:] {
			fraction = fraction*10 + int64(rest[0]-'0')
			digits++
		}
		if digits > 6 {
			return 0, false
		}
		for ; digits < 6; digits++ {
			fraction *= 10
		}
	}
	if rest != "" && rest != "+00" {
		return 0, false // for example, BC
	}
	return micros + fraction, true
}
