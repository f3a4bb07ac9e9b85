package abcisim

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"weir/app/ddl"
	"weir/app/tx"
	"weir/internal/cputime"
	"weir/internal/longtest"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/sql"
)

// maxBlockTime is the CPU time that a node may spend on any block.
const maxBlockTime = 5 * time.Second

// statementFiles lists files whose statements can be executed in order.
var statementFiles = []string{
	"testdata/sql/*", "../../app/members/testdata/*", "../../app/writeset/testdata/*",
	"../../app/execute/testdata/*", "../../stream/streamtest/testdata/scenarios/*",
	"../../stream/sql/bind/testdata/bind/*", "../../stream/sql/bind/testdata/postgres/*",
}

// recordedStatements returns the statements of the scenarios and golden files, grouped by file.
func recordedStatements(t testing.TB) (out [][]string) {
	for _, pattern := range statementFiles {
		files, err := filepath.Glob(pattern)
		if err != nil || len(files) == 0 {
			t.Fatalf("no files %s: %v", pattern, err)
		}
		for _, file := range files {
			content, err := os.ReadFile(file)
			if err != nil {
				continue // a directory
			}
			if !strings.Contains(string(content), "\n----") { // one statement per line
				out = append(out, strings.Split(strings.TrimSpace(string(content)), "\n"))
				continue
			}
			out = append(out, directives(string(content)))
		}
	}
	return out
}

// directives returns the statements of a data-driven test.
func directives(content string) (out []string) {
	parts := strings.Split(content, "\n----")
	for _, part := range parts[:len(parts)-1] {
		input := part[strings.LastIndex(part, "\n\n")+1:]
		_, input, _ = strings.Cut(strings.TrimSpace(input), "\n") // skip the command line
		raws, err := sql.Parse(input)
		if err != nil && input != "" {
			out = append(out, input)
		}
		for _, r := range raws {
			out = append(out, r.Text)
		}
	}
	return out
}

// relations creates the relations that the binder's golden files read.
const relations = `
CREATE STREAM flights (id bigint NOT NULL, origin text NOT NULL, dest text, delay int,
  fare numeric(10,2),
  ts timestamptz, WATERMARK FOR ts AS ts - INTERVAL '5 minutes');
CREATE STREAM clicks (who text, n int, at timestamp);
CREATE STREAM bids (auction bigint, price bigint, ts timestamptz,
  WATERMARK FOR ts AS ts - INTERVAL '4 seconds');
CREATE TABLE airports (code text PRIMARY KEY, city text, runways smallint);
CREATE TABLE t (id bigint PRIMARY KEY, k text, g int, a int, b bigint, f numeric(6,2),
  ts timestamp);
CREATE TABLE seats (flight bigint, seat int, holder text, PRIMARY KEY (flight, seat));
CREATE MATERIALIZED VIEW totals AS
  SELECT origin, count(*) AS n, sum(delay) AS total FROM flights GROUP BY origin;
INSERT INTO flights VALUES (1, 'OAK', 'SFO', 5, 10.50, '2026-01-01 00:00:00Z'),
  (2, 'SFO', 'OAK', NULL, 99, '2026-01-01 00:01:00Z'),
  (3, 'SFO', NULL, -7, 0, '2026-01-01 00:09:00Z');
INSERT INTO clicks VALUES ('a', 1, '2026-01-01'), ('b', NULL, NULL);
INSERT INTO airports VALUES ('OAK', 'Oakland', 4), ('SFO', 'Fog City', NULL);
INSERT INTO t SELECT n, chr(97 + n % 3), n % 3, n - 5, n * 1000, n / 4.0,
  timestamp '2026-01-01' + n * interval '1 minute' FROM generate_series(1, 12) AS g (n);
INSERT INTO seats SELECT n / 6, n % 6, 'x' || n FROM generate_series(1, 200) AS g (n)`

// statementRunner is a network of two nodes that executes arbitrary statements, one per block.
type statementRunner struct {
	*Script
	refused map[uint32]int // number of rejected statements, by code
	slowest time.Duration
}

func newStatementRunner(t *testing.T) *statementRunner {
	t.Helper()
	x := &statementRunner{newScript(t, &datadriven.TestData{}), map[uint32]int{}, 0}
	raws, err := sql.Parse(relations)
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range raws {
		if code := x.run(r.Text); code != 0 {
			t.Fatalf("%s has code %d: %s", r.Text, code, describe(x.LastBlock.Txs[0].Rejected))
		}
	}
	return x
}

