package flinkdiff

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// versioned is the table that temporal joins read. Flink requires it to have a primary key.
const versioned = "p"

// stage is one SELECT of a query. The first column of the last stage is the time by which its
// results close. Every other stage returns the columns of a table, and only appends rows in Flink.
type stage struct {
	kind string
	sql  string // $ stands for the input
	// table is a second input, or empty.
	table string
	// A result at time t closes when the watermark of the input is above t + inputLag, and that of the
	// table above t + tableLag.
	inputLag, tableLag time.Duration
	// gap is that of the last stage's sessions, or 0.
	gap time.Duration
	// grid is zero unless the stage has windows other than sessions.
	grid
	traits
}

// grid has the bounds of windows, which are the local times offset + k*step.
type grid struct{ step, offset time.Duration }

type traits uint

const (
	// updates: Weir does not support EMIT ON WINDOW CLOSE for the stage.
	updates traits = 1 << iota
	// sessions: the stage assigns rows to sessions, which a late row can move.
	sessions
	// eager: Flink emits results before or after the watermark at which they close.
	eager
	// losesRows: Flink drops or misplaces some late rows whose results are still open.
	losesRows
	// windows: the stage assigns rows to windows.
	windows
	// needsOrder: the result depends on the order in which the rows of a key arrive.
	needsOrder
	// shuffles: SQL does not define the order in which the stage returns rows.
	shuffles
)

func (s stage) over(input string) string { return strings.ReplaceAll(s.sql, "$", input) }

// count returns the number of stages that have any of the traits.
func (p *Program) count(t traits) (n int) {
	for _, s := range p.stages {
		if s.traits&t != 0 {
			n++
		}
	}
	return n
}

// Kinds returns the kinds of the query's stages.
func (p *Program) Kinds() (kinds []string) {
	for _, s := range p.stages {
		kinds = append(kinds, s.kind)
	}
	return kinds
}

// query draws up to two inner stages and the last one.
func (g *generator) query() {
	inner := []func() stage{
		g.filter, g.union, g.union, g.innerWindow, g.innerWindow, g.innerSession, g.innerWindowTop,
		g.innerOver, g.innerIntervalJoin, g.innerTemporalJoin,
	}
	last := []func() stage{
		g.window, g.window, g.window, g.groupWindow, g.session, g.session, g.windowTop, g.windowJoin,
		g.overWindow, g.overWindow, g.deduplicate, g.top, g.group, g.intervalJoin, g.intervalJoin,
		g.temporalJoin, g.pattern, g.pattern,
	}
	for left := pick(g, 0, 0, 1, 1, 1, 2); left >= 0; {
		from := inner
		if left == 0 {
			from = last
		}
		g.grid = grid{}
		s := pick(g, from...)()
		s.grid = g.grid
		if slices.Contains(g.p.tables(), s.table) || s.traits&needsOrder != 0 && g.p.count(shuffles) > 0 {
			continue
		}
		g.p.stages = append(g.p.stages, s)
		left--
	}
}

func (g *generator) filter() stage {
	return stage{
		kind: "filter",
		sql:  "SELECT k, v, id, ts FROM $ WHERE " + pick(g, "v > 1", "k = 'x'", "MOD(id, 3) > 0"),
	}
}

func (g *generator) union() stage {
	s := stage{kind: "union", table: "b"}
	s.sql = "SELECT k, v, id, ts FROM $ UNION ALL SELECT k, v, id, ts FROM b"
	if g.p.count(^traits(0)) > 0 {
		s.traits = shuffles // Flink's order is that of emission, whereas Weir's is that of arrival
	}
	return s
}

// windowArguments draws one of the window functions, and its arguments after the time.
func (g *generator) windowArguments(functions ...string) (function, arguments string) {
	function = pick(g, functions...)
	if function == "TUMBLE" {
		g.grid.step = pick[time.Duration](g, 1, 2, 3, 3, 4, 6) * g.unit
		return function, interval(g.grid.step)
	}
	step := g.units(1, 3)
	g.grid.step = step
	return function, interval(step) + ", " + interval(step*pick[time.Duration](g, 2, 3))
}

