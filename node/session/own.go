package session

import (
	"context"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/engine"
	"weir/stream/plan"
)

var _ CallHost = (*session)(nil)

// Own implements Host.
func (s *session) Own() *CallSession { return s.own }

// opened makes what the session of a connection has beside its transaction.
func (s *session) opened() {
	s.own = &CallSession{
		Host: s, Role: s.role, Client: s.client, Sessions: s.Activity.List, Run: s.rows,
	}
	if s.Advisory != nil {
		s.own.Locks = s.Advisory.Open(s.role, s.block.Owner(), s.client)
	}
	if s.Channels != nil {
		s.own.Mail = s.Channels.Open()
	}
	s.client.SetIdleHandler(s.own)
}

// rows runs a query that calls nothing.
func (s *session) rows(ctx context.Context, p plan.Node) (*engine.Rows, error) {
	state, err := s.newest(ctx)
	if err != nil {
		return nil, err
	}
	a, err := s.Queries.Answer(ctx, state, p)
	if err != nil {
		return nil, ofQuery(err)
	}
	defer a.Free()
	return a.Rows(), nil
}

// calls answers a query that calls functions of the session. Outside of a transaction block it is
// one, so that what several calls send is sent together.
func (s *session) calls(ctx context.Context, q *Query, out pgwire.RowWriter) (int, error) {
	if err := q.State.MayRead(s.role, q.Plan); err != nil {
		return 0, err
	}
	alone := s.Open(ctx)
	n, err := s.own.Answer(ctx, q.Plan, out)
	if alone {
		if ended := s.End(ctx, err != nil); err == nil {
			err = ended
		}
	}
	return n, err
}

// Step implements calls.CallHost.
func (s *session) Step(ctx context.Context, l tx.LockStep) error {
	return s.beside(ctx, tx.Beside{Locks: append(s.own.Steps(false), l)})
}

// Notify implements calls.CallHost.
func (s *session) Notify(ctx context.Context, channel, payload string) error {
	if err := checkMessage(channel, payload); err != nil {
		return err
	}
	m := tx.Message{Channel: channel, Payload: payload, Session: s.pid}
	if s.inOptimisticTxn() {
		return s.block.Queue.Say(m)
	}
	return s.beside(ctx, tx.Beside{Messages: []tx.Message{m}})
}

// beside sends what changes no row, where the network knows it.
func (s *session) beside(ctx context.Context, what tx.Beside) error {
	state, err := s.newest(ctx)
	if err != nil {
		return err
	}
	if s.Channels == nil || !state.TxLimits().Rules.Programs {
		return &pgwire.Error{
			SQLState: "0A000", Message: "NOTIFY and advisory locks are not supported here",
			Hint: "Connect to a node of a network with version 2 of the rules.",
		}
	}
	_, err = s.send(ctx, Write{Beside: what})
	return err
}

// Refresh implements calls.CallHost.
func (s *session) Refresh(ctx context.Context) error { return s.block.Refresh(ctx) }

// Variables implements block.Session.
func (s *session) Variables() Vars { return s.vars }
