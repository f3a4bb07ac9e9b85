package spool

import (
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// heartbeatInterval is how often a spool with RecordDowntime records that it is running. After a
// crash, the gap for the downtime may start up to this much too early.
const heartbeatInterval = time.Second

// resume opens the heartbeat file and, with RecordDowntime, adds a gap for the time since the last
// heartbeat or entry.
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
		if last := s.recoveredAt; last.Boot == g.since.Boot && last.Mono > g.since.Mono {
			g.since = last
		}
		e := entry{at: now, kind: kindGap, body: g.append(nil)}
		if !s.flushGap() {
			s.recordLoss(&e, 0) // extend the pending gap up to now
		} else if !s.put(&e) {
			s.recordLoss(&e, 1)
		}
	}
	// The heartbeat must not advance before the gap is durable.
	at := s.Clock.Now()
	if s.Sync() == nil {
		s.heartbeat(at, true)
	}
	return nil
}

// heartbeat records that the spool was running at a time. A failure only makes the next downtime
// gap start earlier. Regular heartbeats are not synced, which spares flash memory: they survive a
// crash of the process, and the kernel writes them back within about half a minute.
func (s *Spool) heartbeat(at Stamp, sync bool) {
	e := entry{at: at, kind: kindGap}
	if _, err := s.heartbeatFile.WriteAt(e.append(nil), 0); err == nil && sync {
		_ = datasync(s.heartbeatFile)
	}
}
