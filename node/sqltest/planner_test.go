package sqltest_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/node/nodetest"
)

var plannerRounds = flag.Int("planner-rounds", 3, "variants of each query that tries the planner")

// The schema flat has the same rows without keys and indexes, so the planner can do nothing there.
const plannerSchema = `
CREATE TABLE c (id int PRIMARY KEY, name text, region int);
CREATE TABLE o (id int PRIMARY KEY, c int, at timestamptz, amount numeric, parent int);
CREATE INDEX ON o (c, at);
CREATE INDEX ON o (c, amount DESC);
CREATE INDEX ON o (at);
CREATE INDEX ON o (parent);
CREATE INDEX ON c (region);
INSERT INTO c SELECT i, 'c' || i % 700, nullif(i % 300, 7) FROM generate_series(1, 1200) i;
INSERT INTO o SELECT i, nullif(i * 7919 % 1300, 5),
	CASE WHEN i % 13 > 0 THEN timestamptz '2020-01-01' + i / 3 * interval '1 min' END,
	CASE WHEN i * 7919 % 1300 % 4 > 0 THEN i % 11 END, nullif(i / 3, 0)
FROM generate_series(1, 4000) i;
CREATE TABLE b (room int, during int4range, EXCLUDE USING gist (room WITH =, during WITH &&));
INSERT INTO b SELECT i % 2, CASE WHEN i % 50 > 0 THEN int4range(i, i + i % 3) END
FROM generate_series(1, 4000) i;
INSERT INTO b VALUES (0, '(,2)'), (1, '[4005,)');
CREATE TABLE d (during numrange, EXCLUDE USING gist (during WITH &&));
INSERT INTO d SELECT numrange(i, i + 1, (ARRAY['[]', '()'])[i % 2 + 1])
FROM generate_series(1, 3000) i;
CREATE SCHEMA flat;
CREATE TABLE flat.b AS TABLE b;
CREATE TABLE flat.d AS TABLE d;
CREATE TABLE flat.s AS SELECT n, weir_offset AS o FROM s;
CREATE VIEW public.l AS SELECT n, weir_offset AS o FROM s;
CREATE VIEW flat.l AS TABLE flat.s;
CREATE TABLE flat.c AS TABLE c;
CREATE TABLE flat.o AS TABLE o;
CREATE TABLE results (tag int, line text)`

