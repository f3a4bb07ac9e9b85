package node_test

import (
	"context"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/app/auth"
	"weir/app/units"
	"weir/client"
	"weir/client/api"
	wire "weir/client/ranges"
	"weir/ledger/proof"
	"weir/node"
	"weir/node/authn"
	"weir/node/config"
)

// TestAuthentication enables access control and connects with psql and over HTTP, with valid and
// invalid credentials.
func TestAuthentication(t *testing.T) {
	psql, err := exec.LookPath("psql")
	if err != nil {
		t.Skip("psql is not installed: ", err)
	}
	n := lockedNetwork(t)
	ca := filepath.Join(n.home, authn.CertFile)
	host, port, _ := strings.Cut(n.pg, ":")
	ask := func(user, secret, more, text string) string {
		t.Helper()
		dsn := "host=" + host + " port=" + port + " dbname=weir connect_timeout=10 user=" + user +
			" " + more
		cmd := exec.CommandContext(t.Context(), psql, "-XAtw", "-v", "VERBOSITY=terse", "-c", text, dsn)
		cmd.Env = append(os.Environ(), "PGPASSWORD="+secret, "HOME="+t.TempDir())
		out, _ := cmd.CombinedOutput() // the output shows whether psql succeeded
		return strings.TrimSpace(string(out))
	}
	full := "sslmode=verify-full sslrootcert=" + ca
	deadline := time.Now().Add(2 * time.Minute)
	for ask("weir", "Grüße an alle", full, "SELECT 1") != "1" {
		if time.Now().After(deadline) {
			t.Fatal(ask("weir", "Grüße an alle", full, "SELECT 1"))
		}
		time.Sleep(100 * time.Millisecond)
	}
	ask("weir", "Grüße an alle", full, "CREATE TABLE open (id int PRIMARY KEY)")
	ask("weir", "Grüße an alle", full, "CREATE TABLE closed (id int PRIMARY KEY)")
	ask("weir", "Grüße an alle", full, "GRANT SELECT ON open TO PUBLIC")

	shows := n.gamma(t)
	const wrong = "password authentication failed for user "
	for _, c := range []struct{ user, secret, more, text, want string }{
		{"weir", "Grüße an alle", full + " channel_binding=require", "SELECT 1", "1"},
		{"weir", "Grüße an alle", "sslmode=require channel_binding=disable", "SELECT 1", "1"},
		// plain text is allowed for local connections
		{"weir", "Grüße an alle", "sslmode=disable", "SELECT 1", "1"},
		{"weir", "wrong", "sslmode=require", "SELECT 1", wrong + `"weir"`},
		{"nobody", "wrong", "sslmode=require", "SELECT 1", wrong + `"nobody"`},
		{"gamma", "wrong", "sslmode=require", "SELECT 1", wrong + `"gamma"`},
		{"gamma", "", shows, "SELECT current_user", "gamma"},
		{"weir", "wrong", shows, "SELECT 1", wrong + `"weir"`},
		{"beta", "b", "sslmode=require", "SELECT count(*) FROM open", "0"},
		{"beta", "b", "sslmode=require", "SELECT count(*) FROM closed", "permission denied for closed"},
		{"beta", "b", "sslmode=require", "COPY closed TO STDOUT", "permission denied for closed"},
		{"beta", "b", "sslmode=require", "EXPLAIN ANALYZE SELECT * FROM closed", "permission denied"},
		{"beta", "b", "sslmode=require", "SELECT has_table_privilege('closed', 'SELECT')", "f"},
		{"beta", "b", "sslmode=require", "SELECT has_table_privilege('open', 'SELECT')", "t"},
		{
			"beta", "b", "sslmode=require", "SELECT grantee, privilege_type FROM " +
				"information_schema.table_privileges WHERE table_name = 'open' ORDER BY 1, 2 LIMIT 1",
			"PUBLIC|SELECT",
		},
		{"beta", "b", "sslmode=require", `\dp closed`, "weir=arwd/weir"},
	} {
		if got := ask(c.user, c.secret, c.more, c.text); got != c.want && (len(c.want) < 9 ||
			!strings.Contains(got, c.want)) {
			t.Errorf("%s %s, %s: %s, not %s", c.user, c.more, c.text, got, c.want)
		}
	}
	n.checkDirect(t, ca)
	n.checkTokens(t, ca)
}

// lockedNetwork starts a node on which the roles weir and beta have passwords.
func lockedNetwork(t *testing.T) *network {
	t.Helper()
	n := makeNetwork(t, func(*parameters) {}, func(g *auth.Genesis) {
		for _, name := range []string{"beta", "gamma"} {
			g.Roles = append(g.Roles, auth.Role{
				Name: name, Rights: []string{"CREATE"}, Gateways: []string{auth.AnyWriter},
			})
		}
	})
	if _, err := authn.MakeCertificate(n.home, "localhost"); err != nil {
		t.Fatal(err)
	}
	for role, secret := range map[string]string{"weir": "Grüße an alle", "beta": "b"} {
		if err := authn.SetPassword(n.home, role, secret); err != nil {
			t.Fatal(err)
		}
	}
	n.lock(t)
	return n
}

