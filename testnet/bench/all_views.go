package bench

import (
	"context"
	"fmt"
	"strings"
	"time"

	"weir/client"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/testnet/nexmark"
)

// AllViews measures the throughput of a network that maintains all Nexmark queries at once.
func AllViews(ctx context.Context, cfg Config) ([]Figure, error) {
	c, err := declare(ctx, cfg, nexmarkStatements(nexmark.Queries()))
	if err != nil {
		return nil, err
	}
	defer c.Close()
	before, err := readUsage(ctx, cfg.Metrics)
	if err != nil {
		return nil, err
	}
	start := time.Now()
	events, err := sendEvents(ctx, c, cfg)
	if err != nil {
		return nil, err
	}
	const name = "throughput, all Nexmark views live"
	figures := []Figure{{name, float64(events) / time.Since(start).Seconds(), "events/s"}}
	used, err := readUsage(ctx, cfg.Metrics)
	if err != nil {
		return nil, err
	}
	for _, q := range nexmark.Queries() { // a suspended view would have cost nothing
		if _, err := c.Query(ctx, "SELECT count(*) FROM "+q.Name); err != nil {
			return nil, fmt.Errorf("after the load: %w", err)
		}
	}
	return append(figures, used.since(before).figures(name, events, len(cfg.Metrics))...), nil
}

// nexmarkStatements returns the statements that create the Nexmark schema and a view of each query.
func nexmarkStatements(queries []nexmark.Query) []string {
	statements := strings.Split(strings.TrimRight(nexmark.Schema(), ";\n"), ";")
	statements = append(statements,
		"INSERT INTO side_input SELECT i, 'side-' || i FROM generate_series(0, 9999) i")
	for _, q := range queries {
		statements = append(statements, "CREATE MATERIALIZED VIEW "+q.Name+" AS "+q.SQL)
	}
	return statements
}

// sendEvents commits persons, auctions and bids for one phase, with a writer for each stream.
func sendEvents(ctx context.Context, c *client.Client, cfg Config) (events int, err error) {
	var writers [3]*client.Writer
	for i, stream := range []string{"person", "auction", "bid"} {
		writers[i], err = c.NewWriter(ctx, client.WriterConfig{
			Key: cfg.Key, Role: cfg.Role, Writer: "bench", Relation: stream, InFlight: cfg.InFlight,
		})
		if err != nil {
			return 0, err
		}
		defer writers[i].Close()
	}
	g := nexmark.New(nexmark.Config{Seed: 1})
	for end := time.Now().Add(cfg.Phase); time.Now().Before(end); events += cfg.Batch {
		next := g.Next(cfg.Batch)
		for i, rows := range []*batch.Batch{next.Persons, next.Auctions, next.Bids} {
			if err := writers[i].Write(rows.Cols[:len(rows.Cols)-catalog.NumHidden]); err != nil {
				return 0, err
			}
		}
	}
	for _, w := range writers {
		if err := w.Flush(); err != nil {
			return 0, err
		}
	}
	return events, nil
}
