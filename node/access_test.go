package node_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"weir/app/auth"
	"weir/client/api"
	"weir/internal/browser"
	"weir/internal/longtest"
	"weir/node"
	"weir/node/authn"
	"weir/node/config"
	"weir/node/oidc/oidctest"
)

// oidcNetwork starts a node that requires a login, and its provider.
func oidcNetwork(t *testing.T, env ...string) (*network, *oidctest.Provider) {
	n := makeNetwork(t, func(*parameters) {}, func(g *auth.Genesis) {
		g.Roles = append(g.Roles, auth.Role{Name: "analyst", Gateways: []string{auth.AnyWriter}})
	})
	p := oidctest.Start(t, append(env, "REDIRECT_URI=http://"+n.http+"/")...)
	sure(0, authn.SetPassword(n.home, "weir", "hunter2"))
	t.Setenv("PGPASSWORD", "hunter2")
	n.metrics = loopback(freePorts(t))
	n.adjust = func(o *node.Options) {
		o.Access, o.Audit = &config.Access{}, config.DefaultAudit()
		o.OIDC = config.OIDC{
			Issuer: p.Issuer, ClientID: "weir", Scopes: []string{"email", "groups"},
			Roles: []config.RoleRule{
				{Claim: "groups", Value: "analysts", Role: "analyst"},
				{Claim: "sub", Value: "reports", Role: "offline_access"}, // does not exist
				{Claim: "sub", Value: "reports", Role: "analyst"},
			},
		}
	}
	n.start(t)
	execAll(t, n.connect(t),
		"CREATE TABLE prices (id int PRIMARY KEY); CREATE TABLE wages (id int PRIMARY KEY)",
		"GRANT SELECT ON prices TO analyst; REVOKE SELECT ON wages FROM PUBLIC")
	return n, p
}

func (n *network) login(t *testing.T, user, secret string) (*pgx.Conn, error) {
	c := sure(pgx.ParseConfig(n.url() + "?sslmode=disable"))
	c.User, c.Password = user, secret
	c.OAuthTokenProvider = func(context.Context) (string, error) { return secret, nil }
	conn, err := pgx.ConnectConfig(t.Context(), c)
	if err == nil {
		t.Cleanup(func() { _ = conn.Close(context.Background()) })
	}
	return conn, err
}

// withToken returns the status and the body of a response.
func withToken(method, url, token, body string) string {
	r := sure(http.NewRequest(method, "http://"+url, strings.NewReader(body)))
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	res := sure(http.DefaultClient.Do(r))
	defer res.Body.Close()
	return fmt.Sprintf("%d %s", res.StatusCode, sure(io.ReadAll(res.Body)))
}

func wantMatch(t *testing.T, got any, patterns ...string) {
	t.Helper()
	for _, p := range patterns {
		if !regexp.MustCompile(p).MatchString(fmt.Sprint(got)) {
			t.Errorf("want %s in %v", p, got)
		}
	}
}

