package bench

import (
	"bytes"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"weir/internal/longtest"
	"weir/internal/sqlquote"
	"weir/node/setup"
	"weir/testnet"
)

// testPorts is the start of a port range that the tests of other packages do not use.
const testPorts = 6_100

// testNetworks counts the test networks, which run in parallel.
var testNetworks atomic.Int32

// program builds the weir executable once.
var program = sync.OnceValues(func() (string, error) {
	to := filepath.Join(programDir, "weir")
	out, err := exec.Command("go", "build", "-o", to, "weir/cmd/weir").CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%w: %s", err, out)
	}
	return to, err
})

// startTestNetwork starts a network of n validators with an election every second.
func startTestNetwork(t *testing.T, n int) *churnNetwork {
	t.Helper()
	longtest.Require(t, "runs a network of processes")
	t.Parallel() // the tests mostly wait
	weir, err := program()
	if err != nil {
		t.Fatal(err)
	}
	ports, err := testnet.FreePortsFrom(testPorts+100*int(testNetworks.Add(1)), 8)
	if err != nil {
		t.Fatal(err)
	}
	net, err := startChurn(t.Context(), filepath.Join(t.TempDir(), "net"), weir, n, ports)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := net.End(); err != nil {
			t.Error(err)
		}
	})
	return net
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// elect installs a policy that gives the nodes these powers, and waits until it takes effect. It
// then disables elections, which would jail silent validators.
func elect(t *testing.T, net *churnNetwork, powers ...int64) {
	t.Helper()
	policy, want := "SELECT validator, CASE node", map[string]int64{}
	for i, p := range powers {
		policy += fmt.Sprintf(" WHEN '%s' THEN %d", setup.NodeName(i), p)
		address, err := validatorAddress(net.Nodes[i].Home)
		must(t, err)
		want[address] = p
	}
	policy += " ELSE 0 END::bigint FROM weir_validators WHERE state = 'ready'"
	must(t, net.Decide(t.Context(), "ALTER SYSTEM SET policy = "+sqlquote.Literal(policy)))
	must(t, net.Decide(t.Context(), "ALTER SYSTEM SET epoch_ms = 1000"))
	must(t, net.Until(t.Context(), fmt.Sprint("they have the powers ", powers),
		func(all map[string]validator) bool {
			for address, power := range want {
				if all[address].Power != power {
					return false
				}
			}
			return true
		}))
	must(t, net.Decide(t.Context(), fmt.Sprint("ALTER SYSTEM SET epoch_ms = ", noEpoch)))
	must(t, net.Pass(t.Context(), 3)) // until the new powers are in effect
}

// noEpoch is the longest possible epoch, one year.
const noEpoch = 365 * 24 * 60 * 60 * 1000

// kill kills the nodes at the same time.
func kill(t *testing.T, net *churnNetwork, nodes ...int) {
	t.Helper()
	for _, i := range nodes {
		must(t, net.Kill(i))
	}
}

// revive starts the nodes, and waits until the chain advances and they have caught up.
func revive(t *testing.T, net *churnNetwork, nodes ...int) {
	t.Helper()
	for _, i := range nodes {
		must(t, net.Start(i, true))
	}
	must(t, net.Pass(t.Context(), 2))
	for _, i := range nodes {
		must(t, net.synced(t.Context(), i))
	}
	agree(t, net)
}

// requireProgress checks that blocks and statements are committed.
func requireProgress(t *testing.T, net *churnNetwork, table string) {
	t.Helper()
	must(t, net.Exec(t.Context(), "CREATE TABLE "+table+" (id bigint PRIMARY KEY)"))
	must(t, net.Pass(t.Context(), 5))
}

// requireHalt checks that no block is committed, apart from one that may have been in progress.
func requireHalt(t *testing.T, net *churnNetwork) {
	t.Helper()
	time.Sleep(time.Second)
	before, err := net.Client.Status(t.Context())
	must(t, err)
	time.Sleep(6 * time.Second)
	after, err := net.Client.Status(t.Context())
	must(t, err)
	if after.Height != before.Height {
		t.Errorf("the network has gone on from block %d to %d", before.Height, after.Height)
	}
}

// agree checks that all running nodes have the same state at their newest common height.
func agree(t *testing.T, net *churnNetwork) {
	t.Helper()
	height := int64(1 << 62)
	for i := range net.Nodes {
		if net.Running(i) {
			st, err := net.WaitReady(t.Context(), i)
			must(t, err)
			height = min(height, st.Height)
		}
	}
	var first []byte
	for i := range net.Nodes {
		if !net.Running(i) {
			continue
		}
		hash, err := appHash(t, net, i, height)
		must(t, err)
		if first == nil {
			first = hash
		}
		if !bytes.Equal(hash, first) || len(hash) != 32 {
			t.Errorf("at height %d node %d has the app hash %x, another one %x", height, i, hash, first)
		}
	}
}