// windowTable draws a call of one of the window functions on the input.
func (g *generator) windowTable(functions ...string) (function, call string) {
	function, arguments := g.windowArguments(functions...)
	if g.chance(25) && arguments != interval(g.unit) { // Flink needs an offset below the size
		g.grid.offset = pick(g, g.unit, -g.unit)
		arguments += ", " + interval(g.grid.offset)
	}
	return function, fmt.Sprintf("TABLE(%s(TABLE $, DESCRIPTOR(ts), %s))", function, arguments)
}

func (g *generator) aggregates() string {
	return "COUNT(*) AS n, SUM(id) AS ids, " +
		pick(g, "SUM(v)", "MIN(v)", "MAX(v)", "COUNT(v)", "COUNT(DISTINCT v)") + " AS x"
}

const (
	firstAndLast  = "FIRST_VALUE(v) AS earliest, LAST_VALUE(v) AS latest, LAST_VALUE(id) AS id"
	windowColumns = "window_time, window_start, window_end"
)

func (g *generator) window() stage {
	function, call := g.windowTable("TUMBLE", "HOP", "CUMULATE")
	s := stage{kind: strings.ToLower(function), traits: windows}
	keys, values := windowColumns+pick(g, ", k", ""), g.aggregates()
	if function == "TUMBLE" && g.chance(40) { // Flink has these functions in no other window
		keys, values = windowColumns+", k", firstAndLast
		s.kind, s.traits = "first and last in a window", windows|needsOrder
	}
	s.sql = fmt.Sprintf("SELECT %s, %s FROM %s GROUP BY %[1]s", keys, values, call)
	return s
}

func (g *generator) innerWindow() stage {
	function, call := g.windowTable("TUMBLE", "TUMBLE", "HOP", "CUMULATE")
	return stage{
		kind: "inner " + strings.ToLower(function), traits: windows | shuffles,
		sql: "SELECT k, SUM(v) AS v, SUM(id) AS id, window_time AS ts FROM " + call +
			" GROUP BY k, " + windowColumns,
	}
}

func (g *generator) groupWindow() stage {
	f, arguments := g.windowArguments("TUMBLE", "HOP")
	return stage{
		kind: "group by " + strings.ToLower(f), traits: windows,
		sql: groupedBy(f, arguments, g.aggregates()),
	}
}

// groupedBy returns a window aggregate in Flink's older syntax.
func groupedBy(function, arguments, values string) string {
	return fmt.Sprintf("SELECT %[1]s_ROWTIME(ts, %[2]s) AS t, %[1]s_START(ts, %[2]s) AS since, "+
		"%[1]s_END(ts, %[2]s) AS till, k, %[3]s FROM $ GROUP BY k, %[1]s(ts, %[2]s)",
		function, arguments, values)
}

func sessionTable(gap time.Duration) string {
	return "TABLE(SESSION(TABLE $ PARTITION BY k, DESCRIPTOR(ts), " + interval(gap) +
		")) GROUP BY k, " + windowColumns
}

const sessionTraits = windows | sessions

func (g *generator) session() stage {
	gap := g.units(1, 3)
	if g.chance(40) {
		return stage{
			kind: "group by session", gap: gap, traits: sessionTraits,
			sql: groupedBy("SESSION", interval(gap), g.aggregates()),
		}
	}
	return stage{
		kind: "session", gap: gap, traits: sessionTraits,
		sql: "SELECT " + windowColumns + ", k, " + g.aggregates() + " FROM " + sessionTable(gap),
	}
}

func (g *generator) innerSession() stage {
	return stage{
		kind: "inner session", traits: sessionTraits | shuffles,
		sql: "SELECT k, SUM(v) AS v, SUM(id) AS id, window_time AS ts FROM " +
			sessionTable(g.units(1, 3)),
	}
}

