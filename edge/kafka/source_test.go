package kafka_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"weir/edge/ingest"
	"weir/edge/kafka"
	"weir/edge/queuetest"
	"weir/edge/settings"
	"weir/edge/source"
)

// open opens a source named till.
func open(t *testing.T, address string) (parts []source.Partition, log *strings.Builder) {
	t.Helper()
	log = &strings.Builder{}
	at, err := settings.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	s := &settings.Source{Name: "till", From: address, To: []string{"plant.sales"}}
	o, err := kafka.OpenSource(t.Context(), s, at, source.Env{
		Log: func(format string, args ...any) { fmt.Fprintf(log, format+"\n", args...) },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = o.Close() })
	if parts, err = o.Find(t.Context()); err != nil {
		t.Fatal(err)
	}
	return parts, log
}

// read reads count records or until an error occurs, and returns them as one string.
func read(t *testing.T, r ingest.Reader, count int) (text string, next int64, err error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	for seen := 0; seen < count; {
		records, err := r.Read(ctx, count-seen)
		if err != nil {
			return text, next, err
		}
		for i := range records {
			one := &records[i]
			switch {
			case one.PositionOnly:
				continue
			case one.Gap != nil:
				text += fmt.Sprintf("[%d gone] ", one.Gap.Missing)
			case one.Body == nil:
				text += string(one.Key) + "=null "
			default:
				text += string(one.Key) + "=" + string(one.Body) + " "
			}
			next = one.Next
			seen++
		}
	}
	return text, next, nil
}