// smallQuestions need few rows. :k is a key, :n a limit and :d a direction.
var smallQuestions = []string{
	"SELECT o.id, name FROM o JOIN c ON c.id = o.c ORDER BY o.id :d LIMIT :n OFFSET 2",
	"SELECT at, name FROM o LEFT JOIN c ON c.id = o.c WHERE at < '2021-01-01' ORDER BY at :d LIMIT :n",
	"SELECT o.c, name FROM o JOIN c ON c.id = o.c ORDER BY o.c FETCH FIRST :n ROWS WITH TIES",
	"SELECT id, amount FROM o WHERE id > :k AND amount::text ~ '[1-5]' ORDER BY id LIMIT :n",
	"SELECT DISTINCT c FROM o ORDER BY c :d LIMIT :n",
	"SELECT c.id, sum(amount) FROM c JOIN o ON o.c = c.id GROUP BY c.id ORDER BY c.id :d LIMIT :n",
	"SELECT id, (SELECT count(*) FROM o WHERE o.c = c.id), (SELECT max(at) FROM o WHERE o.c = c.id) " +
		"FROM c WHERE id >= :k ORDER BY id LIMIT :n",
	"SELECT * FROM c JOIN (SELECT c, max(amount) FROM o GROUP BY c) g ON g.c = c.id " +
		"WHERE id BETWEEN :k AND :k + 9",
	"SELECT * FROM c JOIN (SELECT c, min(at) FROM o GROUP BY c) g ON g.c = c.id WHERE id = :k",
	"SELECT c.id, x.* FROM c LEFT JOIN LATERAL (SELECT id, at FROM o WHERE o.c = c.id " +
		"ORDER BY at :d LIMIT 2) x ON true WHERE c.id BETWEEN :k AND :k + :n",
	"SELECT id, (SELECT p.id FROM o p WHERE p.at < o.at ORDER BY p.at DESC, p.id LIMIT 1) FROM o " +
		"WHERE id BETWEEN :k AND :k + 20",
	"SELECT id, (SELECT max(p.at) FROM o p WHERE p.c = o.c AND p.at < o.at) FROM o " +
		"WHERE id BETWEEN :k AND :k + 20",
	"SELECT id, (SELECT p.id FROM o p WHERE p.id < o.id ORDER BY p.id DESC LIMIT 1) AS previous " +
		"FROM o ORDER BY id :d LIMIT :n",
	"SELECT c.id, o.id FROM c JOIN o ON o.id BETWEEN c.id AND c.id + :n WHERE c.id IN (:k, 7)",
	"SELECT c.id, o.id FROM c LEFT JOIN o ON o.parent >= c.region AND o.parent <= c.region " +
		"WHERE c.id IN (:k, 7)",
	"SELECT id FROM c WHERE id IN (:k, 7) AND EXISTS (SELECT FROM o WHERE o.parent > c.region)",
	"SELECT id FROM c WHERE id IN (:k, 7) AND NOT EXISTS (SELECT FROM o WHERE o.parent < c.region)",
	"SELECT count(*) FROM (SELECT name FROM o JOIN c ON c.id = o.c ORDER BY o.id :d LIMIT :n) x",
	"WITH RECURSIVE r AS (SELECT * FROM o WHERE id = :k % 20 UNION ALL " +
		"SELECT o.* FROM o JOIN r ON o.id = r.parent) SELECT id FROM r",
	"WITH RECURSIVE r(i) AS (SELECT :k + 400 UNION SELECT id FROM o JOIN r ON parent = i) TABLE r",
	"SELECT EXISTS (SELECT FROM o WHERE amount > :n), NOT EXISTS (SELECT FROM o WHERE id < 0)",
	"SELECT 1 FROM o WHERE id > :k LIMIT :n OFFSET 1",
	"SELECT id FROM c WHERE id = :k AND EXISTS (SELECT FROM o WHERE amount = :n)",
	"SELECT count(*) FROM o WHERE at > now() - interval '1 hour'",
	"SELECT * FROM b WHERE room = :n % 2 AND during && int4range(:k, :k + :n)",
	"SELECT * FROM b WHERE during @> :k AND room = 1",
	"SELECT * FROM b WHERE room = 0 AND int4range(NULL, :n) && during",
	"SELECT * FROM b WHERE room = 1 AND during && int4range(3995 + 2 * :n, NULL)",
	"SELECT * FROM d WHERE :k + 0.0 <@ during",
	"SELECT * FROM d WHERE during && numrange(:k, :k + :n, '(]')",
	"SELECT * FROM d WHERE during && nummultirange(numrange(:k, :k + 1), numrange(:k + 5, :k + 6))",
	"SELECT id, t FROM (SELECT id, 1 AS t FROM o UNION ALL SELECT id, 2 FROM c WHERE id > :k) u " +
		"ORDER BY id :d LIMIT :n OFFSET 1",
	"SELECT c FROM o UNION ALL SELECT region FROM c ORDER BY 1 :d LIMIT :n",
}

// largeQuestions make the planner try again or give up, or use the interval tree.
var largeQuestions = []string{
	"SELECT * FROM b WHERE during && int4range(:k, :k + :n)",
	"SELECT count(*) FROM b WHERE room = 0 AND (during @> 'empty'::int4range)",
	"SELECT count(*) FROM b WHERE room = 0 AND during <@ int4range(:k, :k + :n)",
	"SELECT n FROM l WHERE n % :n = 0 ORDER BY o :d LIMIT :n", // it reads whole batches
	"SELECT n FROM l WHERE n = :k ORDER BY o DESC LIMIT 2",
	"SELECT o.id FROM o JOIN c ON c.id = o.c WHERE region < :n ORDER BY o.id :d LIMIT :n",
	"SELECT o.id FROM o JOIN c ON c.id = o.c WHERE name = 'none' ORDER BY o.id :d LIMIT :n",
	"SELECT c.id, o.id FROM c FULL JOIN o ON c.id = o.c ORDER BY c.id :d, o.id LIMIT :n",
	"SELECT id, (SELECT count(*) FROM c WHERE id < 4 AND id < coalesce(parent, 3)) FROM o " +
		"ORDER BY id :d LIMIT :n",
	"SELECT id, rank() OVER (ORDER BY amount, id) FROM o ORDER BY id :d LIMIT :n",
	"SELECT id FROM c WHERE NOT EXISTS (SELECT FROM o WHERE o.c = c.id) ORDER BY id :d LIMIT :n",
	"WITH RECURSIVE r(i) AS (SELECT 1 UNION SELECT c FROM o JOIN r ON parent = i) " +
		"SELECT count(*), sum(i) FROM r",
}

