package pgwire

import (
	"time"

	"github.com/jackc/pgx/v5/pgproto3"
)

// Notification is a message of NOTIFY. PID is the session that has sent it, 0 if it is another
// node's.
type Notification struct {
	PID              uint32
	Channel, Payload string
}

// Idler says what happens to a connection between two statements.
type Idler interface {
	// Patience is how long the client may be silent, 0 for ever, and what ends the connection then.
	Patience() (time.Duration, *Error)
	// News has a token when Notifications may have something.
	News() <-chan struct{}
	// Notifications are what the client is to be told now. An error ends the connection.
	Notifications() ([]Notification, error)
}

// Idles lets a session say what happens while its client is silent.
func (n *Connection) Idles(as Idler) {
	if n != nil {
		n.c.idler = as
	}
}

// End ends a connection of the server, as soon as its statement can be canceled, and reports
// whether there is such a connection.
func (n *Connection) End(pid uint32, why *Error) bool {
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
	other.mu.Lock()
	if other.ended == nil {
		other.ended = why
		other.in.End()
	}
	other.mu.Unlock()
	other.cancelRunning()
	return true
}

// over is why somebody has ended the connection, nil if nobody has.
func (c *conn) over() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ended == nil {
		return nil
	}
	return c.ended
}

var tooIdle = fatalf(stateIdle, "terminating connection due to idle-session timeout")

// silence is how long any client may be silent.
func (c *conn) silence() silence {
	return silence{Limit: c.server.config.Limits.Idle, Late: tooIdle}
}

// await prepares for a client that is silent.
func (c *conn) await() {
	c.in.Expect()
	s := c.silence()
	if c.quiet && c.idler != nil {
		s.News, s.Tell = c.idler.News(), c.notifyNow
		if d, why := c.idler.Patience(); d > 0 && (s.Limit < 0 || d < s.Limit) {
			s.Limit, s.Late = d, why
		}
	}
	c.in.Silence = s
}

// notify tells a client between two transactions what has come for it.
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
