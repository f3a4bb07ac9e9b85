package spool

import (
	"errors"
	"math/rand/v2"
	"os"
	"testing"
	"time"

	"weir/edge/record"
	"weir/edge/source"
)

// crash returns a directory with the files as they are. A share of 0 loses all entries, and 1 none.
func crash(t *testing.T, s *Spool, share float64) string {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.writing {
		s.written.Wait()
	}
	to := t.TempDir()
	(&disk{dir: s.Dir}).cut(t, to, share, rand.New(rand.NewPCG(1, 2)))
	return to
}

func TestReceiptsSurviveExactlyWithTheirRecords(t *testing.T) {
	s := begin(t, t.TempDir())
	message := source.Receipt{ID: 7, Sum: 1}
	part := record.Record{Body: []byte("part")}
	if err := errors.Join(s.AddPart(part, message), s.AddPart(part, message), s.Sync()); err != nil {
		t.Fatal(err)
	}
	kept := begin(t, crash(t, s, 1))
	if same, other := kept.Stored(message), kept.Stored(source.Receipt{ID: 7, Sum: 2}); same != 2 ||
		other != 0 {
		t.Errorf("%d records of the message are stored, and %d of another with its ID", same, other)
	}

	// The receipts were written, but the second entry was not. Its number then goes to another one.
	dir := crash(t, s, 1)
	if err := os.Truncate(dir+"/0000000000000000000.spool", headerSize+4); err != nil {
		t.Fatal(err)
	}
	torn := begin(t, dir)
	add(t, torn, "other")
	if err := torn.Sync(); err != nil {
		t.Fatal(err)
	}
	if n := begin(t, crash(t, torn, 1)).Stored(message); n != 1 {
		t.Errorf("%d records are stored after a torn write", n)
	}
	if n := begin(t, crash(t, s, 0)).Stored(message); n != 0 {
		t.Errorf("%d records are stored although all were lost", n)
	}

	s.Release(message.ID)
	if err := s.Sync(); err != nil {
		t.Fatal(err)
	}
	if n := begin(t, crash(t, s, 1)).Stored(message); n != 0 {
		t.Errorf("%d records are stored after the release", n)
	}
}

// firstGap returns the first gap that a reader at a position finds.
func firstGap(t *testing.T, r *Reader) record.Gap {
	t.Helper()
	for {
		records, err := r.Read(t.Context(), 1)
		if err != nil {
			t.Fatal(err)
		}
		if records[0].Gap != nil {
			return *records[0].Gap
		}
	}
}

func TestGapAfterCrashCoversNoDeliveredRecord(t *testing.T) {
	downtime := func(o *Options) { o.RecordDowntime = true }
	s := begin(t, t.TempDir(), downtime)
	gapStart := func() time.Time {
		return firstGap(t, begin(t, crash(t, s, 1), downtime).NewReader(true)).Since
	}
	before := time.Now()
	add(t, s, "delivered")
	if err := s.Sync(); err != nil {
		t.Fatal(err)
	}
	if since := gapStart(); since.Before(before) {
		t.Errorf("the gap starts at %v, before a record of %v", since, before)
	}
	// On an idle line, the heartbeat advances the start.
	idle := time.Now()
	for end := idle.Add(30 * time.Second); !gapStart().After(idle); time.Sleep(heartbeatInterval / 2) {
		if time.Now().After(end) {
			t.Fatal("the gap covers the time in which the line was idle")
		}
	}
}

func TestGapOfDroppedRecordsEndsAtTheFirstKeptOne(t *testing.T) {
	s := begin(t, t.TempDir(), func(o *Options) { o.Capacity.Max = 2 * o.Capacity.Segment })
	required, optional := s.NewReader(true), s.NewReader(false)
	for range 5 {
		add(t, s, string(make([]byte, s.Capacity.Segment/2)))
		if err := s.Sync(); err != nil {
			t.Fatal(err)
		}
		required.Committed(s.next)
	}
	gap := firstGap(t, optional)
	kept, err := optional.Read(t.Context(), 1)
	if err != nil || gap.Missing == 0 || !gap.Until.Equal(kept[0].At) {
		t.Errorf("the gap is %+v, and the next record is of %v: %v", gap, kept[0].At, err)
	}
}
