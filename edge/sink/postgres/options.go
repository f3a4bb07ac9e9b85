package postgres

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"

	"weir/edge/settings"
	"weir/edge/sink"
)

// Open implements sink.Open. Options that the sink does not know are connection parameters.
func Open(_ context.Context, name string, at settings.Address, _ sink.Env) (sink.Target, error) {
	t := &Target{name: name}
	rest := url.Values{}
	for key, values := range at.Options {
		switch v := values[len(values)-1]; key {
		case "table":
			t.table = strings.Split(v, ".")
		case "key":
			t.key = strings.Split(v, ",")
		case "rows":
			n, err := strconv.ParseInt(v, 10, 64)
			if err != nil || n < 1 {
				return nil, fmt.Errorf("rows=%s: write how many rows a transaction may have", v)
			}
			t.rows = n
		default:
			rest[key] = values
		}
	}
	address := "postgres://" + at.Target
	if len(rest) > 0 {
		address += "?" + rest.Encode()
	}
	config, err := pgx.ParseConfig(address)
	if err != nil {
		return nil, errors.New("invalid address of a PostgreSQL server: write it as " +
			"postgres://user@host:5432/database?table=usage; put the password in PGPASSWORD or ~/.pgpass")
	}
	config.RuntimeParams["application_name"] = "weir " + name
	config.RuntimeParams["timezone"] = "UTC"
	config.RuntimeParams["datestyle"] = "ISO"
	config.RuntimeParams["client_encoding"] = "UTF8" // the default is that of the database
	t.config = config
	return t, nil
}
