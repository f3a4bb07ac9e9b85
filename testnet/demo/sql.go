package demo

import (
	"context"
	"fmt"
	"strings"

	"weir/client"
	"weir/node/setup"
	"weir/testnet/flights"
)

const flightsStream = airline + ".flights"

// The views that the demo keeps up to date.
const (
	createDaily = `CREATE MATERIALIZED VIEW daily_delays AS
SELECT window_start, window_end, origin, count(*) AS flights,
       avg(delay_min) AS avg_delay, max(delay_min) AS max_delay
FROM TUMBLE(flights, departed_at, INTERVAL '1 day')
GROUP BY window_start, window_end, origin
EMIT ON WINDOW CLOSE`

	createRoutes = `CREATE MATERIALIZED VIEW routes AS
SELECT origin, destination, count(*) AS flights, sum(distance_mi) AS miles
FROM flights GROUP BY origin, destination`

	createAirports = `CREATE MATERIALIZED VIEW airports AS
SELECT origin, count(*) AS flights, avg(delay_min) AS avg_delay, max(delay_min) AS max_delay
FROM flights GROUP BY origin`

	shareFlights = "GRANT SELECT ON flights, daily_delays, routes, airports TO " +
		airport + ", " + agency + ", " + regulator
)

// The questions that it asks them.
const (
	countDaily = "SELECT count(*) AS closed_windows FROM airline.daily_delays"

	worstAirports = "SELECT origin, flights, round(avg_delay, 1) AS avg_delay, max_delay " +
		"FROM airline.airports WHERE flights >= 200 ORDER BY avg_delay DESC, origin LIMIT 5"

	busiestRoutes = "SELECT origin, destination, flights, miles " +
		"FROM airline.routes ORDER BY flights DESC, origin, destination LIMIT 5"

	provenQuery = "SELECT origin, flights, avg_delay, max_delay " +
		"FROM airline.airports WHERE origin = 'LAX'"
)

// declare creates the stream, admits its producers, and creates the views.
func (d *story) declare(ctx context.Context) error {
	signer, err := d.signer(ctx, setup.OwnerKey, setup.OwnerRole)
	if err != nil {
		return err
	}
	var writers []string
	for p := range producers {
		writers = append(writers, writer(p))
	}
	grant := fmt.Sprintf("GRANT INSERT ON flights TO %s WRITERS (%s)", producerRole,
		strings.Join(writers, ", "))
	return d.execAll(ctx, signer,
		flights.CreateStream, grant, createDaily, createRoutes, createAirports, shareFlights)
}

// signer returns a signer for a role, with a key of the network's directory.
func (d *story) signer(ctx context.Context, keyName, role string) (*client.Signer, error) {
	key, err := client.HomeKeys(d.dir).Load(keyName)
	if err != nil {
		return nil, err
	}
	return d.client.NewSigner(ctx, key, role)
}

// execAll runs statements one after another, and prints their blocks.
func (d *story) execAll(ctx context.Context, signer *client.Signer, statements ...string) error {
	for _, sql := range statements {
		r, err := signer.Exec(ctx, sql)
		if err != nil {
			return fmt.Errorf("%s: %w", headline(sql), err)
		}
		d.say("   block %-4d %s\n", r.Height, headline(sql))
	}
	return nil
}

// headline is a statement's first line.
func headline(sql string) string {
	line, _, _ := strings.Cut(sql, "\n")
	return strings.TrimSuffix(strings.TrimSuffix(strings.TrimSuffix(line, " AS"), " ("), " VALUES")
}
