package execute_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/link"
	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/testnet/abcisim"
)

const (
	replaceOdd     = "CREATE OR REPLACE MATERIALIZED VIEW odd AS SELECT at, "
	replaceMinutes = "CREATE OR REPLACE MATERIALIZED VIEW minutes AS SELECT window_end, item, "
	byMinute       = " FROM TUMBLE(sales, at, INTERVAL '1 minute') GROUP BY window_end, item " +
		"EMIT ON WINDOW CLOSE"
)

// tradedPair returns networks whose links have imported several pieces of rows.
func tradedPair(t *testing.T) (*source, *reader) {
	s, r := pair(t)
	r.rows = 2
	s.MustExec("INSERT INTO stock VALUES (1, 2)")
	s.sell(1, 1, 3, 5, 9)
	s.nextMinute()
	r.expectAll(s)
	return s, r
}

// settle is sync for a link that may be waiting for its next message.
func (r *reader) settle(relation string, s *source) *link.Link {
	r.sync(relation, s)
	return r.sync(relation, s)
}

func TestLinksContinueAcrossCompatibleChanges(t *testing.T) {
	s, r := tradedPair(t)
	for _, change := range []string{
		"ALTER STREAM sales ADD extra int DEFAULT 4; ALTER TABLE stock ADD extra int",
		replaceOdd + "item, note FROM sales WHERE item % 2 = 1",
		replaceMinutes + "count(*) AS n, max(note) AS note" + byMinute,
		"CREATE OR REPLACE MATERIALIZED VIEW levels AS SELECT id AS n FROM stock",
	} {
		s.sell(11)
		s.MustExec(change)
		s.nextMinute()
		r.step("odd", s)
		r.step("levels", s)
		r.Restart()
		r.expectAll(s)
	}
	s.MustExec("ALTER MATERIALIZED VIEW odd RENAME TO uneven")
	s.sell(13)
	r.sync("odd", s)
	r.expectEqual("SELECT item FROM odd ORDER BY 1", s, "SELECT item FROM uneven ORDER BY 1")
}

func TestLinkPausesIfAnyImportedRowChanges(t *testing.T) {
	const items = "SELECT '<' || string_agg(item::text, ' ' ORDER BY weir_offset) || '>' FROM odd"
	s, r := tradedPair(t)
	for _, query := range []string{ // none changes the last row
		"item FROM sales WHERE item % 2 = 1 AND item <> 3",
		"greatest(item, 2) AS item FROM sales WHERE item % 2 = 1",
	} {
		s.MustExec(replaceOdd + query)
		contains(t, r.settle("odd", s).Detail, "changed rows that were already imported")
	}
	contains(t, linkProblems(r.Script, "odd"),
		`the link of "odd" to north is paused since 2026-01-01 `)

	// The source restores the rows.
	s.MustExec(replaceOdd + "item FROM sales WHERE item % 2 = 1")
	s.sell(11)
	r.expectAll(s)

	// The reader accepts a view that lacks the last imported row, and later one that has it again.
	for i, bound := range []string{"11", "0"} {
		s.MustExec(replaceOdd + "item FROM sales WHERE item % 2 = 1 AND item <> " + bound)
		s.sell(13 + 2*i)
		contains(t, r.settle("odd", s).State, "paused")
		r.MustExec("ALTER STREAM odd ADD FROM NETWORK north")
		contains(t, r.settle("odd", s).State, "active")
	}
	contains(t, r.Query(items), "<1 1 3 5 9 11 13 15>")

	// An acceptance does not extend to a later replacement.
	s.MustExec(replaceOdd + "item FROM sales WHERE item > 1")
	r.settle("odd", s)
	r.MustExec("ALTER STREAM odd ADD FROM NETWORK north")
	s.MustExec(replaceOdd + "item FROM sales WHERE item > 3")
	contains(t, r.settle("odd", s).State, "paused")

	// Offsets of another stream cannot be accepted at all.
	s.MustExec("CREATE STREAM other (at timestamptz, item int);" + replaceOdd + "item FROM other")
	for range 2 {
		contains(t, r.settle("odd", s).Detail, "another key or input")
		r.MustExec("ALTER STREAM odd ADD FROM NETWORK north")
	}
}

func TestLinkMissesRowsThatTheRebuildOfASmallViewChanges(t *testing.T) {
	for _, view := range []string{"odd", "minutes"} {
		s, r := tradedPair(t)
		s.sell(11)
		s.nextMinute()
		r.expectAll(s)
		alter := "ALTER MATERIALIZED VIEW " + view
		rebuild := alter + " SUSPEND;" + alter + " RESUME FROM RETAINED"
		s.MustExec(rebuild)
		contains(t, r.settle(view, s).State, "active")

		s.MustExec(alter + " SUSPEND WITHOUT BACKLOG")
		s.Block([][]byte{s.Sign([]*weirv1.Operation{tx.ResumeOp(s.RelationID(view))}, nil)})
		contains(t, s.LastBlock.Txs[0].Rejected, "cannot be rebuilt by this operation")

		s.MustExec("ERASE FROM sales WHERE weir_offset BETWEEN 0 AND 4") // but not the last row
		s.MustExec(rebuild)
		contains(t, r.settle(view, s).Detail, "changed rows that were already imported")
	}
}

