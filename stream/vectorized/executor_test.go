package vectorized_test

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"weir/internal/cputime"
	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/streamtest/machine"
	"weir/stream/value"
	"weir/stream/vectorized"
	"weir/stream/zonemap"
)

const columns = "(id bigint, k int, n bigint, s text, d numeric, f float8, b boolean)"

// world is a set of three streams whose chunks the test supplies.
type world struct {
	*machine.Machine
	pieces map[uint32][]*batch.Batch
}

func newWorld(t testing.TB) *world {
	w := &world{machine.New(engine.Limits{}), map[uint32][]*batch.Batch{}}
	for _, name := range []string{"x", "y", "z"} {
		if err := w.Exec("CREATE STREAM " + name + columns); err != nil {
			t.Fatal(err)
		}
	}
	return w
}

func (*world) Stored(uint32, []byte, []byte, func(zonemap.Chunk) bool) {
	panic("the world has no tables")
}

func (w *world) Logged(
	id uint32, _ access.Interval, visit func(zonemap.Chunk) bool,
) error {
	for _, b := range w.pieces[id] {
		if !visit(zonemap.Decoded{Rows: b}) {
			break
		}
	}
	return nil
}

// shape describes the distribution of a relation's rows.
type shape struct {
	Rows, Piece, Keys int
	Step              int64 // the distance between values of n
	Nulls, Weights    bool
	Scales, Long      bool // equal numbers have different scales; some texts count as several rows
	Seed              uint64
}

func shapes(rows ...int) *rapid.Generator[shape] {
	return rapid.Custom(func(t *rapid.T) shape {
		rare := rapid.SampledFrom([]bool{false, false, false, true})
		return shape{
			Rows:  rapid.SampledFrom(rows).Draw(t, "rows"),
			Piece: rapid.SampledFrom([]int{3, 200, 2500}).Draw(t, "piece"),
			Keys:  rapid.SampledFrom([]int{2, 9, 40, 1500}).Draw(t, "keys"),
			Step:  rapid.SampledFrom([]int64{1, 1, 1 << 33, math.MaxInt64}).Draw(t, "step"),
			Nulls: rapid.Bool().Draw(t, "nulls"), Weights: rare.Draw(t, "weights"),
			Scales: rare.Draw(t, "scales"), Long: rare.Draw(t, "long"),
			Seed: rapid.Uint64().Draw(t, "seed"),
		}
	})
}

func (w *world) fill(name string, s shape) {
	r, id := rand.New(rand.NewPCG(s.Seed, 0)), w.Cat.Lookup(name).ID
	w.pieces[id] = nil
	for lo := 0; lo < s.Rows; lo += s.Piece {
		var rows [][]value.Datum
		var weights []int64
		for i := lo; i < min(lo+s.Piece, s.Rows); i++ {
			if rows = append(rows, s.row(r, i, len(w.Types(name)))); s.Weights {
				weights = append(weights, 1+r.Int64N(3))
			}
		}
		w.pieces[id] = append(w.pieces[id], batch.FromRows(w.Types(name), rows, weights))
	}
}

func (s shape) row(r *rand.Rand, i, width int) []value.Datum {
	key := func() int64 { return int64(r.IntN(s.Keys) - 1) }
	k, d, f := key(), value.DecimalFromInt64(key()), float64(key())
	text := strings.Repeat("ab", int(k+1)%11) + strings.TrimPrefix(fmt.Sprint(k), "-1")
	if s.Long && k == 0 {
		text = strings.Repeat("long", 600)
	}
	if s.Scales && r.IntN(2) == 0 {
		d, f = value.Decimal{Coef: value.Int128FromInt64(10 * key()), Scale: 1}, -f
	}
	row := make([]value.Datum, width)
	copy(row, []value.Datum{
		value.NewInt8(int64(i)), value.NewInt(value.Int4, key()), value.NewInt8(key() * s.Step),
		value.NewText(text), value.NewDecimal(d), value.NewFloat(value.Float8, f/3),
		value.NewBool(r.IntN(2) == 0),
	})
	if s.Nulls && r.IntN(2) == 0 {
		row[1+r.IntN(6)] = value.NullDatum
	}
	return row
}

