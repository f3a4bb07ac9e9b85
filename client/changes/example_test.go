package changes_test

import (
	"context"
	"fmt"

	"weir/client"
	"weir/client/api"
	"weir/client/changes"
	"weir/node/nodetest"
)

// Read the changes of a table between two heights. An update retracts the old row and inserts the
// new one. Without UpTo, Follow continues until the context ends.
func ExampleFollow() {
	ctx := context.Background()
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

	feed := changes.Feed{Relation: "stock", From: changes.Position{Height: created}, UpTo: updated}
	err = changes.Follow(ctx, c, feed, func(event *api.Changes) error {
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
