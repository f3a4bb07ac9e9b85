package write_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/app/auth"
	"weir/client"
	"weir/client/lightclient"
	"weir/client/verify/comet"
	"weir/internal/proxytest"
	"weir/light"
	"weir/light/write"
	"weir/node/nodetest"
)

// world is a real in-process network of one validator, and a user with their own key.
type world struct {
	url, pg string
	root    comet.Root
	user    *client.Key
	opened  []light.Sealed // the columns that its light nodes decrypt
}

func newWorld(t testing.TB) *world {
	t.Helper()
	user, err := client.GenerateKey("user")
	if err != nil {
		t.Fatal(err)
	}
	own := []auth.RoleKey{{Key: auth.Key(user.Public()), Writers: []string{auth.AnyWriter}}}
	n := nodetest.Start(t, func(g *auth.Genesis) {
		g.Parameters.GatewayIdleMS = 2000
		g.Roles[0].Keys = own
		g.Roles = append(g.Roles,
			auth.Role{Name: "guest", Gateways: []string{auth.AnyWriter}, Keys: own, In: "weir"},
			auth.Role{Name: "other", Gateways: []string{auth.AnyWriter}, In: "weir"})
	})
	return &world{user: user, url: n.URL(), pg: n.PG, root: n.Root(t)}
}

// dsn returns the connection string for a role on a full node or a light node.
func dsn(at, role string) string { return fmt.Sprintf("postgres://%s@%s/weir", role, at) }

// proxy starts a proxy in front of the node that answers some requests itself.
func (w *world) proxy(t testing.TB, lie func(rw http.ResponseWriter, r *http.Request) bool) string {
	t.Helper()
	pass := proxytest.New(t, w.url)
	srv := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if lie == nil || !lie(rw, r) {
			pass.ServeHTTP(rw, r)
		}
	}))
	t.Cleanup(srv.Close)
	return srv.URL
}

// withLiar returns the addresses of one dishonest node and three honest ones.
func (w *world) withLiar(
	t testing.TB, lie func(rw http.ResponseWriter, r *http.Request) bool,
) []string {
	return []string{w.proxy(t, lie), w.url, w.proxy(t, nil), w.proxy(t, nil)}
}

// lightNode is a light node that signs with the user's key.
type lightNode struct {
	at   string // address of its PostgreSQL listener
	stop func()
}

// light runs a light node as weir light does.
func (w *world) light(t testing.TB, dir string, signs *write.Options, urls ...string) *lightNode {
	t.Helper()
	log := slog.New(slog.NewTextHandler(io.Discard, nil))
	nodes, err := lightclient.Dial(urls, client.New, dir, log)
	if err != nil {
		t.Fatal(err)
	}
	o := light.Options{
		Version: "test", Log: log, Sealed: w.opened,
		Follow: lightclient.Options{Root: w.root, Nodes: nodes, Dir: dir, Log: log},
	}
	if signs != nil {
		signs.Dir = dir
		o.Sender = signs.Sender
	}
	if o.PG, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- light.Run(ctx, o); close(ended) }()
	n := &lightNode{at: o.PG.Addr().String()}
	n.stop = func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}
	t.Cleanup(n.stop)
	w.reach(t, n.at)
	return n
}

// reach waits until a light node has verified the network's current height.
func (w *world) reach(t testing.TB, at string) {
	t.Helper()
	c, err := client.New(w.url)
	if err != nil {
		t.Fatal(err)
	}
	st, err := c.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for end := time.Now().Add(2 * time.Minute); ; time.Sleep(20 * time.Millisecond) {
		to, err := pgx.Connect(t.Context(), dsn(at, "weir"))
		if err == nil {
			_, err = to.Exec(t.Context(), fmt.Sprint("SELECT 1 AS OF HEIGHT ", st.Height))
			_ = to.Close(t.Context())
		}
		if err == nil {
			return
		}
		if time.Now().After(end) {
			t.Fatal("the light node does not follow: ", err)
		}
	}
}

var (
	heights = regexp.MustCompile(`(?m)^NOTICE:  00000: height .*\n|` +
		`^WARNING:  01000: http.* sent receipts that fail verification\nDETAIL: .*\n|` +
		`^DETAIL:  A node reported this; it is not verified.\n`)
	place = regexp.MustCompile(`psql:<stdin>:\d+: `)
)

// psql runs a script through psql and returns its output, with errors interleaved.
func psql(t testing.TB, at, role, script string) string {
	t.Helper()
	program, err := exec.LookPath("psql")
	if err != nil {
		t.Skip("psql is not installed: ", err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, "-XAw", "-v", "VERBOSITY=verbose", "-d", dsn(at, role))
	cmd.Stdin = strings.NewReader(script)
	out, _ := cmd.CombinedOutput() // the output includes any error
	text := place.ReplaceAllString(string(out), "")
	return heights.ReplaceAllString(text, "")
}
