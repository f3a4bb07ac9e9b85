package main

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5"

	"weir/client"
	"weir/node/nodetest"
)

// singleNode is a real network of one in-process validator.
type singleNode struct {
	url, genesis string
	sql          *pgx.Conn
}

func newSingleNode(t testing.TB) *singleNode {
	t.Helper()
	n := nodetest.Start(t)
	w := &singleNode{genesis: n.GenesisFile(), url: n.URL()}
	var err error
	if w.sql, err = pgx.Connect(t.Context(), n.DSN("weir")); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = w.sql.Close(context.Background()) })
	t.Setenv(homeVariable, t.TempDir())
	return w
}

// run runs each statement in its own block, and returns the last height.
func (w *singleNode) run(t testing.TB, texts ...string) int64 {
	t.Helper()
	for _, text := range texts {
		if _, err := w.sql.Exec(t.Context(), text); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
	}
	c, err := client.New(w.url)
	if err != nil {
		t.Fatal(err)
	}
	st, err := c.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return st.Height
}
