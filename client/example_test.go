package client_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/client/verdict"
	"weir/node/nodetest"
)

// Sign statements, run a query, and verify its answer against the genesis file.
func Example() {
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
	_, err = signer.Exec(ctx, "CREATE TABLE meters (id text PRIMARY KEY, city text)")
	must(err)
	_, err = signer.Exec(ctx, "INSERT INTO meters VALUES ('m1', 'Bergen'), ('m2', 'Oslo')")
	must(err)

	// A rejection is an *api.Error with the SQLSTATE that PostgreSQL would return.
	_, err = signer.Exec(ctx, "INSERT INTO meters VALUES ('m1', 'Lyon')")
	if rejection, ok := errors.AsType[*api.Error](err); ok {
		fmt.Println("rejected:", rejection.SQLState)
	}

	const query = "SELECT city FROM meters WHERE id = 'm1'"
	result, err := c.Query(ctx, query) // trusts the node
	must(err)
	fmt.Println("answer:", *result.Rows[0][0])

	proof, err := c.Prove(ctx, query)
	must(err)
	genesis, err := os.ReadFile(node.GenesisFile())
	must(err)
	proven, err := verdict.Verify(proof, verdict.Options{Genesis: genesis, Now: time.Now()})
	must(err)
	fmt.Println("proven:", *proven.Answer.Rows[0][0])
	// Output:
	// rejected: 23505
	// answer: Bergen
	// proven: Bergen
}

// Load a CSV file into a stream. The network records how many rows each writer has sent, so a load
// that is repeated after a crash sends only the rows that are missing.
func ExampleLoad() {
	ctx := context.Background()
	key, err := client.GenerateKey("example")
	must(err)
	node, stop := nodetest.StartExample(nodetest.Signs(key.Private))
	defer stop()

	c, err := client.New(node.URL())
	must(err)
	defer c.Close()
	signer, err := c.NewSigner(ctx, key, "weir")
	must(err)
	_, err = signer.Exec(ctx, "CREATE STREAM air (room text, celsius numeric(4,1))")
	must(err)

	load := func(csv string) {
		w, err := c.NewWriter(ctx, client.WriterConfig{
			Key: key, Role: "weir", Writer: "thermometer", Relation: "air",
		})
		must(err)
		source, err := client.NewCSV(strings.NewReader(csv), w.Schema())
		must(err)
		sent, err := client.Load(ctx, w, source, client.LoadConfig{})
		must(err)
		must(w.Close())
		fmt.Println("rows sent:", sent)
	}
	const file = "room,celsius\nhall,19.5\nhall,20.0\n"
	load(file)
	load(file + "hall,21.5\n")

	result, err := c.Query(ctx, "SELECT count(*), max(celsius) FROM air")
	must(err)
	fmt.Println(*result.Rows[0][0], "rows, maximum", *result.Rows[0][1])
	// Output:
	// rows sent: 2
	// rows sent: 1
	// 3 rows, maximum 21.5
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