func TestLinkMissesACorrectionOfClosedWindows(t *testing.T) {
	s := newSource(t, "north", sourceSQL+`;
		CREATE TABLE prices (item int PRIMARY KEY, price int) WITH (history = true);
		INSERT INTO prices VALUES (1, 10), (3, 30);
		CREATE VIEW priced AS
			SELECT at, item, price FROM sales JOIN prices FOR SYSTEM_TIME AS OF at USING (item);
		CREATE MATERIALIZED VIEW bills AS SELECT window_end, item, sum(price) AS amount
			FROM TUMBLE(priced, at, INTERVAL '1 minute') GROUP BY window_end, item
			EMIT ON WINDOW CLOSE`)
	r := newReader(t, `CREATE STREAM bills (network text, window_end timestamptz, amount bigint)
		FROM NETWORK north VIEW bills`, s)
	s.nextMinute()
	s.sell(1, 3)
	s.nextMinute()
	if l := r.sync("bills", s); l.Rows != 2 {
		t.Fatalf("the link has imported %d rows: %s", l.Rows, l.Detail)
	}
	s.MustExec(`ALTER MATERIALIZED VIEW bills SUSPEND;
		UPDATE prices FOR PORTION OF SYSTEM_TIME FROM '2026-01-01Z' TO now() SET price = 11
			WHERE item = 1;
		ALTER MATERIALIZED VIEW bills RESUME`)
	contains(t, r.settle("bills", s).Detail, "changed rows that were already imported")
}

func TestLinkContinuesWithANewFormulaFromAWindowOn(t *testing.T) {
	s, r := tradedPair(t)
	s.MustExec(replaceMinutes + "2 * count(*) AS n" + byMinute)
	contains(t, r.settle("minutes", s).State, "paused")
	s.MustExec(replaceMinutes + "count(*) AS n" + byMinute)
	s.MustExec("CREATE OR REPLACE MATERIALIZED VIEW minutes FROM WINDOW window_end = " +
		"'2026-01-01 00:02Z' AS SELECT window_end, item, 2 * count(*) AS n" + byMinute)
	s.nextMinute()
	r.expectAll(s)
	contains(t, r.Query("SELECT '<' || n || '>' FROM minutes WHERE item = 0"), "<2>")
}

func TestLinkFromAFilterContinuesWithANewFormulaFromAHeightOn(t *testing.T) {
	s, r := tradedPair(t)
	const rest = " AS item, weir_height AS h FROM sales WHERE item % 2 = 1"
	s.MustExec(replaceOdd + "item" + rest)
	for i, formula := range []string{"item + 100", "item + 200"} {
		s.MustExec(strings.Replace(replaceOdd, " AS ",
			fmt.Sprintf(" FROM HEIGHT h = %d AS ", s.Height()+1), 1) + formula + rest)
		s.sell(11 + 2*i)
		contains(t, r.settle("odd", s).State, "active")
	}
	contains(t, r.Query("SELECT '<' || string_agg(item::text, ' ') || '>' FROM odd"),
		"<1 1 3 5 9 111 213>")
}

func TestLinkThatIsStuckInVersion3ContinuesAfterTheUpgrade(t *testing.T) {
	s := newSource(t, "north", sourceSQL, "version=3")
	r := &reader{abcisim.Restarting(t, 3, "orgs=(alpha)"), link.MaxRows}
	r.Block(nil)
	r.SignAs("alpha")
	r.MustExec(s.server() + ";" + readerSQL)
	s.sell(1, 3)
	s.nextMinute()
	r.sync("minutes", s)
	s.MustExec(replaceMinutes + "count(*) AS n, max(note) AS note" + byMinute)
	s.nextMinute()
	contains(t, r.sync("minutes", s).Detail, "was replaced")
	r.MustExec("ALTER STREAM minutes ADD FROM NETWORK north")
	contains(t, r.sync("minutes", s).Detail, "no longer has the last imported row")
	upgradeToVersion4(r.Script)
	contains(t, r.settle("minutes", s).Detail, "cannot be compared")
	r.MustExec("ALTER STREAM minutes ADD FROM NETWORK north")
	r.sync("minutes", s)
	const rows = "SELECT window_end, item, n FROM minutes ORDER BY 1, 2"
	r.expectEqual(rows, s, rows)
}

