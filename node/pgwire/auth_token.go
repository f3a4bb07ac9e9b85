package pgwire

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"
)

// TokenVerifier authenticates clients by the tokens of an OpenID provider.
type TokenVerifier interface {
	// AdmitToken returns an *Error if the connection is not fit to carry a token.
	AdmitToken(AuthRequest) error
	// VerifyToken returns an *Error unless the token authenticates the user. It sets the login's
	// Subject, Name and Expires.
	VerifyToken(ctx context.Context, l *Login, token string) error
	// OAuthChallenge returns the JSON of RFC 7628 that tells a client where to get a token.
	OAuthChallenge() []byte
}

// The methods of a Login. A client selects one with a token by the user name METHOD:ROLE, which
// every driver can send. If the server chose by role, it would reveal which roles exist, and ask
// for passwords in plain text.
const (
	MethodPassword = "password"
	MethodOIDC     = "oidc"  // the token as the password
	MethodOAuth    = "oauth" // SASL OAUTHBEARER
)

const oauthMechanism = "OAUTHBEARER"

// errDiscovery ends a connection that only asked where to get a token.
var errDiscovery = fatalf(stateNoUser, "OAuth bearer authentication needs a token")

func (c *conn) authenticateToken() error {
	tokens := c.server.config.Tokens
	if err := tokens.AdmitToken(c.login.AuthRequest); err != nil {
		return fatal(err)
	}
	if c.login.Method == MethodOAuth {
		return c.oauthExchange(tokens)
	}
	m, err := prompt[*pgproto3.PasswordMessage](c, &pgproto3.AuthenticationCleartextPassword{},
		pgproto3.AuthTypeCleartextPassword)
	if err != nil {
		return err
	}
	return fatal(tokens.VerifyToken(c.ctx, &c.login, strings.TrimSpace(m.Password)))
}

func (c *conn) oauthExchange(tokens TokenVerifier) error {
	m, err := prompt[*pgproto3.SASLInitialResponse](c,
		&pgproto3.AuthenticationSASL{AuthMechanisms: []string{oauthMechanism}}, pgproto3.AuthTypeSASL)
	if err != nil {
		return err
	}
	token, ok := parseOAuthBearer(string(m.Data))
	if !ok || m.AuthMechanism != oauthMechanism {
		return fatalf(stateProtocol, "malformed OAUTHBEARER message")
	}
	if token != "" { // a refusal skips the challenge, which has no place for its cause
		return fatal(tokens.VerifyToken(c.ctx, &c.login, token))
	}
	_, err = prompt[*pgproto3.SASLResponse](c,
		&pgproto3.AuthenticationSASLContinue{Data: tokens.OAuthChallenge()},
		pgproto3.AuthTypeSASLContinue)
	return errors.Join(errDiscovery, err)
}

// parseOAuthBearer returns the token of an initial client response (RFC 7628, section 3.1). It is
// empty in a request for discovery.
func parseOAuthBearer(message string) (token string, ok bool) {
	message, complete := strings.CutSuffix(message, "\x01\x01")
	fields := strings.Split(message, "\x01")
	if !complete || fields[0] != "n,," && fields[0] != "y,," {
		return "", false
	}
	for _, field := range fields[1:] {
		if value, found := strings.CutPrefix(field, "auth="); found {
			scheme, token, _ := strings.Cut(value, " ")
			return strings.TrimSpace(token), value == "" || strings.EqualFold(scheme, "Bearer")
		}
	}
	return "", false
}

// prompt sends an authentication request and receives its response.
func prompt[T pgproto3.FrontendMessage](
	c *conn, request pgproto3.BackendMessage, kind uint32,
) (T, error) {
	var none T
	if err := errors.Join(c.sendAndFlush(request), c.messages.SetAuthType(kind)); err != nil {
		return none, err
	}
	m, err := c.messages.Receive()
	if err != nil {
		return none, receiveError(err)
	}
	if response, ok := m.(T); ok {
		return response, nil
	}
	return none, fatalf(stateProtocol, "expected an authentication response, got %T", m)
}

// endAtExpiry terminates the session when its token expires.
func (c *conn) endAtExpiry() {
	if c.login.Expires.IsZero() {
		return
	}
	timer := time.AfterFunc(time.Until(c.login.Expires), func() {
		e := fatalf(stateNoUser, "terminating connection because its OpenID token has expired")
		e.Hint = "Connect again with a new token."
		if m := c.login.Method; m != MethodOIDC && m != MethodOAuth {
			e.Message = "terminating connection because its " + m + " has expired"
			e.Hint = "Connect again with a new " + m + "."
		}
		c.terminate(e)
	})
	context.AfterFunc(c.ctx, func() { timer.Stop() })
}