func produce(t *testing.T, c *kgo.Client, topic string, values ...string) {
	t.Helper()
	for _, v := range values {
		one := &kgo.Record{Topic: topic, Key: []byte("k"), Value: []byte(v)}
		if v == "" {
			one.Value = nil
		}
		if err := c.ProduceSync(t.Context(), one).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
}

// sales is a topic whose first four records have been read.
type sales struct {
	*queuetest.Kafka
	client  *kgo.Client
	admin   *kadm.Client
	address string
	source  string
	next    int64
	mark    []byte
}

// openAt returns a reader of the first partition, at position next.
func (s *sales) openAt(t *testing.T, next int64, options string) (ingest.Reader, *strings.Builder) {
	t.Helper()
	parts, log := open(t, s.address+options)
	var mark []byte
	if next == s.next {
		mark = s.mark
	}
	if err := parts[0].Reader.Seek(t.Context(), next, mark); err != nil {
		t.Fatal(err)
	}
	return parts[0].Reader, log
}

// expectError checks that reading fails with an error that contains all the given words.
func expectError(t *testing.T, r ingest.Reader, words ...string) {
	t.Helper()
	text, _, err := read(t, r, 100)
	for _, w := range words {
		if err == nil || !strings.Contains(err.Error(), w) {
			t.Errorf("%q and %v, want %q", text, err, w)
		}
	}
}

// TestReader reads from a real broker while the topic undergoes each change that a reader must
// handle.
func TestReader(t *testing.T) {
	defer kafka.SetMetadataAge(100 * time.Millisecond)()
	k := queuetest.StartKafka(t)
	c := k.Client(t, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	s := &sales{
		Kafka: k, client: c, admin: kadm.NewClient(c), address: "kafka:" + k.Address + "/sales",
	}
	k.Topic(t, "sales", 1, nil)
	produce(t, c, "sales", "1", "", "3")
	tx := k.Client(t, kgo.TransactionalID("t"))
	for _, end := range []kgo.TransactionEndTry{kgo.TryAbort, kgo.TryCommit} {
		if err := tx.BeginTransaction(); err != nil {
			t.Fatal(err)
		}
		produce(t, tx, "sales", fmt.Sprint("commit ", bool(end)))
		if err := tx.EndTransaction(t.Context(), end); err != nil {
			t.Fatal(err)
		}
	}
	r, _ := s.openAt(t, 0, "")
	text, next, err := read(t, r, 4)
	if want := "k=1 k=null k=3 k=commit true "; text != want || err != nil || next != 6 {
		t.Fatalf("%q up to %d, want %q up to 6: %v", text, next, want, err)
	}
	s.source, s.next, s.mark = r.Source(), next, r.Mark(next)
	if len(s.mark) != 20 {
		t.Errorf("the mark is %x", s.mark)
	}
	r.Committed(next)
	produce(t, c, "sales", "5", "6", "7", "8")
	// Earlier releases stored only the leader epoch, or no number of partitions.
	for _, short := range [][]byte{s.mark[:4], s.mark[:16]} {
		if text, _, err := read(t, resume(t, k.Address+"/sales", next, short), 1); text != "k=5 " {
			t.Errorf("after a short mark: %q, %v", text, err)
		}
	}
	t.Run("login", s.login)
	t.Run("lag", s.lag)
	t.Run("deleted", s.deleted)
	t.Run("beyond", s.truncated)
	t.Run("grown", s.newPartition)
	t.Run("anew", s.recreated)
}

// login checks that the topic can be read with TLS and a password, and not with a wrong password.
func (s *sales) login(t *testing.T) {
	user := kadm.UpsertSCRAM{
		User: "weir", Mechanism: kadm.ScramSha512, Iterations: 4096, Password: "other",
	}
	if _, err := s.admin.AlterUserSCRAMs(t.Context(), nil, []kadm.UpsertSCRAM{user}); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for _, c := range []struct {
		mechanism, password string
		works               bool
	}{
		{"plain", "secret", true},
		{"scram-sha-512", "other", true},
		{"plain", "other", false},
		{"scram-sha-512", "secret", false},
	} {
		file := filepath.Join(dir, c.password)
		if err := os.WriteFile(file, []byte(c.password+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		text := "kafka:" + s.Secure + "/sales?tls&ca=" + s.CA + "&user=weir&sasl=" + c.mechanism +
			"&password-file=" + file
		at, err := settings.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		o, err := kafka.OpenSource(t.Context(), &settings.Source{Name: "till"}, at,
			source.Env{Log: t.Logf})
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		parts, err := o.Find(ctx)
		cancel()
		if c.works != (len(parts) == 1 && err == nil) ||
			!c.works && !strings.Contains(err.Error(), "check the options sasl") {
			t.Errorf("%s with password %s: %v", c.mechanism, c.password, err)
		}
		if err := o.Close(); err != nil {
			t.Error(err)
		}
	}
}

// lag checks that offsets are committed to the consumer group.
func (s *sales) lag(t *testing.T) {
	for end := time.Now().Add(20 * time.Second); ; time.Sleep(20 * time.Millisecond) {
		offsets, err := s.admin.FetchOffsets(t.Context(), "weir-till")
		if at, ok := offsets.Lookup("sales", 0); ok && at.At == s.next {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("Kafka has %v: %v", offsets, err)
		}
	}
}

// deleted checks that the reader stops, or records a gap, when unread records have been deleted.
func (s *sales) deleted(t *testing.T) {
	offsets := kadm.Offsets{}
	offsets.AddOffset("sales", 0, 9, -1)
	if _, err := s.admin.DeleteRecords(t.Context(), offsets); err != nil {
		t.Fatal(err)
	}
	r, _ := s.openAt(t, s.next, "")
	expectError(t, r, "offsets 6 to 8", "the first that exists is 9")
	r, log := s.openAt(t, s.next, "?accept-gap")
	text, next, err := read(t, r, 3)
	if want := "[3 gone] k=7 k=8 "; text != want || next != 11 || err != nil {
		t.Errorf("%q up to %d, want %q: %v", text, next, want, err)
	}
	if !strings.Contains(log.String(), "continuing at 9") {
		t.Errorf("the log has %q", log)
	}
	r, _ = s.openAt(t, 0, "?since=2020-01-01T00:00:00Z")
	if text, _, err := read(t, r, 2); text != "k=7 k=8 " || err != nil {
		t.Errorf("since 2020 there are %q: %v", text, err)
	}
}

// truncated checks that a log that ends before the position is reported as data loss.
func (s *sales) truncated(t *testing.T) {
	r, _ := s.openAt(t, 1000, "")
	expectError(t, r, "offsets 11 to 999", "after they were read")
	r, _ = s.openAt(t, 1000, "?accept-gap")
	if text, next, err := read(t, r, 1); text != "[0 gone] " || next != 11 || err != nil {
		t.Errorf("%q up to %d: %v", text, next, err)
	}
}

// newPartition checks that all partitions stop until a new one has a producer.
func (s *sales) newPartition(t *testing.T) {
	r, _ := s.openAt(t, 11, "")
	if _, err := s.admin.CreatePartitions(t.Context(), 1, "sales"); err != nil {
		t.Fatal(err)
	}
	expectError(t, r, "new partition 1", `GRANT for producer "till-1"`)
	if parts, _ := open(t, s.address); len(parts) != 2 || parts[1].Name != "1" {
		t.Errorf("there are %+v", parts)
	}
}

// recreated checks that a new topic with the same name is a different source.
func (s *sales) recreated(t *testing.T) {
	r, _ := s.openAt(t, 11, "")
	if _, err := s.admin.DeleteTopic(t.Context(), "sales"); err != nil {
		t.Fatal(err)
	}
	s.Topic(t, "sales", 2, nil)
	expectError(t, r, "deleted and recreated")
	if r, _ = s.openAt(t, 0, ""); r.Source() == s.source {
		t.Errorf("both are called %s", s.source)
	}
}

// TestOversizedBatch checks that a batch that is too large after decompression is reported and can
// be skipped.
func TestOversizedBatch(t *testing.T) {
	k := queuetest.StartKafka(t)
	k.Topic(t, "packed", 1, nil)
	c := k.Client(t, kgo.ProducerBatchCompression(kgo.GzipCompression()))
	produce(t, c, "packed", strings.Repeat("v", 1000), "next")
	const size = 1010 // size of the first batch: its value, the key and eight numbers
	for _, one := range []struct {
		limit         int
		options, want string
	}{
		{size, "", "k=" + strings.Repeat("v", 1000) + " k=next "},
		{size - 1, "", "add the option accept-gap to continue at 1"},
		{size - 1, "?accept-gap", "[1 gone] k=next "},
	} {
		back := kafka.SetMaxDecompressed(one.limit)
		parts, _ := open(t, "kafka:"+k.Address+"/packed"+one.options)
		if err := parts[0].Reader.Seek(t.Context(), 0, nil); err != nil {
			t.Fatal(err)
		}
		text, _, err := read(t, parts[0].Reader, 2)
		if err != nil {
			text += err.Error()
		}
		if !strings.Contains(text, one.want) {
			t.Errorf("with %d bytes: %s, want %s", one.limit, text, one.want)
		}
		back()
	}
}
