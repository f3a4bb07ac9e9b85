package spool

import (
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// heartbeatInterval is how often a spool records that it is running. After a power failure, the gap
// for the downtime may start up to this much too early.
const heartbeatInterval = time.Minute

// resume opens the heartbeat file and, with RecordDowntime, adds a gap for the time since the last
// heartbeat.
func (s *Spool) resume() (err error) {
	s.heartbeatFile, err = os.OpenFile(filepath.Join(s.Dir, "alive"), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return fmt.Errorf("open the heartbeat file of the spool: %w", err)
	}
	note := make([]byte, headerSize)
	_, _ = s.heartbeatFile.ReadAt(note, 0) // a new file is empty
	if before, _, err := decode(note); err == nil && s.RecordDowntime {
		now := s.Clock.Now()
		g := gap{since: before.at, until: now, cause: "the gateway was off"}
		e := entry{at: now, kind: kindGap, body: g.append(nil)}
		if !s.flushGap() {
			s.recordLoss(&e, 0) // extend the pending gap up to now
		} else if !s.put(&e) {
			s.recordLoss(&e, 1)
		}
	}
	s.heartbeat()
	return nil
}

// heartbeat records that the spool is running. A failure only makes the next downtime gap start
// earlier.
func (s *Spool) heartbeat() {
	e := entry{at: s.Clock.Now(), kind: kindGap}
	if _, err := s.heartbeatFile.WriteAt(e.append(nil), 0); err == nil {
		_ = datasync(s.heartbeatFile)
	}
}