func lines(query string) string { return "SELECT q::text FROM (" + query + ") q" }

func mustAnswer(t *testing.T, c *pgconn.PgConn, text string) string {
	t.Helper()
	answer, err := nodetest.Answer(t, c, text)
	if err != nil {
		t.Fatal(text, err)
	}
	return answer
}

func TestPlannerReadsLittleAndChangesNoResult(t *testing.T) {
	n := nodetest.Start(t)
	keyed, flat := nodetest.Connect(t, n.DSN("weir")), nodetest.Connect(t, n.DSN("weir"))
	mustAnswer(t, keyed, "CREATE STREAM s (n int)")
	mustAnswer(t, keyed, "INSERT INTO s SELECT generate_series(1, 3000)")
	mustAnswer(t, keyed, plannerSchema)
	mustAnswer(t, flat, "SET search_path = flat")
	r, counts, tag := rand.New(rand.NewPCG(1, 2)), regexp.MustCompile(`\(rows: (\d+)`), 0
	for range *plannerRounds {
		for i, query := range append(smallQuestions, largeQuestions...) {
			query = strings.NewReplacer(":k", fmt.Sprint(1+r.IntN(1100)), ":n", fmt.Sprint(1+r.IntN(9)),
				":d", []string{"ASC", "DESC"}[r.IntN(2)]).Replace(query)
			got, want := mustAnswer(t, keyed, query), mustAnswer(t, flat, query)
			if got != want {
				t.Errorf("%s\ngives %s\nbut without keys %s", query, got, want)
			}
			tag++ // in a block
			mustAnswer(t, keyed, fmt.Sprint("INSERT INTO results SELECT ", tag, ", * FROM (",
				lines(query), ") x"))
			got = mustAnswer(t, keyed, fmt.Sprint("SELECT line FROM results WHERE tag = ", tag,
				" ORDER BY 1"))
			if want = mustAnswer(t, flat, lines(query)+" ORDER BY 1"); got != want {
				t.Errorf("%s\nstores %s\nbut without keys gives %s", query, got, want)
			}
			profile := mustAnswer(t, keyed, "EXPLAIN ANALYZE "+query)
			for _, count := range counts.FindAllStringSubmatch(profile, -1) {
				if rows, _ := strconv.Atoi(count[1]); rows > 1000 && i < len(smallQuestions) {
					t.Errorf("%s\nreads too much: %s", query, profile)
					break
				}
			}
		}
	}
}

func TestJoinsOnIntervalsFindAllPairs(t *testing.T) {
	c := nodetest.Connect(t, nodetest.Start(t).DSN("weir"))
	mustAnswer(t, c, `CREATE TABLE s AS SELECT i, nullif(i * 37 % 101, 3) AS lo,
		nullif(i * 37 % 101 + i % 7 - 1, 50) AS hi, i % 3 AS k FROM generate_series(1, 150) i`)
	for _, on := range []string{
		"a.i BETWEEN b.lo AND b.hi", "a.lo < b.hi AND b.lo < a.hi", "a.i > b.lo AND a.i <= b.lo + 4",
		"a.k = b.k AND b.i BETWEEN a.lo AND a.hi", "a.i / 2.0 BETWEEN b.lo AND b.hi",
	} {
		for _, kind := range []string{"JOIN", "LEFT JOIN"} {
			query := "SELECT count(*), sum(a.i * b.i) FROM s a " + kind + " s b ON "
			got, want := mustAnswer(t, c, query+on), mustAnswer(t, c, query+"("+on+") IS TRUE")
			if got != want {
				t.Errorf("%s %s: %s, want %s", kind, on, got, want)
			}
		}
	}
}

