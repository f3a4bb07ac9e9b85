package nodetest_test

import (
	"fmt"
	"testing"

	"weir/protocol"
	"weir/stream/streamtest/postgres"
)

var declaredSchema = []string{
	"CREATE TYPE mood AS ENUM ('glad', 'sad')",
	"CREATE DOMAIN stamp AS timestamptz(6)",
	"CREATE TYPE pair AS (tags varchar[], at time(6))",
	`CREATE TABLE shop (id int PRIMARY KEY, title varchar, code varchar(3), plain text,
		tags varchar[] DEFAULT '{a}', codes varchar(3)[], chars char(2)[], moods mood[], m mood,
		docs json[], bits varbit(5), opened timestamp(6) DEFAULT '2026-01-01', seen timestamptz(6),
		brief timestamp(3), bare timestamp, at time(6), span interval(6), times timestamp(6)[], s stamp)`,
	"CREATE INDEX ON shop (opened)",
	`INSERT INTO shop (id, title, moods, seen, bare, times, span)
		VALUES (1, 'north', '{sad}', '2026-01-01 00:00:00.123456+00', '2026-01-01',
		'{2026-01-02}', '1.5s')`,
	`CREATE VIEW shown AS SELECT tags, opened, moods, id::varchar AS a, bare::timestamp(6) AS b
		FROM shop`,
	"CREATE MATERIALIZED VIEW kept AS SELECT id, tags, opened, moods FROM shop",
	"CREATE TABLE copied AS SELECT tags, opened, moods, plain::varchar FROM shop",
	"CREATE TABLE alike (LIKE shop)",
	"CREATE TABLE altered (a text[], b timestamp, c timestamp(6))",
	"INSERT INTO altered VALUES ('{x}', '2026-01-01', '2026-01-01')",
	"ALTER TABLE altered ALTER a TYPE varchar[], ALTER b TYPE timestamp(6), ALTER c TYPE timestamp",
	"CREATE FUNCTION later(t timestamp(6)) RETURNS timestamp(6) RETURN t + interval '1 day'",
}

var declaredQueries = []string{
	`SELECT relname, attname, format_type(atttypid, atttypmod), atttypmod FROM pg_attribute
		JOIN pg_class c ON c.oid = attrelid WHERE attnum > 0 AND
		relname IN ('shop', 'shown', 'kept', 'copied', 'alike', 'altered', 'pair') ORDER BY 1, attnum`,
	`SELECT column_name, data_type, udt_schema, udt_name, character_maximum_length,
		character_octet_length, datetime_precision, column_default FROM information_schema.columns
		WHERE table_name = 'shop' ORDER BY ordinal_position`,
	`SELECT data_type, udt_name FROM information_schema.element_types WHERE object_name = 'shop'
		ORDER BY collection_type_identifier::int`,
	"SELECT table_name FROM information_schema.view_table_usage WHERE view_name = 'shown'",
	"SELECT format_type(typbasetype, typtypmod) FROM pg_type WHERE typname = 'stamp'",
	"SELECT pg_get_function_arguments('later'::regproc), pg_get_function_result('later'::regproc)",
	"SELECT pg_typeof(title), pg_typeof(tags), pg_typeof(moods), pg_typeof(opened) FROM shop",
	`SELECT tags || 'b'::varchar, 'a' = ANY (tags), tags @> ARRAY['a']::varchar[], later(opened),
		opened = bare, coalesce(opened, bare), times, span, moods FROM shop WHERE opened = '2026-01-01'`,
	"TABLE kept", "TABLE shown", "TABLE altered",
}

// describedTypes returns the types and modifiers in the row description of a query.
func describedTypes(t *testing.T, s *viewSession, query string) (out []string) {
	d, err := s.conn.Prepare(t.Context(), "", query, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range d.Fields {
		out = append(out, s.run(fmt.Sprintf("SELECT format_type(%d, %d)", f.DataTypeOID, f.TypeModifier)))
	}
	return out
}

func TestTypesAreReportedAsDeclared(t *testing.T) {
	pg, n := &viewSession{t: t, conn: postgres.Start(t)}, startViewNet(t, protocol.Newest)
	pg.run(declaredSchema...)
	n.run(declaredSchema...)
	const query = `SELECT title, tags, codes, moods, opened, seen, at, span, times, id::varchar,
		'{}'::varchar[], bare::timestamp(6) FROM shop ORDER BY id`
	for name, at := range map[string]*viewNet{"created": n, "restored": n.restored()} {
		at.await("SELECT count(*) FROM kept", "1")
		for _, text := range declaredQueries {
			if got, want := at.run(text), pg.run(text); got != want {
				t.Errorf("%s: %s\n got %s\nwant %s", name, text, got, want)
			}
		}
		got, want := describedTypes(t, at.viewSession, query), describedTypes(t, pg, query)
		if fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%s: row description\n got %q\nwant %q", name, got, want)
		}
	}
	n.proven("SELECT tags, title::varchar, pg_typeof(tags) FROM shop WHERE opened = '2026-01-01'")
}

func TestSixDigitsKeepWatermarks(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE STREAM a (ts timestamp(6), WATERMARK FOR ts AS ts)",
		"CREATE STREAM b (ts timestamp, tags text[], other timestamp, WATERMARK FOR ts AS ts)",
		`INSERT INTO b VALUES ('2025-01-01 00:30', '{x}', '2025-01-01'),
			('2025-01-01 01:00', NULL, NULL)`,
		"ALTER STREAM b ALTER tags TYPE varchar[], ALTER other TYPE timestamp(6)",
		`CREATE MATERIALIZED VIEW v AS SELECT window_end, count(*) FROM TUMBLE((SELECT ts FROM a
			UNION ALL SELECT ts::timestamp(6) FROM b), ts, INTERVAL '1 hour')
			GROUP BY 1 EMIT ON WINDOW CLOSE`,
		"INSERT INTO a VALUES ('2025-01-01 00:10'), ('2025-01-01 02:00')")
	n.await("TABLE v", "2025-01-01 01:00:00|2")
	n.expect("SELECT tags, other FROM b WHERE other IS NOT NULL", "{x}|2025-01-01 00:00:00")
}
