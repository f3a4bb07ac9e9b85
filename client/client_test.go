package client_test

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"weir/app/tx"
	"weir/client"
	"weir/client/api"
	"weir/client/verdict"
)

func TestReads(t *testing.T) {
	n := newNetwork(t)
	c, ctx := n.direct, t.Context()
	if _, err := n.load(t, c, readings(3), false); err != nil {
		t.Fatal(err)
	}
	st, err := c.Status(ctx)
	if err != nil || st.ChainID != "test" || len(st.GenesisHash) != 32 || st.Height < 2 {
		t.Fatalf("status: %+v %v", st, err)
	}
	if h, err := c.AppHash(ctx, st.Height); err != nil || h.Height != st.Height ||
		len(h.AppHash) != 32 {
		t.Errorf("app hash: %+v %v", h, err)
	}
	res, err := c.Query(ctx, "SELECT 'ä<', NULL")
	if err != nil || *res.Rows[0][0] != "ä<" || res.Rows[0][1] != nil {
		t.Errorf("query: %+v %v", res, err)
	}
	genesis, err := os.ReadFile(n.GenesisFile())
	if err != nil {
		t.Fatal(err)
	}
	file, err := c.Prove(ctx, "SELECT count(*) FROM readings")
	proven, bad := verdict.Verify(file, verdict.Options{Genesis: genesis})
	if err != nil || bad != nil || *proven.Answer.Rows[0][0] != "3" {
		t.Errorf("prove: %+v %v %v", proven, err, bad)
	}
	file, err = c.Consistency(ctx, "readings", st.Height)
	err = errors.Join(err, verdict.CheckConsistency(file, "", "readings", st.Height))
	if err != nil {
		t.Errorf("consistency: %v", err)
	}
	_, err = c.Relation(ctx, "nothing")
	var refused *api.Error
	if !errors.As(err, &refused) || refused.SQLState != "42P01" || refused.Status != 404 {
		t.Errorf("relation: %v", err)
	}
}

func TestNewRefusesWhatIsNoURL(t *testing.T) {
	for _, u := range []string{"", "localhost:9348", "ftp://x", "http://"} {
		if _, err := client.New(u); err == nil {
			t.Errorf("%q is taken for a node", u)
		}
	}
	if _, err := client.New(); err == nil {
		t.Error("a client of no node")
	}
}

// A read goes to the next node when one is down, and fails when all are.
func TestFailover(t *testing.T) {
	c := dial(t, "http://127.0.0.1:1", newNetwork(t).URL())
	if st, err := c.Status(t.Context()); err != nil || st.ChainID != "test" {
		t.Errorf("the next node is not asked: %v", err)
	}
	c = dial(t, "http://127.0.0.1:1", "http://127.0.0.1:2")
	if _, err := c.Status(t.Context()); err == nil {
		t.Error("nodes that are down answer")
	}
}

// A statement and a batch that nobody decides end after the patience, with the outcome unknown.
func TestPatienceEnds(t *testing.T) {
	n := newNetwork(t)
	c := dial(t, serve(t, n.URL(), 300, 0)) // every submission is lost
	s := n.signer(t, c)
	s.SetPatience(100 * time.Millisecond)
	_, err := s.Exec(t.Context(), "CREATE TABLE t (a int)")
	if !errors.Is(err, client.ErrOutcomeUnknown) {
		t.Errorf("statement: %v", err)
	}
	config := n.writerConfig()
	config.Patience = 100 * time.Millisecond
	w, err := c.NewWriter(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(w.WriteClose(), w.Flush()); !errors.Is(err, client.ErrOutcomeUnknown) {
		t.Errorf("batch: %v", err)
	}
}

// A statement applies once, however often its connection is lost.
func TestExecAppliesOnce(t *testing.T) {
	n := newNetwork(t)
	s := n.signer(t, dial(t, serve(t, n.URL(), 30, 7)))
	const statements = 40
	if _, err := s.Exec(t.Context(), "CREATE TABLE t (a int)"); err != nil {
		t.Fatal(err)
	}
	for range statements {
		r, err := s.Exec(t.Context(), "INSERT INTO t VALUES (1)")
		if err != nil || len(r.Hash) != 32 {
			t.Fatalf("%+v %v", r, err)
		}
	}
	res, err := n.direct.Query(t.Context(), "TABLE t")
	if err != nil || len(res.Rows) != statements {
		t.Errorf("want %d rows: %+v %v", statements, res, err)
	}
}

func TestExecRefused(t *testing.T) {
	n := newNetwork(t)
	long := strings.Repeat("x", tx.DefaultLimits().SQLBytes+1)
	_, err := n.signer(t, n.direct).Exec(t.Context(), long)
	var refused *api.Error
	if !errors.As(err, &refused) || refused.Code != tx.CodeStatementTooLong {
		t.Errorf("got %v", err)
	}
}

func TestFollow(t *testing.T) {
	n := newNetwork(t)
	c, s, stop := n.direct, n.signer(t, n.direct), errors.New("enough")
	want := int64(1)
	err := c.Follow(t.Context(), 0, func(b api.Block) error {
		if b.Height != want {
			t.Errorf("got block %d, want %d", b.Height, want)
		}
		if want++; b.Height == 10 {
			return stop
		}
		_, err := s.Exec(t.Context(), "CREATE TABLE IF NOT EXISTS t (a int)") // it causes a block
		return err
	})
	if !errors.Is(err, stop) {
		t.Error(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	err = c.Follow(ctx, -1, func(api.Block) error { return nil })
	if !errors.Is(err, context.DeadlineExceeded) {
		t.Error(err)
	}
}
