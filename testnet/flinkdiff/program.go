package flinkdiff

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Program is a query, and a script of what arrives at its inputs.
type Program struct {
	Seed uint64

	zone *time.Location
	// change is the zone's clock change near the rows, or zero.
	change time.Time
	// zoned is true if event times are TIMESTAMP_LTZ, and false if they are TIMESTAMP.
	zoned bool
	// delay is the watermark delay of every table.
	delay time.Duration
	// stages is the query. The first stage reads the table a, and each other one the stage before it.
	stages []stage
	// closing is true if Weir's view has EMIT ON WINDOW CLOSE.
	closing bool
	// batchOnly is true if Flink must not be given the watermarks.
	batchOnly bool
	// layered is true if each stage is a materialized view of its own in Weir.
	layered bool
	steps   []step
}

// step is one transaction on one table. Weir is given steps with exactly one of rows,
// retract and advance.
type step struct {
	table   string
	rows    []row
	retract int       // the id of an earlier row
	advance time.Time // a watermark
	// idle is true if advance is endOfTime, and Weir's watermark passes that through idle_timeout.
	idle bool
}

// row has the columns of every table. The id is unique, and unrelated to the order of arrival.
type row struct {
	k  string // empty for NULL
	v  int    // 0 for NULL
	id int
	ts time.Time
}

// watermarks has the watermark of each table, in Weir's sense: a row below it is late. It is the
// zero time before the first row.
type watermarks map[string]time.Time

// endOfTime closes every window. It precedes the simulator's block time, as a watermark must.
var endOfTime = time.Date(2025, 12, 31, 0, 0, 0, 0, time.UTC)

// tables returns the tables that the query reads.
func (p *Program) tables() []string {
	tables := []string{"a"}
	for _, s := range p.stages {
		if s.table != "" {
			tables = append(tables, s.table)
		}
	}
	return tables
}

func (p *Program) query() string {
	input := "a"
	var with []string
	for i, s := range p.stages[:len(p.stages)-1] {
		name := fmt.Sprint("s", i+1)
		with = append(with, name+" AS ("+s.over(input)+")")
		input = name
	}
	if with == nil {
		return p.last().over(input)
	}
	return "WITH " + strings.Join(with, ",\n  ") + "\n  " + p.last().over(input)
}

func (p *Program) last() stage { return p.stages[len(p.stages)-1] }

// watermarks returns the watermarks after each step. They are computed here, and Weir's are checked
// against them.
func (p *Program) watermarks() []watermarks {
	all, now := []watermarks{}, watermarks{}
	for _, s := range p.steps {
		candidates := []time.Time{now[s.table], s.advance}
		for _, r := range s.rows {
			candidates = append(candidates, r.ts.Add(-p.delay))
		}
		now[s.table] = slices.MaxFunc(candidates, time.Time.Compare)
		all = append(all, maps.Clone(now))
	}
	return all
}

func (p *Program) hasLateRows() bool {
	marks := p.watermarks()
	for i := 1; i < len(p.steps); i++ {
		s := p.steps[i]
		if slices.ContainsFunc(s.rows, func(r row) bool { return r.ts.Before(marks[i-1][s.table]) }) {
			return true
		}
	}
	return false
}

func (p *Program) hasCorrections() bool {
	return slices.ContainsFunc(p.steps, func(s step) bool { return s.retract != 0 })
}

// batch returns the program that is right from the start: it lacks the retracted rows, and no
// watermark moves until all rows have arrived.
func (p *Program) batch() *Program {
	b := *p
	b.steps, b.delay = nil, 100*365*24*time.Hour
	for _, s := range p.steps {
		s.rows = slices.DeleteFunc(slices.Clone(s.rows), func(r row) bool {
			return slices.ContainsFunc(p.steps, func(s step) bool { return s.retract == r.id })
		})
		if len(s.rows) > 0 {
			b.steps = append(b.steps, s)
		}
	}
	for _, table := range p.tables() {
		b.steps = append(b.steps, step{table: table, advance: endOfTime})
	}
	return &b
}

