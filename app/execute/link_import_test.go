package execute_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"weir/app/link"
	"weir/testnet/abcisim"
)

const sourceSQL = `
	CREATE STREAM sales (at timestamptz, item int CHECK (item <> 7), note text,
		WATERMARK FOR at AS at);
	CREATE TABLE stock (id int PRIMARY KEY, n int);
	CREATE MATERIALIZED VIEW levels AS SELECT n FROM stock UNION ALL SELECT item FROM sales;
	CREATE MATERIALIZED VIEW odd AS SELECT at, item FROM sales WHERE item % 2 = 1;
	CREATE MATERIALIZED VIEW minutes AS SELECT window_end, item, count(*) AS n
		FROM TUMBLE(sales, at, INTERVAL '1 minute') GROUP BY window_end, item EMIT ON WINDOW CLOSE`

const readerSQL = `
	CREATE STREAM sales (network text, at timestamptz, item int, note text, WATERMARK FOR at AS at)
		FROM NETWORK north STREAM sales;
	CREATE STREAM odd (network text, at timestamptz, item int) FROM NETWORK north VIEW odd;
	CREATE STREAM minutes (network text, window_end timestamptz, item int, n bigint,
		WATERMARK FOR window_end AS window_end) FROM NETWORK north VIEW minutes;
	CREATE TABLE stock (network text, id int, n int, PRIMARY KEY (network, id))
		FROM NETWORK north TABLE stock;
	CREATE TABLE levels (network text, n int) FROM NETWORK north VIEW levels;
	CREATE MATERIALIZED VIEW total AS SELECT n, count(*) AS times FROM levels GROUP BY n`

var linked = []string{"sales", "odd", "minutes", "stock", "levels"}

func pair(t *testing.T) (*source, *reader) {
	s := newSource(t, "north", sourceSQL)
	return s, newReader(t, readerSQL, s)
}

// sell appends a row for each item at the source's present time.
func (s *source) sell(items ...int) {
	var rows []string
	for _, item := range items {
		rows = append(rows, fmt.Sprintf("('%s', %d, 'x')", now(s.Script).Format(time.RFC3339), item))
	}
	s.MustExec("INSERT INTO sales VALUES " + strings.Join(rows, ", "))
}

// nextMinute closes the source's current window.
func (s *source) nextMinute() {
	s.Advance(time.Minute)
	s.Block(nil)
	s.sell(0)
}

func (r *reader) expectAll(s *source) {
	r.T().Helper()
	for i, columns := range []string{
		"at, item, note", "at, item", "window_end, item, n", "id, n",
		"n",
	} {
		if l := r.sync(linked[i], s); l.State != link.Active {
			r.T().Fatalf("%s is %s: %s", linked[i], l.State, l.Detail)
		}
		query := fmt.Sprintf("SELECT %s FROM %s ORDER BY %[1]s", columns, linked[i])
		r.expectEqual(query, s, query)
	}
}

// TestCopiesEqualTheirSources cuts random histories into random pieces.
func TestCopiesEqualTheirSources(t *testing.T) {
	for seed := range uint64(3) {
		rng := rand.New(rand.NewPCG(seed, 38))
		s, r := pair(t)
		for i, kind := range []string{"STREAM", "STREAM", "STREAM", "TABLE", "TABLE"} {
			r.MustExec("ALTER " + kind + " " + linked[i] + " SET (max_lag = 0)") // the clocks drift apart
		}
		for round := range 70 {
			switch r.rows = 1 + rng.IntN(12); rng.IntN(12) {
			case 0, 1:
				s.sell(rng.Perm(9)[:1+rng.IntN(8)]...)
			case 2:
				s.nextMinute()
			case 3, 4:
				s.MustExec(fmt.Sprintf(`INSERT INTO stock SELECT i, nullif(i %% %d, 2) FROM
					generate_series(%d, %[2]d + 15) i ON CONFLICT (id) DO UPDATE SET n = excluded.n`,
					2+rng.IntN(5), rng.IntN(60)))
			case 5:
				s.MustExec([]string{"DELETE FROM stock WHERE n = 1", "TRUNCATE stock"}[rng.IntN(2)])
			case 6:
				s.replaceValidators(newValidators(byte(round), 1+rng.IntN(4)))
			case 7:
				r.Restart()
			case 8:
				r.expectAll(s)
			default:
				s.Block(nil)
				r.Advance(link.PassTimeout * time.Microsecond)
				s.pruned = rng.IntN(3) == 0
				r.step(linked[rng.IntN(len(linked))], s)
				s.pruned = false
			}
		}
		r.expectAll(s)
		r.expectEqual("SELECT count(*) FROM minutes_late", s, "SELECT 0::bigint AS count")
		r.expectEqual("SELECT count(*) FROM sales_late", s, "SELECT count(*) FROM sales_late")
	}
}

