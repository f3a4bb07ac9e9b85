package write

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"weir/app/auth"
	"weir/app/tx"
	"weir/client"
	"weir/light"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/node/writepath"
)

// Options say who signs.
type Options struct {
	Key  *client.Key
	Role string // whose sessions may write; empty: of each role that the key belongs to
	Dir  string // of the journal
}

// Sender is New, as a light node calls it.
func (o Options) Sender(ctx context.Context, l *light.Light) (session.Sender, error) {
	return New(ctx, l, o)
}

// Sender signs what sessions change. It implements session.Sender.
type Sender struct {
	l *light.Light
	Options
	ctx     context.Context // ends with the light node
	journal *journal
	ids     writepath.IDGenerator
	issued  issuedIDs
	wrote   atomic.Int64 // the height of the last block that has applied a write
	first   atomic.Int32 // the node that is asked first: the last one whose word was proven
	speed   speed
	rules   relations

	mu    sync.Mutex
	lanes map[laneID]*laneSender
}

var _ session.Sender = (*Sender)(nil)

// New returns the sender of a light node, until ctx ends. One process at a time signs from a
// directory.
func New(ctx context.Context, l *light.Light, o Options) (*Sender, error) {
	j, err := openJournal(o.Dir)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, j.close)
	s := &Sender{l: l, Options: o, ctx: ctx, journal: j, lanes: map[laneID]*laneSender{}}
	l.SetValidator(s.judge)
	l.SetTry(s.try)
	return s, nil
}

func (s *Sender) key() auth.Key { return auth.Key(s.Key.Public()) }

// Send implements session.Sender.
func (s *Sender) Send(ctx context.Context, w session.Write) (*session.Outcome, error) {
	defer s.Forget(w.Number)
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	if err := s.signsFor(w.Role); err != nil {
		return nil, err
	}
	if w.Lease != nil {
		return s.lease(ctx, w)
	}
	return s.take(ctx, w)
}

// signsFor refuses the sessions of other roles.
func (s *Sender) signsFor(role string) error {
	if s.Role == "" || role == s.Role {
		return nil
	}
	return &pgwire.Error{
		SQLState: "42501", Message: fmt.Sprintf("this light node does not sign for role %q", role),
		Hint: fmt.Sprintf("Connect as %q, or start weir light with another --role.", s.Role),
	}
}

// take sends a write and waits for its verdict.
func (s *Sender) take(ctx context.Context, w session.Write) (*session.Outcome, error) {
	j := newJob(ctx, w)
	if len(w.Statements) > 0 && !w.Uncounted {
		var err error
		if j.expected, err = s.foresee(ctx, w); err != nil {
			return nil, err
		}
	}
	if len(w.Rows) == 1 && len(w.Statements) == 0 && w.Number == 0 && w.Ahead == nil {
		s.lane(w.Role, w.Rows[0].Relation).Add(j)
	} else {
		go s.sendAlone(j)
	}
	return j.await(s.ctx.Done())
}

// settle sends writes as one body, and signs another as long as none that was signed can apply any
// more, until all know what became of them. Nobody else writes to their lanes meanwhile.
func (s *Sender) settle(jobs []*job) {
	ctx, cancel := s.context(jobs[0])
	defer cancel()
	work := s.firstWork(jobs[0])
	for {
		if jobs = writepath.BeginAll(jobs); len(jobs) == 0 {
			return
		}
		b, err := s.sign(ctx, jobs, work)
		var f *light.TxStatus
		if err == nil {
			f, err = s.deliver(ctx, b)
		}
		switch rej := tx.AsReject(err); {
		case err == nil:
			s.applied(f.Applied)
			s.tell(jobs, b, f)
			return
		case rej != nil && rej.Code == tx.CodeBlockWork && declareMore(&work, b, jobs[0], &err):
		case rej != nil && writepath.Retryable(rej):
			s.nextBlock(ctx)
		case rej != nil && len(jobs) > 1: // one of them is to blame
			for _, j := range writepath.RetryAll(jobs) {
				s.settle([]*job{j})
			}
			return
		default:
			for _, j := range jobs {
				j.Fail(err)
			}
			return
		}
		jobs = writepath.RetryAll(jobs)
	}
}

// context is that of work for a job, whose session hears of lies. It goes on without the session.
func (s *Sender) context(j *job) (context.Context, func()) {
	ctx, cancel := context.WithCancel(s.l.WithWarnings(context.WithoutCancel(j.ctx)))
	stop := context.AfterFunc(s.ctx, cancel)
	return ctx, func() { stop(); cancel() }
}

// applied notes the height of a write: lanes are not read below it.
func (s *Sender) applied(height int64) {
	for old := s.wrote.Load(); height > old; old = s.wrote.Load() {
		if s.wrote.CompareAndSwap(old, height) {
			return
		}
	}
}

// nextBlock waits for the next verified state, or for a second.
func (s *Sender) nextBlock(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	if now, err := s.l.Newest(ctx, 0); err == nil {
		_, _ = s.l.Newest(ctx, now.Height()+1) // whoever waits for the write has a limit
	}
}
