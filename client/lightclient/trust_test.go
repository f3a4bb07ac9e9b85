package lightclient

import (
	"context"
	"log/slog"
	"testing"

	"weir/app/auth"
	"weir/client"
	"weir/node/nodetest"
)

// TestProveAncestor checks that a recent header proves a past one, and no other of that height.
func TestProveAncestor(t *testing.T) {
	n := nodetest.Start(t, func(g *auth.Genesis) { g.Parameters.IdleBlocks = 2 })
	log := slog.New(slog.DiscardHandler)
	nodes, err := Dial([]string{n.URL()}, client.New, t.TempDir(), log)
	if err != nil {
		t.Fatal(err)
	}
	f, err := New(Options{Root: n.Root(t), Nodes: nodes, Dir: t.TempDir(), Log: log})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- f.Run(ctx) }()
	defer func() { cancel(); <-ended }()

	newest, err := f.Newest(ctx, 4, 0)
	if err != nil {
		t.Fatal(err)
	}
	past, err := f.At(ctx, 1)
	if err == nil {
		err = f.proveAncestor(ctx, past, newest)
	}
	if err != nil {
		t.Fatal(err)
	}
	forged := *past
	forged.Header.Time.Seconds--
	if err := f.proveAncestor(ctx, &forged, newest); !refusedWith(err, "55000") {
		t.Errorf("a forged header: %v", err)
	}
}
