package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"weir/app"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/ledger"
	"weir/node/linkrelay"
	"weir/node/pgwire"
	"weir/node/replication"
	"weir/node/session"
	"weir/node/submit"
	"weir/node/writepath"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
)

// states provides sessions with read snapshots of the application's committed state.
type states struct {
	app *app.App
	hub *submit.Hub
	key [32]byte // the node's gateway key

	streams   *replication.Store // nil if the node does not serve logical replication
	relay     *linkrelay.Relay   // may be nil
	databases *databases         // may be nil
	open      context.Context    // ends with a private database; nil for the shared one
}

var _ session.Node = (*states)(nil)

var errDatabaseClosed = &pgwire.Error{
	Severity: "FATAL", SQLState: "57P01", Message: "this node no longer runs the database",
}

// Newest implements session.Node.
func (n *states) Newest(ctx context.Context, height int64) (session.State, error) {
	if n.open != nil && n.open.Err() != nil {
		return nil, errDatabaseClosed
	}
	if err := n.hub.Reach(ctx, height); err != nil {
		return nil, err
	}
	s := n.app.Snapshot()
	if s == nil {
		return nil, &pgwire.Error{SQLState: "57P03", Message: "the network has no block yet"}
	}
	return &state{s, n.app, n.key, n.streams, n.relay, n.databases, false}, nil
}

// At implements session.Node.
func (n *states) At(_ context.Context, height int64) (session.State, error) {
	if n.open != nil && n.open.Err() != nil {
		return nil, errDatabaseClosed
	}
	s, err := n.app.SnapshotAt(height)
	if err != nil {
		return nil, notKept(err)
	}
	return &state{s, n.app, n.key, n.streams, n.relay, n.databases, true}, nil
}

// AsIfLive implements session.SuspendedReader. Types that embed a state restrict or change its
// rows, so they have none.
func (n *states) AsIfLive(of session.State, views []uint32) session.State {
	s, ok := of.(*state)
	if !ok {
		return nil
	}
	out := *s
	out.Snapshot = s.Snapshot.AsIfLive(views)
	return &out
}

// HasRole implements session.Node.
func (n *states) HasRole(role string) (ok bool, err error) {
	defer app.Recover(&err)
	s := n.app.Snapshot()
	if s == nil {
		return false, &pgwire.Error{SQLState: "57P03", Message: "the network has no block yet"}
	}
	return s.HasRole(role)
}

// state is a read snapshot, together with the node-local information that sessions can inspect.
type state struct {
	*app.Snapshot
	app *app.App
	key [32]byte // the node's gateway key

	streams   *replication.Store
	relay     *linkrelay.Relay // may be nil
	databases *databases       // may be nil
	past      bool             // it was chosen by its height
}

var _ session.Inspector = (*state)(nil)

// Catalog implements pgcatalog.State.
func (s *state) Catalog() *catalog.Catalog { return s.Snapshot.Catalog }

// StepLimits implements pgcatalog.State.
func (s *state) StepLimits() (rows, debt uint64) {
	p := s.Params()
	return p.StepRows, p.StepDebt
}

// Keeps implements pgcatalog.State.
func (s *state) Keeps(view uint32) (entries, limit, late uint64) {
	return s.StateEntries(view), s.Params().ViewEntries, s.LeftOut(view)
}

// Path implements session.State.
func (s *state) Path(role string) (path []string, err error) {
	defer s.recoverRead(&err)
	if role == "" {
		return app.PathOfGateway(s.Snapshot, s.key)
	}
	return app.PathOf(s.Snapshot, role)
}

// MayRead implements session.State.
func (s *state) MayRead(role string, p plan.Node) (err error) {
	defer s.recoverRead(&err)
	return s.Snapshot.MayRead(s.app.Snapshot(), role, p)
}

// NextPrivilegeChange implements subscribe.PrivilegeHistory.
func (s *state) NextPrivilegeChange(after, last int64) (int64, error) {
	return s.app.NextPrivilegeChange(after, last)
}

// Now implements session.State.
func (s *state) Now() int64 { return s.TimeMicros }

// ValidateRows implements session.State. It validates against the newest state, regardless of which
// state the session reads.
func (s *state) ValidateRows(r session.Rows) (row int, err error) {
	row, rej := s.app.Snapshot().ValidateRows(r.Relation, r.Version, r.Cols, r.N)
	if rej != nil {
		return row, rej
	}
	return 0, nil
}

// Query implements session.State.
func (s *state) Query(p plan.Node, watch func(held int64) error) (*engine.Answer, error) {
	return s.Stream(p, watch, nil)
}

// Stream implements session.Streamer.
func (s *state) Stream(p plan.Node, watch func(held int64) error, emit func(*batch.Batch) error) (
	*engine.Answer, error,
) {
	if err := s.Readable(p); err != nil {
		return nil, s.readError(err)
	}
	a, err := s.Snapshot.Stream(p, watch, emit)
	return a, s.readError(err)
}

// Find implements session.Finder.
func (s *state) Find(p plan.Node) (*engine.Answer, error) {
	a, err := s.Snapshot.Find(p)
	if err != nil {
		return nil, s.readError(err)
	}
	return a, nil
}

// Notices implements session.State.
func (s *state) Notices(p plan.Node) ([]*pgwire.Error, error) {
	list, err := s.Snapshot.Notices(p)
	return session.Notices(list), s.readError(err)
}

