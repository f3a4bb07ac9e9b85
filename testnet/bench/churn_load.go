package bench

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/node/setup"
	"weir/stream/value"
)

const (
	// inserters is the number of writers that insert single rows. One more writer sends the bulk load.
	inserters = 4
	// churnNoteBytes is the length of the text column of a bulk row, and churnRowBytes is the
	// approximate size of the row.
	churnNoteBytes = 160
	churnRowBytes  = churnNoteBytes + 16
	bulkBatch      = 1000
)

// churnLoad writes rows until it is stopped.
type churnLoad struct {
	net   *churnNetwork
	rate  float64 // bytes per second of the bulk load
	fail  context.CancelCauseFunc
	ended atomic.Bool
	wg    sync.WaitGroup

	mu      sync.Mutex
	inserts []sample
	bulk    []sample           // acknowledged bulk batches
	rows    [1 + inserters]int // acknowledged rows, by writer; writer 0 is the bulk load
}

// newChurnLoad creates the stream and the view that the load uses.
func newChurnLoad(
	ctx context.Context, net *churnNetwork, rate float64, fail context.CancelCauseFunc,
) (*churnLoad, error) {
	for _, sql := range []string{
		"CREATE STREAM churn (writer bigint, id bigint, note text)",
		"CREATE MATERIALIZED VIEW churn_rows AS " +
			"SELECT writer, count(*) AS n, sum(id) AS ids FROM churn GROUP BY writer",
	} {
		if err := net.Exec(ctx, sql); err != nil {
			return nil, err
		}
	}
	return &churnLoad{net: net, rate: rate, fail: fail}, nil
}

// begin starts all writers. They send to the first two nodes, which never leave.
func (l *churnLoad) begin(ctx context.Context) {
	nodes := l.net.URLs()[:2]
	for w := range 1 + inserters {
		l.wg.Go(func() {
			if err := l.write(ctx, nodes, w); err != nil {
				l.fail(fmt.Errorf("write rows: %w", err))
			}
		})
	}
}

// stop stops the writers, and waits until all their rows are acknowledged.
func (l *churnLoad) stop() {
	l.ended.Store(true)
	l.wg.Wait()
}

// write runs one writer. Writer 0 sends the bulk load.
func (l *churnLoad) write(ctx context.Context, nodes []string, writer int) error {
	c, err := client.New(nodes...)
	if err != nil {
		return err
	}
	defer c.Close()
	cfg := client.WriterConfig{
		Key: l.net.Key, Role: setup.OwnerRole, Writer: fmt.Sprint("churn-", writer),
		Relation: "churn", Acknowledged: func(_ *api.Receipt, rows int) { l.acknowledged(writer, rows) },
	}
	if writer > 0 {
		cfg.InFlight = 1
	}
	w, err := c.NewWriter(ctx, cfg)
	if err != nil {
		return err
	}
	if writer > 0 {
		err = l.insert(w, writer)
	} else {
		err = l.fill(w)
	}
	return errors.Join(err, w.Close())
}

func (l *churnLoad) acknowledged(writer, rows int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.rows[writer] += rows
	if writer == 0 {
		l.bulk = append(l.bulk, sample{at: time.Now()})
	}
}

// insert writes single rows, and waits for each to be committed.
func (l *churnLoad) insert(w *client.Writer, writer int) error {
	for id := 0; !l.ended.Load(); id++ {
		began := time.Now()
		if err := w.Write(churnRows(w.Schema(), writer, id, 1, 8)); err != nil {
			return err
		}
		if err := w.Flush(); err != nil {
			return err
		}
		l.mu.Lock()
		l.inserts = append(l.inserts, sample{time.Now(), time.Since(began)})
		l.mu.Unlock()
	}
	return nil
}

// fill writes the bulk load at the configured rate.
func (l *churnLoad) fill(w *client.Writer) error {
	pause := time.Duration(bulkBatch * churnRowBytes / l.rate * float64(time.Second))
	next := time.Now()
	for id := 0; !l.ended.Load(); id += bulkBatch {
		if err := w.Write(churnRows(w.Schema(), 0, id, bulkBatch, churnNoteBytes)); err != nil {
			return err
		}
		// Do not catch up after a stall, which would exceed the rate.
		if next = next.Add(pause); time.Until(next) < -time.Second {
			next = time.Now()
		}
		time.Sleep(time.Until(next))
	}
	return w.Flush()
}

// churnRows generates n rows with ids from first. The texts are pseudo-random, to defeat
// compression.
func churnRows(s *client.Schema, writer, first, n, bytes int) []*value.Vec {
	cols := s.NewColumns(n)
	note := make([]byte, 0, bytes+16)
	for i := range n {
		cols[0].AppendInt(int64(writer))
		cols[1].AppendInt(int64(first + i))
		note = note[:0]
		for x := uint64(first + i); len(note) < bytes; {
			x = x*0x9E3779B97F4A7C15 + 0xD1B54A32D192ED03
			note = fmt.Appendf(note, "%016x", x)
		}
		cols[2].AppendBytes(note[:bytes])
	}
	return cols
}

// check compares the count and the sum of ids of each writer's rows on a node with the acknowledged
// rows. The writers must have stopped.
func (l *churnLoad) check(ctx context.Context, url string) error {
	c, err := client.New(url)
	if err != nil {
		return err
	}
	defer c.Close()
	res, err := c.Query(ctx, "SELECT writer, n, ids FROM churn_rows ORDER BY writer")
	if err != nil {
		return err
	}
	got, want := "", ""
	for _, r := range res.Rows {
		got += fmt.Sprintln(*r[0], *r[1], *r[2])
	}
	for w, n := range l.rows {
		if n > 0 {
			want += fmt.Sprintln(w, n, n*(n-1)/2)
		}
	}
	if got != want {
		return fmt.Errorf("the node at %s does not have the acknowledged rows; by writer, "+
			"it has these counts and sums of ids:\n%swant\n%s", url, got, want)
	}
	return nil
}
