package light

import (
	"bytes"
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"weir/app/units"
	"weir/client/ranges"
)

// reach waits until the light node has verified the full node's current height.
func (n *lightNode) reach(t testing.TB, w *world) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	if _, err := n.Newest(ctx, w.height(t)); err != nil {
		t.Fatal(err)
	}
}

// testChanges checks that cached ranges follow every kind of change to their relations.
func testChanges(t *testing.T, w *world) {
	n := w.light(t, w.root, w.url)
	questions := []string{
		"SELECT * FROM moving ORDER BY id", "SELECT * FROM moving WHERE id BETWEEN 20 AND 40 ORDER BY id",
		"SELECT id FROM moving ORDER BY id LIMIT 5", "SELECT id FROM moving ORDER BY id LIMIT 300",
		"SELECT id FROM moving WHERE name = 'b' ORDER BY id", "SELECT count(*) FROM flow",
		"SELECT k FROM flow WHERE weir_offset >= 3 ORDER BY weir_offset",
		"SELECT * FROM sums ORDER BY name",
	}
	w.run(t, "CREATE TABLE moving (id bigint PRIMARY KEY, name text)",
		"CREATE INDEX moving_name ON moving (name)", "CREATE STREAM flow (k int)",
		"CREATE MATERIALIZED VIEW sums AS SELECT name, count(*) AS c FROM moving GROUP BY name")
	for i, change := range []string{
		"INSERT INTO moving SELECT g, 'a' FROM generate_series(1, 500) g",
		"UPDATE moving SET name = 'b' WHERE id = 30", "DELETE FROM moving WHERE id < 4",
		"INSERT INTO moving VALUES (0, 'b')", "DELETE FROM moving WHERE id BETWEEN 10 AND 400",
		"UPDATE moving SET name = 'b'", "DELETE FROM moving", "INSERT INTO moving VALUES (25, 'c')",
		"DROP TABLE moving CASCADE",
	} {
		if i == 8 {
			questions = questions[5:7]
			change = "DROP MATERIALIZED VIEW sums"
		}
		w.run(t, change, fmt.Sprintf("INSERT INTO flow VALUES (%d), (%d)", i, -i))
		n.reach(t, w)
		for _, q := range questions {
			if got, err := n.ask(t, q); err != nil || got != w.honest(t, q) {
				t.Errorf("after %s, %s: %s, %v\nwant %s", change, q, got, err, w.honest(t, q))
			}
		}
	}
}

// copiedBefore is the state of the table in testDifferences before it changed.
var copiedBefore ranges.Known

// differenceLies returns forgeries of the difference proofs that update a cached range.
func differenceLies() []lie {
	difference := func(change func(w *world, q *ranges.Request, t *ranges.Tree, p *ranges.Part)) func(
		*world, *ranges.Request, *ranges.Answer,
	) bool {
		return func(w *world, q *ranges.Request, a *ranges.Answer) bool {
			for i := range min(len(a.Parts), len(q.Trees)) {
				if a.Parts[i].Kind == ranges.Changes && q.Trees[i].Unit.Kind() == units.KindRows {
					change(w, q, &q.Trees[i], &a.Parts[i])
					return true
				}
			}
			return false
		}
	}
	again := func(w *world, height int64, t ranges.Tree) ranges.Part {
		return w.prove(&ranges.Request{Height: height, Trees: []ranges.Tree{t}}).Parts[0]
	}
	return []lie{
		{number: 39, text: "a change is left out", answer: difference(
			func(_ *world, _ *ranges.Request, _ *ranges.Tree, p *ranges.Part) {
				p.Proof = bytes.Replace(p.Proof, []byte("changed"), []byte("chanGed"), 1)
			})},
		{number: 40, text: "from another old root", answer: difference(
			func(w *world, q *ranges.Request, t *ranges.Tree, p *ranges.Part) {
				older := *t
				older.Known = &copiedBefore
				*p = again(w, q.Height, older)
			})},
		{number: 41, text: "unchanged, what has changed", answer: difference(
			func(_ *world, _ *ranges.Request, _ *ranges.Tree, p *ranges.Part) {
				*p = ranges.Part{Kind: ranges.Unchanged}
			})},
		{number: 42, text: "with other bounds than were asked", answer: difference(
			func(w *world, q *ranges.Request, t *ranges.Tree, p *ranges.Part) {
				less := *t
				less.Known, less.Most = nil, 80
				less.Known, less.Hi = t.Known, again(w, q.Height, less).End // before the change
				*p = again(w, q.Height, less)
			})},
	}
}

// testDifferences sends forged differences to a light node that has a cached range.
func testDifferences(t *testing.T, w *world) {
	w.run(t, "CREATE TABLE copied (id bigint PRIMARY KEY, name text)",
		"INSERT INTO copied SELECT g, 'row ' || g FROM generate_series(1, 900) g")
	const text = "SELECT count(*), max(name) FROM copied"
	n := w.light(t, w.root, w.url)
	n.reach(t, w)
	if _, err := n.ask(t, text); err != nil {
		t.Fatal(err)
	}
	for id, e := range n.cache.entries {
		if c := e.Value.(*cacheEntry).c; id.unit.Kind() == units.KindRows {
			copiedBefore = ranges.Known{Height: c.at, Root: c.root}
		}
	}
	w.run(t, "UPDATE copied SET name = 'another' WHERE id = 7")
	n.reach(t, w) // so that later light nodes start from there
	type pair struct {
		lie
		told          atomic.Int32
		alone, beside *lightNode
	}
	var pairs []*pair
	for _, l := range differenceLies() {
		p := &pair{lie: l}
		bad := l.proxy(t, w, &p.told)
		p.alone, p.beside = w.light(t, w.root, bad), w.light(t, w.root, bad, w.url)
		for _, n := range []*lightNode{p.alone, p.beside} {
			if got, err := n.ask(t, text); err != nil || got != w.honest(t, text) {
				t.Fatal(l.text, got, err)
			}
		}
		pairs = append(pairs, p)
	}
	w.run(t, "UPDATE copied SET name = 'x changed' WHERE id = 500")
	want := w.honest(t, text)
	for _, p := range pairs {
		t.Run(fmt.Sprint(p.number, " ", p.text), func(t *testing.T) {
			p.alone.reach(t, w)
			p.beside.reach(t, w)
			if got, err := p.alone.ask(t, text); err == nil {
				t.Errorf("alone: %s", got)
			}
			if p.told.Load() == 0 {
				t.Error("the lie was not told")
			}
			if got, err := p.beside.ask(t, text); err != nil || got != want {
				t.Errorf("beside an honest node: %s, %v", got, err)
			}
		})
	}
}
