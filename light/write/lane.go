package write

import (
	"time"

	"weir/app/tx"
	"weir/node/session"
	"weir/node/writepath"
)

type laneID struct {
	role     string
	relation uint32
}

// laneSender sends the batches of one lane, with one transaction in flight at a time.
type laneSender struct {
	*writepath.Batcher[*job]
	s    *Sender
	id   laneID
	idle *time.Timer // closes the lane; guarded by the lane lock
}

func (s *Sender) lane(role string, relation uint32) *laneSender {
	s.mu.Lock()
	defer s.mu.Unlock()
	id := laneID{role, relation}
	l := s.lanes[id]
	if l == nil {
		l = &laneSender{s: s, id: id}
		l.Batcher = writepath.NewBatcher[*job](s.ctx, relation, l.flush)
		s.lanes[id] = l
	}
	return l
}

// flush sends one batch and waits for its outcome.
func (l *laneSender) flush() {
	jobs := l.Take(int(tx.DefaultLimits().BatchRows))
	if len(jobs) == 0 {
		return
	}
	l.s.commit(jobs)
	if !jobs[0].closes {
		l.resetIdleTimer()
	}
}

// sendAlone sends a job in its own transaction, and holds the locks of its lanes until that is
// decided.
func (s *Sender) sendAlone(j *job) {
	batchers := make([]*writepath.Batcher[*job], len(j.Rows))
	for i, r := range j.Rows {
		batchers[i] = s.lane(j.Role, r.Relation).Batcher
	}
	defer writepath.LockLanes(batchers)()
	s.commit([]*job{j})
	for _, r := range j.Rows {
		s.lane(j.Role, r.Relation).resetIdleTimer()
	}
}

// resetIdleTimer schedules the lane to be closed after the idle period that also applies to a full
// node's sessions. Otherwise a user who has left would hold back the stream's watermark.
func (l *laneSender) resetIdleTimer() {
	now, err := l.s.l.Verified(l.s.ctx, 0)
	if err != nil {
		return
	}
	def := now.Catalog().ByID(l.id.relation)
	if def == nil || len(def.Watermarks) == 0 {
		return
	}
	if l.idle != nil {
		l.idle.Stop()
	}
	l.idle = time.AfterFunc(time.Duration(now.Parameters().GatewayIdleMS)*time.Millisecond, func() {
		j := newJob(l.s.ctx, session.Write{
			Role: l.id.role, Rows: []session.Rows{{Relation: l.id.relation, Version: def.Version}},
		})
		j.closes, j.Alone = true, true
		l.Add(j)
	})
}

// hold returns the watermark hold for the lane's batch with the rows of jobs.
func (l *laneSender) hold(jobs []*job) int64 {
	for _, j := range jobs {
		for _, r := range j.Rows {
			if r.Relation == l.id.relation {
				l.Holds.Add(r.Hold)
			}
		}
	}
	return l.Holds.Time()
}
