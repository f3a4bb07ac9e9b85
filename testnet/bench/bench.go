package bench

import (
	"context"
	"fmt"
	"strings"
	"time"

	"weir/client"
	"weir/testnet"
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
	Phase   time.Duration // how long each phase lasts
	Writers int           // concurrent lanes in the throughput phase
	Batch   int           // rows in a batch of the throughput phase
	Rate    int           // rows a second of all writers; 0: as many as the network takes
	// BlockBytes is made the network's block_bytes first; 0 leaves it.
	BlockBytes uint64
	Rows       string // small or nexmark; "": small
	// Metrics are the URLs of the validators' metrics; without them no costs are told.
	Metrics []string
	SQL     string // the PostgreSQL URL of a node; without it, INSERT statements are not measured

	InFlight int // batches of each writer; 0: the client's default
	// Deployment and Down describe the network that Local starts. Its last Down nodes are killed.
	Deployment testnet.Deployment
	Down       int

	processes []*testnet.Node // of the validators that run; set by Local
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
	case c.Rate < 0:
		return fmt.Errorf("a rate of %d rows a second, but it must not be negative", c.Rate)
	case workloads[c.Rows].source == nil:
		return fmt.Errorf("rows %q are not known: they must be small or nexmark", c.Rows)
	case c.InFlight < 0 || c.InFlight > client.MaxInFlight:
		return fmt.Errorf("%d batches in flight, but it must be 1 to %d", c.InFlight, client.MaxInFlight)
	}
	return c.Deployment.Check()
}

// Network measures a network.
func Network(ctx context.Context, cfg Config) ([]Figure, error) {
	c, stream, err := prepare(ctx, cfg)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	var figures []Figure
	for _, p := range []struct {
		run    func(context.Context, *client.Client, Config, string) ([]Figure, error)
		stream string
	}{
		{idle, stream},
		{latency, stream},
		{inserts, stream},
		{loaded, stream},
		{loaded, stream + viewed},
	} {
		f, err := p.run(ctx, c, cfg, p.stream)
		if err != nil {
			return nil, err
		}
		figures = append(figures, f...)
	}
	return figures, viewsLive(ctx, c, stream)
}

// prepare connects, and declares streams and views under a new name.
func prepare(ctx context.Context, cfg Config) (c *client.Client, stream string, err error) {
	if err := cfg.Check(); err != nil {
		return nil, "", err
	}
	stream = fmt.Sprintf("bench_%d", time.Now().UnixMilli())
	c, err = declare(ctx, cfg, workloads[cfg.Rows].declare(stream))
	return c, stream, err
}

// declare connects, and executes the statements that set a benchmark up.
func declare(ctx context.Context, cfg Config, statements []string) (*client.Client, error) {
	c, err := client.New(cfg.Nodes...)
	if err != nil {
		return nil, err
	}
	signer, err := c.NewSigner(ctx, cfg.Key, cfg.Role)
	if cfg.BlockBytes > 0 {
		statements = append(statements, // the only organisation's proposal passes at once
			fmt.Sprintf("CALL propose($$ALTER SYSTEM SET block_bytes = %d$$)", cfg.BlockBytes))
	}
	for _, sql := range statements {
		if err == nil {
			_, err = signer.Exec(ctx, sql)
		}
	}
	if err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// viewsLive fails if a view was suspended: it would have cost nothing.
func viewsLive(ctx context.Context, c *client.Client, stream string) error {
	for _, v := range views {
		if _, err := c.Query(ctx, "SELECT count(*) FROM "+stream+viewed+"_"+v); err != nil {
			return fmt.Errorf("after the load: %w", err)
		}
	}
	return nil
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
	took, err := singleRows(c, cfg, stream)(ctx, during(cfg.Phase))
	return latencyFigures("commit latency", took), err
}

// throughput sends as much as the network takes, or the rate of cfg.
func throughput(ctx context.Context, w *writers) ([]Figure, error) {
	name := "throughput"
	if strings.HasSuffix(w.stream, viewed) {
		name = "throughput, three views live"
	}
	got, err := w.send(ctx, nil)
	return append([]Figure{{name, got.perSecond, "events/s"}},
		got.used.figures(name, got.rows, len(w.cfg.Metrics))...), err
}

// loaded measures the throughput alone, and then beside single writes, which are INSERT statements
// if cfg allows it.
func loaded(ctx context.Context, c *client.Client, cfg Config, stream string) ([]Figure, error) {
	w, plain := newWriters(cfg, stream), strings.TrimSuffix(stream, viewed)
	figures, err := throughput(ctx, w)
	if err != nil {
		return nil, err
	}
	alone, single := figures[0], singleRows(c, cfg, plain)
	if cfg.SQL != "" {
		single = singleInserts(cfg, plain)
	}
	got, err := w.send(ctx, single)
	figures = append(figures, latencyFigures(alone.Name+": one row beside it,", got.latencies)...)
	kept := 100 * got.perSecond / max(alone.Value, 1)
	return append(figures, Figure{alone.Name + ": kept beside single rows", kept, "%"}), err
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