// ranked selects the first n rows of each partition. The systems sort NULL at opposite ends by
// default, so an order by v says where.
func ranked(columns, input, partition, order string, n int) string {
	return fmt.Sprintf("SELECT %s FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY %s ORDER BY %s) "+
		"AS rn FROM %s) AS numbered WHERE rn <= %d", columns, partition, order, input, n)
}

// rankedInWindows is ranked for a window function, whose window_time Weir omits from *.
func (g *generator) rankedInWindows(columns string) string {
	_, call := g.windowTable("TUMBLE", "TUMBLE", "HOP", "CUMULATE")
	order := pick(g, "ts", "ts DESC", "v NULLS LAST", "v DESC NULLS LAST")
	text := ranked(columns, call, "window_start, window_end, k", order, pick(g, 1, 1, 2))
	return strings.Replace(text, "*", "k, v, id, "+windowColumns, 1)
}

func (g *generator) windowTop() stage {
	return stage{
		kind: "window top-n", traits: windows | needsOrder,
		sql: g.rankedInWindows(windowColumns + ", k, id, rn"),
	}
}

func (g *generator) innerWindowTop() stage {
	return stage{
		kind: "inner window top-n", traits: windows | needsOrder | shuffles,
		sql: g.rankedInWindows("k, v, id, window_time AS ts"),
	}
}

func (g *generator) deduplicate() stage {
	s := stage{kind: "deduplicate", traits: needsOrder | losesRows}
	order := "ts"
	if g.chance(50) {
		order, s.traits = "ts DESC", s.traits|updates
	}
	s.sql = ranked("ts, k, id", "$", "k", order, 1)
	return s
}

func (g *generator) top() stage {
	order := pick(g, "v NULLS LAST", "v DESC NULLS LAST", "v DESC NULLS LAST, ts", "ts", "ts DESC")
	n := 1 + g.IntN(3)
	if strings.HasPrefix(order, "ts") {
		n++ // the first row alone is a deduplication
	}
	return stage{
		kind: "top-n", traits: needsOrder | updates,
		sql: ranked("ts, k, id"+pick(g, ", rn", ""), "$", "k", order, n),
	}
}

func (g *generator) group() stage {
	return stage{
		kind: "first and last", traits: needsOrder | updates,
		sql: "SELECT k, " + firstAndLast + " FROM $ GROUP BY k",
	}
}

// frame draws a window specification, and returns the traits of a stage that uses it.
func (g *generator) frame() (string, traits) {
	start, t := "RANGE BETWEEN "+pick(g, "UNBOUNDED", interval(g.units(1, 4))), losesRows
	if g.chance(60) {
		start, t = "ROWS BETWEEN "+pick(g, "UNBOUNDED", "1", "3"), losesRows|needsOrder
	}
	return "(PARTITION BY k ORDER BY ts " + start + " PRECEDING AND CURRENT ROW)", t
}

func (g *generator) overWindow() stage {
	frame, t := g.frame()
	function := pick(g, "SUM(v)", "COUNT(v)", "MIN(v)", "MAX(v)")
	if t&needsOrder != 0 && g.chance(25) {
		function = pick(g, "FIRST_VALUE(v)", "LAST_VALUE(v)", "FIRST_VALUE(id)")
	}
	return stage{
		kind: "over", traits: t,
		sql: "SELECT ts, k, id, SUM(id) OVER w AS ids, " + function + " OVER w AS x FROM $ " +
			"WINDOW w AS " + frame,
	}
}

func (g *generator) innerOver() stage {
	frame, t := g.frame()
	return stage{
		kind: "inner over", traits: t | shuffles,
		sql: "SELECT k, SUM(v) OVER " + frame + " AS v, id, ts FROM $",
	}
}

