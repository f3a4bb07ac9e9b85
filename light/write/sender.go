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

// Options configures a Sender.
type Options struct {
	Key  *client.Key
	Role string // the only role that may write; if empty, any role of the key
	Dir  string // for the journal
}

// Sender calls New. It has the signature of light.Options.Sender.
func (o Options) Sender(ctx context.Context, l *light.Light) (session.Sender, error) {
	return New(ctx, l, o)
}

// Sender signs and submits the writes of sessions. It implements session.Sender.
type Sender struct {
	closed sync.Once

	l *light.Light
	Options
	ctx     context.Context // cancelled when the light node stops
	journal *journal
	ids     writepath.IDGenerator
	issued  issuedIDs
	wrote   atomic.Int64 // the height of the last block that applied a write
	first   atomic.Int32 // the node to try first: the last one whose response was proven
	rate    blockRate
	rules   relationCache

	mu    sync.Mutex
	lanes map[laneID]*laneSender
}

var _ session.Sender = (*Sender)(nil)

// New returns a light node's sender, which runs until ctx is cancelled. Only one process at a time
// can use a journal directory.
func New(ctx context.Context, l *light.Light, o Options) (*Sender, error) {
	j, err := openJournal(o.Dir)
	if err != nil {
		return nil, err
	}
	s := &Sender{l: l, Options: o, ctx: ctx, journal: j, lanes: map[laneID]*laneSender{}}
	context.AfterFunc(ctx, s.Close)
	l.SetValidator(s.validate)
	l.SetTry(s.try)
	return s, nil
}

// Close closes the journal, and returns once another Sender can open it.
func (s *Sender) Close() { s.closed.Do(s.journal.close) }

func (s *Sender) key() auth.Key { return auth.Key(s.Key.Public()) }

// Send implements session.Sender.
func (s *Sender) Send(ctx context.Context, w session.Write) (*session.Outcome, error) {
	defer s.ReleaseTxnID(w.TxnID)
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	if err := s.checkRole(w.Role); err != nil {
		return nil, err
	}
	v, err := s.l.Verified(ctx, s.wrote.Load())
	if err != nil {
		return nil, err
	}
	if !v.Rules().Writable() { // nodes would refuse it, which cannot be verified
		return nil, tx.NeedsUpgrade(v.Rules())
	}
	if w.Lease != nil {
		return s.lease(ctx, v, w)
	}
	return s.submit(ctx, v, w)
}

// checkRole rejects the sessions of roles other than the configured one.
func (s *Sender) checkRole(role string) error {
	if s.Role == "" || role == s.Role {
		return nil
	}
	return &pgwire.Error{
		SQLState: "42501", Message: fmt.Sprintf("this light node does not sign for role %q", role),
		Hint: fmt.Sprintf("Connect as %q, or start weir light with another --role.", s.Role),
	}
}

// submit sends a write and waits for its outcome.
func (s *Sender) submit(ctx context.Context, v light.Verified, w session.Write) (
	*session.Outcome, error,
) {
	j := newJob(ctx, w)
	if j.counts = make([]int64, len(w.Statements)); len(w.Statements) > 0 && !w.IgnoreCounts {
		var err error
		if j.counts, err = rowCounts(v, w); err != nil {
			return nil, err
		}
	}
	if len(w.Rows) == 1 && len(w.Statements) == 0 && w.TxnID == 0 && w.LocalRun == nil &&
		w.SideEffects.Empty() {
		s.lane(w.Role, w.Rows[0].Relation).Add(j)
	} else {
		go s.sendAlone(j)
	}
	return j.await(s.ctx.Done())
}

// commit sends jobs as one transaction and completes each of them with its outcome. It signs a new
// transaction only when the previous one can no longer apply. The caller must have exclusive use of
// the jobs' lanes.
func (s *Sender) commit(jobs []*job) {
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
			s.noteApplied(f.Applied)
			s.finishJobs(jobs, b, f)
			return
		case rej != nil && rej.Code == tx.CodeBlockWork && declareMore(&work, b, jobs[0], &err):
		case rej != nil && writepath.Retryable(rej):
			s.nextBlock(ctx)
		case rej != nil && len(jobs) > 1: // retry separately to isolate the failing job
			for _, j := range writepath.RetryAll(jobs) {
				s.commit([]*job{j})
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

// context returns the context for work on a job. Warnings go to the job's session, but the work
// continues if that session ends.
func (s *Sender) context(j *job) (context.Context, func()) {
	ctx, cancel := context.WithCancel(s.l.WithWarnings(context.WithoutCancel(j.ctx)))
	stop := context.AfterFunc(s.ctx, cancel)
	return ctx, func() { stop(); cancel() }
}

// noteApplied records the height of an applied write. Lanes are never read below that height.
func (s *Sender) noteApplied(height int64) {
	for old := s.wrote.Load(); height > old; old = s.wrote.Load() {
		if s.wrote.CompareAndSwap(old, height) {
			return
		}
	}
}

// nextBlock waits for the next verified state, for at most a second.
func (s *Sender) nextBlock(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	if now, err := s.l.Newest(ctx, 0); err == nil {
		_, _ = s.l.Newest(ctx, now.Height()+1) // the caller of Send has its own deadline
	}
}
