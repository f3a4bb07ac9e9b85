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

// What a killed process is told.
const (
	nodeVariable = "WEIR_SINK_TEST_NODE"
	toVariable   = "WEIR_SINK_TEST_TO"
	upToVariable = "WEIR_SINK_TEST_UPTO"
	dirVariable  = "WEIR_SINK_TEST_DIR"
)

// Main is a TestMain: it makes the test binary a sink that Kills starts.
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
		Patient: true, Committed: func(at sink.Place, _ int64) { fmt.Println(at) },
	})
	if err != nil {
		return err
	}
	return to.Close()
}

// Open opens a target as the sink "t", by its address.
func Open(ctx context.Context, open sink.Open, address, dir string) (sink.Target, error) {
	at, err := settings.Parse(address)
	if err != nil {
		return nil, err
	}
	return open(ctx, "t", at, sink.Env{Dir: dir, Log: func(string, ...any) {}})
}

// patience is how long a busy machine may take for a step.
const patience = 2 * time.Minute

// Kills runs a sink of the table t while the table changes, kills it again and again, and then lets
// it come to the end. Every other time it first waits for a commit, so that there are some however
// slow the machine is. It returns the last height.
func Kills(t *testing.T, n *feedtest.Network, rows *Rows, address, dir string, times int) int64 {
	t.Helper()
	r := rand.New(rand.NewPCG(11, 12))
	node := Serve(t, n)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	commits, out, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer commits.Close()
	defer out.Close()
	start := func(upTo int64) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), self)
		cmd.Env = append(os.Environ(), nodeVariable+"="+node, toVariable+"="+address,
			dirVariable+"="+dir, fmt.Sprint(upToVariable, "=", upTo))
		cmd.Stdout, cmd.Stderr = out, os.Stderr
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		return cmd
	}
	last := n.Block(t, "", rows.Change(r)...)
	for kill := range times {
		_, before := n.Feeds()
		cmd := start(0)
		deadline := time.Now().Add(patience)
		for now := before; now == before; _, now = n.Feeds() { // it has to begin
			if time.Now().After(deadline) {
				_ = cmd.Process.Kill()
				t.Fatal("the sink does not begin")
			}
			time.Sleep(time.Millisecond)
		}
		came := 0
		for range r.IntN(4) {
			all := rows.Change(r)
			last, came = n.Block(t, "", all...), came+len(all)
			time.Sleep(time.Duration(r.IntN(20)) * time.Millisecond)
		}
		if kill%2 == 0 && came > 0 {
			_ = commits.SetReadDeadline(time.Now().Add(patience))
			if _, err := commits.Read(make([]byte, 4096)); err != nil {
				t.Error("the sink does not commit: ", err)
			}
		}
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		_ = commits.SetReadDeadline(time.Now().Add(time.Millisecond)) // what is there belongs to this one
		_, _ = commits.Read(make([]byte, 4096))
	}
	if err := start(last).Wait(); err != nil {
		t.Fatal(err)
	}
	return last
}
