package vectorized_test

import (
	"testing"

	"pgregory.net/rapid"

	"weir/internal/fixedseed"
	"weir/internal/longtest"
	"weir/stream/streamtest/machine"
	"weir/stream/vectorized"
)

func init() { fixedseed.SetCases(longtest.Choose(20, 100)) }

func TestClusteredAggregationEqualsCircuit(t *testing.T) {
	w := newWorld(t)
	rapid.Check(t, func(t *rapid.T) {
		s := shapes(30, 700, 2600).Draw(t, "x")
		w.fill("x", s)
		run, overlap := rapid.Int64Range(1, 7).Draw(t, "run"), rapid.Int64Range(0, 2).Draw(t, "overlap")
		for _, b := range w.pieces[w.Cat.Lookup("x").ID] {
			for i, id := range b.Cols[0].Ints { // groups of n span chunks, and some rows have NULL
				if !b.Cols[2].IsNull(i) {
					b.Cols[2].Ints[i] = id/run - 3 + id%2*overlap*overlap
				}
			}
		}
		w.agree(t, rapid.SampledFrom([]string{
			"SELECT n, count(*), sum(d), min(s), avg(f) FROM x GROUP BY n",
			"SELECT b, n, max(k) FROM x WHERE k = 0 GROUP BY b, n",
			"SELECT n, count(DISTINCT k), sum(k) FROM x GROUP BY n",
			"SELECT c, count(*) FROM (SELECT n, count(*) c FROM x GROUP BY n) g GROUP BY c",
			"SELECT id FROM x WHERE n IN (SELECT n FROM x GROUP BY n HAVING sum(k) > 2)",
			"SELECT n, count(*) FROM (TABLE x UNION ALL TABLE x) u GROUP BY n",
		}).Draw(t, "query"))
	})
}

func TestClusteredAggregationDoesNotSpill(t *testing.T) {
	w, files := newWorld(t), &machine.TempFiles{}
	w.fill("x", shape{Rows: 50_000, Piece: 1000, Keys: 9, Step: 1})
	p, err := w.Bind("SELECT id FROM x GROUP BY id HAVING sum(k) > 9")
	if err == nil {
		_, err = w.answer(p, &vectorized.Executor{QueryBytes: 1 << 20, TempFile: files.Create}, nil)
	}
	if err != nil || files.Created > 0 {
		t.Errorf("%d temporary files: %v", files.Created, err)
	}
}
