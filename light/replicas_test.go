package light

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"weir/app/units"
	"weir/client/ranges"
)

// holder starts light nodes that replicate the table "held".
type holder struct {
	w    *world
	url  string
	dir  string
	log  written
	unit atomic.Uint64 // of the table
	anew atomic.Int32  // counts responses with all rows rather than a difference
}

func newHolder(t *testing.T, w *world) *holder {
	h := &holder{w: w, dir: t.TempDir()}
	count := lie{answer: func(_ *world, q *ranges.Request, a *ranges.Answer) bool {
		for i, p := range a.Parts {
			if p.Kind == ranges.Rows && q.Trees[i].Unit.Kind() == units.KindRows &&
				q.Trees[i].Unit.ID() == h.unit.Load() {
				h.anew.Add(1)
			}
		}
		return false
	}}
	h.url = count.proxy(t, w, new(atomic.Int32))
	return h
}

func (h *holder) start(t *testing.T, most int64) *lightNode {
	t.Helper()
	n := h.w.light(t, h.w.root, h.url)
	n.reach(t, h.w)
	s, err := n.Newest(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	h.unit.Store(units.RowsOf(s.Catalog().Find("held")).ID())
	n.Keep([]string{"held", "nothing"}, most, h.dir, slog.New(slog.NewTextHandler(&h.log, nil)))
	if err := n.replicas.follow(t.Context(), n.Light, stateOf(s).at); err != nil {
		t.Fatal(err)
	}
	return n
}

// check compares query results with those of the full node.
func (h *holder) check(t *testing.T, n *lightNode) {
	t.Helper()
	for _, text := range []string{
		"SELECT count(*), sum(id) FROM held WHERE n = 3", "SELECT sum(n), count(*) FROM held",
	} {
		if got, err := n.ask(t, text); err != nil || got != h.w.honest(t, text) {
			t.Errorf("%s: %s, %v", text, got, err)
		}
	}
}

// testReplicas checks that a replica has the same rows as a full node, also after a restart, and
// that its file is verified when loaded.
func testReplicas(t *testing.T, w *world) {
	w.run(t, "CREATE TABLE held (id int PRIMARY KEY, n int)", "CREATE INDEX held_n ON held (n)",
		"INSERT INTO held SELECT g, g % 10 FROM generate_series(1, 1000) g")
	h := newHolder(t, w)
	n := h.start(t, 1<<20)
	h.check(t, n)
	w.run(t, "UPDATE held SET n = 3 WHERE id = 7", "DELETE FROM held WHERE id = 13")
	n.reach(t, w)
	h.check(t, n)
	if h.anew.Load() != 1 || !strings.Contains(h.log.String(), `\"nothing\" is not replicated`) {
		t.Errorf("rows came %d times; the log: %s", h.anew.Load(), h.log.String())
	}
	w.run(t, "UPDATE held SET n = 4 WHERE id = 8")
	h.check(t, h.start(t, 1<<20))
	if h.anew.Load() != 1 {
		t.Errorf("after a start the rows came anew")
	}
	files, err := filepath.Glob(filepath.Join(h.dir, "keep", "*"))
	if err != nil || len(files) != 2 {
		t.Fatal(files, err)
	}
	for _, name := range files {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		b[len(b)/3] ^= 1
		if err := os.WriteFile(name, b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	h.check(t, h.start(t, 1<<20))
	if h.anew.Load() != 2 || !strings.Contains(h.log.String(), "fetching its rows again") {
		t.Errorf("rows of a damaged file are taken; the log: %s", h.log.String())
	}
	before := len(h.log.String())
	h.check(t, h.start(t, 10_000))
	if !strings.Contains(h.log.String()[before:], "--replica-memory") {
		t.Errorf("no word of the limit: %s", h.log.String()[before:])
	}
}
