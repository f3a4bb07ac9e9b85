package optimize_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"

	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/optimize"
	"weir/stream/plan"
	"weir/stream/streamtest/machine"
	"weir/stream/value"
	"weir/testnet/sqldiff"
)

// fixed are statistics that a test has made up.
type fixed struct {
	rows    map[uint32]float64
	samples map[uint32]*optimize.Sample
}

func (s *fixed) Rows(id uint32) float64            { return s.rows[id] }
func (s *fixed) Keys(uint32) [][]int               { return nil }
func (s *fixed) Sample(id uint32) *optimize.Sample { return s.samples[id] }
func (s *fixed) Now() int64                        { return 0 }

func newMachine(t testing.TB, schema string) *machine.Machine {
	m := machine.New(engine.Limits{})
	if err := m.Exec(schema); err != nil {
		t.Fatal(err)
	}
	return m
}

// randomTables fills the tables of view queries, and returns statistics that may be very wrong.
func randomTables(t *testing.T, r *rand.Rand) (*machine.Machine, *fixed) {
	m := newMachine(t, sqldiff.ViewSchema)
	s := &fixed{map[uint32]float64{}, map[uint32]*optimize.Sample{}}
	orNull := func(d value.Datum) value.Datum {
		if r.IntN(6) == 0 {
			return value.NullDatum
		}
		return d
	}
	in := map[string]machine.Input{}
	for _, name := range []string{"t0", "t1", "t2"} {
		var rows [][]value.Datum
		for id := range 3 + r.Int64N(4) {
			rows = append(rows, []value.Datum{
				value.NewInt8(id), orNull(value.NewInt8(r.Int64N(4))), orNull(value.NewInt8(r.Int64N(3))),
				orNull(value.NewText([]string{"", "a", "ab"}[r.IntN(3)])),
			})
		}
		b, id := batch.FromRows(m.Types(name), rows, nil), m.Cat.Lookup(name).ID
		in[name], s.rows[id] = machine.Input{Rows: b}, math.Pow(10, 7*r.Float64())
		if r.IntN(2) == 0 {
			s.samples[id] = optimize.NewSample([]*batch.Batch{b}, s.rows[id])
		}
	}
	if _, err := m.Step(in); err != nil {
		t.Fatal(err)
	}
	return m, s
}

// checkEquivalent compares the rows of a query, in order, before and after all transformations.
func checkEquivalent(t *testing.T, m *machine.Machine, s *fixed, query string) (compared bool) {
	t.Helper()
	p, err := m.Bind(query)
	if err != nil {
		return false
	}
	q := optimize.Improve(p, s)
	if q == nil || !slices.Equal(p.Schema(), q.Schema()) {
		t.Fatalf("%s\nthe optimized plan is malformed, or has other fields:\n%s", query, plan.Print(p))
	}
	want, failed := m.Oracle(p)
	got, failedAfter := m.Oracle(q)
	if failed == 0 && (failedAfter > 0 || fmt.Sprint(got) != fmt.Sprint(want)) {
		t.Fatalf("%s\n%s->\n%sgot %d rows and %d errors, want %d rows and none",
			query, plan.Print(p), plan.Print(q), len(got), failedAfter, len(want))
	}
	return failed == 0 && len(want) > 0
}

func TestRandomQueriesKeepTheirRows(t *testing.T) {
	const queries = 400
	compared := 0
	for seed := range uint64(queries) {
		m, s := randomTables(t, rand.New(rand.NewPCG(seed, 1)))
		if checkEquivalent(t, m, s, sqldiff.ViewQuery(seed)) {
			compared++
		}
	}
	if compared < queries/4 {
		t.Errorf("only %d of %d queries had rows", compared, queries)
	}
}

func TestRandomJoinsKeepTheirRowsAndRaiseNoNewErrors(t *testing.T) {
	const queries = 1200
	compared := 0
	for seed := range uint64(queries) {
		r := rand.New(rand.NewPCG(seed, 2))
		m, s := randomTables(t, r)
		if checkEquivalent(t, m, s, (&joins{Rand: r}).query()) {
			compared++
		}
	}
	if compared < queries/4 {
		t.Errorf("only %d of %d queries had rows", compared, queries)
	}
}

// joins generates queries with more joins than those of sqldiff, and with conditions that can fail.
type joins struct {
	*rand.Rand
	aliases int
}

func (g *joins) of(list ...string) string { return list[g.IntN(len(list))] }

func (g *joins) column(aliases ...string) string {
	return g.of(aliases...) + "." + g.of("id", "a", "b")
}

