package fuzztest

import (
	"bytes"
	"runtime/metrics"
	"testing"

	"weir/internal/invariant"
)

// A decoder may allocate baseBytes, and bytesPerInput for each byte of its input. The bound is
// generous, since it is meant to catch a length field that is trusted.
const (
	baseBytes     = 16 << 20
	bytesPerInput = 4 << 10
)

// Bounded calls decode, and fails the test if that allocates out of proportion to an input of the
// given size. It counts the allocations of all goroutines, so the test must not be parallel.
func Bounded(t testing.TB, size int, decode func()) {
	t.Helper()
	before := allocated()
	decode()
	if n := allocated() - before; n > baseBytes+bytesPerInput*uint64(size) {
		t.Fatalf("decoding %d bytes allocates %d MiB", size, n>>20)
	}
}

func allocated() uint64 {
	sample := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

// Canonical fuzzes a decoder of a canonical encoding. reencode decodes its input and encodes the
// result, or returns false if the input is refused. It must accept the seeds, be Bounded, and
// return every input that it accepts unchanged.
func Canonical(f *testing.F, reencode func(b []byte) ([]byte, bool), seeds ...[]byte) {
	f.Helper()
	for i, seed := range seeds {
		if _, ok := reencode(seed); !ok {
			f.Fatalf("seed %d is refused", i)
		}
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		Bounded(t, len(b), func() {
			if again, ok := reencode(b); ok && !bytes.Equal(again, b) {
				t.Fatalf("%x decodes, but encodes to %x", b, again)
			}
		})
	})
}

// Stored is Canonical for a decoder of replicated state. The app hash authenticates its input,
// which is never empty, so it refuses other bytes as a broken invariant. Other panics fail.
func Stored(f *testing.F, reencode func(b []byte) ([]byte, bool), seeds ...[]byte) {
	f.Helper()
	Canonical(f, func(b []byte) ([]byte, bool) {
		defer func() {
			switch p := recover().(type) {
			case nil, invariant.Violation:
			default:
				panic(p)
			}
		}()
		if len(b) == 0 {
			return nil, false
		}
		return reencode(b)
	}, seeds...)
}
