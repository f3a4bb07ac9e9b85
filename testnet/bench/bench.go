package bench

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"weir/client"
	"weir/client/api"
)

// Figure is one measured number.
type Figure struct {
	Name  string  `json:"name"`
	Value float64 `json:"value"`
	Unit  string  `json:"unit"`
}

// Config says what to measure with.
type Config struct {
	Nodes   []string // base URLs
	Key     *client.Key
	Role    string        // needs CREATE; the key must be allowed any writer
	Phase   time.Duration // how long each of the four phases lasts
	Writers int           // concurrent lanes in the throughput phase
	Batch   int           // rows in a batch of the throughput phase
	Rows    string        // small or nexmark; "": small
	// Metrics are the URLs of the validators' metrics; without them no costs are told.
	Metrics []string
}

// The bounds of a configuration.
const (
	MinPhase   = 100 * time.Millisecond
	MaxPhase   = time.Hour
	MaxWriters = 64
)

// Check refuses what cannot be measured.
func (c *Config) Check() error {
	switch {
	case c.Phase < MinPhase || c.Phase > MaxPhase:
		return fmt.Errorf("the duration is %v, but must be %v to %v", c.Phase, MinPhase, MaxPhase)
	case c.Writers < 1 || c.Writers > MaxWriters:
		return fmt.Errorf("%d writers, but there must be 1 to %d", c.Writers, MaxWriters)
	case c.Batch < 1 || c.Batch > client.MaxBatchRows:
		return fmt.Errorf("a batch of %d rows, but it must be 1 to %d", c.Batch, client.MaxBatchRows)
	case loads[c.Rows].source == nil:
		return fmt.Errorf("rows %q are not known: they must be small or nexmark", c.Rows)
	}
	return nil
}

// Network measures a network.
func Network(ctx context.Context, cfg Config) ([]Figure, error) {
	if err := cfg.Check(); err != nil {
		return nil, err
	}
	c, err := client.New(cfg.Nodes...)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	stream := fmt.Sprintf("bench_%d", time.Now().UnixMilli())
	signer, err := c.NewSigner(ctx, cfg.Key, cfg.Role)
	if err != nil {
		return nil, err
	}
	for _, sql := range loads[cfg.Rows].declare(stream) {
		if _, err := signer.Exec(ctx, sql); err != nil {
			return nil, err
		}
	}
	var figures []Figure
	for _, p := range []struct {
		run    func(context.Context, *client.Client, Config, string) ([]Figure, error)
		stream string
	}{
		{idle, stream},
		{latency, stream},
		{throughput, stream},
		{throughput, stream + viewed},
	} {
		f, err := p.run(ctx, c, cfg, p.stream)
		if err != nil {
			return nil, err
		}
		figures = append(figures, f...)
	}
	for _, v := range views { // a suspended view would cost nothing
		_, err := c.Query(ctx, "SELECT count(*) FROM "+stream+viewed+"_"+v)
		if err != nil {
			return nil, fmt.Errorf("after the load: %w", err)
		}
	}
	return figures, nil
}

// idle counts the blocks of a phase without load.
func idle(ctx context.Context, c *client.Client, cfg Config, _ string) ([]Figure, error) {
	before, err := c.Status(ctx)
	if err != nil {
		return nil, err
	}
	start := time.Now()
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-time.After(cfg.Phase):
	}
	after, err := c.Status(ctx)
	if err != nil {
		return nil, err
	}
	rate := float64(after.Height-before.Height) / time.Since(start).Seconds()
	return []Figure{{"idle blocks", rate, "blocks/s"}}, nil
}

// latency commits one-row batches one after the other.
func latency(ctx context.Context, c *client.Client, cfg Config, stream string) ([]Figure, error) {
	w, err := c.NewWriter(ctx, client.WriterConfig{
		Key: cfg.Key, Role: cfg.Role, Writer: "bench-latency", Relation: stream, InFlight: 1,
	})
	if err != nil {
		return nil, err
	}
	defer w.Close()
	var took []time.Duration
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
	return []Figure{
		{"commit latency p50", ms(quantile(took, 0.50)), "ms"},
		{"commit latency p99", ms(quantile(took, 0.99)), "ms"},
	}, nil
}

// throughput sends as much as the network takes.
func throughput(
	ctx context.Context, _ *client.Client, cfg Config, stream string,
) ([]Figure, error) {
	var mu sync.Mutex
	var acknowledged int
	var first error
	var wg sync.WaitGroup
	before, err := usedBy(ctx, cfg.Metrics)
	if err != nil {
		return nil, err
	}
	start := time.Now()
	for i := range cfg.Writers {
		wg.Go(func() {
			err := flood(ctx, cfg, stream, i, start.Add(cfg.Phase), func(_ *api.Receipt, n int) {
				mu.Lock()
				defer mu.Unlock()
				acknowledged += n
			})
			mu.Lock()
			defer mu.Unlock()
			if first == nil {
				first = err
			}
		})
	}
	wg.Wait()
	rate := float64(acknowledged) / time.Since(start).Seconds()
	name := "throughput"
	if strings.HasSuffix(stream, viewed) {
		name = "throughput, three views live"
	}
	after, err := usedBy(ctx, cfg.Metrics)
	costs := after.since(before, name, acknowledged, len(cfg.Metrics))
	return append([]Figure{{name, rate, "events/s"}}, costs...), cmp.Or(first, err)
}

// flood is one writer of the throughput phase. Writers prefer different nodes.
func flood(
	ctx context.Context, cfg Config, stream string, i int, end time.Time,
	told func(*api.Receipt, int),
) error {
	home := i % len(cfg.Nodes)
	c, err := client.New(slices.Concat(cfg.Nodes[home:], cfg.Nodes[:home])...)
	if err != nil {
		return err
	}
	defer c.Close()
	w, err := c.NewWriter(ctx, client.WriterConfig{
		Key: cfg.Key, Role: cfg.Role, Writer: fmt.Sprintf("bench-%d", i), Relation: stream,
		Acknowledged: told,
	})
	if err != nil {
		return err
	}
	defer w.Close()
	for next := loads[cfg.Rows].source(i, w.Schema()); time.Now().Before(end); {
		if err := w.Write(next(cfg.Batch)); err != nil {
			return err
		}
	}
	return w.Flush()
}

// quantile returns the q-quantile of sorted samples by the nearest-rank method, 0 of none.
func quantile[T time.Duration | float64](sorted []T, q float64) T {
	if len(sorted) == 0 {
		return 0
	}
	rank := int(q*float64(len(sorted))+0.9999999) - 1
	return sorted[max(0, min(rank, len(sorted)-1))]
}

func ms(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }
