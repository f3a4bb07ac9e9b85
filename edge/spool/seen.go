package spool

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"weir/internal/atomicfile"
)

// Remembered is how many message numbers a spool knows again.
const Remembered = 100_000

// sumSize is how much of the hash of a message number is kept.
const sumSize = 16

// seen are the hashes of the last keys, in a ring.
type seen struct {
	known map[[sumSize]byte]struct{}
	ring  [][sumSize]byte
	at    int // the oldest, once the ring is full
}

func sumOf(key []byte) (out [sumSize]byte) {
	h := sha256.Sum256(key)
	copy(out[:], h[:])
	return out
}

func (s *seen) has(key []byte) bool {
	_, ok := s.known[sumOf(key)]
	return ok
}

func (s *seen) add(key []byte) { s.addSum(sumOf(key)) }

func (s *seen) addSum(sum [sumSize]byte) {
	if _, ok := s.known[sum]; ok {
		return
	}
	s.known[sum] = struct{}{}
	if len(s.ring) < Remembered {
		s.ring = append(s.ring, sum)
		return
	}
	delete(s.known, s.ring[s.at])
	s.ring[s.at] = sum
	s.at = (s.at + 1) % Remembered
}

func (s *Spool) seenPath() string { return filepath.Join(s.Dir, "seen") }

// keepSeen writes the hashes down before a segment goes, whose keys would be forgotten otherwise.
func (s *Spool) keepSeen() {
	if !s.Remember {
		return
	}
	text := make([]byte, 0, len(s.seen.ring)*sumSize)
	for i := range s.seen.ring {
		text = append(text, s.seen.ring[(s.seen.at+i)%len(s.seen.ring)][:]...)
	}
	if err := atomicfile.File(s.seenPath(), text); err != nil {
		s.Log("the numbers of messages cannot be kept, and are forgotten with the next start: %v", err)
	}
}

// readSeen reads them, and the keys of all segments.
func (s *Spool) readSeen() error {
	if !s.Remember {
		return nil
	}
	s.seen = &seen{known: map[[sumSize]byte]struct{}{}}
	text, err := os.ReadFile(s.seenPath())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("read the numbers of messages: %w", err)
	}
	for ; len(text) >= sumSize; text = text[sumSize:] {
		s.seen.addSum([sumSize]byte(text))
	}
	for i := range s.segments {
		_, err := s.scan(i, func(e *entry, _ int64) {
			if r, err := unpack(e, s.Clock); err == nil && r.Key != nil {
				s.seen.add(r.Key)
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}
