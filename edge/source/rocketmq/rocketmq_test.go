package rocketmq_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/apache/rocketmq-client-go/v2/primitive"
	"github.com/apache/rocketmq-client-go/v2/producer"
	"github.com/apache/rocketmq-client-go/v2/rlog"

	"weir/edge/ingest"
	"weir/edge/queuetest"
	"weir/edge/settings"
	"weir/edge/source"
	"weir/edge/source/rocketmq"
)

// peer wraps Apache's Go client.
type peer struct {
	*queuetest.RocketMQ
	producer interface {
		SendSync(ctx context.Context, all ...*primitive.Message) (*primitive.SendResult, error)
	}
}

func connect(t *testing.T, r *queuetest.RocketMQ) *peer {
	t.Helper()
	rlog.SetLogLevel("fatal")
	servers := primitive.NewPassthroughResolver([]string{r.Address})
	p, err := producer.NewDefaultProducer(producer.WithNsResolver(servers), producer.WithRetry(5),
		producer.WithGroupName(t.Name()), producer.WithQueueSelector(producer.NewManualQueueSelector()))
	if err != nil {
		t.Fatal(err)
	}
	if err := p.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = p.Shutdown() })
	return &peer{r, p}
}

func (p *peer) topic(t *testing.T, name string, queues int) {
	t.Helper()
	if err := rocketmq.CreateTopic(t.Context(), p.Address, p.Broker, name, queues); err != nil {
		t.Fatal(err)
	}
}

func (p *peer) send(t *testing.T, topic string, queue int, bodies ...string) {
	t.Helper()
	for _, body := range bodies {
		m := primitive.NewMessage(topic, []byte(body)).WithKeys([]string{"k"})
		m.Queue = &primitive.MessageQueue{Topic: topic, BrokerName: "a", QueueId: queue}
		p.sendAll(t, m)
	}
}

// sendAll sends messages to the queue of the first one. It allows for the delay until the name
// server knows a new topic.
func (p *peer) sendAll(t *testing.T, all ...*primitive.Message) {
	t.Helper()
	for end := time.Now().Add(20 * time.Second); ; time.Sleep(50 * time.Millisecond) {
		_, err := p.producer.SendSync(t.Context(), all...)
		if err == nil {
			return
		}
		if !strings.Contains(err.Error(), "route info not found") || time.Now().After(end) {
			t.Fatal(err)
		}
	}
}

func open(t *testing.T, address string) (parts []source.Partition, log *strings.Builder) {
	t.Helper()
	log = &strings.Builder{}
	at, err := settings.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	s := &settings.Source{Name: "till", From: address, To: []string{"plant.sales"}}
	o, err := rocketmq.Open(t.Context(), s, at, source.Env{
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
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	for seen := 0; seen < count; {
		records, err := r.Read(ctx, count-seen)
		if err != nil {
			return text, next, err
		}
		for i := range records {
			one := &records[i]
			if one.PositionOnly {
				continue
			}
			if seen++; one.Gap != nil {
				text += fmt.Sprintf("[%d gone] ", one.Gap.Missing)
			} else {
				text += fmt.Sprintf("%s=%.20s ", one.Key, one.Body)
			}
			next = one.Next
		}
	}
	return text, next, nil
}

// place starts a new source, and returns the mark of its first position. From that position, it
// must not look for a start again, which would skip expired messages without a gap.
func place(t *testing.T, r ingest.Reader) []byte {
	t.Helper()
	if err := r.Seek(t.Context(), 0, nil); err != nil {
		t.Fatal(err)
	}
	if first, err := r.Read(t.Context(), 1); err != nil || !first[0].PositionOnly {
		t.Fatalf("a new source starts with %+v: %v", first, err)
	}
	return r.Mark(0)
}

// TestReader reads from a real broker.
func TestReader(t *testing.T) {
	defer rocketmq.SetRouteAge(200 * time.Millisecond)()
	p := connect(t, queuetest.StartRocketMQ(t))
	p.topic(t, "sales", 2)
	long := strings.Repeat("packed ", 1000) // the producer compresses it
	p.send(t, "sales", 0, "1", "2", long)
	p.send(t, "sales", 1, "other")
	address := "rocketmq:" + p.Address + "/sales"
	parts, _ := open(t, address)
	if len(parts) != 2 || parts[0].Name != "a-0" || parts[1].Name != "a-1" {
		t.Fatalf("the parts are %+v", parts)
	}
	r := parts[0].Reader
	if r.Source() != "test/a/sales/0" {
		t.Errorf("the source is called %s", r.Source())
	}
	start := place(t, r)
	text, next, err := read(t, r, 3)
	if want := "k=1 k=2 k=packed packed packed "; text != want || next != 3 || err != nil {
		t.Fatalf("%q up to %d, want %q: %v", text, next, want, err)
	}
	mark := r.Mark(next)
	// A read without new messages ends with its context, and loses nothing.
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if got, err := r.Read(ctx, 10); err == nil {
		t.Errorf("%v", got)
	}
	p.send(t, "sales", 0, "4")
	if text, next, err := read(t, r, 1); text != "k=4 " || next != 4 || err != nil {
		t.Errorf("%q up to %d: %v", text, next, err)
	}
	seek := func(next int64, mark []byte, options string) (string, error) {
		parts, _ := open(t, address+options)
		if err := parts[0].Reader.Seek(t.Context(), next, mark); err != nil {
			t.Fatal(err)
		}
		text, _, err := read(t, parts[0].Reader, 1)
		return text, err
	}
	if text, err := seek(0, start, "?since=2999-01-01T00:00:00Z"); text != "k=1 " || err != nil {
		t.Errorf("from the stored start: %q, %v", text, err)
	}
	if text, err := seek(next, mark, ""); text != "k=4 " || err != nil {
		t.Errorf("it goes on with %q: %v", text, err)
	}
	for _, c := range []struct {
		next          int64
		mark          []byte
		options, want string
	}{
		{next - 1, mark, "", "has another message at offset 1"},
		{1000, nil, "", "lost offsets 4 to 999"},
	} {
		if text, err := seek(c.next, c.mark, c.options); err == nil ||
			!strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: %v, want %s", text, err, c.want)
		}
	}
	if text, err := seek(1000, nil, "?accept-gap"); text != "[0 gone] " || err != nil {
		t.Errorf("%q: %v", text, err)
	}
	p.topic(t, "sales", 3)
	if _, _, err = read(t, r, 1); err == nil || !strings.Contains(err.Error(), `"till-a-2"`) {
		t.Error(err)
	}
}
