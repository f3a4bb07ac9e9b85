package nodetest_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
)

func TestEventTime(t *testing.T) {
	c := large(t)
	t.Run("a large COPY has no late rows", func(t *testing.T) {
		(&copier{c.Conn, t}).copiesBackwards()
	})
	t.Run("views say what they wait for", func(t *testing.T) { (&copier{c.Conn, t}).waits() })
	t.Run("generated columns", func(t *testing.T) { (&copier{c.Conn, t}).generates() })
}

// copiesBackwards copies 21 days, newest first, while another session on the same lane inserts even
// older rows.
func (c *copier) copiesBackwards() {
	c.run("CREATE STREAM reading (ts timestamptz, kwh int, WATERMARK FOR ts AS ts)",
		`CREATE MATERIALIZED VIEW daily AS SELECT ts::date AS day, sum(kwh) AS kwh FROM reading
			GROUP BY 1 EMIT ON WINDOW CLOSE`)
	other, err := pgx.ConnectConfig(c.t.Context(), c.Config())
	if err != nil {
		c.t.Fatal(err)
	}
	defer other.Close(c.t.Context())
	copied, stopped := make(chan struct{}), make(chan error)
	go func() {
		for {
			_, err := other.Exec(c.t.Context(), "INSERT INTO reading VALUES ('2020-01-01Z', 0)")
			select {
			case <-copied:
			default:
				if err == nil {
					continue
				}
			}
			stopped <- err
			return
		}
	}()
	var data strings.Builder
	for i := 21 * 1440; i >= 0; i-- {
		fmt.Fprintf(&data, "%s\t1\n", time.Date(2024, 1, 1, 0, i, 0, 0, time.UTC).Format(time.RFC3339))
	}
	_, err = c.copies("reading", strings.NewReader(data.String()))
	close(copied)
	if failed := <-stopped; err != nil || failed != nil {
		c.t.Fatal(err, failed)
	}
	c.ask("true", "SELECT (count(DISTINCT weir_height) = 1)::text FROM reading WHERE kwh = 1")
	c.ask("0", "SELECT count(*)::text FROM reading_late WHERE kwh = 1")
	c.ask("21 30240", "SELECT count(*) || ' ' || sum(kwh) FROM daily WHERE kwh > 0")
}

func (c *copier) waits() {
	c.run("CREATE STREAM a (ts timestamptz, WATERMARK FOR ts AS ts)",
		"CREATE STREAM b (ts timestamptz, WATERMARK FOR ts AS ts)",
		`CREATE MATERIALIZED VIEW hours AS SELECT date_trunc('hour', ts) AS hour, count(*) AS n
			FROM (SELECT ts FROM a UNION ALL SELECT ts FROM b) u GROUP BY 1 EMIT ON WINDOW CLOSE`,
		"CREATE MATERIALIZED VIEW total AS SELECT sum(n) FROM hours",
		"CREATE MATERIALIZED VIEW live AS SELECT count(*) FROM a",
		"INSERT INTO a VALUES ('2024-01-01 10:00Z'), ('2024-01-01 12:00Z')")
	const waiting = "SELECT coalesce(waiting_for, 'nothing') FROM weir_views WHERE name = "
	c.ask("a first b.ts: the stream has had no rows", waiting+"'hours'")
	c.ask("a first b.ts: the stream has had no rows", waiting+"'total'")
	c.ask("nothing", waiting+"'live'")
	if _, err := c.Exec(c.t.Context(), "ALTER STREAM b ADVANCE WATERMARK TO $1",
		time.Date(2024, 2, 1, 0, 0, 0, 0, time.UTC)); err != nil {
		c.t.Fatal(err)
	}
	c.ask("a later a.ts", "SELECT left(waiting_for, 12) FROM weir_views WHERE name = 'hours'")
	c.ask("1", "SELECT sum::text FROM total")
}

func (c *copier) generates() {
	c.run(`CREATE STREAM click (ms bigint,
			ts timestamptz GENERATED ALWAYS AS (to_timestamp(ms / 1000.0)) STORED, WATERMARK FOR ts AS ts)`,
		`CREATE MATERIALIZED VIEW clicks AS SELECT window_start, count(*) AS n
			FROM TUMBLE(click, ts, INTERVAL '1 second') GROUP BY 1 EMIT ON WINDOW CLOSE`,
		"INSERT INTO click VALUES (1704067200001)", "INSERT INTO click SELECT 1704067200999")
	if _, err := c.copies("click", strings.NewReader("1704067201000\n")); err != nil {
		c.t.Fatal(err)
	}
	c.ask("2024-01-01 00:00:00+00 2", "SELECT window_start || ' ' || n FROM clicks")
	_, err := c.Exec(c.t.Context(), "INSERT INTO click VALUES (1, now())")
	refused(c.t, err, "428C9", "non-DEFAULT value", "")
	_, err = c.Exec(c.t.Context(), "INSERT INTO click VALUES (9000000000000000000)")
	refused(c.t, err, "22008", "out of range", "")
	_, err = c.Exec(c.t.Context(),
		"ALTER STREAM click ADD s bigint GENERATED ALWAYS AS (ms / 1000) STORED")
	refused(c.t, err, "0A000", "added column", "")
}
