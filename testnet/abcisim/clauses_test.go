package abcisim

import "testing"

func TestClausesOfDefinitionsAreNotIgnored(t *testing.T) {
	x := SingleNode(t)
	x.MustExec(`CREATE STREAM s (k int); CREATE TABLE t (r float DEFAULT random(),
		i int GENERATED ALWAYS AS IDENTITY (START 2), u text COMPRESSION lz4,
		UNIQUE (u) WITH (fillfactor = 70) USING INDEX TABLESPACE pg_default)`)
	const function = "CREATE FUNCTION f() RETURNS int LANGUAGE sql AS "
	for _, c := range [][2]string{
		{"CREATE STREAM n AS SELECT 1 AS k", "0A000"},
		{"CREATE TABLE n AS SELECT 1 AS k WITH SYSTEM VERSIONING", "0A000"},
		{"SELECT 1 AS k INTO n AS OF HEIGHT 1", "0A000"},
		{"CREATE STREAM n (k int) ON COMMIT DROP", "42P16"},
		{"CREATE STREAM n (LIKE t INCLUDING DEFAULTS)", "0A000"},
		{"CREATE STREAM n (LIKE t INCLUDING IDENTITY)", "0A000"},
		{"CREATE STREAM n (LIKE t INCLUDING INDEXES)", "0A000"},
		{"CREATE STREAM n (k int NULL NOT NULL)", "42601"},
		{"CREATE STREAM n (ts timestamp, WATERMARK FOR ts AS ts OFFSET '5 s')", "42601"},
		{"CREATE STREAM n (k int) WITH (retention = '9 days', retention = '1 day')", "22023"},
		{"CREATE STREAM n (k int) WITH (toast.retention = '1 day')", "22023"},
		{"ALTER STREAM s RESET (retention = '1 day')", "42601"},
		{"ALTER STREAM t RENAME TO n", "42809"},
		{"CREATE TABLE n (k int) WITH (history = false) WITH SYSTEM VERSIONING", "42601"},
		{"CREATE TABLE n (k int, PRIMARY KEY (k) WITH (history = true))", "22023"},
		{"ALTER TABLE t ADD UNIQUE (i) USING INDEX TABLESPACE other", "0A000"},
		{"CREATE TABLE n (k text COMPRESSION other)", "22023"},
		{"GRANT USAGE ON SCHEMA public TO PUBLIC WRITERS (w)", "42601"},
		{function + "'SELECT 1 AS OF HEIGHT 1'", "0A000"},
		{function + "'SELECT abs(1 IGNORE NULLS)'; DO 'BEGIN PERFORM f(); END'", "42601"},
	} {
		x.expect(c[0]+": "+x.Exec(c[0], false), c[1])
	}
}