// query generates a query. Each $ in its templates becomes a column of one of the relations that it
// reads.
func query(t *rapid.T) string {
	one := func(of ...string) string { return rapid.SampledFrom(of).Draw(t, "part") }
	some := func(least int, of ...string) []string {
		return rapid.SliceOfN(rapid.SampledFrom(of), least, 3).Draw(t, "parts")
	}
	on := func() string {
		return " ON " + one("x.k = y.id", "x.k = y.k", "x.s = y.s", "x.n = y.n", "x.d = y.d",
			"x.f = y.f", "x.k = y.k AND x.s = y.s", "x.id = y.id AND x.n < y.n", "x.k = y.id AND y.b",
			"ARRAY[x.d] = ARRAY[y.d]")
	}
	compared := func() string {
		return one("$k", "$n", "$id") + one(" < ", " <= ", " = ", " <> ", " >= ", " > ") +
			one("0", "1", "-1", "20", "9223372036854775807", "-9223372036854775808", "NULL")
	}
	from := one("x", "x", "x JOIN y"+on(), "y JOIN x"+on(), "x LEFT JOIN y"+on(), "y LEFT JOIN x"+on(),
		"x FULL JOIN y"+on(), "x LEFT JOIN y ON x.k < y.k AND y.id < 4",
		"x LEFT JOIN y"+on()+" JOIN z ON z.id = y.k", "x, (SELECT * FROM y WHERE id < 2) y",
		"x JOIN (SELECT k, max(n) FROM x GROUP BY k) m ON m.max = x.n")
	text := " FROM " + from + one("", "", " WHERE "+compared(), " WHERE $k IN (0, 3, 5)",
		" WHERE "+compared()+" AND ("+compared()+" OR "+compared()+")",
		" WHERE "+compared()+" AND 1 / ($id - 20) = 0", " WHERE "+compared()+" AND $b AND $s > 'a'",
		" WHERE $s LIKE '%1' OR $b",
		" WHERE x.k >= -1 AND 1 / (x.k IS NOT NULL)::int = 1",
		" WHERE 1 / ($id - 20) = 0", " WHERE $id < 0", " WHERE $n IN (SELECT n FROM z)",
		" WHERE NOT EXISTS (SELECT FROM z WHERE z.s = $s)", " WHERE EXISTS (SELECT FROM z WHERE z.b)",
		" WHERE EXISTS (SELECT FROM x u WHERE u.k = $k AND u.id <> $id)", " WHERE $s IN ('', 'ab0')",
		" WHERE NOT EXISTS (SELECT FROM x u WHERE u.n = $n AND u.k > $k)", " WHERE $d >= 1.0",
		" WHERE $k NOT IN (SELECT k FROM z)", " WHERE $s <> 'ab0' AND $id > $n",
		" WHERE left($s, 3) IN ('ab0', 'aba', '')", " WHERE $id BETWEEN 5 AND 70 AND $id < 50")
	keys := []string{
		"$k", "$n", "$s", "$d", "$f", "$b", "$id", "$k % 3", "upper($s)", "to_jsonb($d)", "ARRAY[$d]",
		"left($s, 1)", "right($s, 2)", "$k * interval '1 day'", "$d::numeric(9, 2)",
		"$d * (1 - $d) + 0.005",
		"$d * 3037000499 * $d * 3037000499 - 1e-19",
	}
	list := some(1, keys...)
	if rapid.Bool().Draw(t, "grouped") {
		list = list[rapid.IntRange(0, 1).Draw(t, "dropped"):]
		text += []string{"", " GROUP BY 1", " GROUP BY 1, 2", " GROUP BY 1, 2, 3"}[len(list)]
		list = append(list, some(1, "count(*)", "count($s)", "sum($k)", "sum($n)", "avg($n)", "sum($d)",
			"avg($f)", "min($n)", "max($k)", "min($s)", "max($d)", "min($f)", "bool_and($b)",
			"count(DISTINCT $s)", "sum(DISTINCT $k)", "max(DISTINCT $n)", "count(*) FILTER (WHERE $b)",
			"count(DISTINCT $n) FILTER (WHERE $b)", "var_pop($k)", "corr($k, $f)", "bit_xor($n)",
			"sum($d * 274877906944)", "sum($n * 2)",
			"sum($d::numeric(9, 2))", "avg($k * interval '1 day')", "max(ARRAY[$k])",
			"count(DISTINCT to_jsonb($d))", "max(date '2026-01-01' + $k)", "stddev(DISTINCT $k)")...)
	}
	text = "SELECT " + strings.Join(list, ", ") + text + one("", "", " LIMIT 5", " ORDER BY 1 LIMIT 3",
		" ORDER BY 1 DESC LIMIT 2 OFFSET 70", " ORDER BY 1 DESC NULLS LAST FETCH FIRST 4 ROWS WITH TIES",
		" ORDER BY 1 NULLS FIRST LIMIT 1")
	for strings.Contains(text, "$") {
		of := "x."
		if strings.Contains(from, "y") {
			of = one("x.", "y.")
		}
		text = strings.Replace(text, "$", of, 1)
	}
	return text
}

