package node_test

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/app/auth"
)

// TestSessionsOfTwoNodes checks that notifications reach listeners on another node in the same
// order, and that an advisory lock excludes sessions on the other node until the holder's node
// stops.
func TestSessionsOfTwoNodes(t *testing.T) {
	if testing.Short() {
		t.Skip("runs two nodes for some seconds")
	}
	pub, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	n := makeNetwork(t, func(*parameters) {}, func(g *auth.Genesis) {
		g.Gateways = append(g.Gateways, auth.Gateway{Node: "node1", Key: auth.Key(pub)})
	})
	n.start(t)
	other := n.beside(t, nil, n.peer)
	other.key = key
	other.start(t)
	a, b := n.connect(t), other.connect(t)

	run(t, a, "LISTEN", "LISTEN news")
	run(t, b, "LISTEN", "LISTEN news")
	for i := range 3 {
		run(t, a, "NOTIFY", fmt.Sprintf("NOTIFY news, 'a%d'", i))
		run(t, b, "SELECT 1", fmt.Sprintf("SELECT pg_notify('news', 'b%d')", i))
	}
	heard := func(c *pgx.Conn) (all string) {
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		for range 6 {
			m, err := c.WaitForNotification(ctx)
			if err != nil {
				t.Fatal(err)
			}
			all += m.Payload + " "
		}
		return all
	}
	if all := heard(a); all != "a0 b0 a1 b1 a2 b2 " || heard(b) != all {
		t.Errorf("one node hears %s", all)
	}

	tries := func(c *pgx.Conn) (got bool) {
		if err := c.QueryRow(t.Context(), "SELECT pg_try_advisory_lock(7)").Scan(&got); err != nil {
			t.Fatal(err)
		}
		return got
	}
	if !tries(b) || tries(a) {
		t.Fatal("not exactly one session has the lock")
	}
	freed := make(chan error, 1)
	go func() {
		_, err := a.Exec(t.Context(), "SELECT pg_advisory_lock(7)")
		freed <- err
	}()
	select {
	case err := <-freed:
		t.Fatalf("two sessions have the lock: %v", err)
	case <-time.After(200 * time.Millisecond):
	}
	if err := other.stop(); err != nil {
		t.Fatal(err)
	}
	if err := <-freed; err != nil {
		t.Fatal(err)
	}
}
