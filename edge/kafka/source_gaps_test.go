package kafka_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"weir/edge/ingest"
	"weir/edge/queuetest"
)

const gapsStream = "CREATE STREAM gaps (source text, missing bigint, cause text)"

// expire deletes the records before an offset, as retention does.
func expire(t *testing.T, k *queuetest.Kafka, topic string, before int64) {
	t.Helper()
	offsets := kadm.Offsets{}
	offsets.AddOffset(topic, 0, before, -1)
	done, err := kadm.NewClient(k.Client(t)).DeleteRecords(t.Context(), offsets)
	if err != nil || done.Error() != nil {
		t.Fatal(err, done.Error())
	}
}

func transact(t *testing.T, c *kgo.Client, end kgo.TransactionEndTry, topic, value string) {
	t.Helper()
	if err := c.BeginTransaction(); err != nil {
		t.Fatal(err)
	}
	produce(t, c, topic, value)
	if err := c.EndTransaction(t.Context(), end); err != nil {
		t.Fatal(err)
	}
}

func awaitCommittedEnd(t *testing.T, c *kgo.Client, topic string, want int) {
	t.Helper()
	eventually(t, fmt.Sprintf("<%d>", want), func() string {
		ends, _ := kadm.NewClient(c).ListCommittedOffsets(t.Context(), topic)
		end, _ := ends.Lookup(topic, 0)
		return fmt.Sprintf("<%d>", end.Offset)
	})
}

func TestExpiredCommitMarkerIsNoGap(t *testing.T) {
	k := queuetest.StartKafka(t)
	t.Parallel()
	k.Topic(t, "marked", 1, nil)
	tx := k.Client(t, kgo.TransactionalID("marked"))
	transact(t, tx, kgo.TryCommit, "marked", `{"n": 1}`)
	transact(t, tx, kgo.TryAbort, "marked", `{"n": 2}`)
	awaitCommittedEnd(t, tx, "marked", 4)
	n := startNetwork(t)
	n.query(t, "CREATE STREAM marked (n int)")
	settings := sourceOf("marked", k.Address+"/marked", "json")
	g := n.run(t, settings)
	n.awaitPosition(t, "marked", 4)
	g.stop()
	expire(t, k, "marked", 4)
	produce(t, k.Client(t), "marked", `{"n": 3}`)
	n.run(t, settings)
	n.awaitPosition(t, "marked", 5)
	if got := n.query(t, "SELECT n FROM marked ORDER BY n"); got != "1\n3\n" {
		t.Errorf("the stream has %q", got)
	}
}

func TestLossInPartitionWithoutRecordsIsAGap(t *testing.T) {
	k := queuetest.StartKafka(t)
	t.Parallel()
	k.Topic(t, "quiet", 1, nil)
	n := startNetwork(t)
	n.query(t, "CREATE STREAM quiet (n int);"+gapsStream)
	g := n.run(t, sourceOf("quiet", k.Address+"/quiet", "json"))
	n.awaitPosition(t, "quiet", 0)
	g.stop()
	produce(t, k.Client(t), "quiet", `{"n": 1}`, `{"n": 2}`, `{"n": 3}`)
	expire(t, k, "quiet", 2)
	g = n.run(t, sourceOf("quiet", k.Address+"/quiet", "json"))
	g.awaitProblem(t, "quiet", "Kafka deleted offsets 0 to 1")
	g.stop()
	n.run(t, sourceOf("quiet", k.Address+"/quiet?accept-gap", "json")+`gaps = "gaps"`)
	n.awaitPosition(t, "quiet", 3)
	if got := n.query(t, "SELECT n, missing FROM quiet, gaps"); got != "3|2\n" {
		t.Errorf("the row and the gap are %q", got)
	}
}

