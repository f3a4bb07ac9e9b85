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

// FORMER PACKAGE clock says when something was received, also on a machine whose clock was wrong
// then.
//
//	received --> Now --> Stamp: boot, time since the boot, wall clock --> spool
//	                                                                       |
//	row <-- time and whether it is sure <-- At <---------------------------'
//
// A board without a battery begins in 1970 and learns the time minutes later. The time since its
// boot is right all along. So both are kept, and the time of a row is worked out when it is sent:
// by then the wall clock has been set. What is known of each boot stands in a file, since rows may
// leave many boots later.

// maxBoots is how many boots are remembered. Rows of older ones have the wall clock of their time.
const maxBoots = 256

// moved is by how much a boot's start has to move before the file is written again.
const moved = 10 * time.Millisecond

// Stamp is a moment as a machine sees it that may not know the time.
type Stamp struct {
	Boot uint64 // names the boot
	Mono int64  // nanoseconds since then, those asleep too
	Wall int64  // what the wall clock says, in nanoseconds since 1970
}

// Earlier is the stamp of a moment before s.
func (s Stamp) Earlier(d time.Duration) Stamp {
	s.Mono, s.Wall = s.Mono-int64(d), s.Wall-int64(d)
	return s
}

// boot is when a boot began by a wall clock that was right.
type boot struct {
	Boot  uint64 `json:"boot"`
	Began int64  `json:"began"` // nanoseconds since 1970
}

// Clock is that of this machine, with what is known of its earlier boots.
type Clock struct {
	// Now returns the present moment. Tests set it.
	Now func() Stamp

	path  string
	mu    sync.Mutex
	boots []boot // the oldest first
}

// OpenClock returns a clock that keeps what it knows in a file, in memory alone if path is empty.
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
		return nil, fmt.Errorf("read what is known of the clock: %w", err)
	}
	if json.Unmarshal(text, &c.boots) != nil {
		c.boots = nil // rows then say that their time is not sure
	}
	return c, nil
}

// Right says that the wall clock is right at present.
func (c *Clock) Right() error {
	s := c.Now()
	began := s.Wall - s.Mono
	c.mu.Lock()
	defer c.mu.Unlock()
	n := len(c.boots)
	known := n > 0 && c.boots[n-1].Boot == s.Boot
	if known && time.Duration(began-c.boots[n-1].Began).Abs() < moved {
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
	text, err := json.Marshal(c.boots)
	if err == nil {
		err = os.MkdirAll(filepath.Dir(c.path), 0o700)
	}
	if err == nil {
		err = atomicfile.File(c.path, text)
	}
	if err != nil {
		return fmt.Errorf("keep what is known of the clock: %w", err)
	}
	return nil
}

// At returns the time of a stamp. Unless it is sure, the wall clock was never known to be right in
// that boot.
func (c *Clock) At(s Stamp) (at time.Time, sure bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := len(c.boots) - 1; i >= 0; i-- {
		if c.boots[i].Boot == s.Boot {
			return time.Unix(0, c.boots[i].Began+s.Mono).UTC(), true
		}
	}
	return time.Unix(0, s.Wall).UTC(), false
}
