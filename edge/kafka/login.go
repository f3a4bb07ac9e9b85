package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	"weir/edge/settings"
)

const (
	// tokenTimeout limits a request to the token endpoint.
	tokenTimeout = 10 * time.Second
	// defaultTokenAge is how long a token is reused if the endpoint does not state its lifetime.
	defaultTokenAge = time.Minute
)

var errToken = errors.New("no valid token")

var bearerOptions = []string{"token-file", "token-url", "token-ca", "scope", "extensions"}

// parseSASL consumes the SASL options. The password must be in a separate file, because settings
// are displayed and copied.
func (a *Address) parseSASL() error {
	mechanism := strings.ToLower(a.Option("sasl"))
	if a.rest.Has("password") {
		return errors.New("there is no option password: write it to a file and name that with " +
			"password-file")
	}
	if mechanism == "oauthbearer" {
		return a.parseBearer()
	}
	for _, name := range bearerOptions {
		if a.rest.Has(name) {
			return fmt.Errorf("option %s needs sasl=oauthbearer", name)
		}
	}
	if mechanism == "" {
		if a.Option("user")+a.Option("password-file") != "" {
			return errors.New("options user and password-file need the option sasl")
		}
		return nil
	}
	user, password, err := a.credentials("sasl", "")
	if err != nil {
		return err
	}
	switch mechanism {
	case "plain":
		a.login = plain.Auth{User: user, Pass: password}.AsMechanism()
	case "scram-sha-256":
		a.login = scram.Auth{User: user, Pass: password}.AsSha256Mechanism()
	case "scram-sha-512":
		a.login = scram.Auth{User: user, Pass: password}.AsSha512Mechanism()
	default:
		return fmt.Errorf("option sasl is %q, but it must be plain, scram-sha-256, scram-sha-512 or "+
			"oauthbearer", mechanism)
	}
	return nil
}

// credentials consumes the options user and password-file, whose names have a prefix. neededBy is
// the option that requires them.
func (a *Address) credentials(neededBy, prefix string) (user, password string, err error) {
	user, file := a.Option(prefix+"user"), a.Option(prefix+"password-file")
	if user == "" || file == "" {
		return "", "", fmt.Errorf("option %s needs the options %suser and %[2]spassword-file", neededBy,
			prefix)
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return "", "", fmt.Errorf("option %spassword-file: %w", prefix, err)
	}
	return user, strings.TrimRight(string(text), "\r\n"), nil
}

// parseBearer consumes the options of OAUTHBEARER.
func (a *Address) parseBearer() (err error) {
	b := &bearer{file: a.Option("token-file"), extensions: map[string]string{}}
	for _, pair := range settings.Split(a.Option("extensions")) {
		name, text, ok := strings.Cut(pair, ":")
		if !ok {
			return errors.New("option extensions must have the form NAME:VALUE,NAME:VALUE")
		}
		b.extensions[name] = text
	}
	a.login, b.client.TokenURL = b, a.Option("token-url")
	if (b.file == "") == (b.client.TokenURL == "") {
		return errors.New("sasl=oauthbearer needs either the option token-url or the option token-file")
	}
	if b.file != "" {
		a.loginOptions = "sasl and token-file"
		for _, name := range []string{"user", "password-file", "scope", "token-ca"} {
			if a.rest.Has(name) {
				return fmt.Errorf("option %s belongs to token-url, not to token-file", name)
			}
		}
		return nil
	}
	a.loginOptions = "sasl, token-url, user, password-file and scope"
	if err := checkURL("token-url", b.client.TokenURL); err != nil {
		return err
	}
	b.client.Scopes = settings.Split(a.Option("scope"))
	if b.client.ClientID, b.client.ClientSecret, err = a.credentials("token-url", ""); err != nil {
		return err
	}
	transport := http.DefaultTransport.(*http.Transport).Clone()
	b.http = &http.Client{Transport: transport, Timeout: tokenTimeout}
	transport.TLSClientConfig, err = loadTLS("token-", a.Option("token-ca"), "", "")
	return err
}

