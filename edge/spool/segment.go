package spool

import (
	"fmt"
	"os"
	"slices"
	"sync"

	"weir/internal/atomicfile"
)

const (
	// DefaultSegment is the default size of a segment file.
	DefaultSegment = 16 << 20
	// Spools leave 1/reserveDivisor of the disk free, but at most maxReserve bytes, because a tenth of
	// a large disk would be excessive.
	reserveDivisor = 10
	maxReserve     = 1 << 30
)

// Capacity is the disk space that the spools of a gateway share.
type Capacity struct {
	Max     int64
	Segment int64 // size of a segment file, unless a record needs more

	mu   sync.Mutex
	used int64
}

// reserve reserves size bytes in dir, or returns the reason why it cannot.
func (r *Capacity) reserve(dir string, size int64) error {
	free, total := space(dir)
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.used+size > r.Max {
		return fmt.Errorf("it has reached its limit of %d bytes; to raise it, set max under spool in "+
			"the configuration file", r.Max)
	}
	if total > 0 && free-size < min(total/reserveDivisor, maxReserve) {
		return fmt.Errorf("the disk of %s has only %d bytes left", dir, free)
	}
	r.used += size
	return nil
}

// release frees reserved bytes. A negative size reserves bytes without checking the limit.
func (r *Capacity) release(size int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.used -= size
}

// Used returns the number of bytes that the spools occupy.
func (r *Capacity) Used() int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.used
}

// segment is a file of entries. Its valid entries end before the first entry number of the next
// segment.
type segment struct {
	first int64
	size  int64
	path  string
	file  *os.File // nil if the segment is not open for writing
}

func (g *segment) close() {
	if g.file != nil {
		_ = g.file.Close() // all confirmed data has been synced
		g.file = nil
	}
}

func (s *Spool) last() *segment { return s.segments[len(s.segments)-1] }

// grow starts a new segment with space for size bytes, and reports whether it succeeded. After a
// failure, the last segment accepts no smaller entries either, so that the dropped records form one
// contiguous gap.
func (s *Spool) grow(first, size int64) bool {
	s.trim(false)
	if n := len(s.segments); n > 0 && s.last().first == first && !s.drop(n-1) {
		return false // the last segment is empty but too small, and must be replaced
	}
	size = max(size, s.Capacity.Segment)
	err := s.Capacity.reserve(s.Dir, size)
	if err != nil {
		s.trim(true)
		err = s.Capacity.reserve(s.Dir, size)
	}
	if err == nil {
		if err = s.create(first, size); err != nil {
			s.Capacity.release(size)
		}
	}
	if err == nil {
		s.full = false
		return true
	}
	if len(s.segments) > 0 {
		s.end = s.last().size
	}
	if !s.full {
		s.full = true
		s.Log("the spool is full: %v", err)
	}
	return false
}

// create creates and preallocates a segment file, so that later writes cannot run out of space.
func (s *Spool) create(first, size int64) error {
	g := &segment{first: first, size: size, path: s.name(first)}
	f, err := os.OpenFile(g.path, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	g.file = f
	if err = allocate(f, size); err == nil {
		err = f.Sync()
	}
	if err == nil {
		err = atomicfile.SyncDir(s.Dir)
	}
	if err != nil {
		g.close()
		_ = os.Remove(g.path) // it is empty
		return err
	}
	s.segments, s.end = append(s.segments, g), 0
	return nil
}

// drop deletes segment i, and reports whether it succeeded.
func (s *Spool) drop(i int) bool {
	g := s.segments[i]
	g.close()
	if err := os.Remove(g.path); err != nil && !os.IsNotExist(err) {
		s.Log("a file of the spool cannot be deleted: %v", err)
		return false
	}
	s.Capacity.release(g.size)
	s.segments = append(s.segments[:i:i], s.segments[i+1:]...)
	return true
}

// trim deletes the segments that all readers have committed. With needSpace, it may ignore readers
// that are not required.
func (s *Spool) trim(needSpace bool) {
	if len(s.readers) == 0 {
		return
	}
	committed := s.minCommitted(needSpace)
	for len(s.segments) > 1 && s.segments[1].first <= committed {
		if s.saveSeen(); !s.drop(0) {
			return
		}
	}
	if needSpace && committed == s.next { // the last segment is full and blocks new records
		s.dropLast()
	}
}

// minCommitted returns the entry number before which no reader needs any entry. With needSpace, it
// ignores the readers that are not required, unless no reader is required.
func (s *Spool) minCommitted(needSpace bool) int64 {
	committed := s.next
	required := slices.ContainsFunc(s.readers, func(r *Reader) bool { return r.required })
	for _, r := range s.readers {
		if r.required || !needSpace || !required {
			committed = min(committed, r.committed)
		}
	}
	return committed
}

// dropLast deletes the only remaining segment. It first saves the next entry number and the message
// IDs.
func (s *Spool) dropLast() {
	if len(s.segments) != 1 || s.durable != s.next || s.writing {
		return
	}
	e := entry{number: s.next, kind: kindGap, at: s.Clock.Now(), body: s.lost.gap.append(nil)}
	if s.saveSeen(); s.lost.write(e.append(nil)) == nil {
		s.drop(0)
	}
}
