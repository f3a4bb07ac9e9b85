//go:build !386

package rocketmq_test

import (
	"context"
	"flag"
	"fmt"
	"os"
	"testing"

	"github.com/apache/rocketmq-client-go/v2/primitive"
	"github.com/jackc/pgx/v5"

	"weir/client"
	"weir/edge/queuetest"
	"weir/edge/source/rocketmq"
	"weir/node/nodetest"
)

// A run with many kills takes a minute or more:
//
//	go test ./edge/source/rocketmq -run TestKill -kills 200 -timeout 30m
var kills = flag.Int("kills", 0, "how often TestKill kills the gateway, the node or the broker")

func TestMain(m *testing.M) {
	nodetest.Child()
	queuetest.RunIfChild(rocketmq.Open)
	os.Exit(m.Run())
}

// TestKill kills each participant while numbered rows are ingested, and checks that each row
// arrives exactly once.
func TestKill(t *testing.T) {
	if *kills == 0 {
		t.Skip("runs with -kills 200")
	}
	p := connect(t, queuetest.StartRocketMQ(t))
	p.topic(t, "rows", 2)
	key, err := client.GenerateKey("s")
	if err != nil {
		t.Fatal(err)
	}
	n := nodetest.Spawn(t, nodetest.Signs(key.Private))
	ask := func(sql string, to ...any) {
		t.Helper()
		c, err := pgx.Connect(t.Context(), n.DSN("weir"))
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close(context.WithoutCancel(t.Context()))
		if len(to) == 0 {
			_, err = c.Exec(t.Context(), sql)
		} else {
			err = c.QueryRow(t.Context(), sql).Scan(to...)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	ask("CREATE STREAM got (n bigint)")
	test := queuetest.KillTest{
		Count: *kills, Want: 100_000, Others: []queuetest.Killable{n, p},
		Gateway: &queuetest.Gateway{
			From: "rocketmq:" + p.Address + "/rows", Relation: "got", Node: n.URL(), Key: key, Batch: 100,
		},
		Fill: func(from, to int) {
			for queue := 0; from < to; queue++ {
				var all []*primitive.Message
				for end := min(from+500, to); from < end; from++ {
					m := primitive.NewMessage("rows", fmt.Appendf(nil, `{"n": %d}`, from))
					m.Queue = &primitive.MessageQueue{Topic: "rows", BrokerName: "a", QueueId: queue % 2}
					all = append(all, m)
				}
				p.sendAll(t, all...)
			}
		},
		CountRows: func() (rows, distinct int) {
			ask("SELECT count(*), count(DISTINCT n) FROM got", &rows, &distinct)
			return rows, distinct
		},
	}
	test.Run(t)
}
