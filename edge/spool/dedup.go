package spool

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"weir/internal/atomicfile"

	"weir/edge/record"
)

// DedupWindow is the number of recent message IDs that a spool remembers for deduplication.
const DedupWindow = 100_000

// sumSize is the length to which the SHA-256 hash of a message ID is truncated.
const sumSize = 16

// dedupSet holds the hashes of the most recent message IDs, and evicts them in FIFO order.
type dedupSet struct {
	known map[[sumSize]byte]struct{}
	ring  [][sumSize]byte
	at    int // index of the oldest hash, once the ring is full
	// unsynced is the number of newest hashes whose records are not durable yet.
	unsynced int
}

func sumOf(key []byte) [sumSize]byte {
	h := sha256.Sum256(key)
	return [sumSize]byte(h[:])
}

func (s *dedupSet) has(key []byte) bool {
	_, ok := s.known[sumOf(key)]
	return ok
}

func (s *dedupSet) add(key []byte) { s.addSum(sumOf(key)) }

func (s *dedupSet) addSum(sum [sumSize]byte) {
	if _, ok := s.known[sum]; ok {
		return
	}
	s.known[sum] = struct{}{}
	if len(s.ring) < DedupWindow {
		s.ring = append(s.ring, sum)
		return
	}
	delete(s.known, s.ring[s.at])
	s.ring[s.at] = sum
	s.at = (s.at + 1) % DedupWindow
}

func (s *Spool) seenPath() string { return filepath.Join(s.Dir, "seen") }

// saveSeen saves the hashes to a file. It is called before a segment is deleted, since its IDs
// could not be recovered afterwards. It omits the IDs of records that a crash could still lose,
// whose senders would then be acknowledged for a duplicate.
func (s *Spool) saveSeen() {
	if s.ID == nil {
		return
	}
	text := make([]byte, 0, len(s.seen.ring)*sumSize)
	for i := range len(s.seen.ring) - s.seen.unsynced {
		text = append(text, s.seen.ring[(s.seen.at+i)%len(s.seen.ring)][:]...)
	}
	if err := atomicfile.Write(s.seenPath(), text); err != nil {
		s.Log("cannot save the message IDs, so duplicates may go undetected after a restart: %v", err)
	}
}

// idOf returns the ID of a record, or nil. It shortens a long ID to its hash, because the saved
// hashes were computed in that way.
func (s *Spool) idOf(r *record.Record) []byte {
	if s.ID == nil || r.Gap != nil {
		return nil
	}
	id := s.ID(r.Body)
	if len(id) > sha256.Size {
		sum := sha256.Sum256(id)
		return sum[:]
	}
	return id
}

// loadSeen rebuilds the set from the saved hashes and the IDs in all segments.
func (s *Spool) loadSeen() error {
	if s.ID == nil {
		return nil
	}
	s.seen = dedupSet{known: map[[sumSize]byte]struct{}{}}
	text, err := os.ReadFile(s.seenPath())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("read the saved message IDs: %w", err)
	}
	for ; len(text) >= sumSize; text = text[sumSize:] {
		s.seen.addSum([sumSize]byte(text))
	}
	for i := range s.segments {
		_, err := s.scan(i, func(e *entry, _ int64) {
			if r, err := unpack(e, s.Clock); err == nil {
				if id := s.idOf(&r); id != nil {
					s.seen.add(id)
				}
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}
