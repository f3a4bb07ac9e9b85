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
	"weir/internal/atomicfile"
)

const (
	// groupCommitDelay is the maximum time that a record waits before it is written to disk.
	groupCommitDelay = 100 * time.Millisecond
	// maxUnsynced is the number of unsynced bytes above which Add blocks.
	maxUnsynced = 4 << 20
	// retryWait is the delay before a failed write is retried.
	retryWait = time.Second
)

// Options configures a Spool.
type Options struct {
	Dir      string
	Clock    *Clock
	Capacity *Capacity // shared by all spools of a gateway
	// Redelivers means that senders resend a record that Add refuses. Otherwise the record is lost,
	// and a gap is recorded.
	Redelivers bool
	// RecordDowntime records a gap for the time during which the gateway was not running.
	RecordDowntime bool
	// Wait is the group commit delay. Zero means 100 ms, which is also the maximum.
	Wait time.Duration
	// ID, if set, returns the ID in a record's body, or nil. A record is discarded if its ID is among
	// the last DedupWindow IDs.
	ID  func(body []byte) []byte
	Log func(format string, args ...any)
}

// Spool is the durable queue of one source. It implements source.Receiver.
type Spool struct {
	Options
	id string

	mu             sync.Mutex
	written        *sync.Cond    // signalled when a write succeeds or fails
	durableChanged chan struct{} // closed and replaced when more entries are durable
	dirty          chan struct{} // signalled when there is something to write
	done           chan struct{}
	unlock         func()
	ended          bool // no more records will be added
	closed         bool
	segments       []*segment
	next           int64 // number of the next entry
	durable        int64 // all entries before this number are durable
	end            int64 // offset of the next entry in the last segment
	chunks         []chunk
	unsyncedBytes  int // bytes in chunks and in the write in progress
	writing        bool
	failed         error // error of the last write; nil after a success
	full           bool  // the last attempt to create a segment failed
	lost           pendingGap
	heartbeatFile  *os.File // stores the time of the last heartbeat
	recoveredAt    Stamp    // time of the last entry that Open found
	seen           dedupSet
	receipts       receipts
	readers        []*Reader
	datasync       func(*os.File) error // replaced by tests to inject failures
	body           []byte               // scratch buffer for the body of a new entry
	commits        sync.WaitGroup
}

// chunk is a pending write of contiguous bytes to one segment.
type chunk struct {
	to  *segment
	off int64
	buf []byte
}

// Open opens the spool in a directory, creating it if necessary.
func Open(o Options) (*Spool, error) {
	s := &Spool{
		Options: o, durableChanged: make(chan struct{}), dirty: make(chan struct{}, 1),
		done: make(chan struct{}), datasync: datasync,
	}
	s.written = sync.NewCond(&s.mu)
	if err := os.MkdirAll(o.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("create the spool: %w", err)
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
	s.commits.Go(s.commitLoop)
	return s, nil
}

// Add implements source.Receiver. It blocks while more than maxUnsynced bytes are waiting to be
// written.
func (s *Spool) Add(r record.Record) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.await(); err != nil {
		return err
	}
	return s.add(&r, s.unsyncedBytes <= maxUnsynced && s.flushGap())
}

// AddAll adds either all records or none; see source.AddAll.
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
	hasSpace := s.unsyncedBytes <= maxUnsynced && s.flushGap() && s.ensureSpace(size)
	for i := range records {
		if e := s.add(&records[i], hasSpace); e != nil {
			err = e
		}
	}
	return err
}

// await blocks while more than maxUnsynced bytes are waiting to be written, unless writing has
// failed.
func (s *Spool) await() error {
	for s.unsyncedBytes > maxUnsynced && s.failed == nil && !s.ended {
		s.written.Wait()
	}
	if s.ended {
		return os.ErrClosed
	}
	return nil
}

// add adds a record, or returns source.ErrFull if there is no space.
func (s *Spool) add(r *record.Record, hasSpace bool) error {
	id := s.idOf(r)
	if id != nil && s.seen.has(id) {
		return nil
	}
	e, lost := entry{at: stamp(s.Clock, r.At), kind: kindGap}, int64(1)
	if r.Gap != nil {
		g := gap{
			since: stamp(s.Clock, r.Gap.Since), until: stamp(s.Clock, r.Gap.Until),
			missing: r.Gap.Missing, cause: r.Gap.Cause,
		}
		e.body, lost = g.append(s.body[:0]), max(1, g.missing)
	} else {
		var ok bool
		if e.kind, e.body, ok = pack(r, s.body[:0]); !ok {
			return fmt.Errorf("a record has %d bytes, but the spool's fixed limit is %d", len(r.Body),
				MaxBody)
		}
	}
	s.body = e.body[:0]
	if !hasSpace || !s.put(&e) {
		if !s.Redelivers {
			s.recordLoss(&e, lost)
		}
		return source.ErrFull
	}
	if id != nil {
		s.seen.add(id)
		s.seen.unsynced++
	}
	return nil
}

