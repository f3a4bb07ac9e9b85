package lightclient

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/client"
	"weir/client/api"
	"weir/internal/proxytest"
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

	later, err := New(Options{Root: newest.Root(), Nodes: nodes, Dir: t.TempDir(), Log: log})
	if err == nil {
		err = later.step(ctx)
	}
	if err != nil {
		t.Fatal(err)
	}
	for root, f := range map[string]*Follower{"earlier": f, "later": later} {
		if err := f.CheckFollowed(ctx, &past.Header); err != nil {
			t.Errorf("%s root: %v", root, err)
		}
		if f.CheckFollowed(ctx, &forged.Header) == nil {
			t.Errorf("%s root: a forged header is on the followed chain", root)
		}
	}
}

func TestClaimOfPruningDoesNotReviveRetiredValidators(t *testing.T) {
	n := nodetest.Start(t)
	pass, ctx := proxytest.New(t, n.URL()), t.Context()
	pruned := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Get("trust") == "0" {
			pass.ServeHTTP(w, r)
			return
		}
		w.WriteHeader(http.StatusConflict)
		_ = json.NewEncoder(w).Encode(api.Error{SQLState: "55000", Message: "pruned"})
	}))
	defer pruned.Close()
	log := slog.New(slog.DiscardHandler)
	nodes, err := Dial([]string{pruned.URL}, client.New, t.TempDir(), log)
	if err != nil {
		t.Fatal(err)
	}
	o := Options{Root: n.Root(t), Nodes: nodes, Dir: t.TempDir(), Log: log}
	restart := func() *Follower {
		f, err := New(o)
		if err != nil {
			t.Fatal(err)
		}
		return f
	}
	if err := restart().step(ctx); err != nil {
		t.Fatal(err)
	}
	o.Root.Genesis.Time.Seconds -= int64(2 * TrustPeriod.Seconds())
	if err := restart().step(ctx); err != nil {
		t.Errorf("with the same validators: %v", err)
	}
	f := restart()
	f.validators[0]++ // those of the genesis file have been replaced
	if err := f.step(ctx); err == nil || !strings.Contains(err.Error(), "other validators") {
		t.Errorf("with retired validators: %v", err)
	}
}
