package postgres

import (
	"context"
	"errors"
	"net/url"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/edge/settings"
	"weir/edge/source"
)

// replicator holds the settings of a postgres: source.
type replicator struct {
	name        string // name of the source
	config      *pgconn.Config
	publication string // the user's publication; empty if the source manages its own
	recopy      bool   // compare tables whose changes are unavailable
	log         func(format string, args ...any)
	leftOut     map[string]bool // skipped tables that have already been logged
}

// Open implements source.Open. Options that the source does not know are connection parameters.
func Open(
	_ context.Context, s *settings.Source, at settings.Address, env source.Env,
) (*source.Instance, error) {
	f := &replicator{name: s.Name, log: env.Log, leftOut: map[string]bool{}}
	rest := url.Values{}
	for key, values := range at.Options {
		switch v := values[len(values)-1]; key {
		case "publication":
			f.publication = v
		case "recopy":
			f.recopy = v != "false"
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
	for name, value := range map[string]string{
		"application_name": "weir " + s.Name, "client_encoding": "UTF8", "timezone": "UTC",
		"datestyle": "ISO", "intervalstyle": "postgres", "extra_float_digits": "3",
		"bytea_output": "hex", "statement_timeout": "0", "idle_in_transaction_session_timeout": "0",
	} {
		f.config.RuntimeParams[name] = value
	}
	return &source.Instance{Replicate: f.run}, nil
}

// connect opens a connection. A replication connection supports only the simple query protocol.
func (f *replicator) connect(ctx context.Context, replication bool) (*pgconn.PgConn, error) {
	config := f.config.Copy()
	if replication {
		config.RuntimeParams["replication"] = "database"
	}
	return pgconn.ConnectConfig(ctx, config)
}
