package nodetest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/app/auth"
	"weir/node"
	"weir/node/config"
)

// childVar is the environment variable that passes a Network, as JSON, to the child process that
// runs its node.
const childVar = "WEIR_NODETEST_NODE"

// Process is a network whose node runs in a child process, so that it can be killed.
type Process struct {
	*Network
	cmd *exec.Cmd
	pid int
}

// Child must be the first call in TestMain of packages that use Spawn, which runs the test binary
// again as the node. In the child process, Child runs the node and never returns. In the test
// process it does nothing.
func Child() {
	text := os.Getenv(childVar)
	if text == "" {
		return
	}
	n := new(Network)
	err := json.Unmarshal([]byte(text), n)
	if err == nil {
		err = n.serve(context.Background())
	}
	fmt.Fprintln(os.Stderr, err)
	os.Exit(1)
}

// Spawn is like Start, but runs the node in a child process.
func Spawn(t testing.TB, found ...func(*auth.Genesis)) *Process {
	t.Helper()
	return SpawnWithin(t, Budgets{}, found...)
}

// SpawnWithin is like Spawn, but with the given budgets.
func SpawnWithin(t testing.TB, b Budgets, found ...func(*auth.Genesis)) *Process {
	t.Helper()
	p := &Process{Network: prepare(t, found...)}
	p.Budgets = b
	t.Cleanup(p.Kill)
	p.Start(t)
	return p
}

// Start restarts the node after Kill, and returns once it accepts connections.
func (p *Process) Start(t testing.TB) {
	t.Helper()
	text, err := json.Marshal(p.Network)
	if err != nil {
		t.Fatal(err)
	}
	p.cmd = exec.Command(os.Args[0])
	p.cmd.Env = append(os.Environ(), childVar+"="+string(text))
	p.cmd.Stderr = os.Stderr
	if err := p.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	p.pid = p.cmd.Process.Pid
	p.await(t, nil)
}

// PID returns the id of the process that was started last.
func (p *Process) PID() int { return p.pid }

// Kill stops the node with SIGKILL.
func (p *Process) Kill() {
	if p.cmd != nil {
		_ = p.cmd.Process.Kill()
		_ = p.cmd.Wait()
		p.cmd = nil
	}
}

// serve runs the node in this process.
func (n *Network) serve(ctx context.Context) error {
	ledger, columns := config.DefaultLedger(), config.DefaultColumns()
	ledger.CacheMiB, ledger.StateMiB = cmp.Or(n.CacheMiB, ledger.CacheMiB), n.StateMiB
	columns.MemoryMiB = cmp.Or(n.ColumnsMiB, columns.MemoryMiB)
	return node.Run(ctx, node.Options{
		Home: n.Home, Name: "node0", Gateway: n.Gateway, PG: n.PG, HTTP: n.HTTP,
		Ledger: ledger, Queries: n.Queries, Columns: columns, Access: n.access,
		SharedProcess: os.Getenv(childVar) == "", AdmitOnOldVersions: n.AdmitOnOldVersions,
	})
}

// await waits until the node accepts connections. It fails the test if it receives the node's exit
// error from ended.
func (n *Network) await(t host, ended <-chan error) {
	t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); ; time.Sleep(20 * time.Millisecond) {
		c, err := pgx.Connect(t.Context(), n.DSN("weir"))
		if err == nil {
			_ = c.Close(t.Context())
			return
		}
		select {
		case err := <-ended:
			t.Fatal("the node has ended: ", err)
		default:
		}
		if time.Now().After(deadline) {
			t.Fatal("the node does not answer: ", err)
		}
	}
}