// TestOneOfFour checks that a network of four validators continues with one down, and halts with
// two down until one returns. It checks this for the initial validators and after a key rotation.
func TestOneOfFour(t *testing.T) {
	longtest.Require(t, "replaces a validator of a running network")
	net := startTestNetwork(t, 4)
	must(t, net.Decide(t.Context(), fmt.Sprint("ALTER SYSTEM SET epoch_ms = ", noEpoch)))
	for round, table := range []string{"founders", "elected"} {
		if round > 0 {
			old, err := validatorAddress(net.Nodes[1].Home)
			must(t, err)
			must(t, net.Decide(t.Context(), "ALTER SYSTEM SET epoch_ms = 1000"))
			r := &churnRun{net: net, turn: []int{1}, ChurnConfig: ChurnConfig{Out: t.Output()}}
			must(t, r.replace(t.Context()))
			must(t, net.Decide(t.Context(), fmt.Sprint("ALTER SYSTEM SET epoch_ms = ", noEpoch)))
			if now, err := validatorAddress(net.Nodes[1].Home); err != nil || now == old {
				t.Fatalf("node 1 has the key %s, as before: %v", now, err)
			}
		}
		kill(t, net, 3)
		requireProgress(t, net, table)
		kill(t, net, 2)
		requireHalt(t, net)
		revive(t, net, 2)
		revive(t, net, 3)
	}
}

// TestOneThird checks that the chain continues while less than a third of the voting power is down,
// and halts at exactly a third.
func TestOneThird(t *testing.T) {
	longtest.RequireAll(t, "runs a network for minutes")
	net := startTestNetwork(t, 5)
	elect(t, net, 201, 200, 200, 150, 149)
	kill(t, net, 3, 4)
	requireProgress(t, net, "less")
	revive(t, net, 3, 4)

	elect(t, net, 200, 200, 200, 150, 150)
	kill(t, net, 3, 4)
	requireHalt(t, net)
	revive(t, net, 4, 3)
}

// TestIdleNetworkWithOneDown checks that an idle network with a validator down does not change its
// state, and produces as many blocks as with all validators.
func TestIdleNetworkWithOneDown(t *testing.T) {
	longtest.RequireAll(t, "runs a network for minutes")
	net := startTestNetwork(t, 4)
	const idle = 40 // blocks between two checkpoints
	must(t, net.Decide(t.Context(), fmt.Sprint("ALTER SYSTEM SET idle_blocks = ", idle)))
	must(t, net.Decide(t.Context(), "ALTER SYSTEM SET epoch_ms = 10000"))
	must(t, net.Pass(t.Context(), 3))
	all := blocksIn(t, net, 15*time.Second)
	kill(t, net, 3)
	proven := "4"
	for proven != "3" { // the silent validator is recorded once, at the end of an epoch
		must(t, net.Pass(t.Context(), 3))
		rows, err := net.table(t.Context(), "SELECT count(*) FROM weir_validators WHERE proven")
		must(t, err)
		proven = rows[0][0]
	}
	before, err := net.Client.Status(t.Context())
	must(t, err)
	began := time.Now()
	for range 2*idle/10 + 1 {
		must(t, net.Pass(t.Context(), 10))
	}
	rate := float64(2*idle+10) / time.Since(began).Seconds()
	if rate < all/2 {
		t.Errorf("%.2f blocks a second without one validator, %.2f with all", rate, all)
	}
	changes, last := []int64{}, ""
	for h := before.Height; h <= before.Height+2*idle; h++ { // a reference hash, and 2*idle more
		hash, err := appHash(t, net, 0, h)
		must(t, err)
		if last != "" && last != string(hash) {
			changes = append(changes, h)
		}
		last = string(hash)
	}
	t.Logf("%.2f blocks a second, %.2f with all; new app hashes at %v", rate, all, changes)
	if len(changes) != 2 || changes[1]-changes[0] != idle {
		t.Errorf("new app hashes at %v, want those of two checkpoints", changes)
	}
	rows, err := net.table(t.Context(), "SELECT state, count(*) FROM weir_validators GROUP BY state")
	must(t, err)
	if len(rows) != 1 || strings.Join(rows[0], " ") != "ready 4" {
		t.Errorf("validators: %v", rows)
	}
}

// blocksIn measures the blocks per second over d.
func blocksIn(t *testing.T, net *churnNetwork, d time.Duration) float64 {
	t.Helper()
	before, err := net.Client.Status(t.Context())
	must(t, err)
	began := time.Now()
	time.Sleep(d)
	after, err := net.Client.Status(t.Context())
	must(t, err)
	return float64(after.Height-before.Height) / time.Since(began).Seconds()
}
