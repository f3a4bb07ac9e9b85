package light

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"weir/app/auth"
	"weir/app/tx"
	"weir/client"
	"weir/client/api"
	"weir/internal/proxytest"
)

// clientThrough returns a client of the HTTP API of a light node that has caught up.
func (w *world) clientThrough(t *testing.T, n *lightNode) *client.Client {
	t.Helper()
	n.reach(t, w)
	srv := httptest.NewServer(n.Handler())
	t.Cleanup(srv.Close)
	c, err := client.New(srv.URL)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestOnlyNodeCannotMakeAWriteApplyTwiceOrVanish(t *testing.T) {
	w := newWorld(t)
	w.run(t, "CREATE TABLE t (code int)")
	pass := proxytest.New(t, w.url)
	for code, commits := range map[uint32]bool{
		tx.CodeBlockWork: true, tx.CodeStamp: true, tx.CodeNonceUsed: false,
	} {
		var told atomic.Bool
		liar := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
			if r.URL.Path != api.PathTx || told.Swap(true) {
				pass.ServeHTTP(rw, r)
				return
			}
			if commits {
				pass.ServeHTTP(httptest.NewRecorder(), r)
			}
			_, _ = fmt.Fprintf(rw, `{"hash":"00","code":%d,"expected":1,"message":"no"}`, code)
		}))
		t.Cleanup(liar.Close)
		c := w.clientThrough(t, w.light(t, w.root, liar.URL))
		signer, err := c.NewSigner(t.Context(), &client.Key{Private: w.gateway}, "weir")
		if err != nil {
			t.Fatal(err)
		}
		_, err = signer.Exec(t.Context(), fmt.Sprintf("INSERT INTO t VALUES (%d)", code))
		got := w.honest(t, fmt.Sprint("SELECT count(*) FROM t WHERE code = ", code))
		if err != nil || got != "1 ; " {
			t.Errorf("code %d: %s rows, %v", code, got, err)
		}
	}
}

func TestClientSignsAgainAfterAGenuineRejection(t *testing.T) {
	admin := &client.Key{Private: ed25519.NewKeyFromSeed(bytes.Repeat([]byte{1}, ed25519.SeedSize))}
	visitor := &client.Key{Private: ed25519.NewKeyFromSeed(bytes.Repeat([]byte{2}, ed25519.SeedSize))}
	w := newWorld(t, func(g *auth.Genesis) {
		g.Roles[0].Keys = []auth.RoleKey{
			{Key: auth.Key(admin.Public()), Writers: []string{auth.AnyWriter}, Admin: true},
		}
	})
	c := w.clientThrough(t, w.light(t, w.root, w.url))
	exec := func(key *client.Key, role string, statements ...string) {
		signer, err := c.NewSigner(t.Context(), key, role)
		if err != nil {
			t.Fatal(err)
		}
		for _, text := range statements {
			if _, err := signer.Exec(t.Context(), text); err != nil {
				t.Fatalf("%s: %v", text, err)
			}
		}
	}
	exec(admin, "weir", "CREATE TABLE t (n bigint)",
		fmt.Sprintf("INSERT INTO t SELECT generate_series(1, %d)", tx.UndeclaredWork+1),
		"CREATE ROLE visitors", "ALTER ROLE visitors SET stamp_bits = 12",
		"GRANT INSERT ON t TO visitors")
	exec(visitor, "visitors", "INSERT INTO t VALUES (0)")
}
