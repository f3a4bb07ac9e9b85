package programs

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"weir/stream/streamtest/postgres"
)

// The names sort against the order of creation, so a restore fails if a dependency is missing.
const dumpedSchema = `
CREATE SCHEMA z;
CREATE TYPE z.mood AS ENUM ('sad', 'ok');
CREATE STREAM z."Read'ings" (
	meter int NOT NULL, ms bigint, mood z.mood DEFAULT 'ok', kwh numeric(8,2) CHECK (kwh >= 0),
	"Kwh" int DEFAULT -1 CHECK ("Kwh" < 0),
	"At" timestamptz GENERATED ALWAYS AS (to_timestamp(ms / 1000.0)) STORED, sent timestamp,
	WATERMARK FOR "At" AS "At" - INTERVAL '5 minutes', WATERMARK FOR sent AS sent GLOBAL
) WITH (retention = '3000 days', retention_bytes = '10 GB');
CREATE STREAM z.clicks (page text, at timestamp, WATERMARK FOR at AS at) WITH (corrections = true);
CREATE STREAM z.idle (at timestamptz, WATERMARK FOR at AS at) WITH (idle_timeout = '1 hour');
CREATE STREAM z.plain (n int);
CREATE TABLE z.meter (id serial PRIMARY KEY, name text UNIQUE);
CREATE TABLE z.tariff (meter int PRIMARY KEY REFERENCES z.meter, cents int)
	WITH (history = true, history_retention = '400 days');
INSERT INTO z.meter (name) VALUES ('a'), ('b');
INSERT INTO z.tariff VALUES (1, 30), (2, 40);
INSERT INTO z."Read'ings" (meter, ms, kwh, sent) VALUES
	(1, 1767225600000, 1.5, '2026-01-01'), (2, 1767225700000, 2, '2026-01-01'),
	(1, 1767236400000, 4, '2026-01-02');
INSERT INTO z.clicks VALUES ('/', '2026-01-01 00:10'), ('/', '2026-01-01 03:00');
INSERT INTO z.plain VALUES (1), (1), (NULL);
CREATE VIEW y_named AS SELECT name, kwh FROM z."Read'ings" JOIN z.meter ON meter = id;
CREATE MATERIALIZED VIEW x_total AS SELECT name, sum(kwh) AS kwh FROM y_named GROUP BY name;
CREATE INDEX ON x_total (kwh);
CREATE VIEW w_top AS SELECT max(kwh) FROM x_total;
CREATE MATERIALIZED VIEW v_top AS SELECT * FROM w_top;
CREATE MATERIALIZED VIEW e_meters AS SELECT * FROM z.meter;
CREATE MATERIALIZED VIEW d_hourly AS
	SELECT meter, window_start, sum(kwh) FROM TUMBLE(z."Read'ings", "At", INTERVAL '1 hour')
	GROUP BY meter, window_start EMIT ON WINDOW CLOSE;
CREATE MATERIALIZED VIEW c_pages
	WITH (allowed_lateness = '2 days', key = (window_start, page), state_entries = 5000) AS
	SELECT page, window_start, count(*) FROM TUMBLE(z.clicks, at, INTERVAL '1 hour')
	GROUP BY page, window_start;
CREATE MATERIALIZED VIEW b_late AS SELECT count(*) FROM z.clicks_late;
CREATE MATERIALIZED VIEW a_versions AS SELECT meter, cents FROM z.tariff_history;
CREATE VIEW a_failed AS SELECT count(*) FROM x_total_errors;
COMMENT ON COLUMN z.clicks.page IS 'the path';
REVOKE SELECT ON z.plain FROM PUBLIC`

const acceptLosses = "--dbname=dbname=weir options=-cweir.dump_loses=on"

// Later writes show that the restored relations also behave alike.
const afterRestore = `
INSERT INTO z.meter (name) VALUES ('c');
UPDATE z.tariff SET cents = 31 WHERE meter = 1;
INSERT INTO z."Read'ings" (meter, ms, kwh, sent) VALUES (3, 1767243600000, 8, '2026-01-03');
INSERT INTO z."Read'ings" (meter, ms, kwh, sent) VALUES (1, 1767225600001, 16, '2026-01-03');
INSERT INTO z.clicks VALUES ('/', '2026-01-01 00:20');
INSERT INTO z.clicks VALUES ('/', '2025-01-01')`

