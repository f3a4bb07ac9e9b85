package write

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"weir/app/tx"
	"weir/node/hold"
	"weir/node/session"
	"weir/stream/value"
)

// headerRoom is how many bytes of a transaction the rows leave to the rest.
const headerRoom = 4 << 10

type lineID struct {
	role     string
	relation uint32
}

// line is a lane of the user. One body of it is under way at a time; what comes meanwhile goes
// together into the next.
type line struct {
	holds hold.Lane // guarded by turn

	s    *Sender
	id   lineID
	turn sync.Mutex // of whoever signs for the lane, until what he has sent is decided

	mu      sync.Mutex
	queue   []*job
	running bool
	rest    *time.Timer // until the lane is closed
}

func (s *Sender) line(role string, relation uint32) *line {
	s.mu.Lock()
	defer s.mu.Unlock()
	id := lineID{role, relation}
	if s.lines[id] == nil {
		s.lines[id] = &line{s: s, id: id}
	}
	return s.lines[id]
}

// add lets a job wait for a body.
func (l *line) add(j *job) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.queue = append(l.queue, j)
	if !l.running {
		l.running = true
		go l.run()
	}
}

// run sends what waits, and ends when nothing does.
func (l *line) run() {
	for {
		l.turn.Lock()
		jobs := l.take()
		l.s.settle(jobs)
		l.turn.Unlock()
		if jobs == nil {
			return
		}
		l.used(jobs[0])
	}
}

// take takes the first jobs out of the queue that one body can carry, nil: there is none.
func (l *line) take() (out []*job) {
	l.mu.Lock()
	defer l.mu.Unlock()
	rows, size, lim := 0, 0, tx.DefaultLimits()
	for _, j := range l.queue {
		if len(out) > 0 && (j.closes || out[0].closes || rows+j.Rows[0].N > int(lim.BatchRows) ||
			size+j.size > lim.TxBytes-headerRoom || j.Rows[0].Version != out[0].Rows[0].Version) {
			break
		}
		if out = append(out, j); !j.closes {
			rows, size = rows+j.Rows[0].N, size+j.size
		}
	}
	l.queue, l.running = l.queue[len(out):], len(out) > 0
	return out
}

// alone sends a job in a body of its own, which has all its lanes until it is decided.
func (s *Sender) alone(j *job) {
	lines := make([]*line, len(j.Rows))
	for i, r := range j.Rows {
		lines[i] = s.line(j.Role, r.Relation)
	}
	slices.SortFunc(lines, func(a, b *line) int { // the same order for all: no two wait for each other
		return cmp.Compare(a.id.relation, b.id.relation)
	})
	for _, l := range lines {
		l.turn.Lock()
		defer l.turn.Unlock()
	}
	s.settle([]*job{j})
	for _, l := range lines {
		l.used(j)
	}
}

// used closes the lane after a while without rows, as that of a node's gateway leaves its stream
// then: windows do not wait for a user who has gone away.
func (l *line) used(by *job) {
	if by.closes {
		return
	}
	now, err := l.s.l.Verified(l.s.ctx, 0)
	if err != nil {
		return
	}
	def := now.Catalog().ByID(l.id.relation)
	if def == nil || len(def.Watermarks) == 0 {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.rest != nil {
		l.rest.Stop()
	}
	idle := time.Duration(now.Parameters().GatewayIdleMS) * time.Millisecond
	l.rest = time.AfterFunc(idle, func() {
		l.add(&job{
			Write: session.Write{
				Role: l.id.role, Rows: []session.Rows{{Relation: l.id.relation, Version: def.Version}},
			},
			closes: true, ctx: l.s.ctx, done: make(chan result, 1),
		})
	})
}

// hold returns the hold of the batch that has the rows of some jobs for the line's stream.
func (l *line) hold(jobs []*job, relation uint32) int64 {
	for _, j := range jobs {
		for _, r := range j.Rows {
			if r.Relation == relation {
				l.holds.Add(r.Hold)
			}
		}
	}
	return l.holds.Time()
}

// joined are the rows of jobs as one batch.
func joined(jobs []*job) session.Rows {
	r := jobs[0].Rows[0]
	if len(jobs) == 1 {
		return r
	}
	r.N = 0
	for _, j := range jobs {
		r.N += j.Rows[0].N
	}
	r.Cols = slices.Clone(r.Cols)
	for c, v := range r.Cols {
		r.Cols[c] = value.NewVec(v.Type, r.N)
		for _, j := range jobs {
			r.Cols[c].AppendVec(j.Rows[0].Cols[c])
		}
	}
	return r
}
