//go:build !386

package kafka_test

import (
	"context"
	"flag"
	"fmt"
	"os"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kgo"

	"weir/client"
	"weir/edge/kafka"
	"weir/edge/queuetest"
	"weir/node/nodetest"
)

// A run with 200 kills takes several minutes:
//
//	go test ./edge/kafka -run Kill -kills 200 -timeout 30m
var kills = flag.Int("kills", 3, "how often tests kill the gateway, the node or the broker")

func TestMain(m *testing.M) {
	nodetest.Child()
	queuetest.RunIfChild(kafka.OpenSource)
	sinkChild()
	os.Exit(m.Run())
}

// fill writes numbers in a transaction, preceded by an aborted transaction.
func fill(t *testing.T, c *kgo.Client, topic string, from, to int) {
	t.Helper()
	for _, end := range []kgo.TransactionEndTry{kgo.TryAbort, kgo.TryCommit} {
		if err := c.BeginTransaction(); err != nil {
			t.Fatal(err)
		}
		for n := from; n < to; n++ {
			one := &kgo.Record{Topic: topic, Value: fmt.Appendf(nil, `{"n": %d}`, n)}
			c.Produce(t.Context(), one, func(_ *kgo.Record, err error) {
				if err != nil {
					t.Error(err)
				}
			})
		}
		if err := c.Flush(t.Context()); err != nil {
			t.Fatal(err)
		}
		if err := c.EndTransaction(t.Context(), end); err != nil {
			t.Fatal(err)
		}
	}
}

// TestKill kills each participant while numbered rows are ingested, and checks that each row
// arrives exactly once.
func TestKill(t *testing.T) {
	k := queuetest.StartKafka(t)
	k.Topic(t, "rows", 2, nil)
	c := k.Client(t, kgo.TransactionalID("fill"))
	key, err := client.GenerateKey("s")
	if err != nil {
		t.Fatal(err)
	}
	n := nodetest.Spawn(t, nodetest.Signs(key.Private))
	ask := func(sql string, to ...any) error {
		c, err := pgx.Connect(t.Context(), n.DSN("weir"))
		if err != nil {
			return err
		}
		defer c.Close(context.WithoutCancel(t.Context()))
		if len(to) == 0 {
			_, err = c.Exec(t.Context(), sql)
			return err
		}
		return c.QueryRow(t.Context(), sql).Scan(to...)
	}
	if err := ask("CREATE STREAM got (n bigint)"); err != nil {
		t.Fatal(err)
	}
	test := queuetest.KillTest{
		Count: *kills, Want: min(10_000**kills, 100_000), Others: []queuetest.Killable{n, k},
		Gateway: &queuetest.Gateway{
			From: "kafka:" + k.Address + "/rows", Relation: "got", Node: n.URL(), Key: key, Batch: 100,
		},
		Fill: func(from, to int) { fill(t, c, "rows", from, to) },
		CountRows: func() (rows, distinct int) {
			if err := ask("SELECT count(*), count(DISTINCT n) FROM got", &rows, &distinct); err != nil {
				t.Fatal(err)
			}
			return rows, distinct
		},
	}
	test.Run(t)
}
