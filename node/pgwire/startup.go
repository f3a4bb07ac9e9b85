package pgwire

import (
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"
)

// maxNegotiations bounds the messages before a startup message.
const maxNegotiations = 4

// startup brings the connection up to its first ReadyForQuery. ok is false when there is
// nothing to serve, as after a CancelRequest.
func (c *conn) startup() (ok bool, err error) {
	newer, err := c.peekVersion()
	if err != nil {
		return false, receiveError(err)
	}
	m, err := c.messages.ReceiveStartupMessage()
	if err != nil {
		return false, receiveError(err)
	}
	switch m := m.(type) {
	case *pgproto3.CancelRequest:
		c.server.cancelQuery(m.ProcessID, m.SecretKey)
		return false, nil
	case *pgproto3.StartupMessage:
		return true, c.open(m, newer)
	}
	return false, fatalf(stateProtocol, "encryption was requested twice")
}

// open answers a startup message and gets the session.
func (c *conn) open(m *pgproto3.StartupMessage, newer bool) error {
	p := StartupParams{
		User: m.Parameters["user"], Database: m.Parameters["database"],
		ApplicationName: m.Parameters["application_name"], Options: maps.Clone(m.Parameters),
	}
	if p.User == "" {
		return fatalf(stateNoUser, "no PostgreSQL user name specified in startup packet")
	}
	p.User = c.beginLogin(p.User, m.Parameters[OperatorParam] == "on")
	if p.Database == "" {
		p.Database = p.User
	}
	if err := c.negotiate(m, newer); err != nil {
		return err
	}
	delete(p.Options, OperatorParam)
	err := c.openSession(&p)
	if c.reportLogin(err); err != nil {
		return err
	}
	c.endAtExpiry()
	c.server.done.Go(c.watchLogin)
	return c.greet(p)
}

func (c *conn) openSession(p *StartupParams) error {
	if err := c.authenticate(); err != nil {
		return err
	}
	if err := c.server.register(c); err != nil {
		return err
	}
	c.replication = strings.EqualFold(p.Options["replication"], "database")
	p.PID, p.Subject = c.pid, c.login.Customer
	if at := c.net.RemoteAddr(); at != nil {
		p.Client = at.String()
	}
	session, err := c.server.config.Backend.NewSession(c.ctx, *p)
	if err != nil {
		c.server.unregister(c)
		return fatal(err)
	}
	c.session = session
	return nil
}

// negotiate tells clients that asked for more than version 3.0 what they get.
func (c *conn) negotiate(m *pgproto3.StartupMessage, newer bool) error {
	var unknown []string
	for _, name := range slices.Sorted(maps.Keys(m.Parameters)) {
		if strings.HasPrefix(name, "_pq_.") {
			unknown = append(unknown, name)
		}
	}
	if !newer && m.ProtocolVersion == pgproto3.ProtocolVersion30 && len(unknown) == 0 {
		return nil
	}
	return c.out.send(&pgproto3.NegotiateProtocolVersion{
		NewestMinorProtocol: pgproto3.ProtocolVersion30, UnrecognizedOptions: unknown,
	})
}

func (c *conn) greet(p StartupParams) error {
	messages := append([]pgproto3.BackendMessage{&pgproto3.AuthenticationOk{}},
		c.initialParameters(p)...)
	messages = append(messages,
		&pgproto3.BackendKeyData{ProcessID: c.pid, SecretKey: c.secret[:]})
	for _, m := range messages {
		if err := c.out.send(m); err != nil {
			return err
		}
	}
	return c.ready()
}
