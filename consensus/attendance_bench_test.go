package consensus

import (
	"testing"
	"time"
)

// BenchmarkNote is what a block costs.
func BenchmarkNote(b *testing.B) {
	book, now := newAttendance(), time.Now()
	r := block(2, now, "abcd")
	b.ReportAllocs()
	for b.Loop() {
		r.Height++
		book.note(r, now)
	}
}
