package main

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"weir/edge/queuetest"
	"weir/edge/sink/sinktest"
	"weir/node/subscribe/feedtest"
)

// TestExportToKafka checks that an export to a broker works and resumes, and that invalid addresses
// are explained.
func TestExportToKafka(t *testing.T) {
	k := queuetest.StartKafka(t)
	n := feedtest.New(t, ddl)
	n.Block(t, "", feedChange(1, 1, "a"), feedChange(1, 2, "b"))
	node, to := sinktest.Serve(t, n), "kafka:"+k.Address+"/t"
	export := func(args ...string) string {
		var out, errOut bytes.Buffer
		runExportCommand(t.Context(), node, &out, &errOut, args...)
		return out.String() + errOut.String()
	}
	const first = "2 rows written to kafka, as of block 2\n"
	if got := export("t", "--to", to); !strings.HasPrefix(got, first) {
		t.Error(got)
	}
	n.Block(t, "", feedChange(-1, 2, "b"))
	if got := export("t", "--to", to); got != "1 row written to kafka, as of block 3\n" {
		t.Error(got)
	}
	if got := export("t", "--to", to); got != "no new rows for kafka\n" {
		t.Error(got)
	}
	if got := export("t", "--to", "kafka:"+k.Address); !strings.Contains(got, "topic") {
		t.Error(got)
	}
	c := k.Client(t, kgo.ConsumeTopics("t"), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	var got []string
	for start := time.Now(); len(got) < 3 && time.Since(start) < time.Minute; {
		for _, r := range c.PollFetches(t.Context()).Records() {
			got = append(got, string(r.Key)+string(r.Value))
		}
	}
	const want = `{"id":1}{"id":1,"v":"a"} {"id":2}{"id":2,"v":"b"} {"id":2}`
	if strings.Join(got, " ") != want {
		t.Errorf("%q, want %s", got, want)
	}
}