func requirePsql(t *testing.T) {
	t.Helper()
	for _, program := range []string{"pg_dump", "pg_restore", "psql"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("%s is not installed: run scripts/peers", program)
		}
	}
}

func isWarning(line string) bool {
	return strings.HasPrefix(line, "WARNING: ") || strings.HasPrefix(line, "HINT: ")
}

// schemaDump returns the definitions in a dump, without the lines that differ between runs.
func (d *dev) schemaDump(t *testing.T) string {
	var out strings.Builder
	for line := range strings.Lines(d.run(t, "", "pg_dump", "--schema-only")) {
		if !strings.HasPrefix(line, `\`) && !isWarning(line) {
			out.WriteString(line)
		}
	}
	return out.String()
}

func TestDumpRestoresStreamsAndViews(t *testing.T) {
	requirePsql(t)
	for name, restore := range map[string][]string{
		"plain":  {"psql", "-Xq", "-v", "ON_ERROR_STOP=1", "-f"},
		"custom": {"pg_restore", "--exit-on-error", "-d", "weir"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			from, to := startDev(t), startDev(t)
			for statement := range strings.SplitSeq(dumpedSchema, ";\n") {
				from.exec(t, statement)
			}
			file := filepath.Join(t.TempDir(), "dump")
			warnings := from.run(t, "", "pg_dump", "--format", name, "--file", file, acceptLosses)
			if !strings.Contains(warnings, "but not their history: z.tariff") ||
				strings.Contains(warnings, "late rows") || strings.Contains(warnings, "pg_dump: warning") {
				t.Errorf("pg_dump printed %q", warnings)
			}
			to.run(t, "", restore[0], append(restore[1:], file)...)
			if a, b := from.schemaDump(t), to.schemaDump(t); a != b {
				t.Errorf("the original is\n%s\nand the copy is\n%s", a, b)
			}
			for statement := range strings.SplitSeq(afterRestore, ";\n") {
				from.exec(t, statement)
				to.exec(t, statement)
			}
			for _, relation := range []string{
				`z."Read'ings"`, "z.clicks", "z.plain", "z.meter", "z.tariff", "y_named", "x_total",
				"w_top", "v_top", "e_meters", "d_hourly", "c_pages", "b_late", "a_versions", "a_failed",
			} {
				query := "SELECT r::text FROM " + relation + " r ORDER BY 1"
				to.expect(t, query, from.rows(t, query))
			}
			to.expect(t, "SELECT meter, sum FROM d_hourly ORDER BY window_start, meter",
				"1|1.50\n2|2.00\n1|4.00")
			to.expect(t, "SELECT weir_offset FROM z.plain ORDER BY 1", "0\n1\n2")
			warnings = from.run(t, "", "pg_dump", "--file", file, acceptLosses)
			if !strings.Contains(warnings, "will include them after a restore: public.d_hourly") {
				t.Errorf("pg_dump printed %q", warnings)
			}
		})
	}
}

func TestDumpOfStreamsRestoresIntoPostgreSQL(t *testing.T) {
	requirePsql(t)
	from := startDev(t)
	from.exec(t, `CREATE STREAM s (at timestamp, WATERMARK FOR at AS at) WITH (retention = '1 day');
		CREATE TABLE h (id int PRIMARY KEY) WITH (history = true)`)
	from.exec(t, "INSERT INTO s VALUES ('2026-01-01'); INSERT INTO h VALUES (7)")
	file := filepath.Join(t.TempDir(), "dump")
	from.run(t, "", "pg_dump", "--file", file, acceptLosses)
	server := postgres.StartServer(t, "fsync=off")
	out := from.run(t, "", "psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-h", server.Dir, "-p", "5432",
		"-d", "postgres", "-o", os.DevNull, "-f", file, "-c", `\o`, "-c",
		"SELECT * FROM public.s, public.h")
	if out != "2026-01-01 00:00:00|7\n" {
		t.Errorf("PostgreSQL has %q", out)
	}
}