func TestWindowWaitsForAllPartsOrForWait(t *testing.T) {
	north, south := newSource(t, "north", sourceSQL), newSource(t, "south", sourceSQL)
	r := newReader(t, `CREATE STREAM minutes (network text, window_end timestamptz, n bigint,
			WATERMARK FOR window_end AS window_end) FROM NETWORK north, south VIEW minutes
			WITH (wait = '10 minutes');
		CREATE MATERIALIZED VIEW closed AS SELECT window_end, sum(n) AS n,
			count(DISTINCT network) AS parts FROM minutes GROUP BY window_end EMIT ON WINDOW CLOSE`,
		north, south)
	const closed = "SELECT '<' || coalesce(string_agg(n || '/' || parts, ' ' ORDER BY window_end)," +
		" '') || '>' FROM closed"
	north.sell(1, 2)
	south.sell(1)
	for _, s := range []*source{north, south} {
		contains(t, r.Query(closed), "<>")
		s.nextMinute()
		r.sync("minutes", s)
	}
	contains(t, r.Query(closed), "<3/2>")
	north.nextMinute()
	r.sync("minutes", north)
	contains(t, r.Query(closed), "<3/2>")
	r.Advance(10 * time.Minute)
	r.Block(nil)
	contains(t, r.Query(closed), "<3/2 1/1>")
	south.nextMinute()
	r.sync("minutes", south)
	contains(t, r.Query("SELECT weir_producer FROM minutes_late"), "network/south")

	north.Advance(10 * time.Minute)
	north.nextMinute()
	north.nextMinute()
	r.sync("minutes", north)
	contains(t, r.Query(closed), "<3/2 1/1>")
	r.MustExec("ALTER STREAM minutes DROP FROM NETWORK south")
	contains(t, r.Query(closed), "<3/2 1/1 1/1>")
}

func TestObstaclesPauseTheLink(t *testing.T) {
	for _, c := range []struct{ relation, change, want, repair, local string }{
		{
			"odd", "DROP MATERIALIZED VIEW odd", "was dropped",
			"CREATE MATERIALIZED VIEW odd AS SELECT at, item FROM sales WHERE item % 2 = 1",
			"ALTER STREAM odd ADD FROM NETWORK north",
		},
		{
			"odd", "ALTER MATERIALIZED VIEW odd SUSPEND", "suspended", "ALTER MATERIALIZED VIEW odd RESUME",
			"",
		},
		{
			"stock", "ALTER TABLE stock RENAME id TO x", "lacks column 2",
			"ALTER TABLE stock RENAME x TO id", "",
		},
		{"stock", "UPDATE stock SET n = -1", "SQLSTATE 23514", "UPDATE stock SET n = 3", ""},
		{"sales", `INSERT INTO sales VALUES ('2020-01-01', 1, '');
			ERASE FROM sales WHERE weir_offset BETWEEN 3 AND 3`, "erased", "", ""},
	} {
		s, r := pair(t)
		r.MustExec("ALTER TABLE stock ADD CHECK (n > 0)")
		s.MustExec("INSERT INTO stock VALUES (1, 2)")
		s.sell(1, 2, 3)
		r.expectAll(s)
		before := r.Query("TABLE " + c.relation)
		s.MustExec(c.change)
		contains(t, r.sync(c.relation, s).Detail, c.want)
		r.Restart()
		contains(t, r.Query("TABLE "+c.relation), before)
		contains(t, linkProblems(r.Script, c.relation), "north is paused")
		if c.repair+c.local != "" {
			s.MustExec(c.repair)
			r.MustExec(c.local)
			s.sell(5)
			r.expectAll(s)
		}
	}
}