// Rows implements engine.History.
func (w *world) Rows(id uint32, _ int64, _ int) (*batch.Batch, int64, bool, error) {
	return batch.Concat(w.Types(w.Cat.ByID(id).Name), w.pieces[id]...), math.MaxInt32, false, nil
}

// goroutines is an engine.Runner.
type goroutines struct{}

func (goroutines) Run(n int, work func(int)) {
	var running sync.WaitGroup
	for i := range n {
		running.Go(func() { work(i) })
	}
	running.Wait()
}

func (w *world) answer(p plan.Node, x *vectorized.Executor, watch func(int64) error) (
	*engine.Rows, error,
) {
	return w.Eng.Query(p, engine.Env{Pieces: w, Vectorized: x, Watch: watch})
}

// agree compares the executor with the circuit, and reports whether the executor spilled.
func (w *world) agree(t *rapid.T, text string) (spilled bool) {
	p, err := w.Bind(text)
	if err != nil {
		t.Fatal(text, err)
	}
	want, err := w.Eng.Query(p, engine.Env{History: w, MaxRows: 30_000})
	if errors.Is(err, engine.ErrTooManyRows) {
		return false
	} else if err != nil {
		t.Fatal(text, err)
	}
	files := &machine.TempFiles{}
	x := machine.Spilling(rapid.SampledFrom([]int64{0, 1, 20_000, 300_000}).Draw(t, "memory"), files)
	if x.Seed = rapid.Uint64().Draw(t, "seed"); rapid.Bool().Draw(t, "parallel") {
		x.Runner = goroutines{}
	}
	got, err := w.answer(p, x, nil)
	if err := machine.Agree(want, got, err); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	if files.Open > 0 {
		t.Fatalf("%s leaves %d files open", text, files.Open)
	}
	return files.Created > 0
}

// check compares the executor with the circuit on generated queries.
func check(t *testing.T, generate func(*rapid.T) string) {
	w, asked, spilled := newWorld(t), 0, 0
	rapid.Check(t, func(t *rapid.T) {
		w.fill("x", shapes(300, 30, 2600, 0).Draw(t, "x"))
		w.fill("y", shapes(30, 5, 1, 0, 300).Draw(t, "y"))
		w.fill("z", shapes(8, 0).Draw(t, "z"))
		for range 4 {
			if asked++; w.agree(t, generate(t)) {
				spilled++
			}
		}
	})
	if spilled < asked/10 {
		t.Errorf("only %d of %d queries have spilled", spilled, asked)
	}
}

func TestVectorizedEqualsCircuit(t *testing.T) { check(t, query) }

