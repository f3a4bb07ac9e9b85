package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/client"
	"weir/testnet/wide"
)

// Wide runs the wide benchmark on one temporary validator, in a private database if private is set.
// postgres is the URL of a PostgreSQL server on this machine, and driver the command of a
// wide.Driver. Both may be empty.
func Wide(
	ctx context.Context, weir, postgres string, driver []string, private bool, cfg wide.Config,
) ([]wide.Line, error) {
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
		database := ""
		if private {
			database = "wide"
		}
		server, url, err := connectWide(ctx, net, database)
		if err != nil {
			return nil, err
		}
		defer server.Conn.Close(ctx)
		defer server.API.Close()
		if server.Command, err = wideCommands(weir, net, database); err != nil {
			return nil, err
		}
		if len(driver) > 0 {
			genesis := filepath.Join(net.processes[0].Home, "config", "genesis.json")
			if server.Driver, err = wide.StartDriver(ctx, driver, url, genesis); err != nil {
				return nil, err
			}
			defer server.Driver.Close()
		}
		cfg.Weir = server
		return wide.Run(ctx, cfg)
	})
}

// connectWide creates the database unless it is "", and returns a session and the HTTP API's URL.
func connectWide(ctx context.Context, net Config, database string) (*wide.Server, string, error) {
	url := net.Nodes[0]
	conn, err := pgconn.Connect(ctx, net.SQL)
	if err == nil && database != "" {
		err = errors.Join(conn.Exec(ctx, "CREATE DATABASE "+database).Close(), conn.Close(ctx))
		if url += "/db/" + database; err == nil {
			conn, err = pgconn.Connect(ctx, net.SQL+"&dbname="+database)
		}
	}
	if err != nil {
		return nil, "", err
	}
	server := &wide.Server{Conn: conn, PID: net.processes[0].PID}
	if server.API, err = client.New(url); err != nil {
		return nil, "", errors.Join(err, conn.Close(ctx))
	}
	return server, url, nil
}

// wideCommands returns wide.Server.Command. The commands run in the directory of the node's
// genesis file, which is removed with the network.
func wideCommands(weir string, net Config, database string) (
	func(context.Context, []string) *exec.Cmd, error,
) {
	weir, err := filepath.Abs(weir)
	home := net.processes[0].Home
	return func(ctx context.Context, args []string) *exec.Cmd {
		cmd := exec.CommandContext(ctx, weir, append(args, "--home", filepath.Dir(home))...)
		cmd.Dir, cmd.Env = filepath.Join(home, "config"), append(os.Environ(), "WEIR_DATABASE="+database)
		return cmd
	}, err
}
