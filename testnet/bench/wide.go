package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/client"
	"weir/testnet/wide"
)

// Wide runs the wide benchmark on one temporary validator, in a private database if private is set.
// postgres is the URL of a PostgreSQL server on this machine, or empty.
func Wide(ctx context.Context, weir, postgres string, private bool, cfg wide.Config) (
	[]wide.Line, error,
) {
	if postgres != "" {
		conn, err := pgconn.Connect(ctx, postgres)
		if err != nil {
			return nil, err
		}
		defer conn.Close(ctx)
		name, _ := os.ReadFile(fmt.Sprintf("/proc/%d/comm", conn.PID()))
		if !strings.HasPrefix(string(name), "post") {
			return nil, errors.New("the server's processor time cannot be read: run PostgreSQL on this " +
				"machine, under Linux and outside a container")
		}
		// The time of parallel workers would not be counted.
		if err := conn.Exec(ctx, "SET max_parallel_workers_per_gather = 0; "+
			"SET max_parallel_maintenance_workers = 0").Close(); err != nil {
			return nil, err
		}
		cfg.Postgres = &wide.Server{Conn: conn, PID: int(conn.PID())}
	}
	return Local(ctx, 1, weir, Config{}, func(ctx context.Context, net Config) ([]wide.Line, error) {
		conn, err := pgconn.Connect(ctx, net.SQL)
		if err != nil {
			return nil, err
		}
		defer conn.Close(ctx)
		url := net.Nodes[0]
		if private {
			if err := conn.Exec(ctx, "CREATE DATABASE wide").Close(); err != nil {
				return nil, err
			}
			if conn, err = pgconn.Connect(ctx, net.SQL+"&dbname=wide"); err != nil {
				return nil, err
			}
			defer conn.Close(ctx)
			url += "/db/wide"
		}
		api, err := client.New(url)
		if err != nil {
			return nil, err
		}
		defer api.Close()
		cfg.Weir = &wide.Server{Conn: conn, API: api, PID: net.processes[0].PID}
		return wide.Run(ctx, cfg)
	})
}
