package pgwire

import (
	"time"

	"github.com/jackc/pgx/v5/pgproto3"
)

// Notification is a message sent by NOTIFY. PID identifies the sending session, and is 0 if that
// session is on another node.
type Notification struct {
	PID              uint32
	Channel, Payload string
}

// IdleHandler controls a connection while it is idle between statements.
type IdleHandler interface {
	// IdleTimeout returns how long the client may stay idle, or 0 for no limit, and the error with
	// which the connection is then terminated.
	IdleTimeout() (time.Duration, *Error)
	// Wakeup returns a channel that is signalled when Notifications may have results.
	Wakeup() <-chan struct{}
	// Notifications returns the notifications to send to the client now. An error terminates the
	// connection.
	Notifications() ([]Notification, error)
}

// SetIdleHandler registers the session's handler for idle periods.
func (n *Connection) SetIdleHandler(h IdleHandler) {
	if n != nil {
		n.c.idler = h
	}
}

// Terminate cancels the running statement of a connection of the server and then closes the
// connection with the given error. It reports whether that connection exists.
func (n *Connection) Terminate(pid uint32, why *Error) bool {
	if n == nil {
		return false
	}
	s := n.c.server
	s.mu.Lock()
	other := s.sessions[pid]
	s.mu.Unlock()
	if other == nil {
		return false
	}
	other.terminate(why)
	return true
}

func (c *conn) terminate(why *Error) {
	c.mu.Lock()
	if c.ended == nil {
		c.ended = why
		c.in.Terminate()
	}
	c.mu.Unlock()
	c.cancelRunning()
}

// terminationError returns the error that was passed to Terminate, or nil if it has not been
// called.
func (c *conn) terminationError() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ended == nil {
		return nil
	}
	return c.ended
}

var errIdleTimeout = fatalf(stateIdle, "terminating connection due to idle-session timeout")

// defaultIdlePolicy returns the server-wide idle timeout.
func (c *conn) defaultIdlePolicy() idlePolicy {
	return idlePolicy{Limit: c.server.config.Limits.Idle, TimeoutErr: errIdleTimeout}
}

// prepareIdleWait sets the timeout and the notification wakeup that apply while waiting for the
// next message.
func (c *conn) prepareIdleWait() {
	c.in.Expect()
	s := c.defaultIdlePolicy()
	if c.quiet && c.idler != nil {
		s.Wakeup, s.Notifier = c.idler.Wakeup(), c
		if d, why := c.idler.IdleTimeout(); d > 0 && (s.Limit < 0 || d < s.Limit) {
			s.Limit, s.TimeoutErr = d, why
		}
	}
	c.in.Idle = s
}

// notify sends pending notifications to the client, unless it is in a transaction.
func (c *conn) notify() error {
	if c.idler == nil || c.session.TxStatus() != TxIdle {
		return nil
	}
	all, err := c.idler.Notifications()
	for _, n := range all {
		if err := c.out.send(&pgproto3.NotificationResponse{
			PID: n.PID, Channel: n.Channel, Payload: n.Payload,
		}); err != nil {
			return err
		}
	}
	return err
}

func (c *conn) notifyNow() error {
	if err := c.notify(); err != nil {
		return err
	}
	return c.out.flush()
}