// run executes text in a transaction. The nodes must agree, must not panic, and must finish in
// time.
func (x *statementRunner) run(text string) (code uint32) {
	x.t.Helper()
	defer func() {
		if p := recover(); p != nil {
			x.t.Fatalf("%s\nmade a node panic: %v", text, p)
		}
	}()
	text = strings.ToValidUTF8(text, "?")
	if n := len(text); n == 0 || n > tx.DefaultLimits().SQLBytes {
		return tx.CodeStatementTooLong
	}
	op, payload := x.operationOf(text)
	ops := []*weirv1.Operation{op}
	x.now = x.now.Add(time.Second)
	began := cputime.Now()
	if err := x.execute([][]byte{x.Sign(ops, payload)}); err != nil {
		x.t.Fatalf("%s\n%v", text, err)
	}
	took := (cputime.Now() - began) / time.Duration(len(x.nodes))
	x.slowest = max(x.slowest, took)
	if took > maxBlockTime && longtest.Enabled() {
		x.t.Errorf("%s\ntook %v", text, took)
	}
	if rej := x.LastBlock.Txs[0].Rejected; rej != nil {
		x.rewindLanes(ops)
		code = rej.Code
		if code == tx.CodeInternal {
			x.t.Errorf("%s\n%s %s", text, describe(rej), rej.Detail)
		}
	}
	x.refused[code]++
	return code
}

// operationOf returns a batch for an INSERT ... VALUES into a stream, and otherwise a statement
// operation.
func (x *statementRunner) operationOf(text string) (*weirv1.Operation, []byte) {
	if snap := x.nodes[0].app.Snapshot(); snap != nil {
		raws, err := sql.Parse(text)
		if err == nil && len(raws) == 1 {
			st, err := sql.Bind(raws[0], snap.Catalog, sql.Options{Role: "weir"})
			in, ok := st.(*sql.Insert)
			if err == nil && ok && in.Kind == catalog.Stream && in.Rows != nil {
				if op, payload, err := x.operation(raws[0]); err == nil {
					return op, payload
				}
			}
		}
	}
	return tx.StatementOp(text), nil
}

// checkNoBrokenView fails the test if a view was suspended by an internal error.
func (x *statementRunner) checkNoBrokenView() {
	x.t.Helper()
	snap := x.nodes[0].app.Snapshot()
	for _, r := range snap.Catalog.All() {
		if st, ok := snap.Status(r.ID); ok && st.Reason == engine.ReasonInternal {
			x.t.Errorf("view %s broke", r.Name)
		}
	}
}

// mutator derives new statements from existing ones.
type mutator struct {
	rng  *rand.Rand
	all  []string
	made int
}

var words = regexp.MustCompile(`'[^']*'|\w+|\s+|.`)

// extremes are boundary values that ordinary statements rarely contain.
var extremes = []string{
	"0", "-1", "2147483647", "-9223372036854775808", "9223372036854775807", "1e300", "0.1e-30", "NULL",
	"''", "'NaN'::float8", "'infinity'::timestamp", "repeat('x', 60000)", "generate_series(1, 99999)",
	"99999999999999999999999999999999999999",
	"interval '300000 years'", "'{}'::int[]", "'[1,2]'::jsonb",
}

// wraps are templates of statements around a query.
var wraps = []string{
	"INSERT INTO seats SELECT row_number() OVER (), 7, 'w' FROM (%s) AS q ON CONFLICT DO NOTHING",
	"DELETE FROM seats WHERE EXISTS (%s) AND seat = 3", "UPDATE seats SET holder = (%s LIMIT 1)",
	"CREATE MATERIALIZED VIEW made%[2]d AS %[1]s",
	"CREATE MATERIALIZED VIEW made%[2]d AS SELECT count(*) AS n FROM (%[1]s) AS q",
	"INSERT INTO airports (code) SELECT (q)::text FROM (%s) AS q ON CONFLICT (code) DO NOTHING",
}

// mutate changes a statement, using fragments of other statements.
func (m *mutator) mutate(text string) string {
	for range 1 + m.rng.IntN(3) {
		text = m.change(text)
	}
	return text
}

func (m *mutator) change(text string) string {
	parts := words.FindAllString(text, -1)
	if len(parts) == 0 {
		return "SELECT 1"
	}
	from, to := m.span(parts, 12)
	given := words.FindAllString(m.all[m.rng.IntN(len(m.all))], -1)
	a, z := m.span(given, 20)
	before, piece, after := strings.Join(parts[:from], ""), strings.Join(parts[from:to], ""),
		strings.Join(parts[to:], "")
	switch m.rng.IntN(8) {
	case 0:
		return before + after
	case 1, 2:
		return before + strings.Join(given[a:z], "") + after
	case 3:
		return before + strings.Repeat(piece+" ", 2+m.rng.IntN(30)) + after
	case 4, 5:
		return before + extremes[m.rng.IntN(len(extremes))] + after
	case 6:
		return before + "(" + piece + " BETWEEN " + piece + " AND " + piece + ")" + after
	}
	return m.wrapped(text)
}

// run turns a query into a statement that a transaction can carry.
func (m *mutator) run(text string) string {
	word, _, _ := strings.Cut(strings.TrimSpace(text), " ")
	switch strings.ToUpper(word) {
	case "SELECT", "WITH", "VALUES":
		return m.wrapped(text)
	}
	return text
}

func (m *mutator) wrapped(query string) string {
	m.made++
	w := wraps[m.rng.IntN(len(wraps))]
	if !strings.Contains(w, "[2]") {
		return fmt.Sprintf(w, query)
	}
	return fmt.Sprintf(w, query, m.made)
}