// gamma sets up certificate authentication for the role gamma, and returns the psql options that
// present the certificate.
func (n *network) gamma(t *testing.T) string {
	t.Helper()
	home := t.TempDir()
	if err := os.Mkdir(filepath.Join(home, "config"), 0o700); err != nil {
		t.Fatal(err)
	}
	if _, err := authn.MakeCertificate(home, "gamma.example"); err != nil {
		t.Fatal(err)
	}
	cert := filepath.Join(home, authn.CertFile)
	if _, err := authn.AddClient(n.home, "gamma", cert); err != nil {
		t.Fatal(err)
	}
	return "sslmode=require sslcert=" + cert + " sslkey=" + filepath.Join(home, authn.KeyFile)
}

// checkDirect tests direct TLS negotiation, which PostgreSQL 17 introduced.
func (n *network) checkDirect(t *testing.T, ca string) {
	t.Helper()
	for secret, want := range map[string]string{"b": "", "wrong": "password authentication failed"} {
		conn, err := pgx.Connect(t.Context(), "postgres://beta:"+secret+"@"+n.pg+
			"/weir?sslmode=verify-full&sslnegotiation=direct&sslrootcert="+ca)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("direct TLS with the password %s: %v, not %q", secret, err, want)
		}
		if err != nil {
			continue
		}
		var one int
		if err := conn.QueryRow(t.Context(), "SELECT 1").Scan(&one); err != nil || one != 1 {
			t.Errorf("direct TLS: %d, %v", one, err)
		}
		conn.Close(t.Context())
	}
}

// lock runs a node that requires authentication even for local connections.
func (n *network) lock(t *testing.T) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() {
		ended <- node.Run(ctx, node.Options{
			Home: n.home, Name: "node0", Gateway: n.key, PG: n.pg, HTTP: n.http, Access: new(config.Access),
			TLS: config.TLS{Cert: authn.CertFile, Key: authn.KeyFile}, SharedProcess: true,
		})
	}()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
}

// checkTokens calls the HTTP API with and without tokens.
func (n *network) checkTokens(t *testing.T, ca string) {
	t.Helper()
	token := func(one authn.Token) string {
		secret, _, err := authn.CreateToken(n.home, one)
		if err != nil {
			t.Fatal(err)
		}
		return secret
	}
	beta := token(authn.Token{Role: "beta"})
	ask := ranges(t, "https://"+n.http, ca, token(authn.Token{Role: "weir"}))
	for _, c := range []struct{ token, text, want string }{
		{"", "SELECT 1 FROM weir_orgs LIMIT 1", "requires authentication"},
		{"", "SELECT statement FROM weir_proposals", "requires authentication"},
		{"", "SELECT * FROM open", "requires authentication"},
		{"", "SELECT name, definition FROM weir_views", "requires authentication"},
		{"", "SELECT relname FROM pg_class", "requires authentication"},
		{token(authn.Token{Role: "dropped"}), "SELECT * FROM open", "does not exist"},
		{beta, "SELECT * FROM open", ""},
		{beta, "SELECT * FROM closed", "permission denied for closed"},
		{token(authn.Token{Role: "weir"}), "SELECT * FROM closed", ""},
		{token(authn.Token{Role: "weir", Relations: []string{"open"}}), "SELECT * FROM open", ""},
		{
			token(authn.Token{Role: "weir", Relations: []string{"open"}}), "SELECT * FROM closed",
			"the token does not allow reading closed",
		},
		{
			token(authn.Token{Role: "weir", Expires: time.Now().Add(-time.Hour)}), "SELECT * FROM open",
			"expired on",
		},
		{"weir_" + strings.Repeat("A", 43), "SELECT * FROM open", "does not know the token"},
	} {
		cl, err := client.New("https://" + n.http)
		if err == nil {
			err = cl.Trust(ca)
		}
		if err == nil && c.token != "" {
			err = cl.Authorize(c.token)
		}
		if err != nil {
			t.Fatal(err)
		}
		_, err = cl.Query(t.Context(), c.text)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, not %s", c.text, err, c.want)
		}
		_, err = cl.ProveRanges(t.Context(), c.text)
		if c.token == "" && (err == nil || !strings.Contains(err.Error(), "send a token")) {
			t.Errorf("a proof without a token: %v", err)
		} else if c.token != "" && (err == nil) != (c.want == "") {
			t.Errorf("proof of %s: %v, not %s", c.text, err, c.want)
		}
		if body := ask[strings.TrimPrefix(c.text, "SELECT * FROM ")]; body != nil {
			_, err := cl.Ask(t.Context(), http.MethodPost, api.PathRanges, body)
			if (err == nil) != (c.want == "") {
				t.Errorf("ranges of %s: %v, not %s", c.text, err, c.want)
			}
		}
		if _, err := cl.Status(t.Context()); err != nil && !strings.Contains(c.want, "token") &&
			c.want != "expired on" {
			t.Errorf("status: %v", err)
		}
		cl.Close()
	}
}

// ranges returns requests for all rows of the two tables, as a light node sends them.
func ranges(t *testing.T, url, ca, token string) map[string][]byte {
	t.Helper()
	cl, err := client.New(url)
	if err == nil {
		err = cl.Trust(ca)
	}
	if err == nil {
		err = cl.Authorize(token)
	}
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	out := map[string][]byte{}
	for _, name := range []string{"open", "closed"} {
		rel, err := cl.Relation(t.Context(), name)
		if err != nil {
			t.Fatal(err)
		}
		now, err := cl.Status(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		q := wire.Request{Height: now.Height, Trees: []wire.Tree{{
			Unit: proof.NewUnit(units.KindRows, rel.Storage, 0), Lo: []byte{1}, Hi: []byte{0xff},
		}}}
		out[name] = q.Append(nil)
	}
	return out
}
