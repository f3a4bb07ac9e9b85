package sinktest

import (
	"strings"
	"testing"

	"weir/client/changes"
	"weir/edge/sink"
	"weir/node/subscribe/feedtest"
)

// Foreign checks that a non-empty target rejects changes from another network or relation, even
// after a restart.
func Foreign(t *testing.T, open sink.Open, address, dir string) {
	t.Helper()
	const ddl = "CREATE TABLE t (id bigint PRIMARY KEY, v text)"
	one, other := feedtest.New(t, ddl), feedtest.New(t, ddl)
	one.Block(t, "CREATE TABLE u (id bigint PRIMARY KEY, v text)", Many(1)...)
	for range 3 {
		other.Block(t, "", Many(1)...)
	}
	run := func(n *feedtest.Network, f changes.Feed) error {
		to, err := Open(t.Context(), open, address, dir)
		must(t, err)
		defer func() {
			if err := to.Close(); err != nil {
				t.Error(err)
			}
		}()
		return sink.Run(t.Context(), Client(t, n), f, to, sink.Options{Retry: true})
	}
	must(t, run(one, changes.Feed{Relation: "t", UpTo: 2}))
	for _, c := range []struct {
		n *feedtest.Network
		f changes.Feed
	}{
		{other, changes.Feed{Relation: "t", UpTo: 4}}, {one, changes.Feed{Relation: "u", UpTo: 2}},
	} {
		err := run(c.n, c.f)
		if err == nil || !strings.Contains(err.Error(), "the target has changes of t of test ") {
			t.Errorf("%+v: %v", c.f, err)
		}
	}
	if err := run(one, changes.Feed{Relation: "t", UpTo: one.Block(t, "")}); err != nil {
		t.Error(err)
	}
}
