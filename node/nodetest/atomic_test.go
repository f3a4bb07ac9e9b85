package nodetest

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/auth"
)

const accountsAndTotal = `CREATE TABLE account (id int PRIMARY KEY, eur int CHECK (eur >= 0));
	INSERT INTO account VALUES (1, 100), (2, 0);
	CREATE MATERIALIZED VIEW total AS SELECT sum(eur) AS eur FROM account;
	CREATE MATERIALIZED VIEW doubled AS SELECT 2 * eur AS eur FROM total;
	CREATE TABLE log (n int); CREATE STREAM spent (eur int);
	CREATE MATERIALIZED VIEW spending AS SELECT sum(eur) AS eur FROM spent;
	CREATE FUNCTION so_far() RETURNS bigint LANGUAGE plpgsql STABLE
		AS $$BEGIN RETURN (SELECT count(*) FROM spent); END$$`

const debit = "UPDATE account SET eur = eur - 30 WHERE id = 1; "

func TestMessageIsAtomicOrRefused(t *testing.T) {
	ExpectAll(t, Connect(t, Start(t).DSN("weir")),
		accountsAndTotal, "",
		debit+"TABLE total; UPDATE account SET eur = -1", "0A000",
		debit+"TABLE doubled; ROLLBACK", "0A000",
		debit+"TABLE total; TABLE missing", "0A000",
		debit+"TABLE total; SELECT pg_notify('c', '')", "0A000",
		debit+"INSERT INTO log TABLE total", "0A000",
		debit+"TABLE spending; UPDATE account SET eur = -1", "23514",
		debit+"INSERT INTO spent SELECT eur FROM account; UPDATE account SET eur = -1", "23514",
		debit+"CREATE STREAM fresh (n int); INSERT INTO fresh VALUES (1); SELECT 1 / 0", "22012",
		debit+"CREATE STREAM fresh (n int CHECK (n > 1)); INSERT INTO fresh VALUES (1)", "23514",
		`CREATE STREAM fresh (n int); INSERT INTO fresh VALUES (1);
			ALTER STREAM fresh ADD CHECK (n > 1)`, "55000",
		"CREATE STREAM fresh (n int); INSERT INTO fresh VALUES (1); DROP STREAM fresh", "55000",
		"SELECT (TABLE total), count(*) FROM spent", "100|0",
		"TABLE fresh", "42P01",

		debit+"TABLE total; TABLE doubled", "140",
		debit+"TABLE total; COMMIT; INSERT INTO log TABLE total", "INSERT 0 1",
		"INSERT INTO log SELECT count(*) FROM spent; INSERT INTO spent VALUES (1)", "INSERT 0 1",
		"INSERT INTO spent VALUES (2); SELECT so_far()", "2",
		"SELECT n FROM log ORDER BY n", "0;40",
		`CREATE STREAM a (n int); INSERT INTO a VALUES (1); CREATE STREAM b (n int);
			INSERT INTO b VALUES (2); INSERT INTO a VALUES (3); TABLE a UNION TABLE b ORDER BY 1`,
		"1;2;3")
}

func TestTransactionIsToldThatItCannotSeeItsWrites(t *testing.T) {
	c := Connect(t, Start(t).DSN("weir"))
	ExpectAll(t, c, accountsAndTotal, "")
	const spend = "INSERT INTO spent VALUES (1); "
	for _, text := range []string{
		spend + "TABLE spent", spend + "TABLE spending", spend + "SELECT so_far()",
		spend + "COPY spent TO STDOUT", spend + "DECLARE c CURSOR FOR TABLE spent",
		spend + "INSERT INTO spent TABLE spent", spend + "INSERT INTO log TABLE spending",
		spend + "CREATE TABLE copy AS TABLE spent", debit + "TABLE doubled",
		"TRUNCATE account; TABLE total",
	} {
		ExpectAll(t, c, "BEGIN; "+text, "0A000", "ROLLBACK", "")
	}
	ExpectAll(t, c,
		"BEGIN; UPDATE account SET eur = 0 WHERE id = 3; TABLE total", "100",
		"SAVEPOINT p; "+debit+spend+"ROLLBACK TO p; SELECT eur, so_far() FROM total", "100|0",
		"INSERT INTO log SELECT count(*) FROM spent; "+spend+"COMMIT; TABLE spending", "1",
		`WITH u AS (UPDATE account SET eur = 1 RETURNING id) SELECT eur FROM total, u LIMIT 1`, "100")
}

func TestLargeCopyIntoStreamIsOneTransaction(t *testing.T) {
	c := Connect(t, Start(t).DSN("weir"))
	ExpectAll(t, c, `CREATE TYPE mood AS ENUM ('ok'); CREATE STREAM s (n int, gone int, m mood,
		v varchar(3), twice int GENERATED ALWAYS AS (2 * n) STORED)`, "",
		"ALTER STREAM s DROP COLUMN gone", "", "INSERT INTO s (n) VALUES (0)", "",
		"CREATE MATERIALIZED VIEW v AS SELECT count(*), sum(twice) FROM s", "")
	copyRows := func(n int) error {
		var data strings.Builder
		for i := range n {
			fmt.Fprintf(&data, "%d\tok\tabc\n", i+1)
		}
		_, err := c.CopyFrom(t.Context(), strings.NewReader(data.String()), "COPY s FROM STDIN")
		return err
	}
	ExpectAll(t, c, "BEGIN", "")
	if err := copyRows(9000); err != nil {
		t.Fatal(err)
	}
	ExpectAll(t, c, "ROLLBACK; TABLE v", "1|0")
	if err := copyRows(9000); err != nil {
		t.Fatal(err)
	}
	ExpectAll(t, c, "TABLE v", "9001|81009000",
		`SELECT count(DISTINCT weir_height), count(DISTINCT weir_producer),
			count(DISTINCT weir_offset - n), min(m), min(v) FROM s`, "2|1|1|ok|abc")
}

