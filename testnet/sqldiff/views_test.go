package sqldiff

import (
	"flag"
	"slices"
	"strings"
	"testing"

	"weir/internal/longtest"
	"weir/stream/streamtest/postgres"
)

var (
	firstSeed     = flag.Uint64("sqldiff.seed", 1, "the seed of the first view")
	sqliteCases   = flag.Int("sqldiff.sqlite", longtest.Choose(500, 1_500), "views for SQLite")
	postgresCases = flag.Int("sqldiff.postgres", 400, "views for PostgreSQL")
	lawCases      = flag.Int("sqldiff.laws", longtest.Choose(50, 150), "views for the laws")
	keepGoing     = flag.Bool("sqldiff.all", false, "continue after a failure")
)

// searchViews checks n cases, and reports failures after shrinking them. countFlag sets n.
func searchViews(
	t *testing.T, n int, countFlag string, check func(*viewCase) (viewResult, *failure),
) (withRows, refused int) {
	for i := range uint64(n) {
		c := newViewCase(*firstSeed + i)
		res, f := check(c)
		if f != nil {
			f = c.shrink(f, func(smaller *viewCase) *failure {
				_, f := check(smaller)
				return f
			})
			t.Errorf("seed %d: %v\n%s\nrerun: go test ./testnet/sqldiff -run '^%s$' -sqldiff.seed %d %s 1",
				c.seed, f, c, t.Name(), c.seed, countFlag)
			if !*keepGoing {
				t.FailNow()
			}
		}
		refused += len(res.Refused)
		if res.Rows > 0 {
			withRows++
		}
	}
	return withRows, refused
}

// compareViews compares views with the oracle, with ad hoc queries, and with another system.
func compareViews(t *testing.T, n int, countFlag string, other peer) {
	withRows, refused := searchViews(t, n, countFlag, func(c *viewCase) (viewResult, *failure) {
		return runView(c, []peer{other})
	})
	t.Logf("%d cases, %d views with rows, %d that %s refused", n, withRows, refused, other.Name())
	if withRows < n/3 || refused > n/20 {
		t.Errorf("too few cases compare anything")
	}
}

func TestViewsEqualSQLite(t *testing.T) {
	compareViews(t, *sqliteCases, "-sqldiff.sqlite", newSQLitePeer(t))
}

func TestViewsEqualPostgres(t *testing.T) {
	compareViews(t, *postgresCases, "-sqldiff.postgres", newPostgresPeer(t, postgres.Start(t)))
}

func TestViewsObeyLaws(t *testing.T) {
	_, refused := searchViews(t, *lawCases, "-sqldiff.laws", checkLaws)
	t.Logf("%d cases, %d that Weir refused", *lawCases, refused)
	if refused > *lawCases/10 {
		t.Errorf("too few cases compare anything")
	}
}

// A production that never yields a valid view would reduce the search without a failure.
func TestEveryProductionYieldsAView(t *testing.T) {
	const maxSeeds = 20_000
	unused := map[*production]bool{}
	for _, productions := range viewRules() {
		for _, p := range productions {
			unused[p] = true
		}
	}
	for seed := uint64(0); len(unused) > 0 && seed < maxSeeds; seed++ {
		g := newViewGenerator(seed)
		c := &viewCase{query: g.viewQuery().root}
		if !slices.ContainsFunc(g.used, func(p *production) bool { return unused[p] }) {
			continue
		}
		if _, err := start(c, true); err == nil {
			for _, p := range g.used {
				delete(unused, p)
			}
		}
	}
	for p := range unused {
		t.Errorf("no view has %s: %s", p.rule, p.text)
	}
}

// The planted failure is any valid view that calls upper, once t1 has changed.
func TestShrinkingKeepsOnlyTheCause(t *testing.T) {
	check := func(c *viewCase) *failure {
		if !strings.Contains(c.query.String(), "upper(") ||
			!slices.ContainsFunc(c.changes, func(ch change) bool { return ch.Table == 1 }) {
			return nil
		}
		if _, err := start(c, true); err != nil {
			return nil
		}
		return &failure{Kind: "planted"}
	}
	var before, after int
	for seed, shrunk := uint64(0), 0; shrunk < 10; seed++ {
		c := newViewCase(seed)
		if f := check(c); f != nil {
			before += len(c.query.String())
			c.shrink(f, check)
			after += len(c.query.String())
			if shrunk++; len(c.changes) != 1 || check(c) == nil {
				t.Errorf("seed %d has shrunk to\n%s", seed, c)
			}
		}
	}
	if after > before/2 {
		t.Errorf("queries of %d bytes have only shrunk to %d", before, after)
	}
}
