package abcisim

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"weir/internal/longtest"
)

var latePrograms = flag.Int("late-programs", longtest.Choose(1, 2),
	"programs of TestOpenResultsEqualTheBatchQuery")

// closingQuery is a query over the streams a and b whose first column is the time by which its
// results close. Times are in minutes.
type closingQuery struct {
	sql string
	// open returns the earliest time of an open result, given the watermarks of the streams.
	open func(a, b int) int
	// For sessions: their gap, their input, and the query with a in place of that input.
	gap           int
	source, overA string
	// summed is set if a row changes each window that contains it, so that the batch query shows
	// whether it is left out of one.
	summed bool
}

func minutes(n int) string { return fmt.Sprintf("INTERVAL '%d minutes'", n) }

// source is a relation with the columns k, ts and v, and a model of the watermark of ts.
type source struct {
	sql       string
	watermark func(a, b int) int
	joined    bool
}

func lateSources(rng *rand.Rand) []source {
	before, after := 5+rng.IntN(20), 5+rng.IntN(20)
	lower := func(a, b int) int { return min(a, b) }
	band := fmt.Sprintf("b.k = a.k AND b.ts BETWEEN a.ts - %s AND a.ts + %s", minutes(before),
		minutes(after))
	banded := func(a, b int) int { return min(a, b-after) }
	const both = "(SELECT a.k, a.ts, a.v + coalesce(b.v, 0) AS v FROM a "
	return []source{
		{"(SELECT k, ts, v FROM a)", func(a, _ int) int { return a }, false},
		{"(SELECT k, ts, v FROM a UNION ALL SELECT k, ts, v FROM b)", lower, false},
		{"(SELECT k, ts, sum(v) AS v FROM a GROUP BY 1, 2)", func(a, _ int) int { return a }, false},
		{both + "JOIN b ON " + band + ")", banded, true},
		{both + "LEFT JOIN b ON " + band + ")", banded, true},
		{
			"(SELECT b.k, b.ts, a.v + b.v AS v FROM a JOIN b ON " + band + ")",
			func(a, b int) int { return min(b, a-before) }, true,
		},
		{"(SELECT k, ts, v FROM a WHERE NOT EXISTS (SELECT FROM b WHERE " + band + "))", banded, true},
		{both + "JOIN b ON b.k = a.k AND b.ts <= a.ts)", lower, true},
		{both + "JOIN b FOR SYSTEM_TIME AS OF a.ts ON b.k = a.k)", lower, true},
		{both + "ASOF LEFT JOIN b ON b.k = a.k AND a.ts > b.ts)", lower, true},
	}
}

// closingQueries puts a random operator that closes results on each source, and each such operator
// on a stream or a union.
func closingQueries(rng *rand.Rand) (out []closingQuery) {
	sources := lateSources(rng)
	step := 10 + 5*rng.IntN(3)
	windows := func(format string, args ...any) func(source) closingQuery {
		return func(s source) closingQuery {
			return closingQuery{
				sql: "SELECT window_end, k, sum(v) FROM " +
					fmt.Sprintf(format, append([]any{s.sql}, args...)...) + " w GROUP BY 1, 2",
				open: func(a, b int) int { return s.watermark(a, b) + 1 }, summed: !s.joined,
			}
		}
	}
	rows := func(query string) func(source) closingQuery {
		return func(s source) closingQuery {
			return closingQuery{sql: fmt.Sprintf(query, s.sql), open: s.watermark}
		}
	}
	over := func(call, frame string) func(source) closingQuery {
		return rows("SELECT ts, v, " + call + " OVER (PARTITION BY k ORDER BY ts " + frame +
			") FROM %s s")
	}
	anywhere := []func(source) closingQuery{
		windows("TUMBLE(%s, ts, %s)", minutes(2*step)),
		windows("HOP(%s, ts, %s, %s)", minutes(step), minutes(3*step)),
		windows("CUMULATE(%s, ts, %s, %s)", minutes(step), minutes(4*step)),
		func(s source) closingQuery {
			q := windows("SESSION(%s, ts, %s, k)", minutes(step))(s)
			q.sql = strings.Replace(q.sql, "sum(v)", "window_start, sum(v)", 1) + ", 3"
			q.gap, q.source, q.overA = step, s.sql, strings.Replace(q.sql, s.sql, "a", 1)
			q.open = s.watermark // a row at the end of a session still extends it
			return q
		},
		rows("SELECT ts, k, v FROM %s s"),
	}
	for _, s := range sources {
		out = append(out, anywhere[rng.IntN(len(anywhere))](s))
	}
	for _, closing := range append(anywhere[1:4:4],
		over("sum(v)", ""), over("row_number()", ""), over("lag(v, 2)", ""),
		over("max(v)", "ROWS 2 PRECEDING"), over("sum(v)", "RANGE "+minutes(step)+" PRECEDING"),
		rows("SELECT ts, v FROM (SELECT *, row_number() OVER (PARTITION BY v %% 7 ORDER BY ts) AS n "+
			"FROM %s s) r WHERE n = 1"),
	) {
		out = append(out, closing(sources[rng.IntN(2)]))
	}
	return out
}

