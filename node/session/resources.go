package session

import (
	"slices"
	"time"

	"weir/app/tx"
	"weir/node/pgwire"
)

// The methods that a transaction calls accept a nil *Resources, which an anonymous session has.

// resourceMark counts what a transaction had acquired at a savepoint.
type resourceMark struct{ locks, listens, cursors, atEnd int }

func (s *Resources) mark() (m resourceMark) {
	if s == nil {
		return m
	}
	if s.Locks != nil {
		m.locks = len(s.Locks.ofTxn)
	}
	if s.Mail != nil {
		m.listens = len(s.Mail.pending)
	}
	m.cursors, m.atEnd = s.Client.PortalCount(), len(s.atEnd)
	return m
}

// rollbackTo undoes the advisory locks, LISTEN, UNLISTEN, DECLARE and Bind after a savepoint.
func (s *Resources) rollbackTo(m resourceMark) {
	if s == nil {
		return
	}
	s.releaseLocksSince(m)
	if s.Mail != nil {
		s.Mail.pending = s.Mail.pending[:m.listens]
	}
	s.Client.ClosePortalsAfter(m.cursors)
	s.runAtEnd(m.atEnd, false)
}

// AtEnd registers a function to call when the open transaction ends, or rolls back to an earlier
// savepoint. Such functions run in reverse order.
func (s *Resources) AtEnd(f func(committed bool)) { s.atEnd = append(s.atEnd, f) }

func (s *Resources) runAtEnd(keep int, committed bool) {
	for _, f := range slices.Backward(s.atEnd[keep:]) {
		f(committed)
	}
	s.atEnd = s.atEnd[:keep]
}

func (s *Resources) releaseLocksSince(m resourceMark) {
	if s != nil && s.Locks != nil {
		s.Locks.keepOfTxn(m.locks, false)
	}
}

// Steps returns the advisory lock operations to include in a transaction of the session. end means
// that the write ends the SQL transaction.
func (s *Resources) Steps(end bool) []tx.LockStep {
	if s == nil || s.Locks == nil {
		return nil
	}
	return s.Locks.Steps(end)
}

// ConvertSendError converts the error of a write. If the session has lost an advisory lock, it
// returns a fatal error that terminates the connection.
func (s *Resources) ConvertSendError(err error) error {
	if rej := tx.AsReject(err); rej != nil && rej.SQLState == "57P01" {
		return lockExpiredError()
	}
	return err
}

// End ends a transaction. applied means that a write with the operations from Steps has committed.
func (s *Resources) End(committed, applied bool) {
	if s == nil {
		return
	}
	s.runAtEnd(0, committed)
	if s.Mail != nil {
		s.Mail.End(committed)
	}
	if s.Locks != nil {
		s.Locks.End(applied)
	}
}

// Close releases the session's advisory locks and stops listening on all channels.
func (s *Resources) Close() {
	if s == nil {
		return
	}
	s.runAtEnd(0, false)
	if s.Mail != nil {
		s.Mail.Close()
	}
	if s.Locks != nil {
		s.Locks.Close()
	}
}

var _ pgwire.IdleHandler = (*Resources)(nil)

// IdleTimeout implements pgwire.IdleHandler.
func (s *Resources) IdleTimeout() (time.Duration, *pgwire.Error) {
	return s.Host.Variables().IdleTimeout(s.Host.TxStatus() != pgwire.TxIdle)
}

// Wakeup implements pgwire.IdleHandler.
func (s *Resources) Wakeup() <-chan struct{} {
	if s.Mail == nil {
		return nil
	}
	return s.Mail.Wakeup()
}

// Notifications implements pgwire.IdleHandler.
func (s *Resources) Notifications() ([]pgwire.Notification, error) {
	if s.Mail == nil {
		return nil, nil
	}
	return s.Mail.Take()
}

// Listen starts or stops listening on a channel. When stopping, "" means all channels.
func (s *Resources) Listen(channel string, on bool) error {
	inTxn := s.Host.TxStatus() != pgwire.TxIdle
	switch {
	case s.Mail == nil && !on:
		return nil
	case s.Mail == nil:
		return &pgwire.Error{
			SQLState: "0A000", Message: "LISTEN is not supported here",
			Hint: "Connect to a node of the network.",
		}
	case !on:
		s.Mail.Unlisten(channel, inTxn)
		return nil
	}
	return s.Mail.Listen(channel, inTxn)
}

// Discard releases the session-level locks and channels for DISCARD ALL, so that a pooled
// connection can be reused.
func (s *Resources) Discard() error {
	if s.Locks != nil {
		s.Locks.UnlockAll()
	}
	return s.Listen("", false)
}