func TestStreamNeedsASourceThatAppendsInOrder(t *testing.T) {
	for _, view := range []string{
		"AS SELECT item FROM sales UNION ALL SELECT item FROM sales",
		"AS SELECT a.item FROM sales a JOIN sales b USING (item)",
		"AS SELECT item FROM sales WHERE item + 1 IN (SELECT item FROM sales)",
		"AS SELECT item FROM sales GROUP BY item",
		"WITH (key = (item, window_end)) AS SELECT item, window_end FROM " +
			"TUMBLE(sales, at, INTERVAL '1 minute') GROUP BY 1, 2 EMIT ON WINDOW CLOSE",
	} {
		s := newSource(t, "north", sourceSQL+"; CREATE MATERIALIZED VIEW v "+view)
		r := newReader(t, "CREATE STREAM v (network text, item int) FROM NETWORK north VIEW v", s)
		s.sell(1)
		contains(t, r.sync("v", s).Detail, "link a table instead")
	}
}

func TestRowsDoNotTravelInACycle(t *testing.T) {
	a := newSource(t, "a", "CREATE TABLE own (n int); INSERT INTO own VALUES (1)")
	b := newSource(t, "b", "CREATE TABLE own (n int)")
	var last [2]*link.Link
	for _, n := range [][2]*source{{a, b}, {b, a}} {
		n[0].MustExec(n[1].server() + "; CREATE TABLE other (network text, n int) FROM NETWORK " +
			n[1].name +
			" VIEW v; CREATE MATERIALIZED VIEW v AS TABLE own UNION ALL SELECT n FROM other")
	}
	for range 3 {
		last[0], last[1] = (&reader{b.Script, 10}).sync("other", a),
			(&reader{a.Script, 10}).sync("other", b)
	}
	contains(t, last[0].Detail+last[1].Detail, "cycle")
	if last[0].Rows+last[1].Rows > 0 {
		t.Errorf("one row was imported %d and %d times", last[0].Rows, last[1].Rows)
	}
}

func TestLevelsOfAChain(t *testing.T) {
	last := newSource(t, "a", "CREATE TABLE v (n int); INSERT INTO v VALUES (1)")
	first := last
	for level := 1; level <= link.MaxLevel+1; level++ {
		next := newSource(t, fmt.Sprint("n", level), last.server()+
			"; CREATE TABLE v (network text, n int) FROM NETWORK "+last.name+" TABLE v")
		if l := (&reader{next.Script, 10}).sync("v", last); (l.Rows == 1) != (level <= link.MaxLevel) {
			t.Fatalf("level %d: %+v", level, l)
		}
		if last = next; level > 1 {
			continue
		}
		for with, want := range map[string]link.State{"": link.Paused, "WITH (level = 2)": link.Active} {
			r := newReader(t, "CREATE TABLE v (network text, n int) FROM NETWORK a, n1 TABLE v "+with,
				first, last)
			r.sync("v", first)
			contains(t, r.sync("v", last).State, want.String())
		}
	}
}

