package kafka_test

import (
	"context"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kgo"

	"weir/client"
	"weir/edge/kafka"
	"weir/edge/queuetest"
	"weir/node/nodetest"
)

// TestTable checks that the last message for a key determines its row, and that a tombstone deletes
// the row.
func TestTable(t *testing.T) {
	k := queuetest.StartKafka(t)
	k.Topic(t, "stock", 1, nil)
	c := k.Client(t)
	for _, m := range []struct{ key, value string }{
		{"1", `{"id": 1, "pieces": 5}`},
		{"2", `{"id": 2, "pieces": 6}`},
		{`{"id": 3}`, `{"id": 3, "pieces": 7}`},
		{"1", `{"id": 1, "pieces": 4}`},
		{"2", ""},
		{`{"id": 3}`, ""},
		{"4", ""}, // deletes a key that never existed
		{"5", `{"id": 5, "pieces": 1}`},
	} {
		one := &kgo.Record{Topic: "stock", Key: []byte(m.key), Value: []byte(m.value)}
		if m.value == "" {
			one.Value = nil
		}
		if err := c.ProduceSync(t.Context(), one).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	key, err := client.GenerateKey("s")
	if err != nil {
		t.Fatal(err)
	}
	n := nodetest.Start(t, nodetest.Signs(key.Private))
	db, err := pgx.Connect(t.Context(), n.DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close(context.Background())
	_, err = db.Exec(t.Context(), "CREATE TABLE stock (id int PRIMARY KEY, pieces int)")
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	g := &queuetest.Gateway{
		From: "kafka:" + k.Address + "/stock", Relation: "stock", Node: n.URL(), Key: key,
		Committed: func(at client.Position) {
			if at.Next == 8 {
				stop()
			}
		},
	}
	_ = g.Serve(ctx, kafka.OpenSource) // returns when ctx is done
	var got string
	err = db.QueryRow(t.Context(), "SELECT string_agg(id || '=' || pieces, ' ' ORDER BY id) "+
		"FROM stock").Scan(&got)
	if got != "1=4 5=1" || err != nil {
		t.Errorf("the table has %q: %v", got, err)
	}
}

func TestOnlyMessagesWithAKeyReplaceRows(t *testing.T) {
	k := queuetest.StartKafka(t)
	t.Parallel()
	k.Topic(t, "prices", 1, nil)
	write(t, k.Client(t), "prices", &kgo.Record{Value: []byte(`{"id": 1, "eur": 1}`)},
		&kgo.Record{Key: []byte("1"), Value: []byte(`{"id": 1, "eur": 2}`)},
		&kgo.Record{Value: []byte(`{"id": 1, "eur": 3}`)})
	n := startNetwork(t)
	n.query(t, "CREATE TABLE prices (id int PRIMARY KEY, eur int)")
	n.run(t, sourceOf("prices", k.Address+"/prices", "json")).awaitProblem(t, "prices", "duplicate")
	if got := n.query(t, "TABLE prices"); got != "1|2\n" {
		t.Errorf("the table has %q", got)
	}
}
