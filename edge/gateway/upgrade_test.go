package gateway_test

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"weir/edge/gateway"
	"weir/edge/source"
	"weir/node/nodetest"
)

// TestSpoolWaitsForAnUpgrade runs a gateway in front of a network whose version is not writable.
// Its records have numbers that the version would round.
func TestSpoolWaitsForAnUpgrade(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator")
	}
	network, operator := nodetest.StartOld(t, 2)
	operator.Exec("CREATE STREAM got (n bigint, v numeric)")
	network.Restart(t, func() { network.AdmitOnOldVersions = false })
	w, home := connectTo(t, network, operator.Key), t.TempDir()

	lines, feed := io.Pipe()
	cfg := w.config(t, home, `
[network.plant]
nodes = ["NODE"]
[[source]]
name = "numbers"
from = "stdin:"
match = '^(?P<n>\d+) (?P<v>\S+)$'
to = ["plant.got"]
`, map[string]source.Open{"stdin": source.FromReader(lines)})
	cfg.Retry = true
	g, err := gateway.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := make(chan error, 1)
	go func() { ended <- g.Run(ctx) }()

	const records = 100
	wide := "0." + strings.Repeat("123456789", 5)
	for n := range records {
		fmt.Fprintln(feed, n, wide)
	}
	var flow gateway.FlowStatus
	for flow.Backlog < records || !strings.Contains(flow.State, "weir upgrade") {
		select {
		case err := <-ended:
			t.Fatalf("the gateway has ended with %+v: %v", flow, err)
		case <-time.After(20 * time.Millisecond):
		}
		if sources := g.Status().Sources; len(sources) > 0 {
			flow = sources[0].Flows[0]
		}
		if flow.Rows+flow.Rejected+flow.Aside > 0 {
			t.Fatalf("before the upgrade: %+v", flow)
		}
	}

	operator.Upgrade(network.Home)
	if err := feed.Close(); err != nil {
		t.Fatal(err)
	}
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
	all := w.int(t, "SELECT count(*) FROM got")
	exact := w.int(t, "SELECT count(DISTINCT n) FROM got WHERE v = "+wide)
	flow = g.Status().Sources[0].Flows[0]
	if all != records || exact != records || flow.Aside+flow.Backlog > 0 {
		t.Errorf("%d rows, %d of them distinct and exact: %+v", all, exact, flow)
	}
	letters, _ := filepath.Glob(filepath.Join(home, "aside", "*"))
	for _, file := range letters {
		if text, err := os.ReadFile(file); err != nil || len(text) > 0 {
			t.Errorf("dead letters: %s, %v", text, err)
		}
	}
}
