package postgres

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"strings"
	"sync/atomic"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/edge/settings"
	"weir/edge/source"
)

// replicator holds the settings of a postgres: source.
type replicator struct {
	name        string // name of the source
	config      *pgconn.Config
	publication string   // the user's publication; empty if the source manages its own
	recopy      bool     // compare all tables at the start, and replace rows from elsewhere
	split       bool     // apply a transaction that is too large in parts, instead of stopping
	guard       bool     // install the event trigger of guard.go, if the role may
	omit        []string // columns that are not replicated, as table.column
	log         func(format string, args ...any)
	logged      map[string]bool // messages of logOnce
	// stale overrides the stored position of a table: true if the table must be compared again, and
	// false once that is recorded in the network.
	stale   map[string]bool
	leftOut atomic.Int64 // number of tables that "*" does not select
}

// Open implements source.Open. Options that the source does not know are connection parameters.
func Open(
	_ context.Context, s *settings.Source, at settings.Address, env source.Env,
) (*source.Instance, error) {
	f := &replicator{
		name: s.Name, guard: true, log: env.Log, logged: map[string]bool{}, stale: map[string]bool{},
	}
	rest := url.Values{}
	for key, values := range at.Options {
		switch v := values[len(values)-1]; key {
		case "publication":
			f.publication = v
		case "recopy":
			f.recopy = v != "false"
		case "split":
			f.split = v != "false"
		case "guard":
			f.guard = v != "false"
		case "omit":
			f.omit = strings.Split(strings.Join(values, ","), ",")
		default:
			rest[key] = values
		}
	}
	address := "postgres://" + at.Target
	if len(rest) > 0 {
		address += "?" + rest.Encode()
	}
	var err error
	if f.config, err = pgconn.ParseConfig(address); err != nil {
		return nil, errors.New("invalid address of a PostgreSQL database: write it as " +
			"postgres://user@host:5432/database; put the password in PGPASSWORD or ~/.pgpass")
	}
	maps.Copy(f.config.RuntimeParams, map[string]string{
		"application_name": "weir " + s.Name, "client_encoding": "UTF8", "timezone": "UTC",
		"datestyle": "ISO", "intervalstyle": "postgres", "extra_float_digits": "3",
		"bytea_output": "hex", "statement_timeout": "0", "idle_in_transaction_session_timeout": "0",
		"standard_conforming_strings": "on", "default_transaction_read_only": "off", "jit": "off",
		"default_transaction_isolation": "read committed",
		"row_security":                  "off", // a query fails instead of omitting rows
	})
	return &source.Instance{
		Replicate: f.run, Compare: f.compare, Cleanup: f.cleanup,
		Counters: func() map[string]int64 {
			return map[string]int64{"tables left out": f.leftOut.Load()}
		},
	}, nil
}

// logOnce logs a message unless an earlier session has logged it.
func (f *replicator) logOnce(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !f.logged[text] {
		f.logged[text] = true
		f.log("%s", text)
	}
}

// oldestVersion is the oldest major version of PostgreSQL that the source supports.
const oldestVersion = 13

// majorVersion returns the major version of the server.
func majorVersion(conn *pgconn.PgConn) (major int) {
	_, _ = fmt.Sscanf(conn.ParameterStatus("server_version"), "%d", &major) // 0 is refused
	return major
}

// connect opens a connection. A replication connection supports only the simple query protocol.
func (f *replicator) connect(ctx context.Context, replication bool) (*pgconn.PgConn, error) {
	config := f.config.Copy()
	if replication {
		config.RuntimeParams["replication"] = "database"
	}
	conn, err := pgconn.ConnectConfig(ctx, config)
	if err == nil && majorVersion(conn) < oldestVersion {
		_ = conn.Close(ctx)
		return nil, fmt.Errorf("the server has version %s: the source needs PostgreSQL %d or later",
			conn.ParameterStatus("server_version"), oldestVersion)
	}
	return conn, err
}
