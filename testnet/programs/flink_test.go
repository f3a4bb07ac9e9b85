package programs

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

func TestFlinkSQL(t *testing.T) {
	d := startDev(t)
	t.Run("tables and windows", func(t *testing.T) { flinkWindows(t, d) })
	t.Run("statement sets", func(t *testing.T) { flinkStatementSets(t, d) })
	t.Run("nexmark", func(t *testing.T) { flinkNexmark(t, d) })
}

// refuses checks that statements fail with an error that contains want.
func refuses(t *testing.T, d *dev, sql, want string) {
	t.Helper()
	_, err := d.conn.PgConn().Exec(t.Context(), sql).ReadAll()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%s: got %v, want %s", sql, err, want)
	}
}

func flinkWindows(t *testing.T, d *dev) {
	const hop, gap = "(ts, INTERVAL '5' MINUTES, INTERVAL '10' MINUTES)", "(ts, INTERVAL '3' MINUTES)"
	d.exec(t, "CREATE TABLE `Clicks` (`user` STRING COMMENT 'who', proc AS PROCTIME(), "+
		"ts AS TO_TIMESTAMP_LTZ(ms, 3), ms BIGINT, tags ARRAY<TINYINT>, "+
		"WATERMARK FOR ts AS ts - INTERVAL '5' SECONDS) COMMENT 'all clicks'")
	d.exec(t, "CREATE MATERIALIZED VIEW hops AS SELECT HOP_START"+hop+" AS since, HOP_ROWTIME"+hop+
		" AS till, count(*) AS n FROM Clicks GROUP BY HOP"+hop+" EMIT ON WINDOW CLOSE")
	d.exec(t, "CREATE MATERIALIZED VIEW visits AS SELECT `user`, count(*) AS n, "+
		"TIMESTAMPDIFF(MINUTE, SESSION_START"+gap+", SESSION_END"+gap+") AS minutes "+
		"FROM Clicks GROUP BY SESSION"+gap+", `user`")
	d.exec(t, "INSERT INTO Clicks VALUES ('a', 0, ARRAY[1]), ('b', 120000, NULL), "+
		"('a', 120000, NULL), ('a', 360000, NULL)")
	d.expect(t, "SELECT * FROM hops", "1969-12-31 23:55:00+00|1970-01-01 00:04:59.999+00|3")
	d.expect(t, "SELECT * FROM visits ORDER BY 1, 2", "a|1|3\na|2|5\nb|1|3")
	d.expect(t, "SELECT count(proc), bool_and(weir_time = PROCTIME()) FROM clicks", "4|t")
	d.expect(t, "SELECT col_description('clicks'::regclass, 1), "+
		"obj_description('clicks'::regclass, 'pg_class')", "who|all clicks")
	for _, user := range []string{"b", "c", "b"} { // the same query with other values
		d.expect(t, "SELECT count(*) > 0 FROM clicks WHERE `user` = '"+user+"'",
			map[string]string{"b": "t", "c": "f"}[user])
	}
	refuses(t, d, "SELECT HOP_END"+hop+" FROM clicks GROUP BY SESSION"+gap, "needs GROUP BY HOP")
	d.exec(t, "DESCRIBE `Clicks`")
	d.exec(t, "ALTER TABLE Clicks RENAME TO taps")
	d.exec(t, "DROP TABLE taps CASCADE; CREATE STREAM taps (a int)")
	refuses(t, d, "DROP TABLE taps", "42809")

	d.exec(t, "CREATE FUNCTION ifnull(a int, b int) RETURNS int LANGUAGE sql RETURN 42")
	d.expect(t, "SELECT ifnull(1, 2)", "42")
}

