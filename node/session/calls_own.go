package session

import (
	"time"

	"weir/app/tx"
	"weir/node/pgwire"
)

// A nil Session is that of a guest, who has nothing.

// Steps are what a body of the session says of its advisory locks; end: it ends the transaction.
func (s *CallSession) Steps(end bool) []tx.LockStep {
	if s == nil || s.Locks == nil {
		return nil
	}
	return s.Locks.Steps(end)
}

// Sent is the error of a body that was sent. A session that has lost a lock ends.
func (s *CallSession) Sent(err error) error {
	if rej := tx.AsReject(err); rej != nil && rej.SQLState == "57P01" {
		return lapsed()
	}
	return err
}

// End ends a transaction. applied: a body with its Steps has applied.
func (s *CallSession) End(committed, applied bool) {
	if s == nil {
		return
	}
	if s.Mail != nil {
		s.Mail.End(committed)
	}
	if s.Locks != nil {
		s.Locks.End(applied)
	}
}

// Close gives back what the session has.
func (s *CallSession) Close() {
	if s == nil {
		return
	}
	if s.Mail != nil {
		s.Mail.Close()
	}
	if s.Locks != nil {
		s.Locks.Close()
	}
}

var _ pgwire.IdleHandler = (*CallSession)(nil)

// IdleTimeout implements pgwire.IdleHandler.
func (s *CallSession) IdleTimeout() (time.Duration, *pgwire.Error) {
	return s.Host.Variables().Patience(s.Host.TxStatus() != pgwire.TxIdle)
}

// Wakeup implements pgwire.IdleHandler.
func (s *CallSession) Wakeup() <-chan struct{} {
	if s.Mail == nil {
		return nil
	}
	return s.Mail.News()
}

// Notifications implements pgwire.IdleHandler.
func (s *CallSession) Notifications() ([]pgwire.Notification, error) {
	if s.Mail == nil {
		return nil, nil
	}
	return s.Mail.Take()
}

// Listen begins to listen on a channel, or ends it: "" are all.
func (s *CallSession) Listen(channel string, on bool) error {
	block := s.Host.TxStatus() != pgwire.TxIdle
	switch {
	case s.Mail == nil && !on:
		return nil
	case s.Mail == nil:
		return &pgwire.Error{
			SQLState: "0A000", Message: "LISTEN is not supported here",
			Hint: "Connect to a node of the network.",
		}
	case !on:
		s.Mail.Unlisten(channel, block)
		return nil
	}
	return s.Mail.Listen(channel, block)
}

// Discard gives up what a user of the connection has left for the next one.
func (s *CallSession) Discard() error {
	if s.Locks != nil {
		s.Locks.UnlockAll()
	}
	return s.Listen("", false)
}
