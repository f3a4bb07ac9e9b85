package changefeed_test

import (
	"context"
	"fmt"
	"log/slog"
	"os"

	"weir/client"
	"weir/client/api"
	"weir/client/lightclient"
	"weir/client/verify"
	"weir/light/changefeed"
	"weir/node/nodetest"
)

// Read the changes of a table without trusting the node. The changes of each block are verified
// against headers that a light client has verified from the genesis file.
func ExampleFollow() {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	key, err := client.GenerateKey("example")
	must(err)
	node, stop := nodetest.StartExample(nodetest.Signs(key.Private)) // a node in this process
	defer stop()
	c, err := client.New(node.URL())
	must(err)
	defer c.Close()
	signer, err := c.NewSigner(ctx, key, "weir")
	must(err)
	exec := func(sql string) (height int64) {
		receipt, err := signer.Exec(ctx, sql)
		must(err)
		return receipt.Height
	}
	created := exec("CREATE TABLE stock (item text PRIMARY KEY, n int)")
	exec("INSERT INTO stock VALUES ('bolt', 10)")
	updated := exec("UPDATE stock SET n = 7")

	genesis, err := os.ReadFile(node.GenesisFile())
	must(err)
	root, err := verify.ParseTrust("", genesis)
	must(err)
	dir, err := os.MkdirTemp("", "light-client-") // stores the newest verified header
	must(err)
	defer os.RemoveAll(dir)
	nodes, err := lightclient.Dial([]string{node.URL()}, client.New, dir, slog.Default())
	must(err)
	follower, err := lightclient.New(lightclient.Options{
		Root: root, Nodes: nodes, Dir: dir, Log: slog.Default(),
	})
	must(err)
	ended := make(chan error)
	go func() { ended <- follower.Run(ctx) }()
	defer func() { cancel(); must(<-ended) }()

	feed := changefeed.Feed{Relation: "stock", From: created, UpTo: updated, Every: 1}
	err = changefeed.Follow(ctx, follower, feed, func(event *api.Changes, _ *changefeed.Proof) error {
		for _, change := range event.Changes {
			fmt.Printf("%+d %s %s\n", change.Diff, *change.Row[0], *change.Row[1])
		}
		return nil
	})
	must(err)
	// Output:
	// +1 bolt 10
	// -1 bolt 10
	// +1 bolt 7
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
