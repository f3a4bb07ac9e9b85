package bind_test

import (
	"testing"

	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/streamtest/postgres"
)

// TestColumnNamesEqualPostgres asks PostgreSQL how it calls columns without AS.
func TestColumnNamesEqualPostgres(t *testing.T) {
	conn := postgres.Start(t)
	for _, e := range []string{
		"1", "1 + 1", "'x'", "-1", "NULL", "1::int", "1::int::text", "CAST(1 AS bigint)",
		"date '2024-01-01'", "lower('A')", "lower('A')::text", "pg_catalog.lower('A')",
		"(SELECT 1)", "(SELECT 1 AS a)", "(SELECT 1::int)::text", "(SELECT count(*) FROM (SELECT 1) t)",
		"(VALUES (1))", "(SELECT 1 AS a UNION ALL SELECT 2 AS b LIMIT 1)", "EXISTS (SELECT 1)",
		"NOT EXISTS (SELECT 1)", "ARRAY(SELECT 1)", "1 IN (SELECT 1)", "1 = ANY (SELECT 1)",
		"ARRAY[1]", "(ARRAY[1])[1]", "(ARRAY[1])[1:2]", "('{}'::jsonb)['a']", "ROW(1, 2)",
		"CASE WHEN true THEN 1 END", "CASE WHEN true THEN 1 ELSE lower('a')::int END",
		"CASE WHEN true THEN 1 ELSE 2::int END", "(CASE WHEN true THEN 1 END)::text",
		"COALESCE(1, 2)", "NULLIF(1, 2)", "GREATEST(1, 2)", "LEAST(1, 2)", "LEAST(1, 2)::text",
		"EXTRACT(year FROM date '2024-01-01')", "SUBSTRING('abc' FROM 2)", "TRIM('a')",
		"TRIM(LEADING 'a' FROM 'a')", "POSITION('a' IN 'a')", "OVERLAY('a' PLACING 'b' FROM 1)",
		"timestamp '2024-01-01' AT TIME ZONE 'UTC'", "CURRENT_DATE", "CURRENT_TIMESTAMP",
		"LOCALTIMESTAMP", "'a' COLLATE \"C\"", "1 IS NULL", "true AND false", "1 BETWEEN 0 AND 2",
		"'a' LIKE 'b'", "interval '1 day'", "x.a", "x", "(x).a", "x.a[1]", "x.a::text[]",
	} {
		text := "SELECT " + e + " FROM (SELECT ARRAY[1] AS a) x"
		want, err := conn.Prepare(t.Context(), "", text, nil)
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		raws, err := sql.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		st, err := sql.Bind(raws[0], catalog.New(), sql.Options{})
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		if got, want := st.(*sql.Select).Columns[0].Name, want.Fields[0].Name; got != want {
			t.Errorf("%s is called %q, by PostgreSQL %q", e, got, want)
		}
	}
}
