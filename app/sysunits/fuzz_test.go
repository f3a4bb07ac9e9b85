package sysunits

import (
	"testing"

	"weir/internal/fuzztest"
)

func FuzzErasure(f *testing.F) {
	fuzztest.Canonical(f, func(b []byte) ([]byte, bool) {
		e, ok := DecodeErasure(1, b)
		return e.Encode(), ok
	}, (&Erased{End: 2, Offset: 3, Last: 4, Height: 5, State: EraseDone}).Encode())
}

func FuzzSegment(f *testing.F) {
	fuzztest.Canonical(f, func(b []byte) ([]byte, bool) {
		s, ok := decodeSegment(1, b)
		return s.Encode(), ok
	}, (&Segment{End: 2, Offset: 3, Bytes: 4, Began: 5, Last: 6}).Encode())
}
