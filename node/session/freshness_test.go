package session

import (
	"context"
	"strings"
	"testing"
	"time"

	"weir/node/pgwire"
)

// fakeLag is a Freshness with a fixed lag. If recovers is set, Sync ends that lag.
type fakeLag struct {
	lag      time.Duration
	recovers bool
}

func (f *fakeLag) Lag(context.Context, time.Duration) time.Duration { return f.lag }

func (f *fakeLag) Sync(context.Context) error {
	if !f.recovers {
		return context.DeadlineExceeded
	}
	f.lag = 0
	return nil
}

func TestLaggingNodeRefusesReads(t *testing.T) {
	const bound, read = 5 * time.Second, "SELECT id FROM t"
	over := fakeLag{lag: bound + 1}
	node := &fakeNode{optimistic: true}
	node.grow(t, "CREATE STREAM s (id bigint)")
	for _, c := range []struct {
		lag     fakeLag
		text    string
		refused bool
	}{
		{fakeLag{lag: bound}, read, false},
		{over, read, true},
		{over, "COPY t TO STDOUT", true},
		{over, "INSERT INTO s " + read, true},
		{over, "BEGIN; DELETE FROM t RETURNING id", true},
		{over, "BEGIN; DELETE FROM t; " + read, true},
		{over, "SET weir.max_lag = 0; RESET weir.max_lag; " + read, true},
		{over, "SET weir.max_lag = '5s'; SELECT 1", true},
		{over, "SET weir.max_lag = '6s'; " + read, false},
		{over, read + " AS OF HEIGHT 1", false},
		{over, "SELECT count(*) FROM pg_class", false},
		{over, "INSERT INTO s VALUES (1)", false},
		{fakeLag{lag: UnknownLag}, "SET weir.max_lag = '1d'; " + read, true},
		{fakeLag{lag: UnknownLag}, "SET weir.max_lag = 0; " + read, false},
		{fakeLag{bound + 1, true}, read, false},
		{fakeLag{bound + 1, true}, "BEGIN ISOLATION LEVEL REPEATABLE READ; " + read, false},
		{fakeLag{recentLag, true}, read, true},
	} {
		n := &Sessions{Node: node, Sender: node, Freshness: &c.lag, DefaultMaxLag: bound}
		s, err := n.NewSession(t.Context(), pgwire.StartupParams{User: "ann"})
		if err != nil {
			t.Fatal(err)
		}
		if got := ask(t, s, "SHOW weir.max_lag"); !strings.Contains(got, "5s") {
			t.Errorf("the default is %s", got)
		}
		got := ask(t, s, c.text)
		if strings.HasSuffix(got, "57P03") != c.refused || !c.refused && !strings.HasSuffix(got, ";") {
			t.Errorf("with %+v, %s gives %s", c.lag, c.text, got)
		}
		s.Close()
	}
	n := &Sessions{Node: node, Freshness: &over, DefaultMaxLag: bound}
	if _, err := n.BindQuery(t.Context(), read); code(err) != "57P03" {
		t.Errorf("a request without a session gives %v", err)
	}
	if _, err := n.BindQuery(WithLag(t.Context(), 0), read); err != nil {
		t.Error(err)
	}
}