func TestRefoundedSourceMustHaveTheLastRow(t *testing.T) {
	for item, want := range map[int]link.State{3: link.Active, 5: link.Paused} {
		s, r := pair(t)
		s.sell(1, 3)
		r.expectAll(s)
		next := newSource(t, "successor", sourceSQL)
		next.sell(1, item)
		next.sell(9)
		next.header(next.keys)
		next.name = "north"
		r.MustExec("ALTER SERVER north OPTIONS (SET trust " + next.trust() + ")")
		for _, name := range []string{"sales", "odd"} {
			if l := r.step(name, next); l.State != want || (l.Rows == 3) != (want == link.Active) {
				t.Errorf("item %d: %s is %s with %d rows", item, name, l.State, l.Rows)
			}
		}
		r.step("levels", next)
		r.expectEqual("SELECT n FROM levels ORDER BY n", next, "SELECT n FROM levels ORDER BY n")
	}
}

func TestReplacedViewOfAQuietSourceHasAWatermark(t *testing.T) {
	s, r := pair(t)
	s.change()
	s.MustExec(`CREATE OR REPLACE MATERIALIZED VIEW minutes AS SELECT window_end, item, count(*) AS n
		FROM TUMBLE(sales, at, INTERVAL '1 hour') GROUP BY window_end, item EMIT ON WINDOW CLOSE`)
	r.expectAll(s)
	if w := r.begin("minutes", s).Link.Watermark; w <= 0 || w%time.Hour.Microseconds() != 0 {
		t.Errorf("the watermark is %v", time.UnixMicro(w))
	}
}

func TestTotalStatesRowsThatAPartHasSkipped(t *testing.T) {
	s := newSource(t, "north", `CREATE TABLE t (n int); INSERT INTO t VALUES (0), (1);
		CREATE MATERIALIZED VIEW a WITH (on_error = 'warn') AS SELECT 1 / n AS n FROM t;
		CREATE MATERIALIZED VIEW b AS TABLE a; CREATE MATERIALIZED VIEW v AS SELECT sum(n) AS n FROM b`)
	r := newReader(t, `CREATE TABLE v (network text, n bigint) FROM NETWORK north VIEW v;
		CREATE MATERIALIZED VIEW total AS SELECT sum(n) FROM v`, s)
	for i, change := range []string{
		"", "DELETE FROM t WHERE n = 0", "INSERT INTO t VALUES (0)",
		"CREATE OR REPLACE MATERIALIZED VIEW a AS SELECT n FROM t",
	} {
		s.MustExec(change)
		r.sync("v", s)
		got := linkProblems(r.Script, "total")
		if strings.Contains(got, "has failed rows") != (i%2 == 0) {
			t.Errorf("after %q: %s", change, got)
		}
	}
}

func TestLinkImportsNoResultThatLacksAFailedRow(t *testing.T) {
	for version, choice := range map[string]string{"version=4": "v", "version=5": "a"} {
		s := newSource(t, "north", `CREATE TABLE t (n int); INSERT INTO t VALUES (0), (1);
			CREATE MATERIALIZED VIEW a AS SELECT 1 / n AS n FROM t;
			CREATE MATERIALIZED VIEW v WITH (on_error = 'warn') AS SELECT sum(n) AS n FROM a`, version)
		r := newReader(t, "CREATE TABLE v (network text, n bigint) FROM NETWORK north VIEW v", s)
		for _, imported := range []bool{false, true} {
			r.sync("v", s)
			if got := r.StoredRows("v"); got > 0 != imported {
				t.Errorf("%s: %d rows are imported, want any: %v", version, got, imported)
			}
			s.MustExec("ALTER MATERIALIZED VIEW " + choice + " SET (on_error = 'skip')")
		}
	}
}

func TestSourceOfVersion2(t *testing.T) {
	s := newSource(t, "north", sourceSQL, "version=2")
	r := newReader(t, readerSQL, s)
	s.sell(1, 2)
	for name, want := range map[string]uint64{"sales": 2, "odd": 1, "levels": 2} {
		if l := r.sync(name, s); l.Rows != want {
			t.Errorf("%s has %d rows: %s", name, l.Rows, l.Detail)
		}
	}
	contains(t, r.sync("minutes", s).Detail, "needs protocol version 3")
	contains(t, s.Exec(s.server(), false), "0A000")
}

