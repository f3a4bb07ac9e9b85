package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/client/api"
	"weir/node/authn"
	"weir/node/config"
	"weir/testnet"
)

// realNode is a running node of weir init.
type realNode struct {
	*testing.T
	home  string
	ports testnet.Ports
}

func (n realNode) check(err error) {
	if n.Helper(); err != nil {
		n.Fatal(err)
	}
}

func (n realNode) try(args ...string) (int, string) {
	var out bytes.Buffer
	status := run(n.Context(), append(args, "--home", n.home), nil, &out, &out, assemble())
	return status, out.String()
}

// weir repeats a command until it succeeds, since the node may be starting.
func (n realNode) weir(args ...string) string {
	n.Helper()
	for end := time.Now().Add(2 * time.Minute); ; time.Sleep(50 * time.Millisecond) {
		if status, out := n.try(args...); status == exitDone {
			return strings.TrimSpace(out)
		} else if time.Now().After(end) {
			n.Fatalf("%q: %s", args, out)
		}
	}
}

// background runs a command until the test ends.
func (n realNode) background(args ...string) {
	done := make(chan struct{})
	go func() { n.try(args...); close(done) }()
	n.Cleanup(func() { <-done })
}

func (n realNode) login(port int, user, password string) (*pgconn.PgConn, error) {
	conn, err := pgconn.Connect(n.Context(), fmt.Sprintf(
		"host=127.0.0.1 port=%d dbname=weir sslmode=disable user=%s password='%s'", port, user, password))
	if err == nil {
		n.Cleanup(func() { _ = conn.Close(context.Background()) })
	}
	return conn, err
}

func TestRealNodeDemandsCredentials(t *testing.T) {
	ports, err := testnet.RandomPorts(2)
	n := realNode{t, t.TempDir(), ports}
	n.check(err)
	_, err = testnet.SingleOf(testnet.Options{Dir: n.home, ChainID: "c", Ports: ports, Real: true})
	n.check(err)
	n.background("start")
	n.weir("sql", "--node", "http://"+loopback(ports.HTTP), "-c", "SELECT 1")
	n.weir("sql", "-c", "CREATE TABLE t (n int PRIMARY KEY); INSERT INTO t VALUES (4711)",
		"-c", "CREATE ROLE alice; GRANT SELECT ON t TO alice")
	if _, err := n.login(ports.PG, "weir", ""); err == nil {
		t.Error("a local client needs no password")
	}
	n.weir("vote", "list")
	n.weir("sql", "--node", "postgres://"+loopback(ports.PG), "-c", "TABLE t")
	token := filepath.Join(t.TempDir(), "token")
	n.check(os.WriteFile(token, []byte(n.weir("token", "create", "--role", "weir")), 0o600))
	out := n.weir("sql", "--token", token, "--role", "alice", "-c", "SELECT current_user")
	if !strings.Contains(out, "alice") {
		t.Errorf("--role alice runs as\n%s", out)
	}
	n.checkLightNode(token)
	n.checkSessionsEnd()
}

func (n realNode) checkLightNode(token string) {
	ports := n.ports.Node(1)
	n.check(authn.SetPassword(n.home, "weir", "of the full node"))
	n.background("light", "--trust", filepath.Join(n.home, "config", "genesis.json"),
		"--token", token, "--pg", loopback(ports.PG), "--http", loopback(ports.HTTP))
	file := filepath.Join(n.home, authn.LightPasswordFile)
	query := []string{"sql", "--node", "http://" + loopback(ports.HTTP), "-c", "SELECT 1", "--token"}
	n.weir(append(query, file)...)
	if status, out := n.try(append(query, token)...); status == exitDone {
		n.Errorf("the light node accepts a token of the full node: %s", out)
	}
	own, err := os.ReadFile(file)
	n.check(err)
	for password, valid := range map[string]bool{
		"": false, "of the full node": false, strings.TrimSpace(string(own)): true,
	} {
		if _, err := n.login(ports.PG, "weir", password); (err == nil) != valid {
			n.Errorf("the light node, with the password %q: %v", password, err)
		}
	}
}

// checkSessionsEnd revokes credentials under a busy session, an idle one and a subscription.
func (n realNode) checkSessionsEnd() {
	ctx, cancel := context.WithTimeout(n.Context(), 2*time.Minute)
	defer cancel()
	n.check(authn.SetPassword(n.home, "alice", "a"))
	customer := n.weir("token", "create", "--role", "alice", "--subject", "weir/ann")
	feed, err := http.NewRequestWithContext(ctx, "GET",
		"http://"+loopback(n.ports.HTTP)+api.PathChanges+"?relation=t", nil)
	n.check(err)
	feed.Header.Set("Authorization", "Bearer "+n.weir("token", "create", "--role", "alice"))
	changes, err := http.DefaultClient.Do(feed)
	n.check(err)
	defer changes.Body.Close()
	for i, c := range []struct {
		user, password string
		revoke         func()
	}{
		{"token:alice", customer, func() { n.weir("token", "revoke", "--subject", "weir/ann") }},
		{"alice", "a", func() { n.check(authn.SetPassword(n.home, "alice", "b")) }},
		{"alice", "b", func() { n.weir("sql", "-c", "DROP ROLE alice") }},
	} {
		var conns [3]*pgconn.PgConn
		for j := range conns {
			conns[j], err = n.login(n.ports.PG, c.user, c.password)
			n.check(err)
		}
		subscription := conns[2].ExecParams(ctx, "SUBSCRIBE t", nil, nil, nil, nil)
		c.revoke()
		_, busy := conns[0].Exec(ctx, "SELECT 1").ReadAll()
		n.weir("sql", "-c", fmt.Sprintf("INSERT INTO t VALUES (%d)", 9990+i))
		idle, seen := conns[1].WaitForNotification(ctx), subscription.Read()
		if !strings.Contains(fmt.Sprint(idle), "28000") || busy == nil || seen.Err == nil ||
			ctx.Err() != nil || strings.Contains(fmt.Sprintf("%s", seen.Rows), fmt.Sprint(9990+i)) {
			n.Errorf("case %d: busy: %v; idle: %v; subscription: %s, %v", i, busy, idle, seen.Rows, seen.Err)
		}
	}
	events, err := io.ReadAll(changes.Body)
	if err != nil || !bytes.Contains(events, []byte(`"28000"`)) {
		n.Errorf("the changefeed of a dropped role: %s, %v", events, err)
	}
}

func TestOldHomeMustConfirmTrustLocal(t *testing.T) {
	n := realNode{T: t, home: t.TempDir()}
	n.weir("init")
	if c, err := config.Load(n.home); err != nil || c.TrustsLocal() {
		t.Errorf("a new home trusts local clients: %v", err)
	}
	for _, c := range []struct {
		settings                  string
		forTests, refused, trusts bool
	}{
		{settings: ""},
		{settings: "", forTests: true, trusts: true},
		{settings: "[access]", forTests: true},
		{settings: "[access]\ntrust_local = true", refused: true},
		{settings: "[access]\ntrust_local = true", forTests: true, trusts: true},
		{settings: "[access]\ntrust_local = true\nreviewed = true", trusts: true},
	} {
		n.check(os.WriteFile(config.Path(n.home), []byte(c.settings), 0o600))
		o, err := nodeOptions(t.Context(), n.home, c.forTests)
		if (err != nil) != c.refused || err == nil && o.Access.TrustLocal != c.trusts {
			t.Errorf("%+v: %+v, %v", c, o.Access, err)
		}
	}
}