// streamRow is a row of stream a or b. Its time and its value are unique.
type streamRow struct{ stream, k, minute, v int }

var firstMinute = time.Date(2025, 3, 1, 0, 0, 0, 0, time.UTC)

func minuteText(m int) string {
	return firstMinute.Add(time.Duration(m) * time.Minute).Format(time.DateTime)
}

func (e streamRow) String() string {
	return fmt.Sprintf("(%d, TIMESTAMP '%s', %d)", e.k, minuteText(e.minute), e.v)
}

// minuteOf returns the time in a column of a printed row.
func minuteOf(row string, column int) int {
	t, _ := time.Parse(time.DateTime, strings.TrimSpace(strings.Split(row, "|")[column]))
	return int(t.Sub(firstMinute) / time.Minute)
}

func (x *Script) sortedRows(query string) []string {
	x.t.Helper()
	out := x.Query(query)
	if strings.Contains(out, "ERROR") {
		x.t.Fatalf("%s\n%s", query, out)
	}
	return slices.Sorted(strings.Lines(out))
}

// reference follows one view. It knows nothing of late rows: it runs the view's query as a batch
// over constants, and freezes the results that have closed.
type reference struct {
	closingQuery
	name            string
	events          []streamRow
	batch, emitted  []string
	input, accepted []streamRow // of sessions: all rows of their input, and those that are in one
	closed          int         // results before this time have been emitted
	reach           int         // the earliest time to which a late row can extend a session
	late            uint64
}

// batchOver evaluates a query over constants in place of the streams.
func (x *Script) batchOver(query string, events []streamRow) []string {
	var with [2]string
	for i := range with {
		with[i] = "SELECT 0 AS k, TIMESTAMP '2000-01-01' AS ts, 0 AS v WHERE false"
	}
	var values [2][]string
	for _, e := range events {
		values[e.stream] = append(values[e.stream], e.String())
		with[e.stream] = "VALUES " + strings.Join(values[e.stream], ", ")
	}
	query = strings.Replace(query, "JOIN b FOR SYSTEM_TIME AS OF a.ts ON",
		"ASOF JOIN b ON a.ts >= b.ts AND", 1)
	return x.sortedRows("WITH a (k, ts, v) AS (" + with[0] + "), b (k, ts, v) AS (" + with[1] + ") " +
		query)
}

// between returns the rows whose time is in [from, to).
func between(rows []string, from, to int) []string {
	return slices.DeleteFunc(slices.Clone(rows), func(row string) bool {
		return minuteOf(row, 0) < from || minuteOf(row, 0) >= to
	})
}

// never is a time before all others.
const never = -1 << 20

func without[T comparable](list, remove []T) []T {
	list = slices.Clone(list)
	for _, r := range remove {
		if i := slices.Index(list, r); i >= 0 {
			list = slices.Delete(list, i, i+1)
		}
	}
	return list
}