// span returns a random range of at most most parts.
func (m *mutator) span(parts []string, most int) (from, to int) {
	if len(parts) == 0 {
		return 0, 0
	}
	from = m.rng.IntN(len(parts))
	return from, min(len(parts), from+1+m.rng.IntN(most))
}

var (
	statements    = flag.Int("statements", 700, "how many TestAnyStatement tries")
	statementSeed = flag.Uint64("statement-seed", 1, "with which it begins")
)

// TestAnyStatement runs the statements of all scenarios and golden files, and mutations of them,
// with a separate network for each file. No node may panic, disagree or take too long, and no
// statement or view may hit an internal error.
func TestAnyStatement(t *testing.T) {
	files := recordedStatements(t)
	m := &mutator{rng: rand.New(rand.NewPCG(*statementSeed, 23))}
	for _, f := range files {
		m.all = append(m.all, f...)
	}
	for tried, codes := 0, map[uint32]int{}; ; {
		x := newStatementRunner(t)
		for _, text := range files[m.rng.IntN(len(files))] {
			x.run(m.run(text))
			for range m.rng.IntN(4) {
				x.run(m.run(m.mutate(text)))
			}
			if len(x.history) > 100 {
				break
			}
		}
		x.checkNoBrokenView()
		for code, n := range x.refused {
			tried, codes[code] = tried+n, codes[code]+n
		}
		if tried >= *statements {
			t.Logf("%d statements, by code: %v", tried, codes)
			return
		}
	}
}

// largeStatements returns statements near the size limits.
func largeStatements() []string {
	const most = 60
	list := func(n int, join, format string) string {
		var parts []string
		for i := range n {
			parts = append(parts, fmt.Sprintf(format, i, i+1))
		}
		return strings.Join(parts, join)
	}
	nested := "id"
	for range 12 {
		nested = "(" + nested + " BETWEEN 1 AND 2)::int"
	}
	return []string{
		"CREATE MATERIALIZED VIEW large1 AS SELECT count(*) AS n FROM " + list(most+1, ", ", "t t%[1]d") +
			" WHERE " + list(most, " AND ", "t%d.id = t%d.id"),
		"CREATE MATERIALIZED VIEW large2 AS " +
			"SELECT g, count(*) AS n FROM t GROUP BY CUBE (g, k, a, b, f, id)",
		"DELETE FROM seats WHERE " +
			list(most, " AND ", "EXISTS (SELECT 1 FROM t WHERE t.id = seats.flight + %[1]d)"),
		"DELETE FROM t WHERE id = -1 AND (" + list(4000, " OR ", "id = %[1]d") + ")",
		"DELETE FROM t WHERE id IN (" + list(8000, ", ", "%[1]d") + ")",
		"DELETE FROM t WHERE id = -1 AND " + nested + " = 1",
		"INSERT INTO seats SELECT 1, id, 'x' FROM (" +
			list(most, " UNION ALL ", "SELECT id FROM t WHERE id = -%[1]d") + ") AS q",
		"INSERT INTO seats VALUES " + list(2000, ", ", "(99, %[1]d, 'x')"),
	}
}

// TestLargeStatements runs each large statement alone, and a transaction with the maximum number of
// statements.
func TestLargeStatements(t *testing.T) {
	longtest.Require(t, "executes statements at their limits")
	x := newStatementRunner(t)
	for _, text := range largeStatements() {
		if code := x.run(text); code != 0 {
			t.Errorf("%.80s: %s", text, describe(x.LastBlock.Txs[0].Rejected))
		}
	}
	for _, c := range []struct {
		text string
		n    int
		ok   bool
	}{
		{"CREATE TABLE large%d (id int PRIMARY KEY)", ddl.MaxDefinitions, true},
		{"CREATE TABLE larger%d (id int PRIMARY KEY)", ddl.MaxDefinitions + 1, false},
		{"INSERT INTO large10 VALUES (%d)", tx.DefaultLimits().Operations, true},
	} {
		var ops []*weirv1.Operation
		for i := range c.n {
			ops = append(ops, tx.StatementOp(fmt.Sprintf(c.text, i+10)))
		}
		began := cputime.Now()
		x.Block([][]byte{x.Sign(ops, nil)})
		slow := longtest.Enabled() && cputime.Now()-began > 2*maxBlockTime
		if rej := x.LastBlock.Txs[0].Rejected; (rej == nil) != c.ok || slow {
			t.Errorf("%d times %s: %v after %v", c.n, c.text, rej, cputime.Now()-began)
		}
	}
	x.checkNoBrokenView()
}

// FuzzStatement runs one statement on a fresh network. The seed corpus has one statement from every
// third file; TestAnyStatement covers the rest.
func FuzzStatement(f *testing.F) {
	for i, file := range recordedStatements(f) {
		if len(file) > 0 && i%3 == 0 {
			f.Add(file[i%len(file)])
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		x := newStatementRunner(t)
		x.run(text)
		x.run("INSERT INTO seats VALUES (1000, 1, 'later')") // a new view may read the row
		x.checkNoBrokenView()
	})
}