func TestTypesAndLargeRows(t *testing.T) {
	const columns = "d numeric, j jsonb, a text[], i interval, u uuid, f float8, v varchar(3), t text"
	s := newSource(t, "north",
		`CREATE TYPE mood AS ENUM ('b', 'a'); CREATE STREAM s (m mood, `+columns+`);
		CREATE MATERIALIZED VIEW v AS SELECT * EXCEPT (t), repeat(t, 300000) AS t FROM s;
		INSERT INTO s VALUES ('a', 1.50, '{"a": 1.0}', '{x,NULL}', '1 mon', NULL, '-0', 'é', 'x'),
			(NULL, NULL, NULL, NULL, NULL, NULL, 'NaN', NULL, 'y'), ('b', 0, '1', '{}', '1 s', NULL, 1, '',
				'z')`)
	for _, kind := range []string{"STREAM", "TABLE"} {
		r := newReader(t,
			"CREATE TYPE mood AS ENUM ('a');"+
				"CREATE "+kind+" v (network text, m mood, "+columns+") FROM NETWORK north VIEW v", s)
		contains(t, r.sync("v", s).Detail, "22P02")
		r.MustExec("ALTER TYPE mood ADD VALUE 'b'")
		r.sync("v", s)
		contains(t, r.Exec("ALTER TYPE mood RENAME VALUE 'b' TO 'c'", false), "ERROR")
		const query = "SELECT m::text, d, j, a, i, u, f, v, md5(t) FROM v ORDER BY 9"
		r.expectEqual(query, s, query)
	}
}

func TestOnlyImportsChangeLinkedRelations(t *testing.T) {
	s, r := pair(t)
	s.MustExec("INSERT INTO stock VALUES (1, 2)")
	r.sync("stock", s)
	const from = " FROM NETWORK north VIEW v"
	for sql, want := range map[string]string{
		"INSERT INTO odd VALUES ('north', '2020-01-01', 1)":  "42809",
		"INSERT INTO stock VALUES ('north', 2, 2)":           "42809",
		"UPDATE stock SET n = 0":                             "42809",
		"DELETE FROM stock":                                  "42809",
		"TRUNCATE stock":                                     "42809",
		"ALTER TABLE stock ALTER n TYPE int USING n + 1":     "42809",
		"ALTER TABLE stock DROP n":                           "42809",
		"ALTER TABLE stock RENAME n TO m":                    "42809",
		"ALTER STREAM odd ADD x int":                         "42809",
		"DROP SERVER north":                                  "2BP01",
		"ALTER SERVER north OPTIONS (SET trust '1:00')":      "22023",
		"ALTER SERVER north OPTIONS (url 'x')":               "links.toml",
		"ALTER TABLE stock ADD FROM NETWORK west":            "42704",
		"CREATE TABLE x (n int)" + from:                      "network text",
		"CREATE TABLE x" + from:                              "columns",
		"CREATE TABLE x (network text, n serial)" + from:     "42P16",
		"CREATE TABLE x (network)" + from + " AS SELECT 'a'": "42601",
		s.server(): "42710",
		strings.Replace(s.server(), "north", `"a; b is paused"`, 1): "42602",
	} {
		contains(t, sql+": "+r.Exec(sql, false), want)
	}
	r.MustExec(`CREATE INDEX ON stock (n); ALTER TABLE levels RENAME TO old;
		ALTER STREAM sales SET (wait = '1 hour');
		CREATE TABLE own (LIKE stock INCLUDING ALL); INSERT INTO own TABLE stock;
		DROP TABLE stock, old CASCADE; DROP STREAM sales, odd, minutes; DROP SERVER north`)
	for _, u := range r.Snapshot().Version.Units() {
		if u.Unit.Kind() == link.Unit(0).Kind() && u.Unit.ID() != 0 {
			t.Errorf("unit %x is left", u.Unit)
		}
	}
}