func TestNewStreamCommitsWithItsRows(t *testing.T) {
	c := Connect(t, Start(t).DSN("weir"))
	for _, rows := range []int{2, 8000} { // the latter need a load
		ExpectAll(t, c, fmt.Sprintf(`
			CREATE STREAM s (n int, twice int GENERATED ALWAYS AS (2 * n) STORED, ts timestamptz,
				WATERMARK FOR ts AS ts);
			CREATE MATERIALIZED VIEW early AS SELECT count(*), sum(twice) FROM s;
			CREATE STREAM marker (n int); DO $$BEGIN INSERT INTO marker VALUES (1); END$$;
			INSERT INTO s (n, ts) SELECT 1, '2020-01-02' FROM generate_series(1, %d);
			CREATE MATERIALIZED VIEW late AS SELECT count(*) FROM s`, rows), "",
			"SELECT * FROM early, late", fmt.Sprintf("%d|%d|%[1]d", rows, 2*rows),
			"SELECT DISTINCT s.weir_height - marker.weir_height FROM s, marker", "0",
			"INSERT INTO s (n, ts) VALUES (2, '2020-01-01')", "", "SELECT n FROM s_late", "2",
			"INSERT INTO s (n, ts) VALUES (3, '2020-01-03')", "",
			"SELECT count(DISTINCT weir_producer) FROM s", "1",
			"DROP STREAM s, marker CASCADE", "")
	}
}

func TestRowsFollowTheirNewStreamInVersion4(t *testing.T) {
	n := Start(t, func(g *auth.Genesis) { g.ProtocolVersion = 4 })
	ExpectAll(t, Connect(t, n.DSN("weir")),
		"CREATE STREAM s (n int); INSERT INTO s VALUES (1); TABLE s", "1",
		"DO $$BEGIN CREATE STREAM r (n int); INSERT INTO r VALUES (1); END$$", "55000")
}

func TestNewStreamKeepsItsValues(t *testing.T) {
	const (
		columns = `(m mood, a text[], j jsonb, k json, b bytea, f float8, d numeric, c char(3),
			i interval, ts timestamptz, r int4range, v text DEFAULT 'x');`
		values = ` VALUES ('ok', '{NULL,"NULL",""}', 'null', '{"b": 1,  "a": 2}', '\x005c',
			0.1::float8 + 0.2, 1.50, 'a', '-1 day 2 hours', '02/01/2020 10:00', '[1,3)', E'\\''\n'),
			(NULL, '{}', NULL, NULL, '', '-0', 0, '', NULL, 'infinity', 'empty', NULL);`
	)
	ExpectAll(t, Connect(t, Start(t).DSN("weir")),
		"SET timezone = 'Asia/Tokyo'; SET datestyle = 'SQL, DMY'; SET intervalstyle = sql_standard", "",
		"CREATE TYPE mood AS ENUM ('ok'); CREATE STREAM a "+
			columns+"INSERT INTO a"+values+"CREATE STREAM b "+columns, "",
		"INSERT INTO b"+values, "",
		"SELECT count(*) FROM a JOIN b ON ROW(a.*)::text = ROW(b.*)::text", "2")
}

func TestRollbackKeepsSetval(t *testing.T) {
	ExpectAll(t, Connect(t, Start(t).DSN("weir")),
		"CREATE SEQUENCE q; CREATE TABLE t (id int PRIMARY KEY DEFERRABLE INITIALLY DEFERRED)", "",
		"BEGIN; SELECT setval('q', 100); SELECT nextval('q'); ROLLBACK; SELECT nextval('q')", "102",
		"SELECT setval('q', 200, false); SELECT 1 / 0", "22012",
		"SELECT nextval('q')", "200",
		"BEGIN; SAVEPOINT p; SELECT setval('q', 300); ROLLBACK TO p; SELECT nextval('q')", "301",
		"ROLLBACK; SELECT nextval('q')", "302",
		"BEGIN; SELECT setval('q', 400); INSERT INTO t VALUES (1), (1); COMMIT", "23505",
		"SELECT nextval('q')", "401",
		"BEGIN; ALTER SEQUENCE q RESTART; SELECT setval('q', 5); ROLLBACK; SELECT nextval('q')", "402")
}

func TestClockAdvancesInATransaction(t *testing.T) {
	ExpectAll(t, Connect(t, Start(t).DSN("weir")),
		"CREATE TABLE t (n int, at timestamptz DEFAULT clock_timestamp())", "",
		"BEGIN; INSERT INTO t VALUES (2); INSERT INTO t VALUES (1); COMMIT", "",
		"SELECT n FROM t ORDER BY at, n", "2;1",
		`CREATE FUNCTION put(n int) RETURNS timestamptz LANGUAGE plpgsql AS $$ DECLARE at timestamptz;
			BEGIN INSERT INTO t VALUES (n) RETURNING t.at INTO at; RETURN at; END $$; TRUNCATE t`, "",
		"BEGIN; SELECT put(-g) FROM generate_series(1, 3) g; SELECT put(-4), put(-5); COMMIT", "",
		"DO 'BEGIN PERFORM put(-6); PERFORM put(-7); END'", "",
		"SELECT -n FROM t ORDER BY at, n", "1;2;3;4;5;6;7")
}
