package oidctest

import (
	"bufio"
	"bytes"
	_ "embed" // the provider's script
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"
)

//go:embed provider.mjs
var script string

// RedirectURI is the default of the clients weir and confidential. Code does not visit it.
const RedirectURI = "https://localhost:9348/"

// startTimeout ends a provider that hangs, which would otherwise block its package's tests.
const startTimeout = 5 * time.Minute

// Provider is a running provider.
type Provider struct {
	Issuer string
	Stop   func()
	t      testing.TB
}

// Start runs a provider with a new key, or skips the test. provider.mjs describes env.
func Start(t testing.TB, env ...string) *Provider {
	if _, err := os.Stat("/opt/weir-programs/oidc-provider/installed"); err != nil {
		t.Skip("oidc-provider is missing: run scripts/peers")
	}
	var log bytes.Buffer
	p, cmd := &Provider{t: t}, exec.Command("node", "--input-type=module", "-e", script)
	cmd.Env, cmd.Stderr = append(append(os.Environ(), "PORT=0"), env...), &log
	in, err := cmd.StdinPipe()
	p.check(err)
	out, err := cmd.StdoutPipe()
	p.check(err)
	p.check(cmd.Start())
	p.Stop = sync.OnceFunc(func() { _, _, _ = in.Close(), cmd.Process.Kill(), cmd.Wait() })
	t.Cleanup(p.Stop)
	defer time.AfterFunc(startTimeout, p.Stop).Stop()
	for lines := bufio.NewScanner(out); !strings.HasPrefix(p.Issuer, "http"); p.Issuer = lines.Text() {
		if !lines.Scan() {
			p.Stop()
			t.Fatalf("the provider did not start: %s", &log)
		}
	}
	return p
}

func (p *Provider) check(err error) {
	if p.t.Helper(); err != nil {
		p.t.Fatal(err)
	}
}

// AccessToken returns a token of the service account reports that is valid for some seconds.
func (p *Provider) AccessToken(audience, seconds string) string {
	token, err := (&clientcredentials.Config{
		ClientID: "reports", ClientSecret: "secret", TokenURL: p.Issuer + "/token",
		EndpointParams: url.Values{"resource": {"urn:" + audience}, "lifetime": {seconds}},
	}).Token(p.t.Context())
	p.check(err)
	return token.AccessToken
}

// Code signs in as a browser would, and returns the authorization code.
func (p *Provider) Code(authorizationURL, account, verifier, nonce string) string {
	jar, err := cookiejar.New(nil)
	p.check(err)
	c := http.Client{Jar: jar, CheckRedirect: func(r *http.Request, _ []*http.Request) error {
		if "http://"+r.URL.Host != p.Issuer {
			return http.ErrUseLastResponse
		}
		r.URL.RawQuery = "login=" + account
		return nil
	}}
	res, err := c.Get(authorizationURL + "&" + url.Values{
		"redirect_uri": {RedirectURI}, "nonce": {nonce}, "code_challenge_method": {"S256"},
		"code_challenge": {oauth2.S256ChallengeFromVerifier(verifier)},
	}.Encode())
	p.check(err)
	defer res.Body.Close()
	back, err := res.Location()
	p.check(err)
	return back.Query().Get("code")
}