func TestChangingTrustNeedsAVote(t *testing.T) {
	s, x := newSource(t, "north", ""), abcisim.SingleNode(t, "members")
	alter := "ALTER SERVER north OPTIONS (SET trust '9" + s.trust()[1:] + ")"
	x.SignAs("alpha/alpha-admin")
	x.MustExec(s.server())
	contains(t, x.Exec(alter, false), "needs a vote")
	x.MustExec("CALL propose($$" + alter + "$$)")
	x.SignAs("beta/beta-admin")
	contains(t, x.Exec("DROP SERVER north", false), "42501")
	x.MustExec("CREATE TABLE t (network text) FROM NETWORK north VIEW v")
	x.SignAs("alpha/alpha-admin")
	contains(t, x.Exec("ALTER TABLE beta.t DROP FROM NETWORK north", false), "42501")
	x.SignAs("beta/beta-admin")
	x.MustExec("CALL vote(1, true)")
	contains(t, link.LoadServer(x.Snapshot().Reader(link.Unit(0).Kind()), "north").Height, "92")
}

// An import applies an update as a deletion and an insertion, so ON DELETE CASCADE deleted the rows
// that referred to an updated one.
func TestUpdateInTheSourceDeletesNoReferringRows(t *testing.T) {
	_, r := pair(t)
	r.MustExec("CREATE TABLE orders (network text, item int)")
	for _, sql := range []string{
		"CREATE TABLE x (n text, id int, FOREIGN KEY (n, id) REFERENCES stock ON DELETE CASCADE)",
		"ALTER TABLE orders ADD FOREIGN KEY (network, item) REFERENCES stock",
	} {
		contains(t, r.Exec(sql, false), "0A000")
	}
}

func TestOldHeaderCannotPinAFormerSource(t *testing.T) {
	s, r := pair(t)
	old := s.answer(r.request("stock", s))
	s.Advance(time.Minute)
	s.MustExec(`ALTER TABLE stock RENAME TO former; CREATE TABLE stock (id int, n int);
		INSERT INTO stock VALUES (1, 2)`)
	r.sync("levels", s)
	contains(t, r.submit("stock", s, old), "too old")
	r.expectAll(s)
}

func TestHeaderOlderThanTheLinkCannotPinAFormerSource(t *testing.T) {
	s, r := pair(t)
	old := s.answer(r.request("stock", s))
	s.Advance(time.Hour)
	s.MustExec(`ALTER TABLE stock RENAME TO former; CREATE TABLE stock (id int, n int);
		INSERT INTO stock VALUES (1, 2)`)
	r.Advance(time.Hour)
	r.MustExec("DROP TABLE stock; CREATE TABLE stock (network text, id int, n int) " +
		"FROM NETWORK north TABLE stock")
	contains(t, r.submit("stock", s, old), "too old")
	r.expectAll(s)
}

func TestOwnerOfAServerCannotBeDropped(t *testing.T) {
	s, x := newSource(t, "north", ""), abcisim.SingleNode(t, "members")
	x.SignAs("alpha/alpha-admin")
	x.MustExec("CREATE ROLE clerk; ALTER ROLE clerk SET may_create = on")
	x.SignAs("clerk/node-alpha")
	x.MustExec(s.server())
	x.SignAs("alpha/alpha-admin")
	contains(t, x.Exec("DROP ROLE clerk", false), "2BP01")
	x.MustExec("DROP SERVER north; DROP ROLE clerk")
}

func TestDroppedLinkForgetsTheHeadersOfAReplacedSource(t *testing.T) {
	s, r := pair(t)
	for range 5 {
		s.change()
	}
	r.expectAll(s)
	next := newSource(t, "successor", sourceSQL)
	next.Advance(now(r.Script).Sub(now(next.Script)))
	next.sell(1)
	next.header(next.keys)
	next.name = "north"
	r.MustExec(`ALTER TABLE levels DROP FROM NETWORK north;
		ALTER SERVER north OPTIONS (SET trust ` + next.trust() + `);
		ALTER TABLE levels ADD FROM NETWORK north`)
	r.step("levels", next)
	r.expectEqual("SELECT n FROM levels", next, "SELECT n FROM levels")
}
