package kafka_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"weir/client/api"
	"weir/client/changes"
	"weir/edge/kafka"
	"weir/edge/queuetest"
	"weir/edge/sink"
	"weir/edge/sink/sinktest"
	"weir/node/subscribe/feedtest"
)

// consume returns the committed records of a topic.
func consume(t *testing.T, k *queuetest.Kafka, topic string) (all []*kgo.Record) {
	t.Helper()
	// A transaction becomes visible shortly after it commits, so the consumer must wait for the end
	// offsets.
	ends, err := kadm.NewClient(k.Client(t)).ListEndOffsets(t.Context(), topic)
	if err != nil || ends.Error() != nil {
		t.Fatal(err, ends.Error())
	}
	end, _ := ends.Lookup(topic, 0)
	c := k.Client(t, kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.KeepControlRecords())
	for at := int64(0); at < end.Offset; {
		fetches := c.PollFetches(t.Context())
		if err := fetches.Err(); err != nil {
			t.Fatal(err)
		}
		for _, r := range fetches.Records() {
			if at = r.Offset + 1; !r.Attrs.IsControl() {
				all = append(all, r)
			}
		}
	}
	return all
}

func formatRecord(r *kgo.Record) string {
	text := string(r.Key) + " " + string(r.Value)
	for _, h := range r.Headers {
		text += " " + strings.TrimPrefix(h.Key, "weir-") + "=" + string(h.Value)
	}
	return text
}

// TestSinkTable checks that the last record of each key reproduces a changing table.
func TestSinkTable(t *testing.T) {
	k := queuetest.StartKafka(t)
	n, rows := feedtest.New(t, "CREATE TABLE t (id bigint PRIMARY KEY, v text)"), sinktest.NewRows()
	c, to, r := sinktest.Client(t, n), openSink(t, k, "t"), rand.New(rand.NewPCG(5, 6))
	for range 5 {
		last := int64(0)
		for range 5 {
			last = n.Block(t, "", rows.Change(r)...)
		}
		err := sink.Run(t.Context(), c, changes.Feed{Relation: "t", UpTo: last}, to, sink.Options{})
		if err != nil {
			t.Fatal(err)
		}
	}
	there, got := map[string]string{}, map[string]int64{}
	for _, r := range consume(t, k, "t") {
		if there[string(r.Key)] = string(r.Value); r.Value == nil {
			delete(there, string(r.Key))
		}
	}
	for _, value := range there {
		var row struct {
			ID int64
			V  string
		}
		if err := json.Unmarshal([]byte(value), &row); err != nil {
			t.Fatal(err)
		}
		got[fmt.Sprintf("%d=%s", row.ID, row.V)]++
	}
	if !maps.Equal(got, rows.Count()) {
		t.Errorf("%v\nwant\n%v", got, rows.Count())
	}
}

// openSink opens a sink named t for a topic.
func openSink(t *testing.T, k *queuetest.Kafka, topic string) sink.Target {
	t.Helper()
	to, err := sinktest.Open(t.Context(), kafka.OpenSink, "kafka:"+k.Address+"/"+topic, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = to.Close() })
	return to
}

func texts(row ...string) (out []*string) {
	for _, v := range row {
		out = append(out, &v)
	}
	return out
}

