package replicated

import (
	"testing"

	"weir/internal/fuzztest"
)

func FuzzAttendance(f *testing.F) {
	seed := Attendance{
		Blocks: 3, Reason: "why", Present: map[string]uint64{"a": 2}, Jailed: map[string]int64{"b": 1},
	}
	fuzztest.Canonical(f, func(b []byte) ([]byte, bool) {
		a, err := DecodeAttendance(b)
		return a.Encode(), err == nil && len(b) > 0 // no bytes stand for an absent entry
	}, seed.Encode())
}
