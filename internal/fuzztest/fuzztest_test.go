package fuzztest

import "testing"

type recorder struct {
	testing.TB
	failed bool
}

func (r *recorder) Fatalf(string, ...any) { r.failed = true }

var sink []byte

func TestBoundedNoticesLargeAllocations(t *testing.T) {
	for size, want := range map[int]bool{0: true, 1 << 20: false} {
		r := &recorder{TB: t}
		Bounded(r, size, func() { sink = make([]byte, 2*baseBytes) })
		if r.failed != want {
			t.Errorf("%d bytes for an input of %d: failed is %v", len(sink), size, r.failed)
		}
	}
}
