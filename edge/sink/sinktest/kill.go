package sinktest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"strconv"
	"testing"
	"time"

	"weir/client"
	"weir/client/changes"
	"weir/edge/settings"
	"weir/edge/sink"
	"weir/node/subscribe/feedtest"
)

// Environment variables that configure the sink's child process.
const (
	nodeVariable = "WEIR_SINK_TEST_NODE"
	toVariable   = "WEIR_SINK_TEST_TO"
	upToVariable = "WEIR_SINK_TEST_UPTO"
	dirVariable  = "WEIR_SINK_TEST_DIR"
)

// Main implements TestMain. It runs the test binary as a sink if Kills started it, and runs the
// tests otherwise.
func Main(m *testing.M, open sink.Open) {
	if os.Getenv(nodeVariable) == "" {
		os.Exit(m.Run())
	}
	if err := serve(open); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

func serve(open sink.Open) error {
	c, err := client.New(os.Getenv(nodeVariable))
	if err != nil {
		return err
	}
	upTo, err := strconv.ParseInt(os.Getenv(upToVariable), 10, 64)
	if err != nil {
		return err
	}
	to, err := Open(context.Background(), open, os.Getenv(toVariable), os.Getenv(dirVariable))
	if err != nil {
		return err
	}
	f := changes.Feed{Relation: "t", UpTo: upTo}
	err = sink.Run(context.Background(), c, f, to, sink.Options{
		Retry: true, Committed: func(at sink.Position, _ int64) { fmt.Println(at) },
	})
	if err != nil {
		return err
	}
	return to.Close()
}

// Open opens the target at an address as the sink named "t".
func Open(ctx context.Context, open sink.Open, address, dir string) (sink.Target, error) {
	at, err := settings.Parse(address)
	if err != nil {
		return nil, err
	}
	return open(ctx, "t", at, sink.Env{Dir: dir, Log: func(string, ...any) {}})
}

// stepTimeout is how long one step may take on a busy machine.
const stepTimeout = 2 * time.Minute

// Kills repeatedly starts and kills a sink of the table t while the table changes, then lets it
// catch up, and returns the final height. Before every other kill it waits for a commit, so that
// some occur however slow the machine is.
func Kills(t *testing.T, n *feedtest.Network, rows *Rows, address, dir string, times int) int64 {
	t.Helper()
	r := rand.New(rand.NewPCG(11, 12))
	node := Serve(t, n)
	self, err := os.Executable()
	must(t, err)
	commits, out, err := os.Pipe()
	must(t, err)
	defer commits.Close()
	defer out.Close()
	start := func(upTo int64) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), self)
		cmd.Env = append(os.Environ(), nodeVariable+"="+node, toVariable+"="+address,
			dirVariable+"="+dir, fmt.Sprint(upToVariable, "=", upTo))
		cmd.Stdout, cmd.Stderr = out, os.Stderr
		must(t, cmd.Start())
		return cmd
	}
	last := n.Block(t, "", rows.Change(r)...)
	for kill := range times {
		_, before := n.Feeds()
		cmd := start(0)
		deadline := time.Now().Add(stepTimeout)
		for now := before; now == before; _, now = n.Feeds() { // wait for the sink to subscribe
			if time.Now().After(deadline) {
				_ = cmd.Process.Kill()
				t.Fatal("the sink does not begin")
			}
			time.Sleep(time.Millisecond)
		}
		changed := 0
		for range r.IntN(4) {
			all := rows.Change(r)
			last, changed = n.Block(t, "", all...), changed+len(all)
			time.Sleep(time.Duration(r.IntN(20)) * time.Millisecond)
		}
		if kill%2 == 0 && changed > 0 {
			_ = commits.SetReadDeadline(time.Now().Add(stepTimeout))
			if _, err := commits.Read(make([]byte, 4096)); err != nil {
				t.Error("the sink does not commit: ", err)
			}
		}
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		_ = commits.SetReadDeadline(time.Now().Add(time.Millisecond)) // drain the killed process's output
		_, _ = commits.Read(make([]byte, 4096))
	}
	must(t, start(last).Wait())
	return last
}
