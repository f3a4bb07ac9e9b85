package session

import (
	"context"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/engine"
	"weir/stream/plan"
)

var _ FunctionHost = (*session)(nil)

// Resources implements Host.
func (s *session) Resources() *Resources { return s.resources }

// initResources creates the Resources of a connection's session.
func (s *session) initResources() {
	s.resources = &Resources{
		Host: s, Role: s.role, Subject: s.subject, Client: s.client, Sessions: s.Activity.List,
		Run: s.evaluate,
	}
	if s.Advisory != nil {
		s.resources.Locks = s.Advisory.Open(s.role, s.txn.Owner(), s.client)
	}
	if s.Channels != nil {
		s.resources.Mail = s.Channels.Open()
	}
	s.client.SetIdleHandler(s.resources)
}

// evaluate evaluates a plan that calls no session functions.
func (n *Sessions) evaluate(ctx context.Context, state State, p plan.Node) (*engine.Rows, error) {
	a, err := n.Queries.Answer(ctx, state, p)
	if err != nil {
		return nil, evaluationError(err)
	}
	defer a.Free()
	return a.AllRows()
}

// runSessionCall executes a query in modeSessionCall. Outside a transaction it opens an implicit
// one, so that the notifications of several calls are sent together.
func (s *session) runSessionCall(ctx context.Context, q *Query, out pgwire.RowWriter) (int, error) {
	if err := q.State.MayRead(s.currentRole(), q.Plan); err != nil {
		return 0, err
	}
	notices, err := q.State.Notices(q.Plan)
	if err == nil {
		err = sendNotices(notices, out)
	}
	if err != nil {
		return 0, err
	}
	standalone := s.BeginImplicit(ctx)
	n, err := s.resources.Answer(ctx, q, out)
	if standalone {
		if ended := s.EndImplicit(ctx, err != nil); err == nil {
			err = ended
		}
	}
	return n, err
}

// SendLockStep implements FunctionHost.
func (s *session) SendLockStep(ctx context.Context, l tx.LockStep) error {
	return s.sendSideEffects(ctx, tx.Beside{Locks: append(s.resources.Steps(false), l)})
}

// Notify implements FunctionHost.
func (s *session) Notify(ctx context.Context, channel, payload string) error {
	m := tx.Message{Channel: channel, Payload: payload, Session: s.pid}
	if rej := m.Check(); rej != nil {
		return rej
	}
	if s.inOptimisticTxn() {
		return s.txn.Buffer.AddMessage(m)
	}
	return s.sendSideEffects(ctx, tx.Beside{Messages: []tx.Message{m}})
}

// sendSideEffects commits notifications or lock operations in a transaction of their own.
func (s *session) sendSideEffects(ctx context.Context, effects tx.Beside) error {
	if s.Channels == nil {
		return &pgwire.Error{
			SQLState: "0A000", Message: "NOTIFY and advisory locks are not supported here",
			Hint: "They require a full node.",
		}
	}
	_, err := s.send(ctx, Write{SideEffects: effects})
	return err
}

// Refresh implements FunctionHost.
func (s *session) Refresh(ctx context.Context) error { return s.txn.Refresh(ctx) }

// Variables implements FunctionHost and txnSession.
func (s *session) Variables() Vars { return s.vars }
