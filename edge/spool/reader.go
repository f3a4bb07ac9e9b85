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

// readSize is the size of a read from a segment. The buffer grows for larger entries.
const readSize = 256 << 10

// Reader reads a spool for one relation. It implements ingest.Reader.
type Reader struct {
	s            *Spool
	required     bool
	next         int64
	segmentFirst int64 // first entry number of the segment that off refers to, or -1
	off          int64
	buf          []byte
	at           time.Time // time of the last record read
	committed    int64     // all earlier entries are committed; guarded by the spool's mutex

	mu   sync.Mutex
	from int64    // entry number of sums[0]
	sums []uint32 // checksums of the entries read but not yet committed
}

// NewReader returns a reader at the start of the spool. The spool retains entries until the reader
// has committed them or, if it is not required, until their space is needed.
func (s *Spool) NewReader(required bool) *Reader {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := &Reader{s: s, required: required, segmentFirst: -1, committed: s.next}
	if len(s.segments) > 0 {
		r.committed = s.segments[0].first // until Seek supplies the position
	}
	s.readers = append(s.readers, r)
	return r
}

// Source implements ingest.Reader.
func (r *Reader) Source() string { return "spool:" + r.s.id }

// Seek implements ingest.Reader.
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
		next = s.segments[0].first // records from before a relation was added are not a gap
	}
	r.next, r.segmentFirst, r.committed, r.at = next, -1, next, time.Time{}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.from, r.sums = next, nil
	return nil
}

// ErrForeign reports that the network's position belongs to a different spool with the same ID,
// such as a clone or the original of a backup.
var ErrForeign = errors.New("the spool is not the one that was read")

func (r *Reader) foreign(next int64) error {
	return fmt.Errorf("%w: the network has %d records of %s, which differ from those in the spool. "+
		"If this gateway was copied, give the copy a name and a key of its own; if it was restored "+
		"from a backup, move the directory away to start a new spool, without the records in it that "+
		"the network lacks", ErrForeign, next, r.s.Dir)
}

// sumOf reads the checksum of an entry. known is false if the entry is a gap or has been replaced
// by one.
func (s *Spool) sumOf(number int64) (sum uint32, known bool, err error) {
	i := s.find(number)
	_, err = s.scan(i, func(e *entry, _ int64) {
		if e.number == number {
			sum, known = e.sum, e.kind != kindGap
		}
	})
	return sum, known, err
}

// find returns the index of the segment that contains an entry number.
func (s *Spool) find(number int64) int {
	i, found := slices.BinarySearchFunc(s.segments, number, func(g *segment, n int64) int {
		return cmp.Compare(g.first, n)
	})
	if !found {
		i--
	}
	return i
}

// Read implements ingest.Reader.
func (r *Reader) Read(ctx context.Context, limit int) ([]record.Record, error) {
	for {
		r.s.mu.Lock()
		durable, ended, changed := r.s.durable, r.s.ended, r.s.durableChanged
		r.s.mu.Unlock()
		if r.next < durable {
			return r.read(limit)
		}
		if ended {
			return nil, io.EOF
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// locate returns the path and first entry number of the segment to read next, and the number at
// which its durable entries end. The path is empty if the next entry has been deleted.
func (r *Reader) locate() (path string, first, until int64) {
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

// read reads durable entries.
func (r *Reader) read(limit int) (out []record.Record, err error) {
	path, first, until := r.locate()
	if path == "" {
		return []record.Record{r.dropped(until)}, nil
	}
	f, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return r.read(limit) // the segment has just been deleted
	}
	if err != nil {
		return nil, fmt.Errorf("read the spool: %w", err)
	}
	defer f.Close()
	if r.segmentFirst != first {
		r.segmentFirst, r.off = first, 0
	}
	r.buf = slices.Grow(r.buf[:0], readSize)
	for len(out) == 0 && r.next < until {
		n, err := f.ReadAt(r.buf[:cap(r.buf)], r.off)
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, fmt.Errorf("read the spool: %w", err)
		}
		if out, err = r.decodeEntries(r.buf[:n], until, limit); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// decodeEntries decodes up to limit entries of b with numbers below until. It skips those before
// the reader's position.
func (r *Reader) decodeEntries(b []byte, until int64, limit int) (out []record.Record, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for at := 0; len(out) < limit && r.next < until; {
		e, size, err := decode(b[at:])
		if errors.Is(err, errShort) && at > 0 {
			return out, nil
		}
		if errors.Is(err, errShort) && size > len(b) && len(b) == cap(r.buf) {
			r.buf = make([]byte, 0, size)
			return nil, nil
		}
		if err == nil && e.number > r.next && !follows(&e, r.next) {
			err = errCorrupt
		}
		if err != nil && len(out) > 0 {
			return out, nil // return the valid entries first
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

// dropped skips to entry until, and returns a gap for the entries that were deleted before this
// reader got to them.
func (r *Reader) dropped(until int64) record.Record {
	now, verified := r.s.Clock.At(r.s.Clock.Now())
	end := now
	if first, ok := r.s.firstStamp(until); ok { // the records from there on are delivered
		end, _ = r.s.Clock.At(first)
	}
	since := r.at
	if since.IsZero() || since.After(end) {
		since = end
	}
	gap := record.Record{Next: until, At: now, ClockUnverified: !verified, Gap: &record.Gap{
		Since: since, Until: end, Missing: until - r.next,
		Cause: "the network did not take them before the spool needed their room",
	}}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.next, r.from, r.sums = until, until, nil
	return gap
}

// firstStamp returns the time of an entry that starts a segment, if that entry exists.
func (s *Spool) firstStamp(number int64) (_ Stamp, ok bool) {
	b, err := os.ReadFile(s.name(number))
	if err != nil {
		return Stamp{}, false
	}
	e, _, err := decode(b)
	return e.at, err == nil
}

// markSize is the length of a mark, which is the checksum of the entry before a position.
const markSize = 4

func pack32(n uint32) []byte { return []byte{byte(n), byte(n >> 8), byte(n >> 16), byte(n >> 24)} }

// Mark implements ingest.Reader.
func (r *Reader) Mark(next int64) []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	i := next - 1 - r.from
	if i < 0 || i >= int64(len(r.sums)) {
		return nil
	}
	return pack32(r.sums[i])
}

// Committed implements ingest.Reader.
func (r *Reader) Committed(next int64) {
	r.mu.Lock()
	if n := min(next-r.from, int64(len(r.sums))); n > 0 {
		r.from, r.sums = r.from+n, slices.Delete(r.sums, 0, int(n))
	}
	r.mu.Unlock()
	s := r.s
	s.mu.Lock()
	defer s.mu.Unlock()
	r.committed = max(r.committed, next)
	s.trim(false)
	if s.lost.missing > 0 && !s.ended {
		s.flushGap()
	}
}

// Backlog returns the number of records that have not been committed yet.
func (r *Reader) Backlog() int64 {
	r.s.mu.Lock()
	defer r.s.mu.Unlock()
	return r.s.next - r.committed
}
