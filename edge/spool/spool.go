package spool

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"weir/edge/record"
	"weir/edge/source"
)

const (
	// groupWait is how long a record waits at most before it is written to disk.
	groupWait = 100 * time.Millisecond
	// maxWaiting is how many bytes wait for the disk before a source has to.
	maxWaiting = 4 << 20
	// retryWait is how long a disk that has failed is left alone.
	retryWait = time.Second
)

// Options say where a spool is and whom it serves.
type Options struct {
	Dir   string
	Clock *Clock
	Room  *Room // shared by all spools of a gateway
	// Repeats says that senders repeat what Add refuses. Else it is lost, and a gap says so.
	Repeats bool
	// Off says that the time in which the gateway was off is a gap.
	Off bool
	// Wait is how long a record waits for others to be written with it, at most the usual 100 ms; 0
	// means those.
	Wait time.Duration
	// Remember passes over records whose key was seen among the last Remembered ones.
	Remember bool
	Log      func(format string, args ...any)
}

// Spool keeps the records of one source. It implements source.Receiver.
type Spool struct {
	Options
	id string

	mu       sync.Mutex
	written  *sync.Cond    // bytes were written, or could not be
	news     chan struct{} // closed and replaced when there is more on disk
	dirty    chan struct{} // something waits for the disk
	done     chan struct{}
	unlock   func()
	ended    bool // nothing will be added any more
	closed   bool
	segments []*segment
	next     int64 // number of the next entry
	durable  int64 // all entries before it are on disk
	end      int64 // where the next entry goes in the last segment
	chunks   []chunk
	waiting  int // bytes in chunks and in what is being written
	writing  bool
	failed   error // of the last write, nil once one succeeds
	full     bool  // there was no room for a segment
	lost     lost
	alive    *os.File // has the last moment at which the spool was there
	seen     *seen
	readers  []*Reader
	datasync func(*os.File) error // tests fail it
	body     []byte               // of the entry that is added
	commits  sync.WaitGroup
}

// chunk is what goes to one place of one segment.
type chunk struct {
	to  *segment
	off int64
	buf []byte
}

// Open opens the spool of a folder, or begins one there.
func Open(o Options) (*Spool, error) {
	s := &Spool{
		Options: o, news: make(chan struct{}), dirty: make(chan struct{}, 1),
		done: make(chan struct{}), datasync: datasync,
	}
	s.written = sync.NewCond(&s.mu)
	if err := os.MkdirAll(o.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("make the spool: %w", err)
	}
	var err error
	if s.unlock, err = lock(o.Dir); err != nil {
		return nil, err
	}
	if err = s.recover(); err == nil {
		err = s.resume()
	}
	if err != nil {
		s.unlock()
		return nil, err
	}
	s.commits.Go(s.commit)
	return s, nil
}

// Add implements source.Receiver. It waits while much has to be written.
func (s *Spool) Add(r record.Record) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.await(); err != nil {
		return err
	}
	return s.add(&r, s.waiting <= maxWaiting && s.settle())
}

// AddAll adds all records or none: see source.AddAll.
func (s *Spool) AddAll(records []record.Record) (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.await(); err != nil {
		return err
	}
	size := int64(0)
	for i := range records {
		r := &records[i]
		size += int64(headerSize + maxPrefix + len(r.Client) + len(r.Key) + len(r.Body))
	}
	room := s.waiting <= maxWaiting && s.settle() && s.fits(size)
	for i := range records {
		if e := s.add(&records[i], room); e != nil {
			err = e
		}
	}
	return err
}

// await waits while much has to be written.
func (s *Spool) await() error {
	for s.waiting > maxWaiting && s.failed == nil && !s.ended {
		s.written.Wait()
	}
	if s.ended {
		return os.ErrClosed
	}
	return nil
}

// add adds a record if there is room.
func (s *Spool) add(r *record.Record, room bool) error {
	if s.Remember && r.Key != nil && s.seen.has(r.Key) {
		return nil
	}
	e := entry{at: stamp(s.Clock, r.At), kind: kindGap}
	if r.Gap != nil {
		g := gap{
			since: stamp(s.Clock, r.Gap.Since), until: stamp(s.Clock, r.Gap.Until),
			missing: r.Gap.Missing, cause: r.Gap.Cause,
		}
		e.body = g.append(s.body[:0])
	} else {
		var ok bool
		if e.kind, e.body, ok = pack(r, s.body[:0]); !ok {
			return fmt.Errorf("a record has %d bytes, and a spool keeps %d", len(r.Body), MaxBody)
		}
	}
	s.body = e.body[:0]
	if !room || !s.put(&e) {
		if !s.Repeats {
			s.lose(&e, max(1, missing(r)))
		}
		return source.ErrFull
	}
	if s.Remember && r.Key != nil {
		s.seen.add(r.Key)
	}
	return nil
}

func missing(r *record.Record) int64 {
	if r.Gap == nil {
		return 0
	}
	return r.Gap.Missing
}

