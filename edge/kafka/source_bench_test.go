//go:build !386

package kafka_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kgo"

	"weir/client"
	"weir/edge/kafka"
	"weir/edge/queuetest"
	"weir/internal/cputime"
	"weir/node/nodetest"
)

// formats holds a typical four-column message in each format.
var formats = map[string]string{
	"json": `{"id": %d, "item": "nail %d", "pieces": %d, "at": "2026-03-01T08:00:%02dZ"}`,
	"csv":  `%d,nail %d,%d,2026-03-01T08:00:%02dZ`,
}

// BenchmarkRead measures ingestion from Kafka into a network of one validator, including signing
// and consensus. For comparison, kcat reads the same topic.
//
//	go test ./edge/kafka -run xxx -bench Read -benchtime 1000000x
func BenchmarkRead(b *testing.B) {
	for format, text := range formats {
		b.Run(format, func(b *testing.B) { benchmarkRead(b, format, text) })
	}
}

func benchmarkRead(b *testing.B, format, text string) {
	k := queuetest.StartKafka(b)
	topic := format + rand.Text() // the broker outlives a run
	k.Topic(b, topic, 1, nil)
	c := k.Client(b, kgo.MaxBufferedRecords(100_000))
	for i := range b.N {
		one := &kgo.Record{Topic: topic, Value: fmt.Appendf(nil, text, i, i%1000, i%50, i%60)}
		c.Produce(b.Context(), one, func(_ *kgo.Record, err error) {
			if err != nil {
				b.Error(err)
			}
		})
	}
	if err := c.Flush(b.Context()); err != nil {
		b.Fatal(err)
	}
	key, err := client.GenerateKey("s")
	if err != nil {
		b.Fatal(err)
	}
	n := nodetest.Start(b, nodetest.Signs(key.Private))
	db, err := pgx.Connect(b.Context(), n.DSN("weir"))
	if err != nil {
		b.Fatal(err)
	}
	defer db.Close(context.WithoutCancel(b.Context()))
	_, err = db.Exec(b.Context(), "CREATE STREAM sales (id bigint, item text, pieces int, "+
		"at timestamptz)")
	if err != nil {
		b.Fatal(err)
	}
	ctx, cancel := context.WithCancel(b.Context())
	g := &queuetest.Gateway{
		From: "kafka:" + k.Address + "/" + topic, Frame: format, Relation: "sales", Node: n.URL(),
		Key: key,
	}
	done := make(chan struct{})
	g.Committed = func(at client.Position) {
		if at.Rows == int64(b.N) {
			close(done)
		}
	}
	ended := make(chan error, 1)
	before := cputime.Now()
	b.ResetTimer()
	go func() { ended <- g.Serve(ctx, kafka.OpenSource) }()
	select {
	case <-done:
	case err := <-ended:
		b.Fatal(err)
	}
	b.StopTimer()
	cancel()
	<-ended
	used := cputime.Now() - before
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "rows/s")
	b.ReportMetric(float64(used.Microseconds())/float64(b.N), "cpu-µs/row")
	compare(b, k.Address, topic)
}

// compare reads a topic to its end with kcat.
func compare(b *testing.B, address, topic string) {
	kcat, err := exec.LookPath("kcat")
	if err != nil {
		b.Log("without kcat: ", err)
		return
	}
	cmd := exec.CommandContext(b.Context(), kcat, "-C", "-b", address, "-t", topic, "-e", "-q")
	cmd.Stdout = io.Discard
	errors := &strings.Builder{}
	cmd.Stderr = errors
	began := time.Now()
	if err := cmd.Run(); err != nil {
		b.Fatal(err, errors)
	}
	b.ReportMetric(float64(b.N)/time.Since(began).Seconds(), "kcat-rows/s")
}
