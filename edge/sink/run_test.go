package sink_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/client/changes"
	"weir/edge/sink"
	"weir/edge/sink/sinktest"
	"weir/node/subscribe/feedtest"
)

// memory is an in-memory target that commits its position atomically with its rows.
type memory struct {
	group sink.CommitPolicy
	fails func() bool

	place, there sink.Position
	rows, next   map[string]int64
	begun        int
	key          []int
}

func (m *memory) fail() error {
	if m.fails != nil && m.fails() {
		return errors.New("the target does not answer")
	}
	return nil
}

func (m *memory) Position(context.Context) (sink.Position, error) {
	m.next, m.there = maps.Clone(m.rows), m.place
	if m.next == nil {
		m.next = map[string]int64{}
	}
	return m.place, m.fail()
}

func (m *memory) Begin(_ context.Context, rel *api.Relation) error {
	m.begun, m.key = m.begun+1, rel.Key
	return m.fail()
}

func (m *memory) Write(_ context.Context, p *sink.Chunk) error {
	for i, c := range p.Changes.Changes {
		if p.Index(i) == 0 || (p.Index(i) < 0) != p.Snapshot {
			return sink.Permanent("index %d", p.Index(i))
		}
		key := *c.Row[0] + "=" + *c.Row[1]
		if m.next[key] += c.Diff; m.next[key] == 0 {
			delete(m.next, key)
		}
	}
	return m.fail()
}

func (m *memory) Commit(_ context.Context, at sink.Position) error {
	if err := m.fail(); err != nil {
		return err
	}
	if at.Index != 0 && !m.group.SplitBlocks {
		return sink.Permanent("a part of block %d", at.Height)
	}
	m.rows, m.place = maps.Clone(m.next), at
	return nil
}

func (m *memory) CommitPolicy() sink.CommitPolicy { return m.group }
func (m *memory) Close() error                    { return nil }

// replaceable is a memory that implements sink.Replacer.
type replaceable struct{ memory }

func (m *replaceable) Replace(context.Context) error {
	clear(m.next)
	return m.fail()
}

const ddl = "CREATE TABLE t (id bigint PRIMARY KEY, v text)"

// TestRun checks that a target ends up equal to the relation despite failures and stops at any
// point.
func TestRun(t *testing.T) {
	for name, group := range map[string]sink.CommitPolicy{
		"blocks":  {},
		"groups":  {Rows: 20, Wait: 5 * time.Millisecond},
		"parts":   {Rows: 3, Wait: time.Hour, SplitBlocks: true},
		"by time": {Wait: time.Millisecond, SplitBlocks: true},
	} {
		t.Run(name, func(t *testing.T) {
			r := rand.New(rand.NewPCG(7, 8))
			n := feedtest.New(t, ddl)
			rows := sinktest.NewRows()
			c := sinktest.Client(t, n)
			m := &memory{group: group, fails: func() bool { return r.IntN(12) == 0 }}
			for range 12 {
				var last int64
				for range 1 + r.IntN(4) {
					last = n.Block(t, "", rows.Change(r)...)
				}
				for range 3 { // stop at arbitrary points
					ctx, kill := context.WithTimeout(t.Context(), time.Duration(r.IntN(4))*time.Millisecond)
					err := sink.Run(ctx, c, changes.Feed{Relation: "t"}, m, sink.Options{Retry: true})
					if !errors.Is(err, context.DeadlineExceeded) {
						t.Fatal(err)
					}
					kill()
				}
				f := changes.Feed{Relation: "t", UpTo: last}
				if err := sink.Run(t.Context(), c, f, m, sink.Options{Retry: true}); err != nil {
					t.Fatal(err)
				}
				if m.place.String() != fmt.Sprint(last) || !maps.Equal(m.rows, rows.Count()) {
					t.Fatalf("at %v, want %d:\n%v\n%v", m.place, last, m.rows, rows.Count())
				}
			}
			if fmt.Sprint(m.key) != "[0]" {
				t.Errorf("the key is %v", m.key)
			}
		})
	}
}