func TestOpenIDLogins(t *testing.T) {
	n, p := oidcNetwork(t)
	token, foreign := p.AccessToken("weir", "3600"), p.AccessToken("shop", "3600")
	query := func(token, table string) string {
		return withToken("POST", n.http+api.PathQuery, token, `{"sql": "TABLE `+table+`"}`)
	}
	refused := func(user, secret string) error { _, err := n.login(t, user, secret); return err }
	for _, method := range []string{"oidc:", "oauth:"} {
		c := sure(n.login(t, method+"analyst", token))
		run(t, c, "SELECT 0", "TABLE prices")
		wantState(t, c, "42501", "TABLE wages")
		wantMatch(t, refused(method+"weir", token), `gives the roles .*"analyst"\], not "weir"`)
		wantMatch(t, refused(method+"analyst", foreign), "audience")
	}
	wantMatch(t, query(token, "wages"), "42501")
	wantMatch(t, query(foreign, "prices"), "^401.*audience")
	wantMatch(t, withToken("GET", n.metrics+"/metrics", "", ""), "weir_login_failures_total 5\n")
	const feed = "?relation=prices"
	var ticket api.Ticket
	sure(0, json.Unmarshal([]byte(withToken("POST", n.http+api.PathTickets+feed, token, "")[4:]),
		&ticket))
	wantMatch(t, withToken("GET", n.http+api.PathChanges+"?relation=wages&ticket="+ticket.Ticket, "",
		""), "^401")
	res := sure(http.Get("http://" + n.http + api.PathChanges + "?relation=prices&ticket=" +
		ticket.Ticket))
	wantMatch(t, fmt.Sprint(res.StatusCode, res.Body.Close()), "^200")

	// A slow machine may need several windows to reach a limit.
	for _, fail := range []func() any{
		func() any { return refused("analyst", "hunter3") },
		func() any { return query(foreign, "prices") },
	} {
		for i := 0; !strings.Contains(fmt.Sprint(fail()), "too many failed logins"); i++ {
			if i == 1000 {
				t.Fatal("failed logins are not limited")
			}
		}
	}
	p.Stop()
	wantMatch(t, query(token, "prices"), "^200")
	sure(n.login(t, "oidc:analyst", token))
	execAll(t, n.connect(t), "INSERT INTO prices VALUES (1)")
	stopNode(t, n)
	n.start(t)
	wantMatch(t, query(token, "prices"), "^503.*provider is unavailable")

	log := string(sure(os.ReadFile(filepath.Join(n.home, "audit.jsonl"))))
	wantMatch(t, log, `"login","ok":true.*"oauth","role":"analyst","subject":"reports"`,
		`"login","ok":true,"protocol":"http".*"ticket".*"reports"`, `"login","ok":false.*audience`,
		`"denied".*"postgresql".*"reports".*wages`, `"denied".*"http".*"reports".*wages`,
		`"statement".*"client".*CREATE TABLE wages`, `"transaction".*GRANT SELECT.*"tx"`)
	if regexp.MustCompile("hunter|eyJ|oidc-|INSERT").MatchString(log) ||
		strings.Count(log, "GRANT SELECT") != 2 {
		t.Errorf("the log has a secret, a row or a replayed block:\n%s", log)
	}
}

func TestExpiryEndsSessionsAndFeeds(t *testing.T) {
	longtest.Require(t, "waits for a token to expire")
	n, p := oidcNetwork(t)
	for seconds := 2; ; seconds *= 2 {
		token := p.AccessToken("weir", fmt.Sprint(seconds))
		c, err := n.login(t, "oidc:analyst", token)
		feed := withToken("GET", n.http+api.PathChanges+"?relation=prices", token, "")
		if strings.HasPrefix(feed, "200") || seconds > 60 { // or it expired too soon for this machine
			_, err = sure(c, err).WaitForNotification(t.Context())
			wantMatch(t, err, "token has expired")
			wantMatch(t, feed, "token expired on")
			return
		}
	}
}

func TestConsoleSignIn(t *testing.T) {
	longtest.Require(t, "runs Chromium")
	n, _ := oidcNetwork(t)
	b := browser.Open(t, "")
	signIn := func(account string) {
		b.Ask("Network.clearBrowserCookies", nil, &struct{}{})
		b.Shows("Sign in with 127.0.0.1")
		b.Run(`setTimeout(() => document.getElementById("signin").click())`)
		b.Shows("Account")
		b.Run(`document.forms[0].login.value = "` + account +
			`"; setTimeout(() => document.forms[0].submit())`)
	}
	b.Ask("Page.navigate", map[string]any{"url": "http://" + n.http + "/?state=x&code=y"}, &struct{}{})
	b.Shows("not started in this tab")
	signIn("eve")
	b.Shows(`gives a role to "eve@example.com"`)
	b.Run(`location.hash = "#/data"`)
	signIn("ada")
	b.Shows("Signed in as ada@example.com, with the role analyst", "prices")
	b.Until(`location.search + location.hash === "#/data"`)

	const session = `JSON.parse(sessionStorage["weir session"])`
	first := b.Run(session + ".refresh_token")
	b.Run(`{ const now = Date.now; Date.now = () => now() + 3000e3; }`)
	const api = `import(new URL("lib/node.js", document.querySelector("script").src))`
	b.Run(api + `.then((node) => node.status())`)
	b.Until(fmt.Sprintf("%s.refresh_token !== %q", session, first))
	b.Run(api + `.then((node) => { node.enter("x"); setTimeout(node.status); })`)
	b.Shows("requires authentication", "not a signed JWT")
	signIn("ada")
	b.Shows("Sign out")
	b.Run(`setTimeout(() => document.getElementById("signout").click())`)
	b.Shows("requires authentication")
	b.Until(`!sessionStorage["weir session"] && !sessionStorage["weir token"]`)
}
