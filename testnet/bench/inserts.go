package bench

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/client"
)

// inserts measures consecutive single-row INSERT statements of a PostgreSQL client into a table.
func inserts(ctx context.Context, _ *client.Client, cfg Config, stream string) ([]Figure, error) {
	if cfg.SQL == "" {
		return nil, nil
	}
	took, err := singleInserts(cfg, stream)(ctx, during(cfg.Phase))
	return latencyFigures("INSERT into a table", took), err
}

// singleInserts returns a probe that inserts into the table of a benchmark.
func singleInserts(cfg Config, stream string) probe {
	return func(ctx context.Context, more func() bool) ([]time.Duration, error) {
		conn, err := pgx.Connect(ctx, cfg.SQL)
		if err != nil {
			return nil, err
		}
		defer conn.Close(ctx)
		id := time.Now().UnixMicro() // above those of earlier phases
		return timeEach(more, func() error {
			id++
			_, err := conn.Exec(ctx, fmt.Sprintf("INSERT INTO %s_table VALUES (%d)", stream, id))
			return err
		})
	}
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
