package kafka_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"weir/client"
	"weir/client/changes"
	"weir/edge/kafka"
	"weir/edge/queuetest"
	"weir/edge/sink"
	"weir/edge/sink/sinktest"
	"weir/node/nodetest"
)

// Environment variables that configure the sink's child process.
const (
	nodeVariable = "WEIR_KAFKA_TEST_NODE"
	toVariable   = "WEIR_KAFKA_TEST_TO"
)

// sinkChild runs a sink and exits, if a test started this process as a sink.
func sinkChild() {
	if node := os.Getenv(nodeVariable); node != "" {
		fmt.Fprintln(os.Stderr, serve(node, os.Getenv(toVariable)))
		os.Exit(1)
	}
}

// serve exports the relation t to a topic until the process is killed.
func serve(node, address string) error {
	c, err := client.New(node)
	if err != nil {
		return err
	}
	to, err := sinktest.Open(context.Background(), kafka.OpenSink, address, "")
	if err != nil {
		return err
	}
	f := changes.Feed{Relation: "t"}
	return sink.Run(context.Background(), c, f, to, sink.Options{Retry: true})
}

// process is a sink in a child process.
type process struct {
	node, to string
	cmd      *exec.Cmd
}

func (p *process) Start(t testing.TB) {
	t.Helper()
	p.cmd = exec.Command(os.Args[0])
	p.cmd.Env = append(os.Environ(), nodeVariable+"="+p.node, toVariable+"="+p.to)
	p.cmd.Stderr = os.Stderr
	if err := p.cmd.Start(); err != nil {
		t.Fatal(err)
	}
}

func (p *process) Kill() {
	_ = p.cmd.Process.Kill()
	_ = p.cmd.Wait()
}

// hasOpenTransaction reports whether a topic contains uncommitted records.
func hasOpenTransaction(t *testing.T, admin *kadm.Client, topic string) bool {
	t.Helper()
	committed, err := admin.ListCommittedOffsets(t.Context(), topic)
	if err != nil {
		t.Fatal(err)
	}
	all, err := admin.ListEndOffsets(t.Context(), topic)
	if err != nil {
		t.Fatal(err)
	}
	first, _ := committed.Lookup(topic, 0)
	last, _ := all.Lookup(topic, 0)
	return first.Err == nil && last.Err == nil && first.Offset < last.Offset
}

// TestSinkKill kills each participant while numbered rows arrive, and checks that a consumer of
// committed records sees each row exactly once.
func TestSinkKill(t *testing.T) {
	k := queuetest.StartKafka(t)
	n := nodetest.Spawn(t)
	run := func(sql string, args ...any) {
		t.Helper()
		c, err := pgx.Connect(t.Context(), n.DSN("weir"))
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close(context.WithoutCancel(t.Context()))
		if _, err := c.Exec(t.Context(), sql, args...); err != nil {
			t.Fatal(err)
		}
	}
	run("CREATE STREAM t (n bigint)")
	k.Topic(t, "killed", 1, nil)
	c := k.Client(t, kgo.ConsumeTopics("killed"), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	admin := kadm.NewClient(k.Client(t))
	rows, distinct := 0, map[string]bool{}
	test := queuetest.KillTest{
		Count: *kills, Want: min(10_000**kills, 100_000), Others: []queuetest.Killable{n, k},
		Gateway: &process{node: n.URL(), to: "kafka:" + k.Address + "/killed"},
		Fill: func(from, to int) {
			for ; from < to; from += 5000 {
				run("INSERT INTO t SELECT generate_series($1::bigint, $2)", from, min(from+5000, to)-1)
			}
		},
		CountRows: func() (int, int) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
			defer cancel()
			for _, r := range c.PollFetches(ctx).Records() {
				rows++
				distinct[string(r.Value)] = true
			}
			return rows, len(distinct)
		},
		Busy: func() bool { return hasOpenTransaction(t, admin, "killed") },
	}
	test.Run(t)
}
