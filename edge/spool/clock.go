package spool

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"weir/internal/atomicfile"
)

// maxBoots is the number of boots that are remembered. Records from older boots keep their original
// wall-clock time.
const maxBoots = 256

// bootTimeTolerance is how much the computed start of a boot must change before the file is
// rewritten.
const bootTimeTolerance = 10 * time.Millisecond

// Stamp is a point in time on a machine whose wall clock may be wrong.
type Stamp struct {
	Boot uint64 // boot ID
	Mono int64  // nanoseconds since boot, including time suspended
	Wall int64  // wall-clock time in Unix nanoseconds
}

// Earlier returns the stamp d before s.
func (s Stamp) Earlier(d time.Duration) Stamp {
	s.Mono, s.Wall = s.Mono-int64(d), s.Wall-int64(d)
	return s
}

// boot records when a boot started, according to a correct wall clock.
type boot struct {
	Boot  uint64 `json:"boot"`
	Began int64  `json:"began"` // Unix nanoseconds
}

// Clock determines when records were received, even if the wall clock was wrong at the time.
//
// A board without a battery-backed clock boots in 1970 and learns the time minutes later, but its
// time since boot is always correct. Each record therefore stores both in a Stamp, and its
// timestamp is computed when it is submitted, by which time the wall clock has been set. The start
// time of each boot is saved in a file, because records may be submitted many boots later.
type Clock struct {
	// Now returns the current stamp. Tests replace it.
	Now func() Stamp

	path  string
	mu    sync.Mutex
	boots []boot // oldest first
}

// OpenClock returns a clock that saves its boot times in the file at path, or only in memory if
// path is empty.
func OpenClock(path string) (*Clock, error) {
	c := &Clock{Now: now, path: path}
	if path == "" {
		return c, nil
	}
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return c, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the clock file: %w", err)
	}
	if json.Unmarshal(text, &c.boots) != nil {
		c.boots = nil // the times of earlier boots are then unverified
	}
	return c, nil
}

// Confirm records that the wall clock is currently correct.
func (c *Clock) Confirm() error {
	s := c.Now()
	began := s.Wall - s.Mono
	c.mu.Lock()
	defer c.mu.Unlock()
	n := len(c.boots)
	known := n > 0 && c.boots[n-1].Boot == s.Boot
	if known && time.Duration(began-c.boots[n-1].Began).Abs() < bootTimeTolerance {
		return nil
	}
	if !known {
		c.boots = append(c.boots, boot{Boot: s.Boot})
	}
	c.boots = c.boots[max(0, len(c.boots)-maxBoots):]
	c.boots[len(c.boots)-1].Began = began
	if c.path == "" {
		return nil
	}
	text, _ := json.Marshal(c.boots) // encoding integers cannot fail
	err := os.MkdirAll(filepath.Dir(c.path), 0o700)
	if err == nil {
		err = atomicfile.Write(c.path, text)
	}
	if err != nil {
		return fmt.Errorf("write the clock file: %w", err)
	}
	return nil
}

// At returns the time of a stamp. verified is false if the wall clock was never confirmed during
// that boot.
func (c *Clock) At(s Stamp) (at time.Time, verified bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := len(c.boots) - 1; i >= 0; i-- {
		if c.boots[i].Boot == s.Boot {
			return time.Unix(0, c.boots[i].Began+s.Mono).UTC(), true
		}
	}
	return time.Unix(0, s.Wall).UTC(), false
}