// TestRecords checks the record for each kind of change, with and without a key.
func TestRecords(t *testing.T) {
	k := queuetest.StartKafka(t)
	rel := &api.Relation{Name: "r", Key: []int{0}, Columns: []api.RelationColumn{
		{Name: "id", Type: "bigint"}, {Name: "v", Type: "text"},
	}}
	all := &api.Changes{Height: 7, Whole: true, Changes: []api.RowChange{
		{Diff: 1, Row: texts("1", "a")},
		{Diff: -1, Row: texts("2", "old")},
		{Diff: 1, Row: texts("2", "new")},
		{Diff: -1, Row: texts("3", "gone")},
		{Diff: -1, Row: texts("4", "last")},
	}}
	for topic, want := range map[string]string{
		"keyed": `{"id":1} {"id":1,"v":"a"} height=7 index=1
{"id":2} {"id":2,"v":"new"} height=7 index=3
{"id":3}  height=7 index=4
{"id":4}  height=7 index=5`,
		"keyless": ` {"id":1,"v":"a"} height=7 index=1 diff=1
 {"id":2,"v":"old"} height=7 index=2 diff=-1
 {"id":2,"v":"new"} height=7 index=3 diff=1
 {"id":3,"v":"gone"} height=7 index=4 diff=-1
 {"id":4,"v":"last"} height=7 index=5 diff=-1`,
	} {
		to := openSink(t, k, topic)
		if at, err := to.Position(t.Context()); err != nil || at != (sink.Position{}) {
			t.Fatal(at, err)
		}
		one := *rel
		if topic == "keyless" {
			one.Key = nil
		}
		err := errors.Join(to.Begin(t.Context(), &one), to.Write(t.Context(), &sink.Chunk{Changes: all}),
			to.Commit(t.Context(), sink.Position{Height: 7}))
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, r := range consume(t, k, topic) {
			got = append(got, formatRecord(r))
		}
		if strings.Join(got, "\n") != want {
			t.Errorf("%s\nwant\n%s", strings.Join(got, "\n"), want)
		}
		if at, err := to.Position(t.Context()); err != nil || at != (sink.Position{Height: 7}) {
			t.Errorf("the place is %v: %v", at, err)
		}
	}
}

// TestLargeRow checks that rows up to the topic's size limit are written, and that the error
// identifies a larger one.
func TestLargeRow(t *testing.T) {
	k := queuetest.StartKafka(t)
	k.Topic(t, "small", 1, nil)
	k.Topic(t, "large", 1, map[string]string{"max.message.bytes": "3000000"})
	rel := &api.Relation{Name: "r", Key: []int{0}, Columns: []api.RelationColumn{
		{Name: "id", Type: "bigint"}, {Name: "v", Type: "text"},
	}}
	write := func(topic string, size int) error {
		to := openSink(t, k, topic)
		defer func() { _ = to.Close() }() // an open transaction would block the next test
		row := &sink.Chunk{Changes: &api.Changes{
			Height: 2, Whole: true, Changes: []api.RowChange{
				{Diff: 1, Row: texts("1", strings.Repeat("v", size))},
			},
		}}
		if _, err := to.Position(t.Context()); err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(to.Begin(t.Context(), rel), to.Write(t.Context(), row)); err != nil {
			return err
		}
		return to.Commit(t.Context(), sink.Position{Height: 2})
	}
	if err := errors.Join(write("small", 999_000), write("large", 2_999_000)); err != nil {
		t.Error(err)
	}
	for topic, size := range map[string]int{"small": 1_048_588, "large": 3_000_000} {
		err := write(topic, size)
		if err == nil || !strings.Contains(err.Error(), "max.message.bytes") {
			t.Errorf("%d bytes in %s: %v", size, topic, err)
		}
	}
}

// TestForeign checks that a topic accepts changes from only one relation.
func TestForeign(t *testing.T) {
	k := queuetest.StartKafka(t)
	sinktest.Foreign(t, kafka.OpenSink, "kafka:"+k.Address+"/foreign", "")
}

// TestTwoPrograms checks that the older of two sinks with the same name is fenced and stops.
func TestTwoPrograms(t *testing.T) {
	k := queuetest.StartKafka(t)
	rel := &api.Relation{Name: "r", Columns: []api.RelationColumn{{Name: "id", Type: "bigint"}}}
	old := openSink(t, k, "two")
	if _, err := old.Position(t.Context()); err != nil {
		t.Fatal(err)
	}
	row := &sink.Chunk{Changes: &api.Changes{
		Height: 2, Whole: true, Changes: []api.RowChange{{Diff: 1, Row: texts("1")}},
	}}
	if err := errors.Join(old.Begin(t.Context(), rel), old.Write(t.Context(), row)); err != nil {
		t.Fatal(err)
	}
	young := openSink(t, k, "two")
	if at, err := young.Position(t.Context()); err != nil || at.Height != 0 {
		t.Fatal(at, err)
	}
	if err := old.Commit(t.Context(), sink.Position{Height: 2}); err == nil {
		t.Error("a fenced program commits")
	}
	_, err := old.Position(t.Context())
	if err == nil || !strings.Contains(err.Error(), "another program writes") {
		t.Error(err)
	}
	err = errors.Join(young.Begin(t.Context(), rel), young.Write(t.Context(), row),
		young.Commit(t.Context(), sink.Position{Height: 2}))
	if err != nil {
		t.Error("the younger one does not go on: ", err)
	}
}