// put assigns the entry its number and queues it for writing. It returns false if there is no
// space.
func (s *Spool) put(e *entry) bool {
	size := int64(headerSize + len(e.body))
	if !s.ensureSpace(size) {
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
	s.unsyncedBytes += int(size)
	s.wake()
	return true
}

// ensureSpace ensures that the last segment has space for size more bytes, and reports whether it
// does.
func (s *Spool) ensureSpace(size int64) bool {
	return len(s.segments) > 0 && s.end+size <= s.last().size || s.grow(s.next, size)
}

func (s *Spool) wake() {
	select {
	case s.dirty <- struct{}{}:
	default:
	}
}

// Sync implements source.Receiver. Callers that arrive during a sync share the next one.
func (s *Spool) Sync() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	failures := 0
	for want, version := s.next, s.receipts.version; s.durable < want || s.receipts.saved < version; {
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

// commitLoop performs group commits in the background, and writes the heartbeat.
func (s *Spool) commitLoop() {
	var beats <-chan time.Time
	if s.RecordDowntime {
		beats = time.Tick(heartbeatInterval)
	}
	group := groupCommitDelay
	if s.Wait > 0 {
		group = min(group, s.Wait)
	}
	for wait := group; ; {
		select {
		case <-s.dirty:
		case <-beats:
			// The gap after a crash must include the records that were not durable yet.
			if at := s.Clock.Now(); s.Sync() == nil {
				s.heartbeat(at, false)
			}
			continue
		case <-s.done:
			return
		}
		select {
		case <-time.After(wait):
		case <-s.done:
		}
		s.mu.Lock()
		for s.writing { // the write of a Sync lacks the records that were added after it began
			s.written.Wait()
		}
		if wait = group; s.flush() != nil {
			wait = retryWait
			s.wake()
		}
		s.mu.Unlock()
	}
}

// flush writes and syncs all pending entries. The caller must hold s.mu, which flush releases
// during the I/O.
func (s *Spool) flush() error {
	if s.failed != nil && !s.relocate() {
		s.written.Broadcast()
		return s.failed
	}
	chunks, upTo, ids, note := s.chunks, s.next, s.seen.unsynced, s.lost.checkpoint()
	receipts, version := s.receipts.checkpoint(), s.receipts.version
	s.chunks, s.writing = nil, true
	s.mu.Unlock()
	err := s.write(receipts, chunks)
	if note != nil {
		err = errors.Join(err, s.lost.write(note))
	}
	s.mu.Lock()
	s.writing = false
	s.written.Broadcast()
	if err != nil {
		if s.failed == nil {
			s.Log("the spool could not be written and continues in another file: %v", err)
		}
		s.chunks, s.failed = append(chunks, s.chunks...), fmt.Errorf("write the spool: %w", err)
		return s.failed
	}
	for _, c := range chunks {
		s.unsyncedBytes -= len(c.buf)
	}
	s.failed, s.durable, s.receipts.saved = nil, upTo, version
	s.seen.unsynced -= ids
	s.notifyReaders()
	return nil
}

// notifyReaders wakes the readers that are waiting for new entries.
func (s *Spool) notifyReaders() {
	close(s.durableChanged)
	s.durableChanged = make(chan struct{})
}

// write writes and syncs the receipts, unless they are nil, and then the chunks in order. An entry
// thus never becomes durable before its receipt, or before an earlier segment.
func (s *Spool) write(receipts []byte, chunks []chunk) error {
	if receipts != nil {
		if err := atomicfile.Write(s.receiptsPath(), receipts); err != nil {
			return err
		}
	}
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

// relocate moves all unsynced entries to a new segment, because a file whose sync has failed cannot
// be trusted. It reports whether it succeeded.
func (s *Spool) relocate() bool {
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

// End syncs the spool and marks the end of its input, so that readers eventually return io.EOF.
func (s *Spool) End() error {
	err := s.Sync()
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.ended {
		s.ended = true
		s.notifyReaders()
		s.written.Broadcast()
	}
	return err
}

// Close syncs the spool and closes its files. It is idempotent.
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
	if err == nil && len(s.readers) > 0 && s.minCommitted(false) == s.next {
		s.dropLast() // or a relation added before the next start would get all these records
	}
	if err == nil && len(s.segments) > 0 && s.end > 0 && s.last().file != nil {
		// Release the unused preallocated space. The next start creates a new segment.
		err = s.last().file.Truncate(min(s.end, s.last().size))
	}
	for _, g := range s.segments {
		g.close()
	}
	s.heartbeat(s.Clock.Now(), true)
	s.unlock()
	return errors.Join(err, s.lost.file.Close(), s.heartbeatFile.Close())
}

// name returns the path of the segment that starts at entry first.
func (s *Spool) name(first int64) string {
	return filepath.Join(s.Dir, fmt.Sprintf("%019d.spool", first))
}
