package spool

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"weir/edge/record"
	"weir/edge/source"
)

// begin opens a spool with small segments.
func begin(t testing.TB, dir string, change ...func(*Options)) *Spool {
	t.Helper()
	c, err := OpenClock("")
	if err != nil {
		t.Fatal(err)
	}
	o := Options{
		Dir: dir, Clock: c, Capacity: &Capacity{Max: 1 << 30, Segment: 16 << 10}, Log: t.Logf,
	}
	for _, f := range change {
		f(&o)
	}
	s, err := Open(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = s.Close() // may already be closed
	})
	return s
}

func add(t testing.TB, s *Spool, body string) {
	t.Helper()
	if err := s.Add(record.Record{Body: []byte(body)}); err != nil {
		t.Fatal(err)
	}
}

// all reads all available records and gaps.
func all(t testing.TB, r *Reader) (out []string, missing int64) {
	t.Helper()
	for {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
		records, err := r.Read(ctx, 7)
		cancel()
		if errors.Is(err, io.EOF) || errors.Is(err, context.DeadlineExceeded) {
			return out, missing
		}
		if err != nil {
			t.Fatal(err)
		}
		for _, rec := range records {
			if rec.Gap != nil {
				missing += rec.Gap.Missing
				continue
			}
			out = append(out, string(rec.Body))
		}
	}
}

// disk simulates what survives a power failure: all synced data, and arbitrary sectors of the rest.
type disk struct {
	dir    string
	synced map[string][]byte
}

const sector = 512

