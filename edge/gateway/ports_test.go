package gateway_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"weir/edge/gateway"
	"weir/edge/source"
	"weir/edge/spool"
	"weir/internal/porttest"
)

// start runs a gateway until stop is called or the test ends.
func start(t *testing.T, cfg gateway.Config) (g *gateway.Gateway, stop func() error) {
	t.Helper()
	g, err := gateway.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- g.Run(ctx); close(ended) }()
	stop = func() error {
		cancel()
		return <-ended
	}
	t.Cleanup(func() { _ = stop() })
	return g, stop
}

// eventually waits until a query returns the wanted count.
func (w *testNetwork) eventually(t *testing.T, want int, sql string) {
	t.Helper()
	got := 0
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); {
		if got = w.int(t, sql); got == want {
			return
		}
		time.Sleep(30 * time.Millisecond)
	}
	t.Errorf("%s: %d, not %d", sql, got, want)
}

// post posts a message, waiting for the listener if necessary, and returns the HTTP status.
func post(t *testing.T, address, token string, body io.Reader) int {
	t.Helper()
	for end := time.Now().Add(2 * time.Minute); ; time.Sleep(20 * time.Millisecond) {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+address, body)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+token)
		res, err := http.DefaultClient.Do(r)
		if err == nil {
			_ = res.Body.Close()
			return res.StatusCode
		}
		if time.Now().After(end) {
			t.Fatal(err)
		}
	}
}

// postAll posts both valid and invalid messages.
func postAll(t *testing.T, web string) {
	t.Helper()
	for _, c := range []struct {
		token, body string
		status      int
	}{
		{"wrong", `{"id":"a","v":1}`, 401},
		{"0123456789abcdef", `{"id":"a","v":1}`, 204},
		{"0123456789abcdef", `{"v":1, "id":"a"}`, 204}, // a retry after a lost response
		{"0123456789abcdef", "{\n  \"id\": \"b\",\n  \"v\": 2\n}\n", 204},
		{"0123456789abcdef", strings.Repeat("x", source.MaxBody+1), 413},
	} {
		if got := post(t, web, c.token, strings.NewReader(c.body)); got != c.status {
			t.Errorf("%.20q: status %d, not %d", c.body, got, c.status)
		}
	}
}

// TestPorts exercises HTTP and UDP sources, and a TCP device whose connection breaks in the middle
// of a line.
func TestPorts(t *testing.T) {
	w := newTestNetwork(t, "CREATE STREAM posted (id text, v bigint)", "CREATE STREAM sent (v text)",
		"CREATE STREAM read (v bigint)", "CREATE STREAM gaps (source text, since timestamptz, "+
			"until timestamptz, missing bigint, cause text)")
	home, web, datagrams := t.TempDir(), porttest.Address(t), porttest.Address(t)
	token := filepath.Join(home, "token")
	if err := os.WriteFile(token, []byte("0123456789abcdef\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	device, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer device.Close()
	go func() {
		for _, text := range []string{"1\n2\n", "3\n44", "5\n"} {
			conn, err := device.Accept()
			if err != nil {
				return
			}
			_, _ = io.WriteString(conn, text) // a failure shows as missing rows
			_ = conn.Close()
		}
	}()
	_, stop := start(t, w.config(t, home, fmt.Sprintf(`
[network.plant]
nodes = ["NODE"]
[[source]]
name = "shop"
from = "http:%s?token=%s"
frame = "json"
id = "id"
to = ["plant.posted"]
wait = "10ms"
[[source]]
name = "meters"
from = "udp:%s"
to = ["plant.sent"]
gaps = "plant.gaps"
wait = "10ms"
[[source]]
name = "device"
from = "tcp:%s?connect"
to = ["plant.read"]
gaps = "plant.gaps"
wait = "10ms"
`, web, token, datagrams, device.Addr()), map[string]source.Open{
		"http": source.OpenWebhook, "udp": source.OpenUDP, "tcp": source.OpenTCP,
	}))
	postAll(t, web)
	conn, err := net.Dial("udp", datagrams)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	for i := range 3 {
		if _, err := fmt.Fprintf(conn, "reading %d\n", i); err != nil {
			t.Fatal(err)
		}
	}
	w.eventually(t, 2, "SELECT count(*) FROM posted")
	w.eventually(t, 3, "SELECT count(DISTINCT v) FROM sent WHERE v LIKE 'reading _'")
	w.eventually(t, 11, "SELECT coalesce(sum(v), 0)::bigint FROM read")
	w.eventually(t, 1, "SELECT count(*) FROM gaps WHERE source = 'device' AND cause LIKE '%44%'")
	if err := stop(); err != nil {
		t.Error(err)
	}
}

// TestDeadNetwork checks that a network that accepts connections but never responds does not block
// the others.
func TestDeadNetwork(t *testing.T) {
	w := newTestNetwork(t, "CREATE STREAM got (n bigint)")
	dead, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer dead.Close()
	from, to := io.Pipe()
	defer to.Close()
	cfg := w.config(t, t.TempDir(), `
[network.plant]
nodes = ["NODE"]
[network.test]
nodes = ["http://`+dead.Addr().String()+`"]
required = false
[[source]]
name = "numbers"
from = "stdin:"
wait = "10ms"
to = ["test.got", "plant.got"]
`, map[string]source.Open{"stdin": source.FromReader(from)})
	cfg.Retry = true // as with a configuration file
	g, _ := start(t, cfg)
	if _, err := io.WriteString(to, "1\n2\n"); err != nil {
		t.Fatal(err)
	}
	w.eventually(t, 2, "SELECT count(*) FROM got")
	for _, f := range g.Status().Sources[0].Flows {
		if f.To == "test.got" && f.Backlog != 2 {
			t.Errorf("%d records wait for the dead network", f.Backlog)
		}
	}
}

// TestCopied runs a gateway alongside its clone, and checks that one of them stops with an
// explanation.
func TestCopied(t *testing.T) {
	w := newTestNetwork(t, "CREATE STREAM got (n bigint)")
	const text = `
[network.plant]
nodes = ["NODE"]
[[source]]
name = "numbers"
from = "stdin:"
wait = "10ms"
to = ["plant.got"]
`
	homes := [2]string{t.TempDir(), t.TempDir()}
	var in [2]*io.PipeWriter
	begin := func(i int) (*gateway.Gateway, func() error) {
		from, to := io.Pipe()
		in[i] = to
		t.Cleanup(func() { _ = to.Close() })
		return start(t, w.config(t, homes[i], text, map[string]source.Open{
			"stdin": source.FromReader(from),
		}))
	}
	say := func(i int, line string) {
		if _, err := io.WriteString(in[i], line); err != nil {
			t.Fatal(err)
		}
	}
	g, stop := begin(0)
	say(0, "1\n")
	w.eventually(t, 1, "SELECT count(*) FROM got")
	err := os.CopyFS(filepath.Join(homes[1], "spool"), os.DirFS(filepath.Join(homes[0], "spool")))
	if err != nil {
		t.Fatal(err)
	}
	begin(1)
	say(1, "2\n")
	w.eventually(t, 2, "SELECT count(*) FROM got")
	say(0, "3\n")
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); {
		if g.Status().Sources[0].Flows[0].State != "" {
			break
		}
		time.Sleep(20 * time.Millisecond)
	}
	if err := stop(); !errors.Is(err, spool.ErrForeign) || !strings.Contains(err.Error(), "copied") {
		t.Errorf("the gateway ended with %v", err)
	}
}
