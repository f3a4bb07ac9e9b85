package scenario

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/internal/longtest"
	"weir/protocol"
	"weir/testnet"
)

// firstRelease is the commit of the release that supports only protocol version 1.
const firstRelease = "939663c"

// TestRollingUpgrade runs four validators of the first release, and gives them the current binary.
// Writes pause until weir upgrade has taken the network to the newest frozen version. Under load,
// the nodes then get a binary that supports one more version than today's, and upgrade to that. No
// acknowledged row may be lost, all nodes must agree, and earlier proof files must still verify.
func TestRollingUpgrade(t *testing.T) {
	longtest.RequireAll(t, "builds three programs and runs four validators")
	t.Parallel()
	dir := t.TempDir()
	first, today, next := old(t, firstRelease), today(t), next(t)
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
	evidence := filepath.Join(dir, "before.weir")
	l.await(20)
	run(t, first, "prove", "SELECT * FROM numbers WHERE id = 1", "-o", evidence, "--node",
		n.Nodes[0].HTTP())

	l.end()
	replace(t, n, today, nil, 0, 1, 2, 3)
	home := []string{"--home", n.Dir, "--node", n.Nodes[1].HTTP()}
	run(t, today, append(home, "upgrade", "--yes")...)
	wait(t, n, int64(protocol.Stable))
	l.resume()
	l.await(20)

	replace(t, n, next, l, 0, 1, 2, 3)
	run(t, next, append(home, "upgrade", "--yes", "--protocol", fmt.Sprint(protocol.Newest+1))...)
	wait(t, n, int64(protocol.Newest+1))
	l.await(20)
	l.end()

	rows := strings.TrimSpace(run(t, next, append(home, "sql", "--output", "json", "-c",
		"SELECT count(*) FROM numbers")...))
	if want := fmt.Sprintf(`"%d"`, l.done.Load()); !strings.Contains(rows, want) {
		t.Errorf("%d rows were acknowledged, and the table has %s", l.done.Load(), rows)
	}
	agree(t, n)
	run(t, next, "verify", evidence, "--trust", n.Genesis())
	t.Logf("%d inserts; the longest pause took %v", l.done.Load(), l.pause)
}

// run runs a program to completion and returns its output.
func run(t *testing.T, program string, args ...string) string {
	t.Helper()
	var out, errs bytes.Buffer
	cmd := exec.Command(program, args...)
	cmd.Stdout, cmd.Stderr = &out, &errs
	if err := cmd.Run(); err != nil {
		t.Fatalf("%s %v: %v\n%s%s", filepath.Base(program), args, err, out.String(), errs.String())
	}
	return out.String()
}

// programs holds the binaries, which are built once for all tests.
var programs struct {
	today, next sync.Once
	dir         string
}

func TestMain(m *testing.M) {
	startChild()
	dir, err := os.MkdirTemp("", "rolling")
	if err != nil {
		panic(err)
	}
	programs.dir = dir
	status := m.Run()
	os.RemoveAll(dir)
	os.Exit(status)
}

// today returns the current binary, and next one that supports a further protocol version.
func today(t *testing.T) string {
	t.Helper()
	to := filepath.Join(programs.dir, "today")
	programs.today.Do(func() { run(t, "go", "build", "-o", to, "weir/cmd/weir") })
	return to
}

func next(t *testing.T) string {
	t.Helper()
	to := filepath.Join(programs.dir, "next")
	programs.next.Do(func() {
		run(t, "go", "build", "-ldflags=-X weir/protocol.further=yes", "-o", to, "weir/cmd/weir")
	})
	return to
}

// building keeps parallel tests from building the same commit twice.
var building sync.Mutex

// oldToolchain builds the old releases. They take their Unicode tables from the toolchain, so with
// a later one they could compute other app hashes than the binaries that were released.
const oldToolchain = "go1.26.0"

// old returns the binary of a commit in the repository's history. Building it takes minutes, so it
// is kept in the user's cache directory.
func old(t *testing.T, commit string) string {
	t.Helper()
	building.Lock()
	defer building.Unlock()
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = programs.dir
	}
	to := filepath.Join(cache, "weir-tests",
		strings.Join([]string{commit, oldToolchain, runtime.GOOS, runtime.GOARCH}, "-"))
	if _, err := os.Stat(to); err == nil {
		return to
	}
	text, err := exec.Command("git", "-C", "../..", "archive", "--format=tar", commit).Output()
	if err != nil {
		t.Skipf("this clone lacks commit %s (git fetch --unshallow gets it): %v", commit, err)
	}
	source := t.TempDir()
	tar := exec.Command("tar", "x", "-C", source)
	tar.Stdin = bytes.NewReader(text)
	if out, err := tar.CombinedOutput(); err != nil {
		t.Skipf("tar: %v %s", err, out)
	}
	partial := fmt.Sprint(to, ".", os.Getpid())
	cmd := exec.Command("go", "build", "-o", partial, "./cmd/weir")
	cmd.Dir, cmd.Env = source, append(os.Environ(), "GOTOOLCHAIN="+oldToolchain)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Skipf("commit %s does not build here: %v\n%s", commit, err, out)
	}
	if err := os.Rename(partial, to); err != nil {
		t.Fatal(err)
	}
	return to
}