// apply adds or retracts a row, and reports whether that would change a closed result.
func (r *reference) apply(x *Script, e streamRow, retracts bool) (leftOut bool) {
	if retracts {
		r.events = without(r.events, []streamRow{e})
	} else {
		r.events = append(r.events, e)
	}
	if r.gap > 0 {
		return r.applyToSessions(x)
	}
	before := between(r.batch, never, r.closed)
	r.batch = x.batchOver(r.sql, r.events)
	after := between(r.batch, never, r.closed)
	if r.summed {
		return !slices.Equal(before, after)
	}
	// Other closed results may be due to a row that has been left out and counted before.
	changed := without(before, after)
	return len(without(changed, r.emitted)) < len(changed)
}

// applyToSessions tries each change to the input of sessions. A row that is left out of a closed
// session must not connect that to later ones, so the batch query runs without such changes.
func (r *reference) applyToSessions(x *Script) (leftOut bool) {
	var input []streamRow
	for _, row := range x.batchOver("SELECT ts, k, v FROM "+r.source+" s", r.events) {
		e := streamRow{minute: minuteOf(row, 0)}
		_, _ = fmt.Sscanf(row[strings.Index(row, "|"):], "| %d | %d", &e.k, &e.v)
		input = append(input, e)
	}
	closedWith := func(rows []streamRow) []string {
		return between(x.batchOver(r.overA, rows), never, r.closed)
	}
	accepted := slices.Clone(r.accepted)
	for _, e := range without(r.input, input) {
		// The part of an open session that a retraction splits off can close at once.
		rest := without(r.accepted, []streamRow{e})
		if len(rest) == len(r.accepted) || len(without(r.emitted, closedWith(rest))) > 0 {
			leftOut = true
		} else {
			accepted = without(accepted, []streamRow{e})
		}
	}
	for _, e := range without(input, r.input) {
		inside := slices.ContainsFunc(between(r.batch, r.closed, -never), func(row string) bool {
			return strings.Contains(row, fmt.Sprintf("| %d |", e.k)) && minuteOf(row, 2) <= e.minute
		})
		if e.minute < r.reach && !inside || e.minute < r.closed &&
			!slices.Equal(r.emitted, closedWith(append(slices.Clone(r.accepted), e))) {
			leftOut = true
		} else {
			accepted = append(accepted, e)
		}
	}
	r.input, r.accepted, r.batch = input, accepted, x.batchOver(r.overA, accepted)
	return leftOut
}

// advance emits the results that the watermarks close.
func (r *reference) advance(a, b int) {
	open := max(r.closed, r.open(a, b))
	if r.gap == 0 {
		r.emitted = append(r.emitted, between(r.batch, r.closed, open)...)
	} else {
		r.emitted = between(r.batch, never, open)
		start := open
		for _, row := range between(r.batch, open, -never) {
			start = min(start, minuteOf(row, 2))
		}
		r.reach = max(r.reach, start-r.gap)
	}
	r.closed = open
	slices.Sort(r.emitted)
}

func (r *reference) check(x *Script, view string, history []string) {
	x.t.Helper()
	if got := x.sortedRows("TABLE " + view); !slices.Equal(got, r.emitted) {
		x.t.Fatalf("%s\n%s\nhas\n%swant\n%s", strings.Join(history, ";\n"), r.sql,
			strings.Join(got, ""), strings.Join(r.emitted, ""))
	}
}

// lateProgram is a generated sequence of rows, retractions and advances of watermarks.
type lateProgram struct {
	x          *Script
	rng        *rand.Rand
	corrected  bool
	views      []*reference
	kept       []streamRow
	used       map[int]bool
	clock      [2]int
	watermarks [2]int
	history    []string
}