func TestPartitionedOperatorsEqualCircuit(t *testing.T) {
	check(t, func(t *rapid.T) string {
		return strings.ReplaceAll(rapid.SampledFrom([]string{
			"SELECT id, rank() OVER (PARTITION BY $ ORDER BY k), sum(d) OVER (PARTITION BY $) FROM x",
			"SELECT id, lag(s) OVER (ORDER BY $, id), lead(k, 3, 7) OVER (PARTITION BY $) FROM x",
			"SELECT dense_rank() OVER w, percent_rank() OVER w, cume_dist() OVER w, first_value(s) OVER w," +
				" last_value(d) OVER w, max(d) OVER w FROM x WINDOW w AS (PARTITION BY b ORDER BY $ DESC)",
			"SELECT avg(f) FILTER (WHERE b) OVER (ORDER BY $ ROWS UNBOUNDED PRECEDING), count(s) OVER ()," +
				" sum(d) OVER (PARTITION BY id / 2 ORDER BY $), row_number() OVER (ORDER BY $) FROM x",
			"SELECT id, sum(k) OVER (PARTITION BY $ ORDER BY id ROWS 2 PRECEDING) FROM x",
			"SELECT $, array_agg(id), percentile_disc(0.5) WITHIN GROUP (ORDER BY k) FROM x GROUP BY 1",
			"SELECT $ FROM x EXCEPT ALL SELECT $ FROM y", "SELECT $ FROM x INTERSECT SELECT $ FROM y",
			"SELECT $ FROM x UNION SELECT $ FROM y", "SELECT DISTINCT ON ($) * FROM x ORDER BY $, id",
			"SELECT sum(id) FROM (SELECT * FROM x ORDER BY $ DESC LIMIT 100 OFFSET 7) s",
			"SELECT * FROM (SELECT id, rank() OVER (ORDER BY $) r FROM x) s WHERE r <= 50",
			"SELECT * FROM (SELECT id, row_number() OVER (ORDER BY $) r FROM x) s WHERE r <= 2500",
			"WITH g AS (SELECT $ v, count(*) c FROM x GROUP BY 1) SELECT * FROM g JOIN g h USING (v)",
			"SELECT $, g FROM y, generate_series(1, k) g", "SELECT * FROM x ORDER BY $ DESC OFFSET 9",
			"SELECT id, (SELECT count(*) FROM y WHERE y.$ = x.$ AND y.id < x.id) FROM x",
			"WITH RECURSIVE r AS (SELECT id FROM z UNION SELECT x.k FROM r JOIN x USING (id)) TABLE r",
		}).Draw(t, "query"), "$", rapid.SampledFrom([]string{"k", "n", "s", "d", "f"}).Draw(t, "column"))
	})
}

// TestQueriesSpillToStayWithinTheirMemory runs queries whose state is several times their limit.
func TestQueriesSpillToStayWithinTheirMemory(t *testing.T) {
	const limit = 2 << 20
	w, tooMuch := newWorld(t), errors.New("too much")
	w.fill("x", shape{Rows: 100_000, Piece: 2500, Keys: 1500, Step: 1})
	watch := func(held int64) error {
		if held > limit {
			return tooMuch
		}
		return nil
	}
	for text, want := range map[string]int{
		"SELECT id, s, count(*) FROM x GROUP BY 1, 2":                      100_000,
		"SELECT count(DISTINCT id * 999) FROM x":                           1,
		"SELECT x.s, y.s FROM x JOIN x y ON x.id = y.id + 1":               99_999,
		"SELECT x.s, y.s FROM x FULL JOIN x y ON x.id = y.id + 1":          100_001,
		"SELECT sum(k) OVER (ORDER BY s), lag(s) OVER (ORDER BY s) FROM x": 100_000,
		"SELECT * FROM x ORDER BY s":                                       100_000,
		"SELECT ntile(3) OVER (PARTITION BY k ORDER BY s) FROM x":          100_000,
	} {
		p, err := w.Bind(text)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := w.answer(p, &vectorized.Executor{}, watch); !errors.Is(err, tooMuch) {
			t.Errorf("%s without temporary files: %v", text, err)
		}
		files := &machine.TempFiles{}
		x := &vectorized.Executor{QueryBytes: limit, TempFile: files.Create}
		if rows, err := w.answer(p, x, watch); err != nil || len(rows.Rows) != want {
			t.Errorf("%s: %v", text, err)
		}
		calls, created := 0, files.Created
		_, err = w.answer(p, x, func(int64) error {
			if calls++; files.Created > created {
				return tooMuch
			}
			return nil
		})
		if !errors.Is(err, tooMuch) || files.Open > 0 {
			t.Errorf("%s, cancelled after %d checks: %v, %d files are open", text, calls, err, files.Open)
		}
	}
}