// beginning is held from choosing free ports until a network listens on them.
var beginning sync.Mutex

// begin creates a network in which each node has its own copy of the binary.
func begin(t *testing.T, program, dir string) *testnet.Network {
	t.Helper()
	beginning.Lock()
	defer beginning.Unlock()
	ports, err := testnet.FreePortsFrom(20_000+40*(os.Getpid()%8), 4)
	if err != nil {
		t.Fatal(err)
	}
	run(t, program, "testnet", "up", "-n", "4", "--dir", dir, "--base-port", fmt.Sprint(ports.PG))
	n, err := testnet.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// replace replaces the binary of the given nodes, one at a time. After each, it waits for more
// writes of l, unless that is nil.
func replace(t *testing.T, n *testnet.Network, program string, l *loaded, nodes ...int) {
	t.Helper()
	for _, i := range nodes {
		if err := n.Stop(i); err != nil {
			t.Fatal(err)
		}
		to := filepath.Join(n.Dir, "bin", "weir")
		text, err := os.ReadFile(program)
		if err == nil {
			err = os.WriteFile(to+".new", text, 0o700)
		}
		if err == nil {
			err = os.Rename(to+".new", to) // the other nodes still run the old binary
		}
		if err == nil {
			err = n.Start(i, false)
		}
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		_, err = n.WaitReady(ctx, i)
		cancel()
		if err != nil {
			t.Fatal(err)
		}
		if l != nil {
			l.await(5)
		}
	}
}

// wait waits until all nodes run the given protocol version.
func wait(t *testing.T, n *testnet.Network, version int64) (st *api.Status) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	for i := range n.Nodes {
		var err error
		st, err = n.WaitFor(ctx, i, func(st *api.Status) bool { return st.ProtocolVersion >= version })
		if err != nil {
			t.Fatalf("version %d: %v", version, err)
		}
	}
	return st
}

// agree compares the nodes' app hashes at a height that all have reached.
func agree(t *testing.T, n *testnet.Network) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var first *api.AppHash
	for _, node := range n.Nodes {
		c, err := client.New(node.HTTP())
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		height := int64(0)
		if first != nil {
			height = first.Height
		}
		if _, err := n.WaitFor(ctx, node.Index, func(st *api.Status) bool {
			return st.Height >= height // the node may be a few blocks behind
		}); err != nil {
			t.Fatal(err)
		}
		h, err := c.AppHash(ctx, height)
		if err != nil {
			t.Fatal(err)
		}
		if first == nil {
			first = h
		}
		if h.AppHash.String() != first.AppHash.String() {
			t.Errorf("node %d has app hash %s at height %d, node 0 %s", node.Index, h.AppHash, h.Height,
				first.AppHash)
		}
	}
}

// loaded is a writer that keeps going when individual nodes fail.
type loaded struct {
	t     *testing.T
	write func(i int64) error
	done  atomic.Int64
	stop  context.CancelFunc
	gone  chan struct{}
	pause time.Duration // longest interval between two acknowledgements
}

// load inserts rows into a new table numbers.
func load(t *testing.T, n *testnet.Network, key *client.Key) *loaded {
	t.Helper()
	_, s := newSigner(t, n, key)
	if _, err := s.Exec(t.Context(), "CREATE TABLE numbers (id bigint PRIMARY KEY)"); err != nil {
		t.Fatal(err)
	}
	return repeat(t, func(i int64) error {
		_, err := s.Exec(t.Context(), fmt.Sprintf("INSERT INTO numbers VALUES (%d)", i))
		return err
	})
}

// newSigner returns a client that fails over between all nodes, and a signer for the role weir.
func newSigner(t *testing.T, n *testnet.Network, key *client.Key) (*client.Client, *client.Signer) {
	t.Helper()
	c, err := client.New(n.URLs()...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	s, err := c.NewSigner(t.Context(), key, "weir")
	if err != nil {
		t.Fatal(err)
	}
	return c, s
}

// repeat calls write with 0, 1, 2 and so on, until end is called. A write in flight completes.
func repeat(t *testing.T, write func(i int64) error) *loaded {
	l := &loaded{t: t, write: write}
	l.resume()
	t.Cleanup(l.end)
	return l
}

// resume continues with the next write, after end.
func (l *loaded) resume() {
	ctx, cancel := context.WithCancel(l.t.Context())
	l.stop, l.gone = cancel, make(chan struct{})
	go func() {
		defer close(l.gone)
		for last := time.Now(); ctx.Err() == nil; last = time.Now() {
			if err := l.write(l.done.Load()); err != nil {
				l.t.Errorf("write %d: %v", l.done.Load(), err)
				return
			}
			l.done.Add(1)
			l.pause = max(l.pause, time.Since(last))
		}
	}()
}

// await waits until the given number of further rows are acknowledged.
func (l *loaded) await(rows int64) {
	l.t.Helper()
	end := time.Now().Add(2 * time.Minute)
	for want := l.done.Load() + rows; l.done.Load() < want; time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) || l.t.Failed() {
			l.t.Fatalf("the network stands still after %d rows", l.done.Load())
		}
	}
}

func (l *loaded) end() {
	l.stop()
	<-l.gone
}
