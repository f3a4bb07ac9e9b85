package bench

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/client"
)

// inserts measures consecutive single-row INSERT statements of a PostgreSQL client into a table.
func inserts(ctx context.Context, _ *client.Client, cfg Config, stream string) ([]Figure, error) {
	if cfg.SQL == "" {
		return nil, nil
	}
	conn, err := pgx.Connect(ctx, cfg.SQL)
	if err != nil {
		return nil, err
	}
	defer conn.Close(ctx)
	table := stream + "_table"
	if _, err := conn.Exec(ctx, "CREATE TABLE "+table+" (id int PRIMARY KEY)"); err != nil {
		return nil, err
	}
	var took []time.Duration
	for end := time.Now().Add(cfg.Phase); time.Now().Before(end); {
		text, start := fmt.Sprintf("INSERT INTO %s VALUES (%d)", table, len(took)), time.Now()
		if _, err := conn.Exec(ctx, text); err != nil {
			return nil, err
		}
		took = append(took, time.Since(start))
	}
	slices.Sort(took)
	return latencyFigures("INSERT into a table", took), nil
}

// latencyFigures summarises sorted latencies.
func latencyFigures(name string, took []time.Duration) []Figure {
	var sum time.Duration
	for _, d := range took {
		sum += d
	}
	return []Figure{
		{name + " p50", ms(quantile(took, 0.50)), "ms"},
		{name + " p99", ms(quantile(took, 0.99)), "ms"},
		{name + " mean", ms(sum) / float64(max(len(took), 1)), "ms"},
	}
}
