package lightclient_test

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"time"

	"weir/client"
	"weir/client/lightclient"
	"weir/client/verify"
	"weir/node/nodetest"
)

// Run a light client, and wait for a verified header that covers a committed transaction.
func ExampleFollower() {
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
	receipt, err := signer.Exec(ctx, "CREATE TABLE stock (item text PRIMARY KEY, n int)")
	must(err)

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

	head, err := follower.Newest(ctx, receipt.Height, time.Hour)
	must(err)
	fmt.Println("chain:", head.Header.ChainID)
	fmt.Println("validators:", len(head.Set))
	fmt.Println("covers the transaction:", head.State() >= receipt.Height)
	// Output:
	// chain: test
	// validators: 1
	// covers the transaction: true
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