func TestOrdinarySizesWork(t *testing.T) {
	c := nodetest.Connect(t, nodetest.Start(t).DSN("weir"))
	for _, step := range [][2]string{
		{"SELECT count(*) FROM (SELECT 1" + strings.Repeat(" UNION ALL SELECT 1", 499) + ") t", "500"},
		{"WITH RECURSIVE r(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM r WHERE i < 10001) " +
			"SELECT max(i) FROM r", "10001"},
		{"CREATE TEMP TABLE big AS SELECT i, 1 AS v FROM generate_series(1, 100001) i"},
		{"UPDATE big SET v = 2 WHERE i > 0"},
		{"SELECT sum(v) FROM big", "200002"},
		{"DISCARD TEMP"},
		{`CREATE FUNCTION rounds(n int) RETURNS bigint LANGUAGE plpgsql IMMUTABLE AS $$
			DECLARE s bigint := 0; BEGIN FOR i IN 1..n LOOP s := s + i % 7; END LOOP; RETURN s; END $$`},
		{"SELECT rounds(7000000)", "21000000"},
		{"CREATE TABLE arrays AS SELECT k, array_agg(nullif(i, 7 * k) ORDER BY i) AS a " +
			"FROM generate_series(0, 2) k, generate_series(1, 3000) i GROUP BY k"},
		{
			"SELECT sum(i - a[i] + k), sum(a[3001 - i]) FROM arrays, generate_subscripts(a, 1) i",
			"8997|13504479",
		},
	} {
		if got := mustAnswer(t, c, step[0]); !strings.Contains(got, step[1]) {
			t.Errorf("%.80s: %s, want %s", step[0], got, step[1])
		}
	}
}

func TestReadOnlyRoutineOutlastsABlockAndCanBeCancelled(t *testing.T) {
	c := nodetest.Connect(t, nodetest.Start(t).DSN("weir"))
	mustAnswer(t, c, `CREATE TABLE kv AS SELECT 1 AS v;
		CREATE FUNCTION spin(n bigint) RETURNS bigint LANGUAGE plpgsql STABLE AS $$
		DECLARE s bigint := (SELECT v FROM kv);
		BEGIN
			WHILE s < n LOOP
				BEGIN s := s + 1; EXCEPTION WHEN OTHERS THEN NULL; END;
			END LOOP;
			RETURN s;
		END $$`)
	if got := mustAnswer(t, c, "SELECT spin(600000)"); !strings.Contains(got, "600000") {
		t.Error(got)
	}
	mustAnswer(t, c, "SET statement_timeout = 50")
	if got := outcomeOf(t, c, "SELECT spin(1e15::bigint)"); !strings.HasPrefix(got, "error 57014") {
		t.Error(got)
	}
}

func TestIntegerLoopsAreCheapAndExact(t *testing.T) {
	c := nodetest.Connect(t, nodetest.Start(t).DSN("weir"))
	mustAnswer(t, c, "CREATE TABLE result (n bigint)")
	for _, loop := range [][3]string{
		{"5000000", "s := (s * 31 + i) % 1000003", "result"},
		{"40", "s := s * 31 + i", "error 22003"},
		{"9", "small := small * 9 + i", "error 22003"},
		{"9", "s := s + 6 / (i - 4)", "error 22012"},
		{"9", "s := s + (i - 5) / -2 + (i - 5) % 3 + (i - 6) / 2", "-4"},
		{"9", "IF i > 2 AND NOT i = 5 OR none > 0 THEN s := s + i; END IF", "37"},
	} {
		got := outcomeOf(t, c, "DO $$ DECLARE s bigint := 0; small smallint := 1; none int; BEGIN "+
			"FOR i IN 1.."+loop[0]+" LOOP "+loop[1]+"; END LOOP; "+
			"DELETE FROM result; INSERT INTO result VALUES (s); END $$")
		if loop[2] == "result" {
			s := 0
			for i := 1; i <= 5_000_000; i++ {
				s = (s*31 + i) % 1000003
			}
			loop[2] = fmt.Sprint(s)
		}
		if !strings.HasPrefix(got, "error") {
			got = mustAnswer(t, c, "TABLE result")
		}
		if !strings.HasPrefix(got, loop[2]) {
			t.Errorf("%s: %s, want %s", loop[1], got, loop[2])
		}
	}
}

