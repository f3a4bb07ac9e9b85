package kafka

import (
	"bytes"
	"testing"
	"time"
)

// FuzzMark checks that a reader stores again the fields that it has read from a mark.
func FuzzMark(f *testing.F) {
	whole := mark{7, time.UnixMilli(1 << 40), 9, 2}.encode()
	for _, n := range []int{0, epochSize, shortMarkSize, markSize - 1, markSize} {
		f.Add(whole[:n])
	}
	f.Fuzz(func(t *testing.T, stored []byte) {
		r := &reader{topic: &topic{Address: &Address{Topic: "t"}}}
		if err := r.Seek(t.Context(), 1, stored); err != nil {
			t.Fatal(err)
		}
		want := []byte{0xff, 0xff, 0xff, 0xff} // no epoch
		if len(stored) >= shortMarkSize {
			want = stored[:shortMarkSize-4] // the checksum is that of the reader's topic
		} else if len(stored) >= epochSize {
			want = stored[:epochSize]
		}
		if got := r.Mark(1); len(got) != markSize || !bytes.HasPrefix(got, want) {
			t.Errorf("%x becomes %x", stored, got)
		}
	})
}