// bearer is the SASL mechanism OAUTHBEARER. Its token comes from a file, which is read for each
// login because another program renews it, or from OAuth's client credentials grant.
type bearer struct {
	file       string
	client     clientcredentials.Config
	http       *http.Client
	extensions map[string]string

	mu      sync.Mutex
	token   string
	renewAt time.Time
}

func (*bearer) Name() string { return "OAUTHBEARER" }

// Authenticate implements sasl.Mechanism.
func (b *bearer) Authenticate(ctx context.Context, host string) (sasl.Session, []byte, error) {
	token, err := b.currentToken(ctx)
	if err != nil {
		return nil, nil, err
	}
	auth := oauth.Auth{Token: token, Extensions: b.extensions}
	_, first, err := auth.AsMechanism().Authenticate(ctx, host)
	return b, first, err
}

// Challenge implements sasl.Session. A broker sends a challenge only to reject the token.
func (b *bearer) Challenge(challenge []byte) (done bool, response []byte, err error) {
	if len(challenge) == 0 {
		return true, nil, nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.renewAt = time.Time{}
	return false, nil, fmt.Errorf("%w: the broker rejected the token with %.200q", errToken, challenge)
}

func (b *bearer) currentToken(ctx context.Context) (string, error) {
	if b.file != "" {
		text, err := os.ReadFile(b.file)
		if err != nil {
			return "", fmt.Errorf("option token-file: %w", err)
		}
		return strings.TrimSpace(string(text)), nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if time.Now().Before(b.renewAt) {
		return b.token, nil
	}
	// Endpoints differ in where they expect the credentials. The library's own detection reports only
	// its second attempt, whose refusal would hide that the first one failed temporarily.
	token, err := b.requestToken(ctx, oauth2.AuthStyleInHeader)
	if err != nil {
		var second error
		token, second = b.requestToken(ctx, oauth2.AuthStyleInParams)
		if !errors.Is(second, errToken) {
			err = second
		}
	}
	if err != nil {
		return "", err
	}
	age := defaultTokenAge
	if !token.Expiry.IsZero() {
		age = time.Until(token.Expiry) * 3 / 4
	}
	b.token, b.renewAt = token.AccessToken, time.Now().Add(age)
	return b.token, nil
}

// requestToken asks the endpoint once. The error is errToken if it refuses the credentials.
func (b *bearer) requestToken(ctx context.Context, style oauth2.AuthStyle) (*oauth2.Token, error) {
	b.client.AuthStyle = style
	token, err := b.client.Token(context.WithValue(ctx, oauth2.HTTPClient, b.http))
	if e, ok := errors.AsType[*oauth2.RetrieveError](err); ok {
		// The body is left out, because it may repeat the request.
		err = fmt.Errorf("the token endpoint answered with status %d %q", e.Response.StatusCode,
			e.ErrorCode)
		if s := e.Response.StatusCode; s == http.StatusBadRequest || s == http.StatusUnauthorized {
			return nil, fmt.Errorf("%w: %w", errToken, err)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("cannot get a token from token-url: %w", err)
	}
	return token, nil
}

// isLoginFailure reports whether a broker or the token endpoint has refused the login.
func isLoginFailure(err error) bool {
	return errors.Is(err, errToken) || errors.Is(err, kerr.SaslAuthenticationFailed) ||
		errors.Is(err, kerr.UnsupportedSaslMechanism) || errors.Is(err, kerr.IllegalSaslState)
}

func (a *Address) loginError(err error) error {
	return fmt.Errorf("login for topic %q failed: %w; check the options %s", a.Topic, err,
		cmp.Or(a.loginOptions, "sasl, user and password-file"))
}

// withLoginAdvice explains a connection that a broker closed at once, which is all that it does
// when a client omits the login. It returns other errors unchanged.
func (a *Address) withLoginAdvice(err error) error {
	if _, closed := errors.AsType[*kgo.ErrFirstReadEOF](err); closed && a.login == nil &&
		strings.Contains(err.Error(), "SASL") {
		return errors.New("the broker closed the connection at the first request, as it does if it " +
			"requires a login: add the options sasl, user and password-file")
	}
	return err
}
