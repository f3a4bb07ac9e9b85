package consensus

import (
	"testing"
	"time"
)

// BenchmarkRecord measures the cost of attendance tracking per block.
func BenchmarkRecord(b *testing.B) {
	book, now := newAttendance(), time.Now()
	r := block(2, now, "abcd")
	b.ReportAllocs()
	for b.Loop() {
		r.Height++
		book.record(r, now)
	}
}