// put numbers an entry and leaves it to be written. It reports whether there is room.
func (s *Spool) put(e *entry) bool {
	size := int64(headerSize + len(e.body))
	if !s.fits(size) {
		return false
	}
	e.number, e.unsynced = s.next, uint32(s.next-s.durable)
	if n := len(s.chunks); n == 0 || s.chunks[n-1].to != s.last() {
		s.chunks = append(s.chunks, chunk{to: s.last(), off: s.end})
	}
	at := &s.chunks[len(s.chunks)-1]
	at.buf = e.append(at.buf)
	s.next++
	s.end += size
	s.waiting += int(size)
	s.wake()
	return true
}

// fits makes sure that the last segment has room for size bytes more.
func (s *Spool) fits(size int64) bool {
	return len(s.segments) > 0 && s.end+size <= s.last().size || s.grow(s.next, size)
}

func (s *Spool) wake() {
	select {
	case s.dirty <- struct{}{}:
	default:
	}
}

// Sync implements source.Receiver. Who calls it while another sync is under way shares the next
// one.
func (s *Spool) Sync() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	failures := 0
	for want := s.next; s.durable < want; {
		if s.writing {
			s.written.Wait()
			continue
		}
		if err := s.flush(); err != nil {
			if failures++; failures > 1 {
				return err
			}
		}
	}
	return nil
}

// commit writes what was added, together.
func (s *Spool) commit() {
	alive := time.NewTicker(aliveEvery)
	defer alive.Stop()
	group := groupWait
	if s.Wait > 0 {
		group = min(group, s.Wait)
	}
	for wait := group; ; {
		select {
		case <-s.dirty:
		case <-alive.C:
			s.live()
			continue
		case <-s.done:
			return
		}
		select {
		case <-time.After(wait):
		case <-s.done:
		}
		s.mu.Lock()
		if wait = group; !s.writing && s.flush() != nil {
			wait = retryWait
			s.wake()
		}
		s.mu.Unlock()
	}
}

// flush writes all that waits, and syncs it. It holds the lock but for the time of that.
func (s *Spool) flush() error {
	if s.failed != nil && !s.relay() {
		s.written.Broadcast()
		return s.failed
	}
	chunks, upTo, note := s.chunks, s.next, s.lost.note()
	s.chunks, s.writing = nil, true
	s.mu.Unlock()
	err := s.write(chunks)
	if note != nil {
		err = errors.Join(err, s.lost.write(note))
	}
	s.mu.Lock()
	s.writing = false
	s.written.Broadcast()
	if err != nil {
		if s.failed == nil {
			s.Log("the spool could not be written and goes on in another file: %v", err)
		}
		s.chunks, s.failed = append(chunks, s.chunks...), fmt.Errorf("write the spool: %w", err)
		return s.failed
	}
	for _, c := range chunks {
		s.waiting -= len(c.buf)
	}
	s.failed, s.durable = nil, upTo
	s.tell()
	return nil
}

// tell wakes the readers.
func (s *Spool) tell() {
	close(s.news)
	s.news = make(chan struct{})
}

// write writes chunks and syncs their files, in order: an entry is not on disk before those that it
// follows.
func (s *Spool) write(chunks []chunk) error {
	for _, c := range chunks {
		if _, err := c.to.file.WriteAt(c.buf, c.off); err != nil {
			return err
		}
		if err := s.datasync(c.to.file); err != nil {
			return err
		}
	}
	return nil
}

// relay puts all that is not on disk into a new segment, since the files that could not be synced
// are not to be trusted. It reports whether there is one.
func (s *Spool) relay() bool {
	var all []byte
	for _, c := range s.chunks {
		all = append(all, c.buf...)
	}
	for len(s.segments) > 0 && s.last().first >= s.durable {
		if !s.drop(len(s.segments) - 1) {
			return false
		}
	}
	if !s.grow(s.durable, int64(len(all))) {
		return false
	}
	s.chunks, s.end = []chunk{{to: s.last(), buf: all}}, int64(len(all))
	return true
}

// End says that nothing more will be added: readers come to an end.
func (s *Spool) End() error {
	err := s.Sync()
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.ended {
		s.ended = true
		s.tell()
		s.written.Broadcast()
	}
	return err
}

// Close writes what was added and closes the files. A second one does nothing.
func (s *Spool) Close() error {
	s.mu.Lock()
	closed := s.closed
	s.closed = true
	s.mu.Unlock()
	if closed {
		return nil
	}
	err := s.End()
	close(s.done)
	s.commits.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil && len(s.readers) > 0 && s.passed(false) == s.next {
		s.empty() // else a relation that is new to the next gateway would get it all again
	}
	if err == nil && len(s.segments) > 0 && s.end > 0 && s.last().file != nil {
		// The room that was kept for more is given back. The next start begins another file.
		err = s.last().file.Truncate(min(s.end, s.last().size))
	}
	for _, g := range s.segments {
		g.close()
	}
	s.live()
	s.unlock()
	return errors.Join(err, s.lost.file.Close(), s.alive.Close())
}

// name is the file of a segment.
func (s *Spool) name(first int64) string {
	return filepath.Join(s.Dir, fmt.Sprintf("%019d.spool", first))
}