// band returns an interval join of the input l with the table r.
func (g *generator) band(columns, join string) stage {
	before, after := g.units(0, 3), g.units(1, 3)
	s := stage{table: "b", tableLag: after, traits: losesRows | eager}
	if join == "RIGHT" {
		s.inputLag, s.tableLag = before, 0
	}
	s.sql = fmt.Sprintf("SELECT %s FROM $ AS l %s JOIN b AS r ON l.k = r.k AND "+
		"r.ts BETWEEN l.ts - %s AND l.ts + %s%s", columns, join, interval(before), interval(after),
		pick(g, "", "", " AND l.v <= r.v"))
	return s
}

func (g *generator) intervalJoin() stage {
	join, time := pick(g, "INNER", "LEFT", "LEFT", "RIGHT", "FULL"), "l.ts"
	if join == "RIGHT" {
		time = "r.ts"
	}
	s := g.band(time+", l.id AS lid, r.id AS rid", join)
	if s.kind = strings.ToLower(join) + " interval join"; join == "FULL" {
		s.traits |= updates
	}
	return s
}

// joinedColumns are the columns of an inner stage that joins l with r.
const joinedColumns = "l.k, r.v, l.id * 100 + COALESCE(r.id, 0) AS id, l.ts"

func (g *generator) innerIntervalJoin() stage {
	s := g.band(joinedColumns, pick(g, "INNER", "LEFT"))
	s.kind, s.traits = "inner stage with an interval join", s.traits|shuffles
	return s
}

func (g *generator) versions(columns string) stage {
	return stage{
		kind: "temporal join", table: versioned, traits: losesRows,
		sql: fmt.Sprintf("SELECT %s FROM $ AS l %s JOIN %s FOR SYSTEM_TIME AS OF l.ts AS r "+
			"ON l.k = r.k", columns, pick(g, "INNER", "LEFT"), versioned),
	}
}

func (g *generator) temporalJoin() stage { return g.versions("l.ts, l.id AS lid, r.id AS rid") }

func (g *generator) innerTemporalJoin() stage {
	s := g.versions(joinedColumns)
	s.kind, s.traits = "inner stage with a temporal join", s.traits|shuffles
	return s
}

func (g *generator) windowJoin() stage {
	_, call := g.windowTable("TUMBLE", "HOP", "CUMULATE")
	join := pick(g, "INNER", "LEFT", "FULL")
	s := stage{kind: "window join", table: "b", traits: windows}
	if join == "FULL" {
		s.traits |= updates
	}
	s.sql = fmt.Sprintf("SELECT l.window_time, l.window_start, l.window_end, l.id AS lid, "+
		"r.id AS rid FROM %s AS l %s JOIN %s AS r ON l.window_start = r.window_start AND "+
		"l.window_end = r.window_end AND l.k = r.k", call, join, strings.Replace(call, "$", "b", 1))
	return s
}

// pattern draws a row pattern. Flink's automaton does not prefer greedy matches as the standard
// does, so no row can both continue and end a repetition.
func (g *generator) pattern() stage {
	s := stage{kind: "pattern", traits: needsOrder | updates}
	within := " WITHIN " + interval(g.units(2, 8))
	if g.chance(25) {
		within = ""
	}
	define := pick(g, "A AS A.v > 1, B AS B.v <= 2, C AS C.v > 2",
		"B AS B.v < A.v, C AS C.v >= A.v", "B AS B.id < A.id, C AS C.id > A.id")
	s.sql = fmt.Sprintf("SELECT t, k, first_id, last_id, n FROM $ MATCH_RECOGNIZE (PARTITION BY k "+
		"ORDER BY ts MEASURES A.ts AS t, A.id AS first_id, C.id AS last_id, COUNT(B.id) AS n "+
		"ONE ROW PER MATCH AFTER MATCH SKIP %s PATTERN (A B%s C)%s DEFINE %s)",
		pick(g, "PAST LAST ROW", "TO NEXT ROW", "TO LAST C"),
		pick(g, "", "+", "*", "?", "{1,2}", "+?"), within, define)
	return s
}
