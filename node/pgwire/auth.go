package pgwire

import (
	"crypto/tls"
	"crypto/x509"
	"net"

	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/xdg-go/scram"
)

// Authenticator decides whether a client may connect, before a session is created.
type Authenticator interface {
	// Admit returns an *Error to refuse a client, nil credentials to admit it without a password, or
	// the SCRAM verifier against which it must authenticate. For an unknown user it returns a verifier
	// that matches no password, so that clients cannot find out which users exist.
	Admit(v AuthRequest) (*scram.StoredCredentials, error)
}

// AuthRequest describes a client that is requesting a session.
type AuthRequest struct {
	User string
	Addr net.Addr             // the client's address
	TLS  *tls.ConnectionState // nil for an unencrypted connection
	// Operator is set if the client will authenticate with the node's operator password instead of
	// the user's password.
	Operator bool
}

// OperatorParam is the startup parameter that sets AuthRequest.Operator, if its value is "on".
const OperatorParam = "weir.operator"

// The SASL mechanisms of RFC 5802 and RFC 7677 that PostgreSQL supports. The second adds channel
// binding to the server's certificate.
const (
	scramMechanism     = "SCRAM-SHA-256"
	scramPlusMechanism = "SCRAM-SHA-256-PLUS"
)

// authenticate authenticates the client of c.login.
func (c *conn) authenticate() error {
	if done, err := c.authenticateCustomer(); done {
		return err
	}
	if c.login.Method != "" {
		return c.authenticateToken()
	}
	if c.server.config.Keeper == nil {
		return nil
	}
	verifier, err := c.server.config.Keeper.Admit(c.login.AuthRequest)
	if err != nil || verifier == nil {
		return fatal(err)
	}
	c.login.Method, c.login.Verifier = MethodPassword, verifier
	server, err := scram.SHA256.NewServer(func(string) (scram.StoredCredentials, error) {
		// clients leave the SCRAM user name empty and send it in the startup message
		return *verifier, nil
	})
	if err != nil {
		return fatalf(stateInternal, "%v", err)
	}
	mechanisms, conv := []string{scramMechanism}, server.NewConversation()
	if c.certificate != nil {
		state := &tls.ConnectionState{PeerCertificates: []*x509.Certificate{c.certificate}}
		if binding, err := scram.NewTLSServerEndpointBinding(state); err == nil {
			mechanisms = []string{scramPlusMechanism, scramMechanism}
			conv = server.NewConversationWithChannelBinding(binding)
		}
	}
	if err := c.sendAndFlush(&pgproto3.AuthenticationSASL{AuthMechanisms: mechanisms}); err != nil {
		return err
	}
	return c.scramExchange(conv, c.login.User)
}

// scramExchange receives and answers the client's two SCRAM messages.
func (c *conn) scramExchange(conv *scram.ServerConversation, user string) error {
	failed := fatalf(stateBadPassword, "password authentication failed for user %q", user)
	if err := c.messages.SetAuthType(pgproto3.AuthTypeSASL); err != nil {
		return err
	}
	m, err := c.messages.Receive()
	if err != nil {
		return receiveError(err)
	}
	first, ok := m.(*pgproto3.SASLInitialResponse)
	if !ok || first.AuthMechanism != scramMechanism && first.AuthMechanism != scramPlusMechanism {
		return fatalf(stateProtocol, "the client selected an invalid SASL authentication mechanism")
	}
	answer, err := conv.Step(string(first.Data))
	if err != nil {
		return failed
	}
	if err := c.sendAndFlush(&pgproto3.AuthenticationSASLContinue{Data: []byte(answer)}); err != nil {
		return err
	}
	if err := c.messages.SetAuthType(pgproto3.AuthTypeSASLContinue); err != nil {
		return err
	}
	if m, err = c.messages.Receive(); err != nil {
		return receiveError(err)
	}
	last, ok := m.(*pgproto3.SASLResponse)
	if !ok {
		return fatalf(stateProtocol, "expected SASL response, got %T", m)
	}
	answer, err = conv.Step(string(last.Data))
	correct := err == nil && conv.Valid()
	if m := c.server.config.Logins; m != nil {
		if err := m.Throttle(&c.login, correct); err != nil {
			return fatal(err)
		}
	}
	if !correct {
		return failed
	}
	return c.out.send(&pgproto3.AuthenticationSASLFinal{Data: []byte(answer)})
}

func (c *conn) sendAndFlush(m pgproto3.BackendMessage) error {
	if err := c.out.send(m); err != nil {
		return err
	}
	return c.out.flush()
}
