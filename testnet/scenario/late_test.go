package scenario

import (
	"bufio"
	"context"
	"errors"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/consensus"
	"weir/internal/longtest"
	"weir/testnet"
)

// TestLateRelease upgrades a network of protocol version 1 while one of four nodes runs the first
// release. That node stops before the first block of version 2. The upgrade waits for it, and
// continues once it gets the current binary. The first release refuses to open an upgraded home.
func TestLateRelease(t *testing.T) {
	longtest.RequireAll(t, "builds two programs and runs four validators")
	t.Parallel()
	dir := t.TempDir()
	first, today := old(t, firstRelease), today(t)
	n := begin(t, first, filepath.Join(dir, "net"))
	t.Cleanup(func() {
		if err := n.Down(); err != nil {
			t.Error(err)
		}
	})
	key, err := client.HomeKeys(n.Dir).Load("weir")
	if err != nil {
		t.Fatal(err)
	}
	l := load(t, n, key)
	l.await(20)
	l.end()
	replace(t, n, today, nil, 0, 1, 2)
	upgrade := exec.CommandContext(t.Context(), today, "upgrade", "--yes", "--home", n.Dir)
	progress, err := upgrade.StderrPipe()
	if err := errors.Join(err, upgrade.Start()); err != nil {
		t.Fatal(err)
	}
	const waits = "version 3: approved; waiting for these nodes to run a release that supports it: " +
		"node3 of weir"
	lines := bufio.NewScanner(progress)
	for lines.Text() != waits {
		if !lines.Scan() {
			t.Fatalf("the upgrade does not wait for the node: %v", upgrade.Wait())
		}
	}
	at := begins(t, n)

	if err := n.Stop(3); err != nil {
		t.Fatal(err)
	}
	if h := stateHeight(t, n.Nodes[3].Home); h != at-1 {
		t.Errorf("the first release has executed block %d; version 2 begins with %d", h, at)
	}
	restart(t, n, 3)
	for lines.Scan() {
		t.Log(lines.Text())
	}
	if err := upgrade.Wait(); err != nil {
		t.Fatal(err)
	}

	if err := n.Stop(2); err != nil {
		t.Fatal(err)
	}
	refuses(t, first, n.Nodes[2].Home)
	restart(t, n, 2)
	l.resume()
	l.await(10)
	l.end()
	agree(t, n)
}

// begins returns the first height of protocol version 2.
func begins(t *testing.T, n *testnet.Network) int64 {
	t.Helper()
	c, err := client.New(n.Nodes[0].HTTP())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	res, err := c.Query(t.Context(), "SELECT height FROM protocol_upgrade")
	if err != nil || len(res.Rows) != 1 {
		t.Fatalf("the height of the upgrade: %v", err)
	}
	at, err := strconv.ParseInt(*res.Rows[0][0], 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	return at
}

// stateHeight returns the last height in the consensus state of a stopped node.
func stateHeight(t *testing.T, home string) int64 {
	t.Helper()
	stores, err := consensus.OpenStores(home)
	if err != nil {
		t.Fatal(err)
	}
	defer stores.Close()
	h, err := stores.StateHeight()
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// restart starts a stopped node and waits until it has caught up.
func restart(t *testing.T, n *testnet.Network, i int) {
	t.Helper()
	if err := n.Start(i, false); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if _, err := n.WaitFor(ctx, i, func(st *api.Status) bool {
		return st.ProtocolVersion >= 2 && !st.CatchingUp
	}); err != nil {
		t.Fatal(err)
	}
}

// refuses checks that a binary refuses to open a home, with a suitable message.
func refuses(t *testing.T, program, home string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	out, err := exec.CommandContext(ctx, program, "start", "--home", home).CombinedOutput()
	if err == nil || ctx.Err() != nil {
		t.Errorf("the first release runs a home that has moved: %s", out)
	}
	t.Logf("the first release says: %s", out)
}
