package scenario

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/internal/longtest"
	"weir/node"
	"weir/node/config"
	"weir/node/setup"
	"weir/testnet"
)

// startChild runs a node and exits if the test binary was invoked as weir start, which is how a
// test network starts its nodes.
func startChild() {
	if len(os.Args) > 3 && os.Args[1] == "start" {
		if err := start(os.Args[3]); err != nil {
			fmt.Println(err)
			os.Exit(1)
		}
		os.Exit(0)
	}
}

func start(home string) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	c, err := config.Load(home)
	if err != nil {
		return err
	}
	key, err := client.HomeKeys(home).Load(setup.GatewayKey)
	if err != nil {
		return err
	}
	return node.Run(ctx, node.Options{
		Home: home, Name: c.Name, Gateway: key.Private, HTTP: c.Listen.HTTP, Metrics: c.Listen.Metrics,
		PG: c.Listen.PG, Ledger: c.Ledger, Log: slog.New(slog.NewTextHandler(os.Stdout, nil)),
	})
}

// testPorts is the start of this package's port range.
const testPorts = 7_100

// TestHealth checks that an idle network is live and ready. With two of four nodes stopped, the
// others are not ready but still live, since a restart would not help, and they report which
// validators are missing. All recover when the two return.
func TestHealth(t *testing.T) {
	longtest.Require(t, "runs four validators for 20 s")
	t.Parallel() // the test mostly waits
	ports, err := testnet.FreePortsFrom(testPorts, 4)
	must(t, err)
	n, err := testnet.Create(testnet.Options{
		Dir: filepath.Join(t.TempDir(), "net"), ChainID: "health", Nodes: 4, Ports: ports,
	})
	must(t, err)
	t.Cleanup(func() { must(t, n.Down()) })
	for i := range n.Nodes {
		must(t, n.Start(i, true))
	}
	for i := range n.Nodes {
		_, err := n.WaitReady(t.Context(), i)
		must(t, err)
	}
	until(t, time.Minute, func() string {
		if s := ask(n.Nodes[0].Ports.HTTP, "/readyz"); s != "200 ok" {
			return s
		}
		now := network(t, n)
		if len(now.Validators) == 0 {
			return "no validator is known yet"
		}
		for _, v := range now.Validators {
			// A vote for the last block may arrive too late to be included in the next.
			if v.Signed == 0 || v.Signed >= now.Height {
				return "no block has a signature of " + v.Name + " yet"
			}
		}
		return now.Problem
	})
	both(t, n, "/livez", "200 ok")
	if s := ask(n.Nodes[0].Ports.Metrics, "/metrics"); !strings.Contains(s, "\ncometbft_p2p_peers{") {
		t.Errorf("CometBFT's metrics are missing:\n%s", s)
	}

	must(t, n.Kill(3))
	must(t, n.Pause(2))
	until(t, 20*time.Second, func() string {
		const want = "2 of 4 validators are silent: node2, node3."
		if s := ask(n.Nodes[0].Ports.HTTP, "/readyz"); !strings.HasPrefix(s, "503 No block for 1") ||
			!strings.HasSuffix(s, want) {
			return s
		}
		return ""
	})
	both(t, n, "/livez", "200 ok")
	for _, v := range network(t, n).Validators {
		if gone := v.Name == "node2" || v.Name == "node3"; v.Silent != gone || v.Signed == 0 {
			t.Errorf("%+v", v)
		}
	}

	must(t, n.Resume(2))
	must(t, n.Start(3, true))
	until(t, time.Minute, func() string { return network(t, n).Problem })
	both(t, n, "/readyz", "200 ok")
}

func network(t *testing.T, n *testnet.Network) *api.Network {
	t.Helper()
	c, err := client.New(n.Nodes[0].HTTP())
	must(t, err)
	defer c.Close()
	out, err := c.Network(t.Context())
	must(t, err)
	return out
}

// both requests a path on the ports of the HTTP API and of the metrics.
func both(t *testing.T, n *testnet.Network, path, want string) {
	t.Helper()
	for _, port := range []int{n.Nodes[0].Ports.HTTP, n.Nodes[0].Ports.Metrics} {
		if got := ask(port, path); got != want {
			t.Errorf("%s on port %d: %s", path, port, got)
		}
	}
}

// ask returns the status and body of a response.
func ask(port int, path string) string {
	res, err := http.Get(fmt.Sprintf("http://127.0.0.1:%d%s", port, path))
	if err != nil {
		return err.Error()
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("%d %s", res.StatusCode, strings.TrimSpace(string(body)))
}

// until polls wrong until it returns "".
func until(t *testing.T, limit time.Duration, wrong func() string) {
	t.Helper()
	for end := time.Now().Add(limit); ; time.Sleep(100 * time.Millisecond) {
		text := wrong()
		if text == "" {
			return
		}
		if time.Now().After(end) {
			t.Fatal(text)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