// The new topic is longer than the old one, so that no offset is out of range.
func TestRecreatedTopicIsAGap(t *testing.T) {
	k := queuetest.StartKafka(t)
	t.Parallel()
	k.Topic(t, "again", 1, nil)
	produce(t, k.Client(t), "again", `{"n": 1}`)
	n := startNetwork(t)
	n.query(t, "CREATE STREAM again (n int);"+gapsStream)
	g := n.run(t, sourceOf("again", k.Address+"/again", "json"))
	n.awaitPosition(t, "again", 1)
	g.stop()
	parts, _ := open(t, "kafka:"+k.Address+"/again")
	if _, err := kadm.NewClient(k.Client(t)).DeleteTopic(t.Context(), "again"); err != nil {
		t.Fatal(err)
	}
	k.Topic(t, "again", 1, nil)
	produce(t, k.Client(t), "again", `{"n": 2}`, `{"n": 3}`)
	if err := parts[0].Reader.Seek(t.Context(), 1, nil); err != nil { // as a flow does to retry
		t.Fatal(err)
	}
	expectError(t, parts[0].Reader, "deleted and recreated")

	g = n.run(t, sourceOf("again", k.Address+"/again", "json"))
	g.awaitProblem(t, "again", "deleted and recreated")
	g.stop()
	n.run(t, sourceOf("again", k.Address+"/again?accept-gap", "json")+`gaps = "gaps"`)
	n.awaitPosition(t, "again", 2)
	got := n.query(t, "SELECT n, cause LIKE '%recreated%' FROM again, gaps ORDER BY n")
	if got != "1|t\n2|t\n3|t\n" {
		t.Errorf("the rows and the gap are %q", got)
	}
}

// resume returns a reader at a stored position.
func resume(t *testing.T, address string, next int64, mark []byte) ingest.Reader {
	t.Helper()
	parts, _ := open(t, "kafka:"+address)
	if err := parts[0].Reader.Seek(t.Context(), next, mark); err != nil {
		t.Fatal(err)
	}
	return parts[0].Reader
}

func TestTombstoneRemovedDuringAbsenceIsAGap(t *testing.T) {
	k := queuetest.StartKafka(t)
	t.Parallel()
	k.Topic(t, "compact", 1, map[string]string{
		"cleanup.policy": "compact", "delete.retention.ms": "1", "segment.ms": "1",
		"min.cleanable.dirty.ratio": "0",
	})
	c, address := k.Client(t), k.Address+"/compact"
	produce(t, c, "compact", "row")
	r := resume(t, address, 0, nil)
	if text, _, err := read(t, r, 1); text != "k=row " || err != nil {
		t.Fatal(text, err)
	}
	mark := r.Mark(1)
	produce(t, c, "compact", "")
	// A new source reads the compacted topic without a gap. Each record starts a segment, which lets
	// the cleaner take the previous one.
	eventually(t, "<other=", func() string {
		one := &kgo.Record{Topic: "compact", Key: []byte("other"), Value: []byte("row")}
		if err := c.ProduceSync(t.Context(), one).FirstErr(); err != nil {
			t.Fatal(err)
		}
		text, _, err := read(t, resume(t, address, 0, nil), 1)
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(100 * time.Millisecond)
		return "<" + text
	})
	expectError(t, resume(t, address, 1, mark), "perhaps tombstones", "TRUNCATE", "accept-gap")
	text, _, err := read(t, resume(t, address+"?accept-gap", 1, mark), 2)
	if text != "[0 gone] other=row " || err != nil {
		t.Errorf("with accept-gap: %q, %v", text, err)
	}
}

// This is the remedy that the message about removed tombstones names.
func TestTruncatedTableReadsTheTopicAgain(t *testing.T) {
	k := queuetest.StartKafka(t)
	t.Parallel()
	k.Topic(t, "reread", 1, nil)
	produce(t, k.Client(t), "reread", `{"n": 1}`)
	n := startNetwork(t)
	n.query(t, "CREATE TABLE reread (n int PRIMARY KEY)")
	for range 2 {
		g := n.run(t, sourceOf("reread", k.Address+"/reread", "json"))
		eventually(t, "1\n", func() string { return n.query(t, "SELECT n FROM reread") })
		g.stop()
		n.query(t, "TRUNCATE reread")
	}
}

