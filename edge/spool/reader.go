package spool

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"time"

	"weir/edge/record"
)

// readSize is how many bytes are read at once. Longer entries take as much as they need.
const readSize = 256 << 10

// Reader reads a spool for one relation. It implements pump.Reader.
type Reader struct {
	s        *Spool
	required bool
	next     int64
	in       int64 // first number of the segment that off is in, -1 if that has to be found
	off      int64
	buf      []byte
	at       time.Time // of the last record
	passed   int64     // of the spool: all before it are in the network

	mu   sync.Mutex
	from int64    // number of the first of sums
	sums []uint32 // of the entries that were read and not yet passed
}

// NewReader returns a reader at the beginning. The spool keeps what it has not passed; if it is not
// required, only while there is room.
func (s *Spool) NewReader(required bool) *Reader {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := &Reader{s: s, required: required, in: -1, passed: s.next}
	if len(s.segments) > 0 {
		r.passed = s.segments[0].first // until Seek knows better
	}
	s.readers = append(s.readers, r)
	return r
}

// Source implements pump.Reader.
func (r *Reader) Source() string { return "spool:" + r.s.id }

// Seek implements pump.Reader.
func (r *Reader) Seek(_ context.Context, next int64, mark []byte) error {
	s := r.s
	s.mu.Lock()
	defer s.mu.Unlock()
	if next > s.next {
		return r.foreign(next)
	}
	if len(s.segments) > 0 && next > s.segments[0].first && len(mark) == markSize {
		sum, known, err := s.sumOf(next - 1)
		if err != nil {
			return err
		}
		if known && string(mark) != string(pack32(sum)) {
			return r.foreign(next)
		}
	}
	if next == 0 && len(s.segments) > 0 {
		next = s.segments[0].first // what a relation was never meant to get is no gap
	}
	r.next, r.in, r.passed, r.at = next, -1, next, time.Time{}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.from, r.sums = next, nil
	return nil
}

// ErrForeign says that the network has records of another spool with the same name.
var ErrForeign = errors.New("the spool is not the one that was read")

func (r *Reader) foreign(next int64) error {
	return fmt.Errorf("%w: the network has %d records of %s, which are not those that are there. "+
		"If this gateway was copied, give the copy a name and a key of its own; if it was restored "+
		"from a backup, move the folder away to begin a new spool", ErrForeign, next, r.s.Dir)
}

// sumOf reads the checksum of a record. That of one whose place a gap has taken is not known.
func (s *Spool) sumOf(number int64) (sum uint32, known bool, err error) {
	i := s.find(number)
	_, err = s.scan(i, func(e *entry, _ int64) {
		if e.number == number {
			sum, known = e.sum, e.kind != kindGap
		}
	})
	return sum, known, err
}

// find returns the segment that has a number.
func (s *Spool) find(number int64) int {
	i, found := slices.BinarySearchFunc(s.segments, number, func(g *segment, n int64) int {
		return cmp.Compare(g.first, n)
	})
	if !found {
		i--
	}
	return i
}

