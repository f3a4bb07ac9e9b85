package node_test

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
)

var feedKills = flag.Int("feedkills", 6, "how often TestFeedKill kills a reader or the node")

// feedReader accumulates the changes that it receives, and resumes from the last complete height
// after a failure. It records the accumulated rows at every height.
type feedReader struct {
	url      string
	from     int64 // the starting height
	mu       sync.Mutex
	rows     map[string]string
	complete int64 // the last complete height, or 0 until the initial rows are complete
	sums     map[int64]map[string]string
	err      error
}

// run reads until ctx is done or the node stops.
func (r *feedReader) run(ctx context.Context) {
	after, snapshot := r.complete, ""
	if after == 0 {
		after, snapshot = r.from, "&snapshot=1"
		r.rows = map[string]string{}
	}
	url := fmt.Sprintf("%s/?relation=counted&after=%d%s", r.url, after, snapshot)
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		r.err = err
		return
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return // the node is down
	}
	defer resp.Body.Close()
	rows := maps.Clone(r.rows) // the changes of an incomplete height are discarded
	for in := json.NewDecoder(resp.Body); ; {
		var l feedLine
		if err := in.Decode(&l); err != nil {
			return
		}
		if l.Error != "" {
			if ctx.Err() == nil {
				r.err = fmt.Errorf("behind height %d: %s", r.complete, l.Error)
			}
			return
		}
		for _, row := range l.Rows {
			switch old, ok := rows[row.Key]; {
			case row.Weight == 1 && !ok:
				rows[row.Key] = row.N
			case row.Weight == -1 && old == row.N:
				delete(rows, row.Key)
			default:
				r.err = fmt.Errorf("height %d: %+v, but there is %q", l.Height, row, old)
				return
			}
		}
		if l.Whole {
			r.mu.Lock()
			r.complete, r.rows = l.Height, maps.Clone(rows)
			r.sums[l.Height] = r.rows
			r.mu.Unlock()
		}
	}
}

// TestFeedKill kills the subscribers of a view and their node at random moments while rows are
// written. Each subscriber resumes from its last complete height. Its accumulated rows must equal
// the view at every height, and must finally include all acknowledged writes.
func TestFeedKill(t *testing.T) {
	if testing.Short() {
		t.Skip("kills processes for some seconds")
	}
	const seed = 20261221
	rng := rand.New(rand.NewPCG(seed, 3))
	n := makeNetwork(t, func(p *parameters) { p.CheckpointBlocks = 7 })
	n.history, n.feeds = 100_000, loopback(freePorts(t))
	cmd := n.spawn(t)
	c := n.reach(t)
	run(t, c, "CREATE STREAM", "CREATE STREAM events (id bigint)")
	run(t, c, "CREATE MATERIALIZED VIEW", "CREATE MATERIALIZED VIEW counted AS "+
		"SELECT id, count(*) AS n FROM events GROUP BY id")
	run(t, c, "INSERT 0 1", "INSERT INTO events VALUES (0)")
	r := &feedReader{url: "http://" + n.feeds, sums: map[int64]map[string]string{}}
	err := c.QueryRow(t.Context(), "SELECT max(weir_height) FROM events").Scan(&r.from)
	if err != nil {
		t.Fatal(err)
	}
	for kill := range *feedKills {
		ctx, cancel := context.WithCancel(t.Context())
		var reading sync.WaitGroup
		reading.Go(func() {
			for ctx.Err() == nil && r.err == nil {
				if r.run(ctx); ctx.Err() == nil {
					time.Sleep(20 * time.Millisecond) // wait for the node to start
				}
			}
		})
		end := time.Now().Add(time.Duration(20+rng.IntN(300)) * time.Millisecond)
		for time.Now().Before(end) {
			_, err := c.Exec(t.Context(), "INSERT INTO events SELECT generate_series(1, $1)", 1+rng.IntN(40))
			if err != nil {
				t.Fatal(err)
			}
		}
		if rng.IntN(2) == 0 {
			_ = cmd.Process.Signal(syscall.SIGKILL)
			_ = cmd.Wait()
			cmd = n.spawn(t)
			c = n.reach(t)
		}
		cancel()
		reading.Wait()
		if r.err != nil {
			t.Fatalf("after kill %d of seed %d: %v", kill+1, seed, r.err)
		}
	}
	n.follow(t, c, r)
	for height, got := range r.sums {
		if want := countedAt(t, c, height); !maps.Equal(got, want) {
			t.Fatalf("height %d: %d rows, want %d: %v, %v", height, len(got), len(want), got, want)
		}
	}
	if len(r.sums) < *feedKills {
		t.Errorf("only %d heights were read", len(r.sums))
	}
	t.Logf("%d heights", len(r.sums))
}

// follow reads up to the newest block.
func (n *network) follow(t *testing.T, c *pgx.Conn, r *feedReader) {
	t.Helper()
	var last int64
	if err := c.QueryRow(t.Context(), "SELECT max(weir_height) FROM events").Scan(&last); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	var reading sync.WaitGroup
	reading.Go(func() { r.run(ctx) })
	for ctx.Err() == nil {
		r.mu.Lock()
		there := r.complete >= last
		r.mu.Unlock()
		if there {
			cancel()
		}
		time.Sleep(5 * time.Millisecond)
	}
	reading.Wait()
	if r.err != nil || r.complete < last {
		t.Fatalf("the reader has come to height %d of %d: %v", r.complete, last, r.err)
	}
}

func countedAt(t *testing.T, c *pgx.Conn, height int64) map[string]string {
	t.Helper()
	rows, err := c.Query(t.Context(), fmt.Sprintf(
		"SELECT id::text, n::text FROM counted AS OF HEIGHT %d", height))
	if err != nil {
		t.Fatal(err)
	}
	out := map[string]string{}
	var id, count string
	_, err = pgx.ForEachRow(rows, []any{&id, &count}, func() error { out[id] = count; return nil })
	if err != nil {
		t.Fatal(err)
	}
	return out
}