func TestAbortedTransactionAfterLongAbsenceIsNoGap(t *testing.T) {
	k := queuetest.StartKafka(t)
	t.Parallel()
	k.Topic(t, "aborted", 1, map[string]string{
		"cleanup.policy": "compact", "delete.retention.ms": "0",
	})
	produce(t, k.Client(t), "aborted", "first")
	r := resume(t, k.Address+"/aborted", 0, nil)
	if _, _, err := read(t, r, 1); err != nil {
		t.Fatal(err)
	}
	mark := r.Mark(1)
	tx := k.Client(t, kgo.TransactionalID("aborted"))
	transact(t, tx, kgo.TryAbort, "aborted", "never")
	transact(t, tx, kgo.TryCommit, "aborted", "second")
	r = resume(t, k.Address+"/aborted", 1, mark)
	if text, _, err := read(t, r, 1); text != "k=second " || err != nil {
		t.Errorf("%q, %v", text, err)
	}
	// While the topic is idle, the reader renews the time in its mark.
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	for renewed := false; !renewed; {
		records, err := r.Read(ctx, 1)
		if err != nil {
			t.Fatal(err)
		}
		renewed = string(r.Mark(records[0].Next)) > string(mark)
	}
}

func TestAddedPartitionStopsATableAndIsAGap(t *testing.T) {
	k := queuetest.StartKafka(t)
	t.Parallel()
	k.Topic(t, "grown", 1, nil)
	c, n := k.Client(t, kgo.RecordPartitioner(kgo.ManualPartitioner())), startNetwork(t)
	n.query(t, "CREATE STREAM grown (id int, v text);"+
		"CREATE TABLE kept (id int PRIMARY KEY, v text);"+
		"CREATE TABLE fresh (id int PRIMARY KEY, v text);"+gapsStream)
	settings := func(name string) string {
		return sourceOf(name, k.Address+"/grown", "json") + "gaps = \"gaps\"\n"
	}
	g := n.run(t, settings("grown")+settings("kept"))
	n.awaitPosition(t, "grown", 0)
	n.awaitPosition(t, "kept", 0)
	g.stop()
	key := []byte("1")
	write(t, c, "grown", &kgo.Record{Key: key, Value: []byte(`{"id": 1, "v": "old"}`)})
	if _, err := kadm.NewClient(c).CreatePartitions(t.Context(), 1, "grown"); err != nil {
		t.Fatal(err)
	}
	eventually(t, "<nil>", func() string { // a client takes a moment to learn of the partition
		one := &kgo.Record{Topic: "grown", Partition: 1, Key: key}
		one.Value = []byte(`{"id": 1, "v": "new"}`)
		c.ForceMetadataRefresh()
		return fmt.Sprint(c.ProduceSync(t.Context(), one).FirstErr())
	})
	// The source fresh has no position that would show the change, but sees a key in both partitions.
	g = n.run(t, settings("kept")+settings("fresh"))
	g.awaitProblem(t, "kept", "has grown from 1 to 2")
	g.awaitProblem(t, "fresh", "the same rows of fresh")
	eventually(t, "1|new", func() string { return n.query(t, "TABLE kept") })
	g.stop()
	n.query(t, "CREATE TABLE risked (id int PRIMARY KEY, v text)")
	n.run(t, settings("grown")+strings.Replace(settings("risked"), "/grown", "/grown?accept-gap", 1))
	eventually(t, "2|2\n", func() string {
		return n.query(t, "SELECT count(*), (SELECT count(*) FROM gaps) FROM grown")
	})
	got := n.query(t, `SELECT left(source, 5), cause LIKE '%from 1 to 2 partitions%',
		cause LIKE '%the same rows of risked%' FROM gaps ORDER BY 1`)
	if got != "grown|t|f\nriske|f|t\n" {
		t.Errorf("the gaps are %q", got)
	}
}