// TestLongChainOfOuterJoinsTakesLinearTime would not end if each join built the rest of its
// pipeline once for matched and once for unmatched rows.
func TestLongChainOfOuterJoinsTakesLinearTime(t *testing.T) {
	w := newWorld(t)
	w.fill("x", shape{Rows: 50, Piece: 50, Keys: 9, Step: 1})
	text := "SELECT count(*) FROM x"
	for i := range 50 {
		text += fmt.Sprintf(" FULL JOIN x a%d ON a%[1]d.id = x.id + %[1]d", i)
	}
	p, err := w.Bind(text)
	if err != nil {
		t.Fatal(err)
	}
	if rows, err := w.answer(p, &vectorized.Executor{}, nil); err != nil || rows.Rows[0][0].I != 1275 {
		t.Error(rows, err)
	}
}

// BenchmarkQueries measures the CPU time of queries over a million decoded rows.
func BenchmarkQueries(b *testing.B) {
	w := newWorld(b)
	w.fill("x", shape{Rows: 1_000_000, Piece: 8192, Keys: 1000, Step: 1 << 33})
	w.fill("y", shape{Rows: 1000, Piece: 1000, Keys: 10, Step: 1})
	for _, text := range []string{
		"count(*) FROM x", "sum(n) FROM x WHERE k > 900", "sum(n) FROM x WHERE k > 100",
		"k, count(*), max(n) FROM x GROUP BY k", "n, count(*), sum(k) FROM x GROUP BY n",
		"s, count(*), avg(k) FROM x GROUP BY s", "k, b, sum(d), avg(f) FROM x GROUP BY k, b",
		"id / 20, count(*) FROM x GROUP BY 1", "count(DISTINCT k) FROM x",
		"sum(n) FROM x WHERE k > 100 AND id < 800000", "count(*) FROM x WHERE k IN (1, 5, 77)",
		"k, sum(k::float8) FROM x GROUP BY k", "k, sum(k::numeric(9, 2)) FROM x GROUP BY k",
		"count(*) FROM x WHERE s LIKE '%77%'", "count(*) FROM x WHERE s = 'ab0'",
		"y.k, sum(x.n) FROM x JOIN y ON y.id = x.k GROUP BY 1",
		"y.s, sum(x.n) FROM x LEFT JOIN y ON y.id = x.k GROUP BY 1",
		"id, n FROM x ORDER BY n DESC, id LIMIT 10", "* FROM x ORDER BY id DESC LIMIT 10",
		"id, s FROM x ORDER BY s LIMIT 10",
		"count(*) FROM x WHERE n > (SELECT avg(n) FROM x)", "id FROM x WHERE n = (SELECT max(n) FROM x)",
		"count(*) FROM x WHERE n > (SELECT n FROM x WHERE id = 7)",
	} {
		p, err := w.Bind("SELECT " + text)
		if err != nil {
			b.Fatal(err)
		}
		b.Run(text, func(b *testing.B) {
			began := cputime.Now()
			for b.Loop() {
				if _, err := w.answer(p, &vectorized.Executor{}, nil); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric((cputime.Now()-began).Seconds()*1000/float64(b.N), "cpu-ms/op")
		})
	}
}