func (g *joins) table() (item, alias string) {
	g.aliases++
	alias, name := fmt.Sprint("x", g.aliases), g.of("t0", "t1", "t2")
	switch g.IntN(10) {
	case 0:
		name = "(SELECT a AS id, count(*) AS a, min(b) AS b, max(s) AS s FROM " + name + " GROUP BY 1)"
	case 1:
		from, inner := g.from(2)
		name = fmt.Sprintf("(SELECT %s AS id, coalesce(%s, 1) AS a, %s AS b, %s.s FROM %s)",
			g.column(inner...), g.column(inner...), g.column(inner...), inner[0], from)
	}
	return name + " " + alias, alias
}

func (g *joins) from(tables int) (text string, aliases []string) {
	text, first := g.table()
	aliases = []string{first}
	for range tables - 1 {
		item, alias := g.table()
		on := g.column(aliases...) + " = " + g.column(alias)
		aliases = append(aliases, alias)
		switch g.IntN(8) {
		case 0:
			on = fmt.Sprintf("%s AND %s OR %s AND %[1]s", on, g.simple(aliases), g.simple(aliases))
		case 1, 2:
			on += " AND " + g.simple(aliases)
		case 3:
			on = g.simple(aliases)
		}
		text += " " + g.of("JOIN", "JOIN", "JOIN", "LEFT JOIN", "LEFT JOIN", "RIGHT JOIN") + " " +
			item + " ON " + on
	}
	return text, aliases
}

func (g *joins) simple(aliases []string) string {
	a, b := g.column(aliases...), g.column(aliases...)
	return g.of(a+" = "+b, a+" <= "+b, a+" > 0", a+" = 1", a+" IN (0, 2)", a+" IS NULL",
		"6 / "+a+" > 0", "6 / coalesce("+a+", 0) >= "+b, "coalesce("+a+", 0) = "+b,
		g.of(aliases...)+".s LIKE 'a%'")
}

func (g *joins) condition(aliases []string) string {
	item, alias := g.table()
	where := " FROM " + item + " WHERE " + g.column(alias) + " = " + g.column(aliases...)
	if g.IntN(3) == 0 {
		where += " AND " + g.simple(append(slices.Clip(aliases), alias))
	}
	switch g.IntN(7) {
	case 0, 1:
		return g.of("", "NOT ") + "EXISTS (SELECT" + where + ")"
	case 2:
		return g.column(aliases...) + " <= " + g.of("", "6 / ") + "(SELECT " +
			g.of("count(*)", "max("+g.column(alias)+")") + where + ")"
	case 3:
		return fmt.Sprintf("(%s AND %s OR %s AND %s)",
			g.simple(aliases), g.simple(aliases), g.simple(aliases), g.simple(aliases))
	}
	return g.simple(aliases)
}

func (g *joins) query() string {
	from, aliases := g.from(2 + g.IntN(3))
	conds := []string{"true"}
	for range g.IntN(4) {
		conds = append(conds, g.condition(aliases))
	}
	from += " WHERE " + strings.Join(conds, " AND ")
	if g.IntN(4) == 0 {
		last := aliases[len(aliases)-1]
		return fmt.Sprintf("SELECT %s.id, count(*), count(%s), sum(%s) FROM %s GROUP BY 1",
			aliases[0], g.column(last), g.column(last), from)
	}
	return fmt.Sprintf("SELECT %s, %s FROM %s", g.column(aliases...), g.column(aliases...), from)
}

func TestFiltersDoNotCopySamples(t *testing.T) {
	const sampleBytes, filters = 1 << 20, 100
	m := newMachine(t, "CREATE TABLE wide (k bigint PRIMARY KEY, s text)")
	var rows [][]value.Datum
	for k := range int64(128) {
		rows = append(rows,
			[]value.Datum{value.NewInt8(k), value.NewText(strings.Repeat("x", sampleBytes/128))})
	}
	id := m.Cat.Lookup("wide").ID
	s := &fixed{map[uint32]float64{id: 128}, map[uint32]*optimize.Sample{
		id: optimize.NewSample([]*batch.Batch{batch.FromRows(m.Types("wide"), rows, nil)}, 128),
	}}
	text := "SELECT * FROM wide WHERE k >= 0"
	for k := range filters {
		text += fmt.Sprint(" AND k <> ", k)
	}
	p := bind(t, m, text)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	got := optimize.NewEstimator(s).Rows(p)
	runtime.ReadMemStats(&after)
	if n := after.TotalAlloc - before.TotalAlloc; n > 8*sampleBytes || math.Round(got) != 128-filters {
		t.Errorf("an estimate of %v rows has taken %d bytes", got, n)
	}
}