func TestCommitWithinAnUpdateWritesNoTombstone(t *testing.T) {
	k, ctx := queuetest.StartKafka(t), t.Context()
	to := openSink(t, k, "halves")
	rel := &api.Relation{Key: []int{0}, Columns: []api.RelationColumn{{Name: "id", Type: "bigint"}}}
	half := &api.Changes{Height: 7, Changes: []api.RowChange{
		{Diff: 1, Row: texts("1")}, {Diff: -1, Row: texts("2")},
	}}
	_, err := to.Position(ctx)
	if err = errors.Join(err, to.Begin(ctx, rel), to.Write(ctx, &sink.Chunk{Changes: half}),
		to.Commit(ctx, sink.Position{Height: 7, Index: 2})); err != nil {
		t.Fatal(err)
	}
	at, err := to.Position(ctx)
	if n := len(consume(t, k, "halves")); err != nil || n != 1 || at.String() != "7,1" {
		t.Errorf("%d records up to %v: %v", n, at, err)
	}
}

func TestDeletedTopicStopsTheSink(t *testing.T) {
	k := queuetest.StartKafka(t)
	t.Parallel()
	n := feedtest.New(t, "CREATE TABLE t (id bigint PRIMARY KEY, v text)")
	export := func(options string) error {
		f := changes.Feed{Relation: "t", UpTo: n.Block(t, "")}
		f.From = changes.Position{Height: f.UpTo, Snapshot: true}
		return sink.Run(t.Context(), sinktest.Client(t, n), f, openSink(t, k, "gone"+options),
			sink.Options{})
	}
	rows := sinktest.NewRows()
	for r := rand.New(rand.NewPCG(5, 6)); len(rows.Count()) < 3; {
		n.Block(t, "", rows.Change(r)...)
	}
	if err := export(""); err != nil {
		t.Fatal(err)
	}
	admin := kadm.NewClient(k.Client(t))
	if _, err := admin.DeleteTopic(t.Context(), "gone"); err != nil {
		t.Fatal(err)
	}
	for _, recreate := range []bool{false, true} {
		if recreate {
			k.Topic(t, "gone", 1, nil)
		}
		if err := export(""); err == nil || !strings.Contains(err.Error(), "accept-gap") {
			t.Errorf("recreated is %v: %v", recreate, err)
		}
	}
	if err := errors.Join(export("?accept-gap"), export("")); err != nil {
		t.Fatal(err)
	}
	if got, want := len(consume(t, k, "gone")), len(rows.Count()); got != want {
		t.Errorf("the topic has %d records, and the table %d rows", got, want)
	}

	// A position of an earlier release has no topic ID.
	stored := &kgo.Record{Key: []byte("t/gone"), Value: []byte(`{"height":3}`)}
	write(t, k.Client(t, kgo.RecordPartitioner(kgo.ManualPartitioner())), "weir-positions", stored)
	running := openSink(t, k, "gone")
	at, err := running.Position(t.Context())
	if at.Height != 3 || err != nil {
		t.Fatalf("the position is %v: %v", at, err)
	}
	if _, err := admin.DeleteTopic(t.Context(), "gone"); err != nil {
		t.Fatal(err)
	}
	k.Topic(t, "gone", 1, nil)
	eventually(t, "deleted and recreated", func() string {
		return fmt.Sprint(running.Commit(t.Context(), at))
	})
}
