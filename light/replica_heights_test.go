package light

import (
	"fmt"
	"log/slog"
	"testing"
)

func TestReplicaDoesNotHideRevertedChange(t *testing.T) {
	w := newWorld(t)
	w.run(t, "CREATE TABLE t (id int PRIMARY KEY, v int)", "INSERT INTO t VALUES (1, 1)")
	n := w.light(t, w.root, w.url)
	n.Keep([]string{"t"}, KeepBytes, t.TempDir(), slog.New(slog.DiscardHandler))
	follow := func() {
		s, err := n.Newest(t.Context(), w.height(t))
		if err == nil {
			err = n.replicas.follow(t.Context(), n.Light, stateOf(s).at)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	follow()
	w.run(t, "UPDATE t SET v = 2")
	between := w.height(t)
	w.run(t, "UPDATE t SET v = 1")
	follow()
	if got, err := n.ask(t, fmt.Sprint("SELECT v FROM t AS OF HEIGHT ", between)); got != "2 ; " {
		t.Errorf("%q, %v", got, err)
	}
}
