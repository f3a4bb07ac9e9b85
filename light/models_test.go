package light

import (
	"testing"
)

func TestLightNodeEvaluatesModels(t *testing.T) {
	w := newWorld(t)
	w.run(t, "CREATE TABLE t AS SELECT g AS x, 3 * g AS y FROM generate_series(1, 5) g")
	n := w.light(t, w.root, w.url)
	for _, c := range [][2]string{{"x, y", "30 ; "}, {"x, -y AS y", "-30 ; "}} {
		w.run(t, "CREATE OR REPLACE MODEL m WITH (kind = linear, label = y) AS SELECT "+c[0]+" FROM t")
		n.reach(t, w)
		got, err := n.ask(t, "SELECT round(predict(m, 10))")
		if got != c[1] || err != nil {
			t.Errorf("got %q, %v; want %q", got, err, c[1])
		}
	}
}
