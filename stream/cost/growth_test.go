package cost_test

import (
	"errors"
	"flag"
	"math"
	"math/rand/v2"
	"runtime"
	"testing"
	"time"

	"weir/internal/cputime"
	"weir/stream/catalog"
	"weir/stream/compile"
	"weir/stream/cost"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/sql"
)

var (
	budget = flag.Int64("cost.budget", 30_000, "units of work for each statement")
	seed   = flag.Uint64("cost.seed", 1, "seed of the sizes of statements")
	timed  = flag.Bool("cost.timed", false, "also bound the processor time of a unit")
)

// The resources that one unit of work may consume.
const (
	unitBytes = 500
	unitTime  = 2 * time.Microsecond
	slack     = 2000 // in units, for lookup tables that are built on first use
)

// outcome records the resources used to plan a statement.
type outcome struct {
	work, bytes int64
	time        time.Duration
	err         error
	exhausted   bool
}

// planned parses, binds and compiles text as a transaction would, and adds the objects that it
// creates to cat.
func planned(t testing.TB, cat *catalog.Catalog, text string, units int64) (out outcome) {
	o := sql.Options{
		Role:  "r",
		Meter: cost.New(units), Calls: fn.NewMeter(math.MaxInt64, units),
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	start := cputime.Now()
	var st sql.Statement
	raws, err := sql.ParseAs(text, o)
	if err == nil {
		st, err = sql.Bind(raws[0], cat, o)
	}
	if p := planOf(st); err == nil && p != nil {
		_, err = compile.Compile(p)
	}
	out.time = cputime.Now() - start
	runtime.ReadMemStats(&after)
	out.work, out.bytes = o.Meter.Used()+o.Calls.Units, int64(after.TotalAlloc-before.TotalAlloc)
	out.err, out.exhausted = err, o.Meter.Gone()
	if e, ok := errors.AsType[*sql.Error](err); ok && e.SQLState == "XX000" {
		t.Errorf("%v: %s", err, e.Detail)
	}
	if err == nil {
		out.err = define(cat, st)
	}
	return out
}

func planOf(st sql.Statement) plan.Node {
	switch st := st.(type) {
	case *sql.Select:
		return st.Plan
	case *sql.CreateView:
		return st.Plan
	case *sql.Insert:
		return st.Source
	}
	return nil
}

func define(cat *catalog.Catalog, st sql.Statement) (err error) {
	switch st := st.(type) {
	case *sql.CreateTable:
		_, err = cat.Create(st.Relation)
	case *sql.CreateStream:
		_, err = cat.Create(st.Relation)
	case *sql.CreateView:
		_, err = cat.Create(st.Relation)
	case *sql.CreatePlainView:
		_, err = cat.Create(st.Relation)
	case *sql.CreateEnum:
		if err = cat.NumberType(st.Relation); err == nil {
			_, err = cat.Create(st.Relation)
		}
	case *sql.CreateFunction:
		cat.CreateFunction(st.Function)
	}
	return err
}

func newCatalog(t testing.TB) *catalog.Catalog {
	cat := catalog.New()
	for _, text := range schema {
		if out := planned(t, cat, text, cost.MaxWork); out.err != nil {
			t.Fatalf("%s: %v", text, out.err)
		}
	}
	return cat
}

// TestWorkBoundsMemory grows each family until it hits the budget or the limit on SQL text size.
// The memory that planning allocates must stay proportional to the work charged, whether or not
// planning succeeds.
func TestWorkBoundsMemory(t *testing.T) {
	base := newCatalog(t)
	for i, f := range families {
		t.Run(f.name, func(t *testing.T) {
			rnd := rand.New(rand.NewPCG(*seed, uint64(i)))
			for n := 2; n < 128 || !f.deep; {
				if !grows(t, base.Clone(), f.text(n), n) {
					return
				}
				if f.deep {
					n += 1 + n/4 + rnd.IntN(1+n/2)
				} else {
					n = 3*n + rnd.IntN(2*n)
				}
			}
		})
	}
}

// grows plans the statements and reports whether larger ones are worth trying.
func grows(t *testing.T, cat *catalog.Catalog, texts []string, n int) bool {
	for i, text := range texts {
		if len(text) > 1<<20 { // longer texts only take longer to refuse
			return false
		}
		out := planned(t, cat, text, *budget)
		if i == len(texts)-1 || out.err != nil {
			t.Logf("n=%d: %d units, %d bytes and %d ns each: %.90v", n, out.work, out.bytes/out.work,
				int64(out.time)/out.work, out.err)
		}
		if out.bytes > unitBytes*(out.work+slack) ||
			*timed && out.time > unitTime*time.Duration(out.work+10*slack) {
			t.Fatalf("n=%d: %d units of work took %d bytes and %v", n, out.work, out.bytes, out.time)
		}
		if out.exhausted || out.err != nil && i < len(texts)-1 {
			return false
		}
	}
	return true
}

func TestNestedSubqueriesTakeLittleWork(t *testing.T) {
	out := planned(t, newCatalog(t), nestedSubqueries.text(60)[0], cost.MaxWork)
	if out.err != nil || out.work > 10_000 {
		t.Errorf("60 levels took %d units: %v", out.work, out.err)
	}
}

// TestBudgetAtItsEdge checks that a statement that needs n units is planned with a budget of n and
// rejected with n-1.
func TestBudgetAtItsEdge(t *testing.T) {
	const text = "SELECT a, count(*) FROM t WHERE id IN (SELECT c0 FROM w) GROUP BY a"
	cat := newCatalog(t)
	n := planned(t, cat, text, cost.MaxWork).work
	if out := planned(t, cat, text, n); out.err != nil || out.work != n {
		t.Errorf("with %d units it took %d: %v", n, out.work, out.err)
	}
	e, ok := errors.AsType[*sql.Error](planned(t, cat, text, n-1).err)
	if !ok || e.SQLState != "54001" || e.Message != (cost.Exhausted{Units: n - 1}).Error() {
		t.Errorf("with %d units: %v", n-1, e)
	}
}

// TestDefaultBudget checks that MaxWork is both the default and the maximum budget.
func TestDefaultBudget(t *testing.T) {
	text := "SELECT " + nest(40, "b BETWEEN SYMMETRIC (@) AND b", "b") + " FROM t"
	_, err := sql.Query(text, newCatalog(t), sql.Options{})
	if e, ok := errors.AsType[*sql.Error](err); !ok ||
		e.Message != (cost.Exhausted{Units: cost.MaxWork}).Error() {
		t.Errorf("got %v", err)
	}
	m := cost.New(math.MaxInt64)
	m.Pay(cost.MaxWork * cost.Unit)
	defer func() {
		if recover() == nil || m.Used() != cost.MaxWork {
			t.Errorf("a tick beyond MaxWork was granted")
		}
	}()
	m.Pay(1)
}

// TestEverydayStatementsNeedNoDeclaration checks that typical statements need at most a third of
// the 1,000 units available to a transaction that declares no work.
func TestEverydayStatementsNeedNoDeclaration(t *testing.T) {
	cat := newCatalog(t)
	for _, text := range []string{
		"INSERT INTO t (id, a, s) VALUES (1, 2, 'three')",
		"INSERT INTO t (id, a) VALUES (1, 2) ON CONFLICT (id) DO UPDATE SET a = t.a + 1 RETURNING *",
		"UPDATE t SET a = a + 1 WHERE id = 7",
		"DELETE FROM t WHERE id = 7",
		"CREATE TABLE z (id int PRIMARY KEY, name text NOT NULL CHECK (name <> ''))",
		"CREATE MATERIALIZED VIEW y AS SELECT a, count(*) FROM t WHERE b GROUP BY a",
		"UPDATE w SET c1 = 1 WHERE c0 = 7",
	} {
		if out := planned(t, cat, text, cost.MaxWork); out.err != nil || out.work > 333 {
			t.Errorf("%s: %d units: %v", text, out.work, out.err)
		}
	}
}

// TestExponentialTreesAreRefused checks that trees of exponential size exhaust any budget before
// they are built.
func TestExponentialTreesAreRefused(t *testing.T) {
	cat := newCatalog(t)
	for _, text := range []string{
		"SELECT * FROM " + nest(50, "(SELECT b AND b AS b FROM @) q", outer) + " WHERE b",
		"SELECT (SELECT max(a) FROM " +
			nest(50, "(SELECT a + a AS a FROM @) q", "(SELECT a FROM t WHERE id = o.id) q") + ") FROM t o",
		"SELECT * FROM " + nest(20, "(SELECT a, b FROM @ GROUP BY CUBE (a, b)) q", "t"),
	} {
		if out := planned(t, cat, text, 100_000); !out.exhausted {
			t.Errorf("%.60s: %d units: %v", text, out.work, out.err)
		}
	}
}
