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

// writers put load on a stream. Their rows go on from one phase to the next, so none comes late.
type writers struct {
	cfg     Config
	stream  string
	sources []func(n int) []*value.Vec
}

func newWriters(cfg Config, stream string) *writers {
	return &writers{cfg, stream, make([]func(int) []*value.Vec, cfg.Writers)}
}

// sent is what came of a phase under load.
type sent struct {
	rows      int // that were acknowledged
	perSecond float64
	used      used
	beside    []time.Duration // how long single rows of another writer took meanwhile, ascending
}

// send sends for one phase, and single rows to the stream probed beside it.
func (w *writers) send(ctx context.Context, c *client.Client, probed string) (s sent, err error) {
	before, err := usedBy(ctx, w.cfg.Metrics)
	if err != nil {
		return s, err
	}
	var rows atomic.Int64
	var all, probe sync.WaitGroup
	errs, start := make([]error, w.cfg.Writers+2), time.Now()
	for i := range w.cfg.Writers {
		all.Go(func() {
			errs[i] = w.flood(ctx, i, start, func(_ *api.Receipt, n int) { rows.Add(int64(n)) })
		})
	}
	probe.Go(func() { s.beside, errs[w.cfg.Writers] = singleRows(ctx, c, w.cfg, probed) })
	all.Wait()
	s.rows = int(rows.Load())
	s.perSecond = float64(s.rows) / time.Since(start).Seconds()
	probe.Wait()
	s.used, errs[w.cfg.Writers+1] = usedBy(ctx, w.cfg.Metrics)
	s.used = s.used.since(before)
	return s, cmp.Or(errs...)
}

// flood is one writer for one phase. Writers prefer different nodes.
func (w *writers) flood(
	ctx context.Context, i int, start time.Time, told func(*api.Receipt, int),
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
		Acknowledged: told,
	})
	if err != nil {
		return err
	}
	defer out.Close()
	if w.sources[i] == nil {
		w.sources[i] = loads[cfg.Rows].source(i, out.Schema())
	}
	var turn time.Duration // writers that keep a rate take turns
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

// singleRows commits one row after the other for a phase, and returns their times, ascending.
func singleRows(
	ctx context.Context, c *client.Client, cfg Config, stream string,
) (took []time.Duration, err error) {
	w, err := c.NewWriter(ctx, client.WriterConfig{
		Key: cfg.Key, Role: cfg.Role, Writer: "bench-latency", Relation: stream, InFlight: 1,
	})
	if err != nil {
		return nil, err
	}
	defer w.Close()
	next := loads[cfg.Rows].source(0, w.Schema())
	for end := time.Now().Add(cfg.Phase); time.Now().Before(end); {
		start := time.Now()
		if err := w.Write(next(1)); err != nil {
			return nil, err
		}
		if err := w.Flush(); err != nil {
			return nil, err
		}
		took = append(took, time.Since(start))
	}
	slices.Sort(took)
	return took, nil
}
