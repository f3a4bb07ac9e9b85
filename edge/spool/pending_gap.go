package spool

import (
	"os"
	"time"
)

// lostSize is the preallocated size of the file that stores the pending gap.
const lostSize = 4096

// pendingGap counts the records that were dropped because the spool was full, until there is space
// for a gap entry.
type pendingGap struct {
	gap
	file    *os.File // preserves the gap across a power failure until its entry is added
	savedAt time.Time
	entry   entry
}

// recordLoss extends the pending gap by the given number of dropped records.
func (s *Spool) recordLoss(e *entry, missing int64) {
	if s.lost.missing == 0 {
		s.lost.since, s.lost.savedAt = e.at, time.Time{}
		s.lost.cause = "the gateway had no room left"
	}
	s.lost.until = e.at
	s.lost.missing += missing
	s.lost.entry = entry{number: s.next, kind: kindGap, at: e.at}
	if time.Since(s.lost.savedAt) > time.Second {
		s.wake()
	}
}

// checkpoint returns the new contents of the file, or nil if no write is due. The file is written
// at most once a second.
func (l *pendingGap) checkpoint() []byte {
	if l.missing == 0 || time.Since(l.savedAt) < time.Second {
		return nil
	}
	l.savedAt = time.Now()
	e := l.entry
	e.body = l.gap.append(nil)
	return e.append(nil)
}

// write durably replaces the contents of the file.
func (l *pendingGap) write(note []byte) error {
	if _, err := l.file.WriteAt(note, 0); err != nil {
		return err
	}
	return datasync(l.file)
}

// open loads the pending gap from its file, and returns the number that its entry will have. If the
// spool already contains that entry, the gap is no longer pending.
func (l *pendingGap) open(path string) (number int64, err error) {
	if l.file, err = os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600); err != nil {
		return 0, err
	}
	note := make([]byte, lostSize)
	n, _ := l.file.ReadAt(note, 0) // a new file is empty
	if n < lostSize {
		return 0, allocate(l.file, lostSize)
	}
	e, _, err := decode(note)
	if err != nil || e.kind != kindGap {
		return 0, nil
	}
	l.gap, err = unpackGap(e.body)
	l.entry = entry{number: e.number, kind: kindGap, at: e.at}
	return e.number, err
}

// flushGap adds the entry for the pending gap, if there is one. It returns false if there is still
// no space for it.
func (s *Spool) flushGap() bool {
	if s.lost.missing == 0 {
		return true
	}
	e := s.lost.entry
	e.body = s.lost.gap.append(nil)
	if !s.put(&e) {
		return false
	}
	s.lost.gap = gap{}
	return true
}