func TestLinkContinuesIfATypeOnlyGetsAnotherName(t *testing.T) {
	x := abcisim.Restarting(t, 3, "orgs=(alpha)")
	x.Block(nil)
	x.SignAs("alpha")
	s := asSource(x, "north", `CREATE TABLE t (id int PRIMARY KEY, at timestamptz(6), v varchar[]);
		CREATE MATERIALIZED VIEW v AS SELECT id, at, v, id::text AS name FROM t;
		INSERT INTO t VALUES (1, '2026-01-01Z', '{a}')`)
	r := newReader(t, `CREATE TABLE v (network text, id int, at timestamptz, v text[], name text)
		FROM NETWORK north VIEW v`, s)
	contains(t, r.settle("v", s).State, "active")
	upgradeToVersion4(s.Script)
	const replace = "CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT id, v::varchar[], " +
		"id::varchar AS name, at::timestamptz(%d) FROM t"
	s.MustExec(fmt.Sprintf(replace, 6) + "; INSERT INTO t VALUES (2, '2026-01-02Z', '{b}')")
	contains(t, r.settle("v", s).State, "active")
	const rows = "SELECT id, at, v, name FROM v ORDER BY 1"
	r.expectEqual(rows, s, rows)
	s.MustExec(fmt.Sprintf(replace, 3))
	contains(t, r.settle("v", s).Detail, "another type")
}

func TestCompositeTypesAreLinkedWhateverTheirIDs(t *testing.T) {
	const types = `CREATE TYPE mood AS ENUM ('ok'); CREATE DOMAIN amount AS int CHECK (VALUE > 0);
		CREATE TYPE part AS (m mood, n amount); CREATE TYPE whole AS (p part[], at timestamp(3));`
	s := newSource(t, "north", types+`CREATE TABLE t (id int PRIMARY KEY, w whole);
		INSERT INTO t VALUES (1, '("{""(ok,2)""}",2026-01-01)')`)
	r := newReader(t, "CREATE TYPE first AS ENUM ('x');"+types+`
		CREATE TYPE renamed AS (p part[], t timestamp(3));
		CREATE TYPE retyped AS (p part[], at timestamp(2));
		CREATE TYPE shorter AS (p part[]);
		CREATE TABLE t (network text, id int, w whole) FROM NETWORK north TABLE t`, s)
	contains(t, r.sync("t", s).State, "active")
	const rows = "SELECT id, w, (w).p[1].n FROM t"
	r.expectEqual(rows, s, rows)
	for _, name := range []string{"renamed", "retyped", "shorter"} {
		r.MustExec(fmt.Sprintf("CREATE TABLE of_%s (network text, w %[1]s) FROM NETWORK north TABLE t",
			name))
		contains(t, r.sync("of_"+name, s).Detail, "another type")
	}

	// The labels and domains of the reader apply inside a record.
	s.MustExec("ALTER TYPE mood ADD VALUE 'new'; ALTER DOMAIN amount DROP CONSTRAINT amount_check")
	for part, code := range map[string]string{"new,2": "22P02", "ok,0": "23514"} {
		s.MustExec(`UPDATE t SET w = '("{""(` + part + `)""}",)'`)
		contains(t, r.sync("t", s).Detail, code)
	}
}

// Only the status of a live view stores the summary of its links, so a restart forgets any other.
func TestResumedViewKeepsDroppedLinksUnlessRestarted(t *testing.T) {
	_, r := pair(t)
	r.MustExec(`CREATE TABLE own (n int); CREATE MATERIALIZED VIEW below AS SELECT n FROM levels;
		CREATE MATERIALIZED VIEW above AS SELECT sum(n) FROM below`)
	r.MustExec("ALTER MATERIALIZED VIEW above SUSPEND")
	r.MustExec("CREATE OR REPLACE MATERIALIZED VIEW below AS SELECT n FROM own")
	r.MustExec("DROP TABLE stock, levels CASCADE; DROP STREAM sales, odd, minutes; DROP SERVER north")
	r.Restart()
	r.MustExec("ALTER MATERIALIZED VIEW above RESUME")
	if st, _ := r.Snapshot().Status(r.RelationID("above")); st.Links != "" {
		t.Errorf("the view still depends on %q", st.Links)
	}
}

// upgradeToVersion4 upgrades a network whose only organisation is alpha.
func upgradeToVersion4(x *abcisim.Script) {
	x.MustExec(fmt.Sprintf("CALL propose($$CALL upgrade(4, %d, '%s')$$)", x.Height()+12,
		protocol.UpgradeName("", 4)))
	x.Command("exec as=alpha gateway", "CALL supports(4)")
	x.Command("blocks n=12", "")
	x.SignAs("alpha")
}