// Read implements pump.Reader.
func (r *Reader) Read(ctx context.Context, most int) ([]record.Record, error) {
	for {
		r.s.mu.Lock()
		durable, ended, news := r.s.durable, r.s.ended, r.s.news
		r.s.mu.Unlock()
		if r.next < durable {
			return r.read(most)
		}
		if ended {
			return nil, io.EOF
		}
		select {
		case <-news:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// place is the file in which reading goes on, and the number before which it ends there.
func (r *Reader) place() (path string, first, until int64) {
	s := r.s
	s.mu.Lock()
	defer s.mu.Unlock()
	until = s.durable
	if len(s.segments) == 0 || r.next < s.segments[0].first {
		if len(s.segments) > 0 {
			until = s.segments[0].first
		}
		return "", 0, until
	}
	i := s.find(r.next)
	if i+1 < len(s.segments) {
		until = min(until, s.segments[i+1].first)
	}
	return s.segments[i].path, s.segments[i].first, until
}

// read reads entries that are on disk.
func (r *Reader) read(most int) (out []record.Record, err error) {
	path, first, until := r.place()
	if path == "" {
		return []record.Record{r.dropped(until)}, nil
	}
	f, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return r.read(most) // it was deleted meanwhile
	}
	if err != nil {
		return nil, fmt.Errorf("read the spool: %w", err)
	}
	defer f.Close()
	if r.in != first {
		r.in, r.off = first, 0
	}
	r.buf = slices.Grow(r.buf[:0], readSize)
	for len(out) == 0 && r.next < until {
		n, err := f.ReadAt(r.buf[:cap(r.buf)], r.off)
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, fmt.Errorf("read the spool: %w", err)
		}
		if out, err = r.take(r.buf[:n], until, most); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// take reads the entries of b that are asked for. It passes over those before the reader's place.
func (r *Reader) take(b []byte, until int64, most int) (out []record.Record, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for at := 0; len(out) < most && r.next < until; {
		e, size, err := decode(b[at:])
		if errors.Is(err, errShort) && at > 0 {
			return out, nil
		}
		if errors.Is(err, errShort) && size > len(b) && len(b) == cap(r.buf) {
			r.buf = make([]byte, 0, size)
			return nil, nil
		}
		if err == nil && e.number > r.next && !follows(&e, r.next) {
			err = errBroken
		}
		if err != nil && len(out) > 0 {
			return out, nil // what is before it can go
		}
		if err != nil {
			return nil, fmt.Errorf("%w: record %d of %s cannot be read: see weir edge spool check",
				ErrDamaged, r.next, r.s.Dir)
		}
		at += size
		r.off += int64(size)
		if e.number < r.next {
			continue
		}
		rec, err := unpack(&e, r.s.Clock)
		if err != nil {
			return nil, fmt.Errorf("%w: record %d of %s: %w", ErrDamaged, r.next, r.s.Dir, err)
		}
		for ; r.next <= e.number; r.next++ {
			r.sums = append(r.sums, e.sum)
		}
		r.at = rec.At
		out = append(out, rec)
	}
	return out, nil
}

// dropped is the gap before a number, for who was too slow.
func (r *Reader) dropped(until int64) record.Record {
	now, sure := r.s.Clock.At(r.s.Clock.Now())
	since := r.at
	if since.IsZero() {
		since = now
	}
	gap := record.Record{Next: until, At: now, ClockUnverified: !sure, Gap: &record.Gap{
		Since: since, Until: now, Missing: until - r.next,
		Cause: "the network did not take them before the spool needed their room",
	}}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.next, r.from, r.sums = until, until, nil
	return gap
}

// markSize is the length of a mark: the checksum of the entry before a place.
const markSize = 4

func pack32(n uint32) []byte { return []byte{byte(n), byte(n >> 8), byte(n >> 16), byte(n >> 24)} }

// Mark implements pump.Reader.
func (r *Reader) Mark(next int64) []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	i := next - 1 - r.from
	if i < 0 || i >= int64(len(r.sums)) {
		return nil
	}
	return pack32(r.sums[i])
}

// Committed implements pump.Reader.
func (r *Reader) Committed(next int64) {
	r.mu.Lock()
	if n := min(next-r.from, int64(len(r.sums))); n > 0 {
		r.from, r.sums = r.from+n, slices.Delete(r.sums, 0, int(n))
	}
	r.mu.Unlock()
	s := r.s
	s.mu.Lock()
	defer s.mu.Unlock()
	r.passed = max(r.passed, next)
	s.trim(false)
	if s.lost.missing > 0 && !s.ended {
		s.settle()
	}
}

// Backlog is how many records wait for the network.
func (r *Reader) Backlog() int64 {
	r.s.mu.Lock()
	defer r.s.mu.Unlock()
	return r.s.next - r.passed
}
