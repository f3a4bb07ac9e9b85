package substr

import (
	"bytes"
	"strings"
)

// shortNeedle is the length up to which comparing the whole needle at every position takes a few
// vector instructions, so that the standard library is linear and faster.
const shortNeedle = 64

// Index returns the position of the first needle in s, or -1.
func Index(s, needle string) int {
	if len(needle) <= shortNeedle {
		return strings.Index(s, needle)
	}
	return twoWay(s, needle, strings.IndexByte)
}

// IndexBytes is Index for byte slices.
func IndexBytes(s, needle []byte) int {
	if len(needle) <= shortNeedle {
		return bytes.Index(s, needle)
	}
	return twoWay(s, needle, bytes.IndexByte)
}

// ContainsBytes reports whether needle occurs in s.
func ContainsBytes(s, needle []byte) bool { return IndexBytes(s, needle) >= 0 }

// Cut returns the text before and after the first sep, or s and false if there is none.
func Cut(s, sep string) (before, after string, found bool) {
	if i := Index(s, sep); i >= 0 {
		return s[:i], s[i+len(sep):], true
	}
	return s, "", false
}

// Count returns the number of non-overlapping occurrences of sep in s.
func Count(s, sep string) (n int) {
	if len(sep) <= shortNeedle {
		return strings.Count(s, sep)
	}
	for found := true; found; n++ {
		_, s, found = Cut(s, sep)
	}
	return n - 1
}

// Split returns the parts of s between the occurrences of sep.
func Split(s, sep string) (parts []string) {
	if len(sep) <= shortNeedle {
		return strings.Split(s, sep)
	}
	for found := true; found; {
		var part string
		part, s, found = Cut(s, sep)
		parts = append(parts, part)
	}
	return parts
}

// ReplaceAll replaces each non-overlapping occurrence of from.
func ReplaceAll(s, from, to string) string {
	if len(from) <= shortNeedle {
		return strings.ReplaceAll(s, from, to)
	}
	return strings.Join(Split(s, from), to)
}

type text interface{ string | []byte }

// twoWay finds a needle that is not empty. It splits the needle at a critical position, and matches
// the right part forwards and then the left part backwards.
func twoWay[T text](s, needle T, indexByte func(T, byte) int) int {
	n := len(needle)
	if n > len(s) {
		return -1
	}
	split, period := maximalSuffix(needle, false)
	if at, p := maximalSuffix(needle, true); at > split {
		split, period = at, p
	}
	// After a shift by the period of a periodic needle, its first overlap bytes are known to match.
	overlap := n - period
	if string(needle[:split]) != string(needle[period:period+split]) {
		period, overlap = max(split, n-split)+1, 0
	}
	for at, known := 0, 0; at <= len(s)-n; {
		if known == 0 && s[at+split] != needle[split] {
			skip := indexByte(s[at+split:len(s)-n+split+1], needle[split])
			if skip < 0 {
				break
			}
			at += skip
		}
		i := max(split, known)
		for i < n && needle[i] == s[at+i] {
			i++
		}
		if i < n {
			at, known = at+i-split+1, 0
			continue
		}
		for i = split; i > known && needle[i-1] == s[at+i-1]; {
			i--
		}
		if i <= known {
			return at
		}
		at, known = at+period, overlap
	}
	return -1
}

// maximalSuffix returns the start and the period of the lexicographically greatest suffix, in the
// order of bytes or its reverse.
func maximalSuffix[T text](s T, reverse bool) (start, period int) {
	period = 1
	for next, k := 1, 0; next+k < len(s); {
		switch a, b := s[next+k], s[start+k]; {
		case a == b:
			if k++; k == period {
				next, k = next+period, 0
			}
		case (a < b) != reverse:
			next, k = next+k+1, 0
			period = next - start
		default:
			start, next, k, period = next, next+1, 0, 1
		}
	}
	return start, period
}
