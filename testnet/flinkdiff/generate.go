package flinkdiff

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
	_ "time/tzdata" // the programs must not depend on the machine's zones
)

// settings are the zones of programs, each with a time that their rows surround.
var settings = []struct{ zone, around string }{
	{"UTC", "2025-06-01T00:00:00Z"},
	{"Europe/Berlin", "2025-06-30T22:00:00Z"},
	{"Asia/Kolkata", "2025-01-31T18:30:00Z"},
	{"Asia/Kathmandu", "2024-12-31T18:15:00Z"},
	{"America/Los_Angeles", "2024-02-29T08:00:00Z"},
	// Clock changes. Those of São Paulo skip midnight, and repeat the hour before it.
	{"Europe/Berlin", "2025-03-30T01:00:00Z"},
	{"Europe/Berlin", "2025-10-26T01:00:00Z"},
	{"America/New_York", "2025-03-09T07:00:00Z"},
	{"America/New_York", "2025-11-02T06:00:00Z"},
	{"America/Sao_Paulo", "2018-11-04T03:00:00Z"},
	{"America/Sao_Paulo", "2018-02-18T02:00:00Z"},
}

// generator draws one program.
type generator struct {
	*rand.Rand
	p *Program
	// Every interval of the query is a multiple of unit. Rows lie on a grid of half units, so that
	// they often tie, and fall on the bounds of windows and joins.
	unit time.Duration
	grid grid // of the stage that is being drawn
}

// ScriptsPerQuery is the number of consecutive seeds, from a multiple of it, that share a query.
// Flink takes far longer to plan a query than to run it.
const ScriptsPerQuery = 10

// ExtendedSeeds is the first seed of programs with views over views, and with idle_timeout.
const ExtendedSeeds = 10_000

// Generate returns the program of a seed.
func Generate(seed uint64) *Program {
	g := &generator{Rand: rand.New(rand.NewPCG(seed/ScriptsPerQuery, 0)), p: &Program{Seed: seed}}
	p := g.p
	setting := pick(g, settings...)
	around, err := time.Parse(time.RFC3339, setting.around)
	if err != nil {
		panic(err)
	}
	p.zone, p.zoned = mustLoad(setting.zone), g.chance(85)
	g.unit = pick(g, time.Minute, 10*time.Minute, time.Hour, time.Hour, 8*time.Hour)
	if since, until := around.In(p.zone).ZoneBounds(); since.Equal(around) {
		p.change = around
	} else if until.Before(around.Add(40 * g.unit)) { // long scripts reach the next change, if any
		p.change = until
	}
	g.query()
	g.Rand = rand.New(rand.NewPCG(seed, 1))
	p.delay = g.units(0, 3)
	g.script(around.Add(-time.Duration(g.IntN(12)) * g.unit))
	extended, active := seed >= ExtendedSeeds, p.tables()
	p.layered = extended && len(p.stages) > 1 && g.chance(70)
	if extended && len(active) > 1 && g.chance(50) {
		idle := g.IntN(len(active))
		g.timeOut(active[idle])
		active = without(active, idle)
	}
	p.closing = g.chance(80) && p.canClose()
	for _, table := range active {
		// An input that stays idle must hold back the same results in both systems.
		if !p.canStayOpen() || g.chance(75) {
			last := step{table: table, advance: endOfTime, idle: extended && g.chance(50)}
			p.steps = append(p.steps, last)
		}
	}
	return p
}

// timeOut ends the steps of a table early with its idle_timeout, while the other tables continue.
func (g *generator) timeOut(table string) {
	steps := g.p.steps
	at := g.IntN(len(steps))
	rest := slices.DeleteFunc(slices.Clone(steps[at:]), func(s step) bool { return s.table == table })
	g.p.steps = slices.Concat(steps[:at], []step{{table: table, advance: endOfTime, idle: true}}, rest)
}

func mustLoad(name string) *time.Location {
	zone, err := time.LoadLocation(name)
	if err != nil {
		panic(err)
	}
	return zone
}

func pick[T any](g *generator, choices ...T) T { return choices[g.IntN(len(choices))] }

func (g *generator) chance(percent int) bool { return g.IntN(100) < percent }

// units returns between least and most units.
func (g *generator) units(least, most int) time.Duration {
	return time.Duration(least+g.IntN(most-least+1)) * g.unit
}

// interval formats a duration in Flink's syntax, which allows two digits.
func interval(d time.Duration) string {
	switch {
	case d%(24*time.Hour) == 0 && d != 0:
		return fmt.Sprintf("INTERVAL '%d' DAY", d/(24*time.Hour))
	case d%time.Hour == 0:
		return fmt.Sprintf("INTERVAL '%d' HOUR", d/time.Hour)
	}
	return fmt.Sprintf("INTERVAL '%d' MINUTE", d/time.Minute)
}

// script draws the rows, retractions and watermarks.
func (g *generator) script(now time.Time) {
	p, tick := g.p, g.unit/2
	// The greatest disorder. Rows can be late if it exceeds the delay.
	disorder := pick(g, 0, p.delay, p.delay, p.delay+2*g.unit, p.delay+8*g.unit)
	corrected := g.chance(15)
	keys := pick(g, []string{"x"}, []string{"x", "y"}, []string{"x", "y", ""})
	tables, ids := p.tables(), g.Perm(99)
	var sent []step
	for n := range 6 + g.IntN(10) + 4*len(tables) {
		if len(tables) > 1 && g.chance(3) {
			idle := g.IntN(len(tables))
			tables = slices.Delete(tables, idle, idle+1)
		}
		s := step{table: pick(g, tables...)}
		switch {
		case corrected && len(sent) > 0 && g.chance(20):
			i := max(0, len(sent)-1-g.IntN(6))
			s = sent[i]
			sent = slices.Delete(sent, i, i+1)
		case g.chance(6):
			s.advance = now.Add(-p.delay)
		default:
			for i := range pick(g, 1, 1, 1, 2, 3) {
				now = now.Add(pick[time.Duration](g, 0, 0, 0, 1, 1, 1, 2, 2, 3, 7) * tick)
				r := row{k: pick(g, keys...), v: g.IntN(6), id: 1 + ids[3*n+i], ts: now}
				if g.chance(40) {
					r.ts = now.Add(-time.Duration(g.Int64N(1+int64(disorder/tick))) * tick)
				}
				if g.chance(6) {
					r.ts = r.ts.Add(pick(g, -time.Millisecond, time.Millisecond))
				}
				if s.table == versioned && r.k == "" {
					r.k = "x" // a primary key in Flink
				}
				s.rows = append(s.rows, r)
				sent = append(sent, step{table: s.table, retract: r.id})
			}
		}
		p.steps = append(p.steps, s)
	}
}
