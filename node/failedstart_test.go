package node_test

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"net"
	"runtime/pprof"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app"
	"weir/node"
	"weir/node/config"
	"weir/node/session"
	"weir/node/subscribe"
)

// lineHook is a log handler that calls a function, in the logging goroutine, for each record with a
// given message.
type lineHook struct {
	slog.Handler
	text string
	call func()
}

func (lineHook) Enabled(_ context.Context, level slog.Level) bool { return level == slog.LevelInfo }

func (h lineHook) Handle(_ context.Context, r slog.Record) error {
	if r.Message == h.text {
		h.call()
	}
	return nil
}

// TestFailedStartDuringSnapshot checks that a node whose port is in use reports that error, even if
// a background snapshot then runs into the closed store. An unrecovered panic would crash the test
// binary, as it would crash the node.
func TestFailedStartDuringSnapshot(t *testing.T) {
	n := makeNetwork(t, func(p *parameters) { p.CheckpointBlocks = 1 })
	n.start(t)
	if _, err := n.connect(t).Exec(t.Context(), "CREATE TABLE t (id int PRIMARY KEY)"); err != nil {
		t.Fatal(err)
	}
	if err := n.stop(); err != nil {
		t.Fatal(err)
	}
	taken, err := net.Listen("tcp", n.pg)
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()

	// A small snapshot finishes immediately. To imitate a large one, its last log call blocks until
	// the node has stopped and then reads from the store.
	var a *app.App
	underWay, ended, survived := make(chan struct{}), make(chan struct{}), make(chan error, 1)
	long := sync.OnceFunc(func() {
		close(underWay)
		<-ended
		_, err := a.Ledger().Exporter().Snapshot()
		survived <- err
	})
	err = node.Run(t.Context(), node.Options{
		Home: n.home, Name: "node0", Gateway: n.key, PG: n.pg, Ledger: config.Ledger{SnapshotBlocks: 1},
		Log: slog.New(lineHook{slog.DiscardHandler, "offering a snapshot", long}), SharedProcess: true,
	}.WithPeerView(func(seen abci.Application) abci.Application {
		a = seen.(*app.App)
		return seen
	}).WithChanges(func(subscribe.Source, session.Node) { // just before the ports are opened
		select {
		case <-underWay:
		case <-time.After(2 * time.Minute):
			t.Error("no snapshot is made")
		}
	}))
	close(ended)
	if !errors.Is(err, syscall.EADDRINUSE) || !strings.Contains(err.Error(), "PostgreSQL clients") {
		t.Errorf("the node has ended with %v", err)
	}
	awaitNone(t, "node_test.lineHook.Handle")
	select {
	case err := <-survived:
		t.Errorf("the closed store gave %v and no panic, so this test shows nothing", err)
	default:
	}
}

// awaitNone waits until no goroutine is running the named function. A goroutine that panics stays
// in the function until it has recovered.
func awaitNone(t *testing.T, function string) {
	t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); ; time.Sleep(10 * time.Millisecond) {
		var stacks bytes.Buffer
		if err := pprof.Lookup("goroutine").WriteTo(&stacks, 1); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(stacks.String(), function) {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("a goroutine is still in %s", function)
		}
	}
}