// TestPruned checks that pruned changes cause a reload of a Replacer, and an explanatory error for
// other targets.
func TestPruned(t *testing.T) {
	r := rand.New(rand.NewPCG(9, 10))
	n := feedtest.New(t, ddl)
	rows, c := sinktest.NewRows(), sinktest.Client(t, n)
	able, plain := &replaceable{}, &memory{}
	run := func(to sink.Target, upTo int64) error {
		return sink.Run(t.Context(), c, changes.Feed{Relation: "t", UpTo: upTo}, to, sink.Options{})
	}
	last := n.Block(t, "", rows.Change(r)...)
	if err := errors.Join(run(able, last), run(plain, last)); err != nil {
		t.Fatal(err)
	}
	for range 5 {
		last = n.Block(t, "", rows.Change(r)...)
	}
	n.Forget(5)
	if err := run(able, last); err != nil || !maps.Equal(able.rows, rows.Count()) {
		t.Errorf("%v\n%v\n%v", err, able.rows, rows.Count())
	}
	const want = "has all changes up to block 2 and cannot resume"
	if err := run(plain, last); err == nil || !strings.Contains(err.Error(), want) {
		t.Error(err)
	}
	ahead := &replaceable{memory{place: sink.Position{Height: 5000}, rows: map[string]int64{"1=x": 1}}}
	err := run(ahead, 0)
	if err == nil || !strings.Contains(err.Error(), "the network is at") || len(ahead.rows) != 1 {
		t.Errorf("a target of another network: %v, %v", err, ahead.rows)
	}
	n.Drop(t, "t")
	err = sink.Run(t.Context(), c, changes.Feed{Relation: "t"}, able, sink.Options{Retry: true})
	if err == nil || !strings.Contains(err.Error(), "the target keeps what it has up to block") {
		t.Error(err)
	}
	err = sink.Run(t.Context(), c, changes.Feed{Relation: "x"}, &memory{}, sink.Options{Retry: true})
	if e, ok := errors.AsType[*api.Error](err); !ok || e.SQLState != "42P01" {
		t.Error(err)
	}
}

// TestNetworkRecreated restarts a node with a different network while a sink follows it, and checks
// that changes from the two networks are not mixed.
func TestNetworkRecreated(t *testing.T) {
	old, anew := feedtest.New(t, ddl), feedtest.New(t, ddl)
	last := old.Block(t, "", sinktest.Many(3)...)
	for range 5 {
		anew.Block(t, "", sinktest.Many(1)...)
	}
	var now atomic.Pointer[feedtest.Network]
	now.Store(old)
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		sinktest.Handler(now.Load()).ServeHTTP(w, r)
	}))
	defer srv.Close()
	c, err := client.New(srv.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	m := &memory{}
	err = sink.Run(t.Context(), c, changes.Feed{Relation: "t"}, m, sink.Options{
		Retry: true, Committed: func(at sink.Position, _ int64) {
			if at.Height == last {
				now.Store(anew)
				go srv.CloseClientConnections()
			}
		},
	})
	if err == nil || !strings.Contains(err.Error(), "the target has changes of t of test ") {
		t.Error(err)
	}
	if m.place.Height != last || len(m.rows) != 3 {
		t.Errorf("at %v: %v", m.place, m.rows)
	}
}

// TestPosition checks that formatting and parsing a position round-trips.
func TestPosition(t *testing.T) {
	for _, p := range []sink.Position{
		{Height: 120},
		{Height: 120, Index: 4},
		{Height: 1, Index: -9},
		{Height: 5, Index: sink.SnapshotStarted},
	} {
		if got, err := sink.ParsePosition(p.String()); err != nil || got != p {
			t.Errorf("%v: %v, %v", p, got, err)
		}
	}
	for _, text := range []string{"", "0", "-1", "1,", "1,2,3", "x", " 1"} {
		if _, err := sink.ParsePosition(text); err == nil {
			t.Errorf("%q is a place", text)
		}
	}
}