// cut copies the files as a power failure would leave them. Each unsynced sector survives with
// probability share.
func (d *disk) cut(t testing.TB, to string, share float64, rng *rand.Rand) {
	t.Helper()
	files, err := os.ReadDir(d.dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		now, err := os.ReadFile(filepath.Join(d.dir, f.Name()))
		if err != nil {
			t.Fatal(err)
		}
		if filepath.Ext(f.Name()) == ".spool" {
			old := make([]byte, len(now))
			copy(old, d.synced[f.Name()])
			for at := 0; at < len(now); at += sector {
				if end := min(at+sector, len(now)); rng.Float64() >= share {
					copy(now[at:end], old[at:end])
				}
			}
		}
		if err := os.WriteFile(filepath.Join(to, f.Name()), now, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// TestPowerCut simulates a power failure at every write. Every acknowledged record must survive,
// and no record may appear that was never added.
func TestPowerCut(t *testing.T) {
	dir, rng := t.TempDir(), rand.New(rand.NewPCG(1, 1))
	s := begin(t, dir)
	d := &disk{dir, map[string][]byte{}}
	var sent []string
	told, cuts := 0, 0
	s.datasync = func(f *os.File) error {
		for _, share := range []float64{0, 0.5, 0.9, 1} {
			to := t.TempDir()
			d.cut(t, to, share, rng)
			again := begin(t, to)
			got, _ := all(t, again.NewReader(true))
			if len(got) < told || len(got) > len(sent) {
				t.Fatalf("%d records are there, %d were answered for, %d sent", len(got), told, len(sent))
			}
			for i := range got {
				if got[i] != sent[i] {
					t.Fatalf("record %d is another one", i)
				}
			}
			// New records follow the recovered ones, even after another power failure.
			add(t, again, "next")
			if err := again.Close(); err != nil {
				t.Fatal(err)
			}
			if last, _ := all(t, begin(t, to).NewReader(true)); len(last) != len(got)+1 ||
				last[len(got)] != "next" {
				t.Fatalf("%d records and the next one are %d", len(got), len(last))
			}
			cuts++
		}
		now, err := os.ReadFile(f.Name())
		if err != nil {
			t.Fatal(err)
		}
		d.synced[filepath.Base(f.Name())] = now
		return nil
	}
	for i := range 14 {
		for range 1 + rng.IntN(3) {
			body := fmt.Sprintf("%d %s", i, bytes.Repeat([]byte("x"), rng.IntN(2000)))
			sent = append(sent, body)
			add(t, s, body)
		}
		if err := s.Sync(); err != nil {
			t.Fatal(err)
		}
		told = len(sent)
	}
	if cuts < 4*14 || len(s.segments) < 2 {
		t.Errorf("%d cuts, %d files", cuts, len(s.segments))
	}
}

// TestDamageIsNotTruncated checks that a durable entry that was corrupted later is not truncated,
// along with its successors, as if it were a torn write.
func TestDamageIsNotTruncated(t *testing.T) {
	dir := t.TempDir()
	s := begin(t, dir)
	for i := range 3 {
		add(t, s, fmt.Sprint("record ", i))
		if err := s.Sync(); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	path := s.segments[0].path
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	text[headerSize+9+10] ^= 1 // corrupts the second record
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err = Open(s.Options); !errors.Is(err, ErrDamaged) {
		t.Errorf("it opens: %v", err)
	}
	found, err := Check(dir, true)
	if err != nil || found.Records != 2 || len(found.Damaged) != 1 || found.Damaged[0].First != 1 ||
		found.Damaged[0].Last != 1 {
		t.Fatalf("%+v, %v", found, err)
	}
	s = begin(t, dir)
	add(t, s, "next")
	if err := s.Sync(); err != nil {
		t.Fatal(err)
	}
	if got, missing := all(t, s.NewReader(true)); len(got) != 3 || got[2] != "next" || missing != 1 {
		t.Errorf("%q, %d missing", got, missing)
	}
	if _, err := Check(dir, false); err == nil {
		t.Error("a spool is checked while it is used")
	}
}

// TestFailedSync checks that a file whose sync failed is abandoned, and its entries are rewritten
// to another.
func TestFailedSync(t *testing.T) {
	dir := t.TempDir()
	s := begin(t, dir)
	broken, calls := "", 0
	s.datasync = func(f *os.File) error {
		if calls++; calls == 5 {
			broken = f.Name()
			return errors.New("input/output error")
		}
		if f.Name() == broken {
			t.Error("a file is synced again that has failed")
		}
		return nil
	}
	for i := range 20 {
		add(t, s, fmt.Sprint(i))
		if err := s.Sync(); err != nil {
			t.Fatal(err)
		}
	}
	for range 2 {
		if got, _ := all(t, s.NewReader(true)); len(got) != 20 || got[4] != "4" || got[19] != "19" {
			t.Errorf("%q", got)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		s = begin(t, dir)
	}
}

// TestAddAllIsAtomic checks that no part of a message that does not fit is stored, since the sender
// will resend it.
func TestAddAllIsAtomic(t *testing.T) {
	const size = 4096
	s := begin(t, t.TempDir(), func(o *Options) {
		o.Capacity, o.Redelivers = &Capacity{Max: size, Segment: size}, true
	})
	rows := func(n int) []record.Record {
		return slices.Repeat([]record.Record{{Body: make([]byte, 256-headerSize-maxPrefix)}}, n)
	}
	for _, c := range []struct {
		rows int
		want error
	}{{10, nil}, {7, source.ErrFull}, {1, source.ErrFull}} {
		if err := s.AddAll(rows(c.rows)); !errors.Is(err, c.want) {
			t.Errorf("%d rows: %v, not %v", c.rows, err, c.want)
		}
	}
	if s.next != 10 {
		t.Errorf("%d rows are there, not 10", s.next)
	}
}

// TestFull fills a spool to its last byte, and then adds one more.
func TestFull(t *testing.T) {
	const size, body = 4096, 1024 - headerSize
	dir := t.TempDir()
	room := &Capacity{Max: 2 * size, Segment: size}
	s := begin(t, dir, func(o *Options) { o.Capacity = room })
	s.NewReader(true)
	full := record.Record{Body: make([]byte, body)}
	for i := range 8 {
		if err := s.Add(full); err != nil {
			t.Fatal(i, err)
		}
	}
	for range 5 {
		if err := s.Add(full); !errors.Is(err, source.ErrFull) {
			t.Fatal(err)
		}
	}
	if err := s.Add(record.Record{Body: []byte("small")}); !errors.Is(err, source.ErrFull) {
		t.Fatal("there is room for a small one", err)
	}
	// The pending gap must survive a restart.
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = begin(t, dir, func(o *Options) { o.Capacity = &Capacity{Max: 2 * size, Segment: size} })
	r := s.NewReader(true)
	got, missing := all(t, r)
	if len(got) != 8 || missing != 0 {
		t.Fatal(len(got), missing)
	}
	r.Committed(8)
	add(t, s, "room again")
	if err := s.Sync(); err != nil {
		t.Fatal(err)
	}
	if got, missing = all(t, r); len(got) != 1 || missing != 6 {
		t.Errorf("%d records, %d missing", len(got), missing)
	}
}

// TestReaders checks that a network that is not required does not block the others.
func TestReaders(t *testing.T) {
	const size = 4096
	s := begin(t, t.TempDir(),
		func(o *Options) { o.Capacity = &Capacity{Max: 3 * size, Segment: size} })
	plant, test := s.NewReader(true), s.NewReader(false)
	for i := range 100 {
		if err := s.Add(record.Record{Body: make([]byte, 500)}); err != nil {
			t.Fatal(i, err)
		}
		if err := s.Sync(); err != nil {
			t.Fatal(err)
		}
		got, missing := all(t, plant)
		if len(got) != 1 || missing != 0 {
			t.Fatal(i, len(got), missing)
		}
		plant.Committed(int64(i + 1))
	}
	got, missing := all(t, test)
	if missing == 0 || len(got) == 0 || int64(len(got))+missing != 100 {
		t.Errorf("%d records, %d missing", len(got), missing)
	}
}

// TestForeignPosition checks that a spool restored from a backup is not mistaken for the one that
// was read.
func TestForeignPosition(t *testing.T) {
	s := begin(t, t.TempDir())
	for i := range 4 {
		add(t, s, fmt.Sprint(i))
	}
	if err := s.Sync(); err != nil {
		t.Fatal(err)
	}
	r := s.NewReader(true)
	all(t, r)
	mark := r.Mark(3)
	if err := r.Seek(t.Context(), 3, mark); err != nil {
		t.Error(err)
	}
	if got, _ := all(t, r); len(got) != 1 || got[0] != "3" {
		t.Errorf("%q", got)
	}
	if r.Seek(t.Context(), 2, mark) == nil || r.Seek(t.Context(), 5, nil) == nil {
		t.Error("the position of another spool is taken")
	}
}

// TestDeduplicate checks that a repeated message is stored once, even after its segment is deleted
// and after a restart.
func TestDeduplicate(t *testing.T) {
	dir := t.TempDir()
	keyed := func(o *Options) {
		o.ID = func(body []byte) []byte { return body[300:] }
		o.Capacity = &Capacity{Max: 1 << 20, Segment: 4096}
	}
	s := begin(t, dir, keyed)
	r := s.NewReader(true)
	message := func(i int) record.Record {
		return record.Record{Key: []byte("topic"), Body: fmt.Append(make([]byte, 300), "message ", i)}
	}
	for i := range 50 {
		if err := errors.Join(s.Add(message(i)), s.Add(message(i)), s.Sync()); err != nil {
			t.Fatal(err)
		}
		if got, _ := all(t, r); len(got) != 1 {
			t.Fatalf("message %d is there %d times", i, len(got))
		}
		r.Committed(r.next)
	}
	if len(s.segments) > 1 {
		t.Errorf("%d files are left", len(s.segments))
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = begin(t, dir, keyed)
	for i := range 50 {
		if err := s.Add(message(i)); err != nil {
			t.Fatal(err)
		}
	}
	if s.next != 50 {
		t.Errorf("%d messages after a restart", s.next)
	}
}

// TestDowntime checks that RecordDowntime records a gap for the time during which the gateway was
// stopped.
func TestDowntime(t *testing.T) {
	for _, asked := range []bool{false, true} {
		dir, now := t.TempDir(), Stamp{Boot: 1, Wall: time.Now().UnixNano()}
		open := func() *Spool {
			return begin(t, dir, func(o *Options) {
				o.RecordDowntime, o.Clock.Now = asked, func() Stamp { return now }
			})
		}
		s, off := open(), now
		add(t, s, "one")
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		now = now.Earlier(-time.Hour)
		s = open()
		add(t, s, "two")
		r := s.NewReader(true)
		var gaps []record.Gap
		for two := false; !two; {
			records, err := r.Read(t.Context(), 9)
			if err != nil {
				t.Fatal(err)
			}
			for _, rec := range records {
				if rec.Gap != nil {
					gaps = append(gaps, *rec.Gap)
				}
				two = string(rec.Body) == "two"
			}
		}
		switch {
		case !asked && len(gaps) > 0, asked && len(gaps) != 1:
			t.Errorf("asked for is %v, and there are the gaps %+v", asked, gaps)
		case asked && (gaps[0].Since.UnixNano() != off.Wall || gaps[0].Until.UnixNano() != now.Wall):
			t.Errorf("the gap is %+v", gaps[0])
		}
	}
}

// TestThreeDaysOffline simulates a board that boots in 1970, receives for three days without a
// network, and learns the time only at the end. The rows must have correct times and, together with
// the gap, account for all input.
func TestThreeDaysOffline(t *testing.T) {
	const every, count = time.Minute, 72 * 60
	dir := t.TempDir()
	now := Stamp{Boot: 1, Mono: int64(20 * time.Second), Wall: int64(20 * time.Second)}
	c, err := OpenClock(filepath.Join(dir, "clock.json"))
	if err != nil {
		t.Fatal(err)
	}
	c.Now = func() Stamp { return now }
	s := begin(t, filepath.Join(dir, "s"), func(o *Options) {
		o.Clock, o.Capacity = c, &Capacity{Max: 64 << 10, Segment: 16 << 10}
	})
	r := s.NewReader(true)
	for i := range count {
		err := s.Add(record.Record{Body: fmt.Append(nil, i)})
		if err != nil && !errors.Is(err, source.ErrFull) {
			t.Fatal(err)
		}
		now.Mono, now.Wall = now.Mono+int64(every), now.Wall+int64(every)
	}
	end := time.Date(2026, 3, 4, 5, 6, 7, 0, time.UTC)
	now.Wall = end.UnixNano()
	if err := c.Confirm(); err != nil {
		t.Fatal(err)
	}
	if err := s.Sync(); err != nil {
		t.Fatal(err)
	}
	began, rows := end.Add(-count*every), int64(0)
	for rows < s.durable {
		records, err := r.Read(t.Context(), 100)
		if err != nil {
			t.Fatal(err)
		}
		for _, rec := range records {
			if want := began.Add(time.Duration(rows) * every); !rec.At.Equal(want) || rec.ClockUnverified {
				t.Fatalf("record %d came at %v, not %v", rows, rec.At, want)
			}
			rows++
		}
	}
	r.Committed(rows)
	add(t, s, "after it")
	if err := s.Sync(); err != nil {
		t.Fatal(err)
	}
	records, err := r.Read(t.Context(), 100)
	if err != nil || records[0].Gap == nil {
		t.Fatal(records, err)
	}
	g := records[0].Gap
	if rows+g.Missing != count || !g.Since.Equal(began.Add(time.Duration(rows)*every)) ||
		!g.Until.Equal(end.Add(-every)) {
		t.Errorf("%d rows and %+v", rows, g)
	}
	// A later boot that never learns the time is unverified, and still knows the start of the previous
	// boot.
	later := Stamp{Boot: 2, Mono: 1, Wall: 1}
	if c, err = OpenClock(filepath.Join(dir, "clock.json")); err != nil {
		t.Fatal(err)
	}
	if at, sure := c.At(later); sure || at.Year() != 1970 {
		t.Error(at, sure)
	}
	if at, sure := c.At(now); !sure || !at.Equal(end) {
		t.Error(at, sure)
	}
}

func FuzzDecode(f *testing.F) {
	e := entry{number: 7, unsynced: 3, at: Stamp{Boot: 1, Mono: 2, Wall: 3}, kind: kindRecord}
	e.kind, e.body, _ = pack(&record.Record{Client: "c", Key: []byte("k"), Body: []byte("text")}, nil)
	f.Add(e.append(nil))
	e.kind, e.body = kindGap, (&gap{missing: 4, cause: "noise"}).append(nil)
	f.Add(e.append(nil))
	f.Add([]byte("no entry at all, but long enough for its header"))
	c, _ := OpenClock("")
	f.Fuzz(func(t *testing.T, b []byte) {
		e, size, err := decode(b)
		if err != nil {
			return
		}
		if again := e.append(nil); !bytes.Equal(again, b[:size]) {
			t.Errorf("%x is written as %x", b[:size], again)
		}
		_, _ = unpack(&e, c) // must not panic
	})
}

func TestLostRecordIsNotADuplicate(t *testing.T) {
	withID := func(o *Options) { o.ID = func(body []byte) []byte { return body } }
	s, crashed := begin(t, t.TempDir(), withID), t.TempDir()
	s.mu.Lock()
	err := s.add(&record.Record{Body: []byte("a")}, true)
	s.saveSeen() // as when an older segment is deleted
	err = errors.Join(err, os.CopyFS(crashed, os.DirFS(s.Dir)))
	s.mu.Unlock()
	s = begin(t, crashed, withID)
	add(t, s, "a")
	if err := errors.Join(err, s.End()); err != nil {
		t.Fatal(err)
	}
	if got, _ := all(t, s.NewReader(true)); len(got) != 1 {
		t.Errorf("the spool has %q", got)
	}
}

func TestRecordAddedDuringASlowSyncIsWritten(t *testing.T) {
	s := begin(t, t.TempDir(), func(o *Options) { o.Wait = time.Millisecond })
	setWriting := func(writing bool) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.writing = writing
		s.written.Broadcast()
	}
	setWriting(true)
	add(t, s, "a")
	time.Sleep(50 * time.Millisecond)
	setWriting(false)
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	if _, err := s.NewReader(true).Read(ctx, 1); err != nil {
		t.Error(err)
	}
}