func TestFocusChangesNoAnswerOfTheCatalogs(t *testing.T) {
	c := nodetest.Connect(t, nodetest.Start(t).DSN("weir"))
	schema := "CREATE TABLE t0 (id int PRIMARY KEY);"
	for i := range 60 {
		schema += strings.ReplaceAll(`CREATE TABLE t@ (id int PRIMARY KEY, n int DEFAULT @ CHECK (n > @),
			p int REFERENCES t0, r t0); CREATE INDEX i@ ON t@ (n); COMMENT ON TABLE t@ IS 'about @';`,
			"@", fmt.Sprint(i+1))
	}
	mustAnswer(t, c, schema)
	for _, query := range []string{
		"SELECT attname, format_type(atttypid, atttypmod) FROM pg_attribute " +
			"WHERE attrelid = 't7'::regclass",
		"SELECT conname, pg_get_constraintdef(k.oid), confrelid::regclass FROM pg_constraint k " +
			"JOIN pg_class c ON c.oid = conrelid WHERE relname IN ('t7', 't9')",
		"SELECT pg_get_indexdef(indexrelid), obj_description(indrelid, 'pg_class') FROM pg_class c " +
			"LEFT JOIN pg_index ON indexrelid = c.oid WHERE relname = 'i7' AND pg_table_is_visible(c.oid)",
		"SELECT relname FROM pg_class WHERE oid = 'public.t7_pkey'::regclass",
		"SELECT column_name, column_default FROM information_schema.columns WHERE table_name = 't7'",
	} {
		// A filter that is no plain comparison gives no focus.
		unfocused := strings.Replace(query, "WHERE ", "WHERE (", 1) + ") IS TRUE"
		if got, want := mustAnswer(t, c, query), mustAnswer(t, c, unfocused); got != want || got == "" {
			t.Errorf("%s\ngives %s, want %s", query, got, want)
		}
	}
}

// Each body leaves an array in a, which must equal the query beside it.
func TestAppendingToArrayVariables(t *testing.T) {
	c := nodetest.Connect(t, nodetest.Start(t).DSN("weir"))
	mustAnswer(t, c, "CREATE TABLE result (a text)")
	const upTo = "SELECT array_agg(%s ORDER BY i) FROM generate_series(1, %d) i %s"
	for _, loop := range [][2]string{
		{"FOR i IN 1..100000 LOOP a := a || i; END LOOP", fmt.Sprintf(upTo, "i", 100000, "")},
		{
			"FOR i IN 1..999 LOOP a := array_append(a, nullif(i, 300)); b := b || -i; END LOOP; a := a || b",
			"SELECT (" + fmt.Sprintf(upTo, "nullif(i, 300)", 999, "") + ") || (" +
				fmt.Sprintf(upTo, "-i", 999, "") + ")",
		},
		{
			"FOR i IN 1..999 LOOP a := a || i; IF i = 600 THEN b := a; END IF; END LOOP; a := b",
			fmt.Sprintf(upTo, "i", 600, ""),
		},
		{
			"FOR i IN 1..999 LOOP a := a || i; IF i % 300 = 0 THEN a := '{}'; END IF; END LOOP",
			fmt.Sprintf(upTo, "i", 999, "WHERE i > 900"),
		},
		{
			"FOR i IN 1..999 LOOP a := a || coalesce(a[i - 1] + 1, 1); END LOOP",
			fmt.Sprintf(upTo, "i", 999, ""),
		},
		{
			"FOR i IN 1..999 LOOP BEGIN a := a || i + 0 / (i % 300); " +
				"EXCEPTION WHEN division_by_zero THEN a := a || cardinality(a) + 1; END; END LOOP",
			fmt.Sprintf(upTo, "i", 999, ""),
		},
		{
			"a := '[0:0]={0}'; FOR i IN 1..999 LOOP a := a || i; END LOOP",
			"SELECT '[0:0]={0}'::int[] || (" + fmt.Sprintf(upTo, "i", 999, "") + ")",
		},
	} {
		want := mustAnswer(t, c, "SELECT md5(("+loop[1]+")::text)")
		body := "DECLARE a int[]; b int[]; BEGIN " + loop[0]
		mustAnswer(t, c, "CREATE OR REPLACE FUNCTION f(n int) RETURNS int[] IMMUTABLE "+
			"LANGUAGE plpgsql AS $$ "+body+"; RETURN a; END $$")
		mustAnswer(t, c, "DO $$ "+body+"; DELETE FROM result; "+
			"INSERT INTO result VALUES (md5(a::text)); END $$")
		for _, read := range []string{"TABLE result", "SELECT md5(f(length(a))::text) FROM result"} {
			if got := mustAnswer(t, c, read); got != want {
				t.Errorf("%s: %s is wrong", loop[0], read)
			}
		}
	}
	for n, want := range map[int]string{1 << 18: "", 1<<18 + 1: "error 54000"} {
		got := outcomeOf(t, c, fmt.Sprintf(
			"DO $$ DECLARE a int[]; BEGIN FOR i IN 1..%d LOOP a := a || i; END LOOP; END $$", n))
		if !strings.HasPrefix(got, want) || want == "" && strings.HasPrefix(got, "error") {
			t.Errorf("%d elements: %s", n, got)
		}
	}
}