// closed reports whether the watermarks have closed a result whose first column is t.
func (p *Program) closed(t time.Time, marks watermarks) bool {
	for i, s := range slices.Backward(p.stages) {
		if s.step > 0 && i < len(p.stages)-1 { // it closes with the last inner window that it can contain
			t = p.lastBound(s.grid, t.Add(time.Millisecond)).Add(-time.Millisecond)
		}
		if s.table != "" && !marks[s.table].After(t.Add(s.tableLag)) {
			return false
		}
		t = t.Add(s.inputLag)
	}
	return marks["a"].After(t)
}

// lastBound returns the last bound of a window that is not after t.
func (p *Program) lastBound(g grid, t time.Time) time.Time {
	zone := time.UTC
	if p.zoned {
		zone = p.zone
	}
	_, seconds := t.In(zone).Zone()
	shift := time.Duration(seconds) * time.Second
	bound := t.Add(-(time.Duration(t.UnixNano()) + shift - g.offset) % g.step)
	_, then := bound.In(zone).Zone()
	if g.step <= time.Hour && time.Duration(then-seconds)*time.Second%g.step == 0 {
		return bound // each pass of a repeated hour has its own short windows
	}
	return firstInstant(bound.Add(shift), zone)
}

// columns returns the columns of every table, in a syntax that both systems accept.
func (p *Program) columns() string {
	if p.zoned {
		return "k STRING, v BIGINT, id BIGINT, ts TIMESTAMP_LTZ(3)"
	}
	return "k STRING, v BIGINT, id BIGINT, ts TIMESTAMP(3)"
}

func (p *Program) createTable(table string) string {
	text := fmt.Sprintf("CREATE TABLE %s (%s, WATERMARK FOR ts AS ts - INTERVAL '%d' SECOND)",
		table, p.columns(), int(p.delay.Seconds()))
	if p.hasCorrections() {
		text += " WITH (corrections = true)"
	}
	return text
}

// createViews returns the statements that create the query as a view with the given name.
func (p *Program) createViews(name string) (list []string) {
	create := func(name, query string, closing bool) {
		text := fmt.Sprintf("CREATE MATERIALIZED VIEW %s AS\n  %s", name, query)
		if closing {
			text += "\n  EMIT ON WINDOW CLOSE"
		}
		list = append(list, text)
	}
	if !p.layered {
		create(name, p.query(), p.closing)
		return list
	}
	// There is no oracle for late changes that an inner view leaves out of its closed windows.
	input, inTime := "a", p.closing && !p.hasLateRows() && !p.hasCorrections()
	for i, s := range p.stages[:len(p.stages)-1] {
		view := fmt.Sprint(name, i+1)
		create(view, s.over(input), inTime && s.traits&windows != 0)
		input = view
	}
	create(name, p.last().over(input), p.closing)
	return list
}

func (p *Program) statement(s step) string {
	if s.retract != 0 {
		return fmt.Sprintf("DELETE FROM %s WHERE id = %d", s.table, s.retract)
	}
	if s.idle {
		return fmt.Sprintf("ALTER STREAM %s SET (idle_timeout = '1 minute')", s.table)
	}
	if !s.advance.IsZero() {
		return fmt.Sprintf("ALTER STREAM %s ADVANCE WATERMARK TO %s", s.table, p.literal(s.advance))
	}
	var rows []string
	for _, r := range s.rows {
		k, v := "NULL", "NULL"
		if r.k != "" {
			k = "'" + r.k + "'"
		}
		if r.v != 0 {
			v = fmt.Sprint(r.v)
		}
		rows = append(rows, fmt.Sprintf("(%s, %s, %d, %s)", k, v, r.id, p.literal(r.ts)))
	}
	return fmt.Sprintf("INSERT INTO %s VALUES %s", s.table, strings.Join(rows, ", "))
}

func (p *Program) literal(t time.Time) string {
	if p.zoned {
		return t.In(p.zone).Format("'2006-01-02 15:04:05.999Z07:00'")
	}
	return t.UTC().Format("'2006-01-02 15:04:05.999'")
}

// String returns the program as a script for psql or weir sql.
func (p *Program) String() string {
	list := []string{fmt.Sprintf("SET timezone = '%s'", p.zone)}
	for _, table := range p.tables() {
		list = append(list, p.createTable(table))
	}
	list = append(list, p.createViews("result")...)
	for _, s := range p.steps {
		list = append(list, p.statement(s))
	}
	return strings.Join(list, ";\n") + ";\nSELECT * FROM result;\n"
}
