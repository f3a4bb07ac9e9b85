package backup

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"
)

// RetryInterval is the pause after a failed backup, and the shortest one before a backup that an
// erasure causes. A shorter Schedule.Interval takes its place.
const RetryInterval = time.Minute

// Schedule takes the backups of a running node.
type Schedule struct {
	Home     string
	Source   Source // where Take writes
	Interval time.Duration
	Take     func(context.Context) (*Result, error)
	Erased   <-chan struct{} // signalled after NoteErasure
	Log      *slog.Logger

	lastSuccess atomic.Int64
}

// LastSuccess returns the Unix time at which the newest backup began, or 0 if none is known.
func (s *Schedule) LastSuccess() int64 { return s.lastSuccess.Load() }

// Run takes backups until ctx ends. It continues from the newest stored backup, so that restarts
// neither add backups nor postpone them.
func (s *Schedule) Run(ctx context.Context) {
	var newest Info
	if all, err := ListOwn(ctx, s.Source, s.Home); err == nil { // otherwise Take reports the cause
		newest = all[len(all)-1]
		s.lastSuccess.Store(newest.Time.Unix())
	}
	for s.awaitDue(ctx, newest) {
		began := time.Now()
		res, err := s.Take(ctx)
		if err == nil {
			newest = Info{LastBlock: res.LastBlock, Time: began}
			s.lastSuccess.Store(began.Unix())
			s.Log.Info("backed up", "to", s.Source.Location, "block", res.LastBlock,
				"parts_written", res.PartsWritten, "backups_deleted", res.Deleted, "took", time.Since(began))
		} else if ctx.Err() == nil {
			s.Log.Error("the scheduled backup failed, and will be retried", "err", err)
		}
		sleep(ctx, min(s.Interval, RetryInterval))
	}
}

// awaitDue waits until the newest backup is too old or predates an erasure.
func (s *Schedule) awaitDue(ctx context.Context, newest Info) bool {
	due := time.After(min(s.Interval, time.Until(newest.Time.Add(s.Interval))))
	for ctx.Err() == nil {
		if e, _ := notedErasure(s.Home); e.Height > newest.LastBlock {
			return true
		}
		select {
		case <-due:
			return true
		case <-s.Erased:
		case <-ctx.Done():
		}
	}
	return false
}
