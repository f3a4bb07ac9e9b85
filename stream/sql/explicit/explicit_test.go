package explicit_test

import (
	"errors"
	"strings"
	"testing"

	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/sql/explicit"
	"weir/stream/value"
)

// inBerlin returns a Bind for a session on protocol version 2 with the time zone of Berlin and
// day-first dates.
func inBerlin(t *testing.T) explicit.Bind {
	t.Helper()
	var s value.Settings
	_, _ = s.Set(value.TimeZone, "Europe/Berlin")
	_, _ = s.Set(value.DateStyle, "DMY")
	cat := catalog.New()
	bind := func(text string) (sql.Statement, error) {
		raws, err := sql.Parse(text)
		if err != nil {
			return nil, err
		}
		return sql.Bind(raws[0], cat, sql.Options{Role: "r", Settings: s, Syntax: true})
	}
	stmt, err := bind(
		"CREATE TABLE t (id int PRIMARY KEY, tz timestamptz, ts timestamp DEFAULT now())")
	if err == nil {
		_, err = cat.Create(stmt.(*sql.CreateTable).Relation)
	}
	if err != nil {
		t.Fatal(err)
	}
	return bind
}

func TestStatementsNameTheirZone(t *testing.T) {
	bind := inBerlin(t)
	for text, want := range map[string]string{
		"UPDATE t SET tz = now() - interval '24 hours'": "UPDATE t SET tz = now() - interval '24 hours'",
		"UPDATE t SET tz = '03.04.2026 00:30'":          "UPDATE t SET tz = '2026-04-02 22:30:00+00'",
		"UPDATE t SET tz = ts":                          "UPDATE t SET tz = timezone(Z, (ts))",
		"UPDATE t SET tz = timestamp '2026-07-01'": "UPDATE t SET tz = " +
			"timezone(Z, (timestamp '2026-07-01'))",
		"UPDATE t SET tz = '2026-07-01'::timestamp without time zone": "UPDATE t SET tz = " +
			"timezone(Z, ('2026-07-01'::timestamp without time zone))",
		"UPDATE t SET tz = CAST(ts AS date)": "UPDATE t SET tz = " +
			"timezone(Z, (CAST(ts AS date))::timestamp)",
		"UPDATE t SET ts = localtimestamp": "UPDATE t SET ts = (timezone(Z, (now()))::timestamp)",
		"DELETE FROM t WHERE tz < now() - interval '1 day'": "DELETE FROM t WHERE tz < " +
			"timezone(Z, timezone(Z, (now())::timestamptz) - interval '1 day')",
		"INSERT INTO t VALUES (1, now(), NULL) ON CONFLICT (id) DO UPDATE SET ts = excluded.tz " +
			"RETURNING tz::date": "INSERT INTO t VALUES (1, now(), NULL) ON CONFLICT (id) DO UPDATE " +
			"SET ts = timezone(Z, (excluded.tz)) RETURNING timezone(Z, (tz))::date",
		"INSERT INTO t (id) VALUES (1), (2)": "INSERT INTO t (id, ts) VALUES " +
			"(1, timezone(Z, (now()))::timestamp without time zone), " +
			"(2, timezone(Z, (now()))::timestamp without time zone)",
	} {
		got, err := explicit.Statement(text, false, bind)
		short := strings.NewReplacer(" ", "", "'Europe/Berlin'", "Z")
		if err != nil || short.Replace(got) != short.Replace(want) {
			t.Errorf("%s\n got %s, %v\nwant %s", text, got, err, want)
		}
	}
}

func TestUnrewritableStatementsAreRejected(t *testing.T) {
	bind := inBerlin(t)
	for text, definition := range map[string]bool{
		"DELETE FROM t WHERE tz::text = ''":                        false,
		"UPDATE t SET tz = tz + make_interval(days => id)":         false,
		"INSERT INTO t (id) SELECT 1":                              false,
		"CREATE MATERIALIZED VIEW v AS SELECT id, tz::date FROM t": true,
	} {
		got, err := explicit.Statement(text, definition, bind)
		if e, ok := errors.AsType[*sql.Error](err); !ok || e.SQLState != "0A000" || e.Hint == "" {
			t.Errorf("%s: got %q, %v", text, got, err)
		}
	}
}