// Analyze implements session.Inspector.
func (s *state) Analyze(p plan.Node, clock func() int64, watch func(held int64) error) (
	*engine.Answer, *engine.Drawing, error,
) {
	if err := s.Readable(p); err != nil {
		return nil, nil, s.readError(err)
	}
	a, drawing, err := s.Snapshot.Profile(p, clock, watch)
	return a, drawing, s.readError(err)
}

// Running implements session.Inspector.
func (s *state) Running(view uint32) *session.RunningView {
	return (*session.RunningView)(s.app.Running(view))
}

// Erasures implements session.Inspector.
func (s *state) Erasures() (out []session.Erasure) {
	// The transactions of a private database are in the network's stream and blocks, which outlast
	// the database's own history.
	private := s.Rules().Database() != ""
	for _, e := range s.Snapshot.Erasures() {
		out = append(out, session.Erasure{
			Relation: e.Stream, Stream: s.Catalog().ByID(e.Stream).Name,
			First: e.First, Last: e.Last, Height: e.Height,
			AtMicros: e.AtMicros, DeadlineMicros: e.DeadlineMicros, Done: e.Done,
			InLedger: e.Done == 0 || s.app.Durable() < e.Done,
			InBlocks: private || s.app.KeepsBlocks(e.Height),
		})
	}
	return out
}

// recoverRead is app.Recover followed by readError. It must be deferred.
func (s *state) recoverRead(err *error) {
	replicated.Recovered(recover(), err)
	*err = s.readError(*err)
}

// readError converts an error of a read to the error that clients see. A transaction or a query
// can outlive the history of its snapshot, and then misses pages that are not lost but pruned.
func (s *state) readError(err error) error {
	missing := errors.Is(err, ledger.ErrCorrupt) || errors.Is(err, ledger.ErrOutside)
	if !missing || !s.app.Ledger().Pruned(uint64(s.Height())) {
		return notKept(err)
	}
	return &pgwire.Error{
		SQLState: "72000",
		Message:  fmt.Sprintf("snapshot too old: this node has pruned height %d", s.Height()),
		Hint:     "Retry the transaction, or retain more history: see [ledger] in weir.toml.",
	}
}

// notKept converts an error about a height that this node does not retain to the error that clients
// see.
func notKept(err error) error {
	if e, ok := errors.AsType[app.ErrOutside](err); ok {
		return &pgwire.Error{SQLState: "22023", Message: e.Error()}
	}
	if e, ok := errors.AsType[app.ErrNotKept](err); ok {
		return &pgwire.Error{
			SQLState: "22023", Message: e.Error(),
			Hint: "Query another node, or retain more history: see [ledger.relations] in weir.toml.",
		}
	}
	return err
}

// sender submits the writes of sessions, signed with the node's gateway key.
type sender struct {
	app   *app.App
	gate  *submit.Gateway
	count *nodeMetrics
	hub   *submit.Hub
}

var _ session.BulkSender = sender{}

// Send implements session.Sender.
func (s sender) Send(ctx context.Context, w session.Write) (out *session.Outcome, err error) {
	defer app.Recover(&err)
	defer s.count.submitted(time.Now(), &err)
	done, err := s.gate.Write(ctx, w)
	if err != nil {
		return nil, undecided(err)
	}
	out = &session.Outcome{}
	for _, op := range done.Ops {
		out.Changed, out.Returned = append(out.Changed, op.Rows), append(out.Returned, op.Returned)
		out.Columns, out.Height = append(out.Columns, op.Columns), max(out.Height, op.Height)
		if len(op.Drawn) > 0 {
			out.LastValues = op.Drawn
		}
		out.Notices = append(out.Notices, session.Notices(op.Notices)...)
		out.Notices = append(out.Notices, s.appendNotices(&op)...)
		if op.Checking != 0 {
			if err := s.awaitValidation(ctx, op.Checking, op.Height); err != nil {
				return nil, err
			}
		}
	}
	return out, nil
}

// Stage implements session.BulkSender.
func (s sender) Stage(ctx context.Context, role string, p *tx.Part, began int64) (
	_ tx.OpResult, err error,
) {
	defer app.Recover(&err)
	done, err := s.gate.Stage(ctx, role, p, began)
	if err != nil {
		return tx.OpResult{}, undecided(err)
	}
	return done.Ops[0], nil
}

// HasOtherWriters implements session.BulkSender.
func (s sender) HasOtherWriters() bool { return s.hub.Shared() }

// NewTxnID implements session.Sender.
func (s sender) NewTxnID(writes bool) uint64 { return s.gate.Number(writes) }

// ReleaseTxnID implements session.Sender.
func (s sender) ReleaseTxnID(number uint64) { s.gate.Forget(number) }

// TxnStatus implements session.Sender.
func (s sender) TxnStatus(ctx context.Context, number uint64) (_ string, err error) {
	defer app.Recover(&err)
	return s.gate.TxnStatus(ctx, number)
}

// undecided converts the timeouts of a write to the errors that a client sees.
func undecided(err error) error {
	if u, ok := errors.AsType[*writepath.UndecidedError](err); ok {
		return writepath.OutcomeUnknown(u.SignedTx, "")
	}
	if errors.Is(err, submit.ErrIDExpired) {
		return writepath.IDExpired(submit.ReservedIDBlocks)
	}
	if errors.Is(err, writepath.ErrNotSent) {
		return &pgwire.Error{
			SQLState: "57014", Message: "canceling statement: the network did not accept it in time",
			Detail: "Nothing was changed.",
			Hint:   "Retry later. The network is overloaded or has stopped; weir status shows which.",
		}
	}
	return err
}
