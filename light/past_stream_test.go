package light

import (
	"fmt"
	"testing"
)

// AS OF HEIGHT must not return later rows of a stream that an earlier query has cached.
func TestEarlierHeightHasNoLaterRows(t *testing.T) {
	w := newWorld(t)
	w.run(t, "CREATE STREAM s (n int)", "INSERT INTO s VALUES (1)")
	n, height := w.light(t, w.root, w.url), w.height(t)
	w.run(t, "INSERT INTO s VALUES (2)")
	n.reach(t, w)
	for _, c := range [][2]string{
		{"", "3 ; "}, {fmt.Sprint(" AS OF HEIGHT ", height), "1 ; "}, {"", "3 ; "},
	} {
		if got, err := n.ask(t, "SELECT sum(n) FROM s"+c[0]); got != c[1] {
			t.Errorf("the sum%s is %q, %v, want %q", c[0], got, err, c[1])
		}
	}
}
