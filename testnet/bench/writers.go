package bench

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/stream/value"
)

// writers generate load on a stream. Event times continue from one phase to the next, so no row is
// late.
type writers struct {
	cfg     Config
	stream  string
	sources []func(n int) []*value.Vec
}

func newWriters(cfg Config, stream string) *writers {
	return &writers{cfg, stream, make([]func(int) []*value.Vec, cfg.Writers)}
}

// phaseResult is the result of one phase under load.
type phaseResult struct {
	rows      int // acknowledged rows
	perSecond float64
	used      resourceUsage
	latencies []time.Duration // sorted latencies of the probe
}

// probe makes single writes one after another while more is true, and returns their sorted
// latencies.
type probe func(ctx context.Context, more func() bool) ([]time.Duration, error)

// during returns a function that is true for a duration from its first call.
func during(d time.Duration) func() bool {
	end := sync.OnceValue(func() time.Time { return time.Now().Add(d) })
	return func() bool { return time.Now().Before(end()) }
}

// send generates load for one phase. Unless beside is nil, it runs until the last row of the load
// is acknowledged.
func (w *writers) send(ctx context.Context, beside probe) (s phaseResult, err error) {
	before, err := readUsage(ctx, w.cfg.Metrics)
	if err != nil {
		return s, err
	}
	var rows atomic.Int64
	var all, prober sync.WaitGroup
	var done atomic.Bool
	errs, start := make([]error, w.cfg.Writers+2), time.Now()
	for i := range w.cfg.Writers {
		all.Go(func() {
			errs[i] = w.flood(ctx, i, start, func(_ *api.Receipt, n int) { rows.Add(int64(n)) })
		})
	}
	if more := during(w.cfg.Phase); beside != nil {
		prober.Go(func() {
			s.latencies, errs[w.cfg.Writers] = beside(ctx, func() bool { return more() || !done.Load() })
		})
	}
	all.Wait()
	done.Store(true)
	s.rows = int(rows.Load())
	s.perSecond = float64(s.rows) / time.Since(start).Seconds()
	prober.Wait()
	s.used, errs[w.cfg.Writers+1] = readUsage(ctx, w.cfg.Metrics)
	s.used = s.used.since(before)
	return s, cmp.Or(errs...)
}

// flood runs one writer for one phase. Each writer prefers a different node.
func (w *writers) flood(
	ctx context.Context, i int, start time.Time, acknowledged func(*api.Receipt, int),
) error {
	cfg := w.cfg
	home := i % len(cfg.Nodes)
	c, err := client.New(slices.Concat(cfg.Nodes[home:], cfg.Nodes[:home])...)
	if err != nil {
		return err
	}
	defer c.Close()
	out, err := c.NewWriter(ctx, client.WriterConfig{
		Key: cfg.Key, Role: cfg.Role, Writer: fmt.Sprintf("bench-%d", i), Relation: w.stream,
		Acknowledged: acknowledged, InFlight: cfg.InFlight,
	})
	if err != nil {
		return err
	}
	defer out.Close()
	if w.sources[i] == nil {
		w.sources[i] = workloads[cfg.Rows].source(i, out.Schema())
	}
	var turn time.Duration // interval between batches of all writers, if the rate is limited
	if cfg.Rate > 0 {
		turn = time.Duration(cfg.Batch) * time.Second / time.Duration(cfg.Rate)
	}
	for n := i; time.Since(start) < cfg.Phase; n += cfg.Writers {
		due := time.Duration(n) * turn
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(min(due, cfg.Phase) - time.Since(start)):
		}
		if due >= cfg.Phase {
			break
		}
		if err := out.Write(w.sources[i](cfg.Batch)); err != nil {
			return err
		}
	}
	return out.Flush()
}

// singleRows returns a probe that commits signed batches of one row.
func singleRows(c *client.Client, cfg Config, stream string) probe {
	return func(ctx context.Context, more func() bool) ([]time.Duration, error) {
		w, err := c.NewWriter(ctx, client.WriterConfig{
			Key: cfg.Key, Role: cfg.Role, Writer: "bench-latency", Relation: stream, InFlight: 1,
		})
		if err != nil {
			return nil, err
		}
		defer w.Close()
		next := workloads[cfg.Rows].source(0, w.Schema())
		return timeEach(more, func() error { return cmp.Or(w.Write(next(1)), w.Flush()) })
	}
}

// timeEach repeats write while more is true, and returns its sorted latencies.
func timeEach(more func() bool, write func() error) (took []time.Duration, err error) {
	for more() {
		start := time.Now()
		if err := write(); err != nil {
			return nil, err
		}
		took = append(took, time.Since(start))
	}
	slices.Sort(took)
	return took, nil
}