func flinkStatementSets(t *testing.T, d *dev) {
	d.exec(t, "CREATE TABLE a (k INT PRIMARY KEY NOT ENFORCED); "+
		"CREATE TABLE s (t TIMESTAMP(3), WATERMARK FOR t AS t)")
	const begin, row = "EXECUTE STATEMENT SET BEGIN ", "INSERT INTO s VALUES ('2024-01-01'); "
	const counts = "SELECT (SELECT count(*) FROM a), (SELECT count(*) FROM s)"
	d.exec(t, begin+"INSERT INTO a VALUES (1); "+row+"END;")
	d.expect(t, counts, "1|1")

	for _, first := range [][2]string{
		{"INSERT INTO a VALUES (1)", "23505"},
		{"INSERT INTO a SELECT 2 FROM s", "cannot keep inserting"},
		{"INSERT INTO", "42601"},
	} { // in pieces, as psql sends it
		refuses(t, d, begin+first[0]+";", first[1])
		refuses(t, d, row, "25P02")
		d.exec(t, "END;")
		d.expect(t, counts, "1|1")
	}

	config := d.conn.Config().Config.Copy()
	hint := ""
	config.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) { hint = n.Hint }
	conn, err := pgconn.ConnectConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	_, err = conn.Exec(t.Context(), "INSERT INTO a SELECT 2 FROM s").ReadAll()
	if err != nil || !strings.HasSuffix(hint, "a AS SELECT 2 FROM s") {
		t.Errorf("INSERT from a stream: %v, hint %q", err, hint)
	}

	d.run(t, d.home, d.binary, "sql", "--home", d.home, "--node", d.httpURL, "--key", "weir", "-c",
		begin+"INSERT INTO `a` VALUES (3); INSERT INTO a VALUES (4); END;")
	d.expect(t, counts, "4|1")
}

// flinkNexmark creates a view for each query that scripts/compare-flink runs in Flink.
func flinkNexmark(t *testing.T, d *dev) {
	file, err := os.ReadFile("../nexmark/flink/queries.sql")
	if err != nil {
		t.Fatal(err)
	}
	const rest = "date_time TIMESTAMP(3), extra STRING, " +
		"WATERMARK FOR date_time AS date_time - INTERVAL '4' SECOND);"
	d.exec(t, "CREATE TABLE person (id BIGINT, name STRING, city STRING, state STRING, "+rest+
		"CREATE TABLE auction (id BIGINT, item_name STRING, description STRING, initial_bid BIGINT, "+
		"reserve BIGINT, expires TIMESTAMP(3), seller BIGINT, category BIGINT, "+rest+
		"CREATE TABLE bid (auction BIGINT, bidder BIGINT, price BIGINT, channel STRING, url STRING, "+
		rest+"CREATE VIEW arriving AS SELECT *, PROCTIME() AS arrival FROM bid;"+
		"CREATE TABLE side_input (k BIGINT, v STRING);"+
		"CREATE FUNCTION count_char(s STRING, c STRING) RETURNS int LANGUAGE sql "+
		"RETURN length(s) - length(replace(s, c, ''))")
	heading := regexp.MustCompile(`(?m)^-- (q\d+)\n`)
	queries := heading.Split(string(file), -1)[1:]
	for i, name := range heading.FindAllStringSubmatch(string(file), -1) {
		d.exec(t, "CREATE MATERIALIZED VIEW "+name[1]+" AS "+queries[i])
	}
	d.exec(t, "INSERT INTO bid VALUES "+
		"(1, 2, 3, 'x', 'https://h/a/b/c?d=1&channel_id=7', '2024-02-29 10:11:12', '')")
	d.expect(t, "SELECT dt, hm FROM q10", "2024-02-29|10:11")
	d.expect(t, "SELECT * FROM q11", "2|1|2024-02-29 10:11:12|2024-02-29 10:11:22")
	d.expect(t, "SELECT bidder, bids FROM q12", "2|1")
	d.expect(t, "SELECT channel_id FROM q21", "7")
	d.expect(t, "SELECT dir1, dir2 FROM q22", "a|b")
}
