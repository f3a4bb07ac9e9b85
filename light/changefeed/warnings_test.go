package changefeed_test

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"weir/client"
	"weir/client/api"
	"weir/client/lightclient"
	"weir/light/changefeed"
	"weir/node/nodetest"
)

// startNode returns a node, and a function that runs a statement and returns its height.
func startNode(t *testing.T) (*nodetest.Network, func(sql string) int64) {
	ctx := t.Context()
	key, err := client.GenerateKey("test")
	must(err)
	node := nodetest.Start(t, nodetest.Signs(key.Private))
	c, err := client.New(node.URL())
	must(err)
	t.Cleanup(func() { c.Close() })
	signer, err := c.NewSigner(ctx, key, "weir")
	must(err)
	return node, func(sql string) int64 {
		receipt, err := signer.Exec(ctx, sql)
		must(err)
		return receipt.Height
	}
}

func followHeaders(t *testing.T, node *nodetest.Network, url string) *lightclient.Follower {
	o := lightclient.Options{Root: node.Root(t), Dir: t.TempDir(), Log: slog.Default()}
	var err error
	o.Nodes, err = lightclient.Dial([]string{url}, client.New, o.Dir, o.Log)
	must(err)
	follower, err := lightclient.New(o)
	must(err)
	ended := make(chan error)
	go func() { ended <- follower.Run(t.Context()) }()
	t.Cleanup(func() { must(<-ended) })
	return follower
}

func TestFailedRowsAreNotOmittedSilently(t *testing.T) {
	node, exec := startNode(t)
	exec("CREATE TABLE t (n int PRIMARY KEY)")
	exec("CREATE MATERIALIZED VIEW lenient WITH (on_error = 'warn') AS SELECT 1 / n AS x FROM t")
	exec("CREATE MATERIALIZED VIEW exact AS SELECT 1 / n AS x FROM t")
	feed := changefeed.Feed{From: exec("INSERT INTO t VALUES (1)"), Every: 1}
	exec("INSERT INTO t VALUES (0)")
	feed.UpTo = exec("INSERT INTO t VALUES (2)")

	ctx, follower := t.Context(), followHeaders(t, node, node.URL())
	for _, feed.Relation = range []string{"lenient", "exact"} {
		var warnings []string
		err := changefeed.Follow(ctx, follower, feed, func(e *api.Changes, _ *changefeed.Proof) error {
			warnings = append(warnings, e.Warnings...)
			return nil
		})
		got := fmt.Sprint(warnings, err)
		if strings.Count(got, "1 row") != 1 || (err != nil) != (feed.Relation == "exact") {
			t.Errorf("%s: %s", feed.Relation, got)
		}
	}
}

func TestFeedPassesFailedRowsThatWereCorrected(t *testing.T) {
	node, exec := startNode(t)
	exec("CREATE TABLE t (n int PRIMARY KEY)")
	exec("CREATE MATERIALIZED VIEW v AS SELECT 6 / n AS x FROM t")
	feed := changefeed.Feed{Relation: "v", From: exec("INSERT INTO t VALUES (1)"), Every: 1}
	exec("INSERT INTO t VALUES (0), (2)")
	feed.UpTo = exec("UPDATE t SET n = 3 WHERE n = 0")

	follower := followHeaders(t, node, node.URL())
	_, err := follower.Newest(t.Context(), feed.UpTo, 0)
	must(err)
	got := ""
	deliver := func(e *api.Changes, _ *changefeed.Proof) error {
		for _, c := range e.Changes {
			got += fmt.Sprintf("%s at %d; ", *c.Row[0], e.Height)
		}
		return nil
	}
	must(changefeed.Follow(t.Context(), follower, feed, deliver))
	if want := fmt.Sprintf("2 at %d; 3 at %[1]d; ", feed.UpTo); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
