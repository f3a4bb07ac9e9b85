package nodetest

import (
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

// childVar has a Network: the process is its node.
const childVar = "WEIR_NODETEST_NODE"

// Process is a network whose node runs in a process of its own, which can be killed.
type Process struct {
	*Network
	cmd *exec.Cmd
}

// Child is the first call in TestMain of packages that use Spawn: there the program of the tests is
// the node's too. It returns in that of the tests.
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

// Spawn is Start with a process of its own.
func Spawn(t testing.TB, found ...func(*auth.Genesis)) *Process {
	t.Helper()
	p := &Process{Network: prepare(t, found...)}
	t.Cleanup(p.Kill)
	p.Start(t)
	return p
}

// Start runs the node again after Kill, and returns when it answers.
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
	p.await(t, nil)
}

// Kill ends the node with SIGKILL.
func (p *Process) Kill() {
	if p.cmd != nil {
		_ = p.cmd.Process.Kill()
		_ = p.cmd.Wait()
		p.cmd = nil
	}
}

// serve runs the node in this process.
func (n *Network) serve(ctx context.Context) error {
	ledger := config.DefaultLedger()
	ledger.StateMiB = n.StateMiB
	return node.Run(ctx, node.Options{
		Home: n.Home, Name: "node0", Gateway: n.Gateway, PG: n.PG, HTTP: n.HTTP,
		Ledger: ledger,
	})
}

// await returns when the node answers. ended has its error if it does not run any more.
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