// next returns a statement, and the row that it adds or retracts, if any.
func (p *lateProgram) next() (statement string, e streamRow, retracts bool) {
	s := p.rng.IntN(2)
	switch draw := p.rng.IntN(12); {
	case draw == 0:
		p.clock[s] += p.rng.IntN(25)
		p.watermarks[s] = max(p.watermarks[s], p.clock[s])
		return fmt.Sprintf("ALTER STREAM %c ADVANCE WATERMARK TO '%s'", 'a'+s, minuteText(p.clock[s])),
			streamRow{}, false
	case draw <= 3 && p.corrected && len(p.kept) > 0:
		at := len(p.kept) - 1 - p.rng.IntN(min(len(p.kept), 8))
		e = p.kept[at]
		p.kept = slices.Delete(p.kept, at, at+1)
		return fmt.Sprintf("DELETE FROM %c WHERE v = %d", 'a'+e.stream, e.v), e, true
	case draw <= 7:
		e.minute = p.clock[s] - p.rng.IntN(8<<p.rng.IntN(4))
	default:
		p.clock[s] += p.rng.IntN(22)
		e.minute = p.clock[s]
	}
	for p.used[e.minute] {
		e.minute--
	}
	e.stream, e.k, e.v, p.used[e.minute] = s, p.rng.IntN(2), len(p.history)+100, true
	p.kept, p.watermarks[s] = append(p.kept, e), max(p.watermarks[s], e.minute)
	return fmt.Sprintf("INSERT INTO %c VALUES %s", 'a'+s, e), e, false
}

func (p *lateProgram) step() {
	x := p.x
	statement, e, retracts := p.next()
	p.history = append(p.history, statement)
	x.MustExec(statement)
	for _, r := range p.views {
		reads := e.stream == 0 || strings.Contains(r.sql, " b")
		leftOut := e.v != 0 && reads && r.apply(x, e, retracts)
		r.advance(p.watermarks[0], p.watermarks[1])
		r.check(x, r.name, p.history)
		late := x.Snapshot().LeftOut(x.RelationID(r.name))
		// Once the state of closed results is gone, a change that could have affected them is counted.
		mayCount := leftOut || e.v != 0 && reads && !r.summed &&
			(e.minute < r.closed+25 || r.gap > 0)
		if late == r.late && leftOut && (r.summed || r.gap == 0) ||
			late != r.late && (!mayCount || late != r.late+1) {
			x.t.Fatalf("%s\n%s\ncounts %d late rows after %d; left out: %t",
				strings.Join(p.history, ";\n"), r.sql, late, r.late, leftOut)
		}
		r.late = late
	}
}

// A corrected or disordered stream gives the results of one that was right from the start, for
// every result that was open when the change arrived. Emitted results never change, every change
// that is left out of one is counted, and a view that is created afterwards is the same.
func TestOpenResultsEqualTheBatchQuery(t *testing.T) {
	for seed := range *latePrograms {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			x := SingleNode(t, "backfill_rows=100000")
			p := &lateProgram{
				x: x, rng: rand.New(rand.NewPCG(uint64(seed), 67)), corrected: seed%2 == 0,
				used: map[int]bool{}, watermarks: [2]int{never, never},
			}
			for _, name := range []string{"a", "b"} {
				x.MustExec(fmt.Sprintf("CREATE STREAM %s (k int, ts timestamp, v int, "+
					"WATERMARK FOR ts AS ts) WITH (corrections = %t)", name, p.corrected))
			}
			for i, q := range closingQueries(p.rng) {
				r := &reference{closingQuery: q, name: fmt.Sprint("v", i), closed: never, reach: never}
				p.views = append(p.views, r)
				x.MustExec("CREATE MATERIALIZED VIEW " + r.name + " AS " + q.sql + " EMIT ON WINDOW CLOSE")
			}
			for range longtest.Choose(24, 40) {
				p.step()
			}
			for _, r := range p.views {
				x.MustExec("CREATE MATERIALIZED VIEW later_" + r.name + " AS " + r.sql +
					" EMIT ON WINDOW CLOSE")
			}
			x.awaitBackfills() // and compares all views with the oracle
			for _, r := range p.views {
				r.check(x, "later_"+r.name, p.history)
				if late := x.Snapshot().LeftOut(x.RelationID("later_" + r.name)); late != r.late {
					t.Errorf("%s counts %d late rows, but %d in a backfill", r.sql, r.late, late)
				}
				// The search of package lineage can fail for sessions over several streams.
				if len(r.emitted) > 0 && (r.gap == 0 || !strings.Contains(r.source, " b")) {
					x.proven("SELECT * FROM "+r.name, false, false)
				}
			}
		})
	}
}
