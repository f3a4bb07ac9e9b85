package kafka

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"weir/edge/sink"
)

const (
	// positions is the compacted topic that has the place of each sink.
	positions = "weir-positions"
	// transaction is how long one may take. The broker aborts what is open for longer.
	transaction = 10 * time.Second
	// patience is how long a broker may take to answer, before the operator hears of it.
	patience = 30 * time.Second
)

var errSilent = errors.New("no answer from Kafka")

// place is the value of a record in positions: up to where a topic has changes, and of what.
type place struct {
	Height int64  `json:"height,omitempty"`
	Index  int64  `json:"index,omitempty"`
	Of     string `json:"of,omitempty"`
}

// key is that of the sink's place.
func (t *target) key() string { return t.name + "/" + t.Topic }

// runKey is that of who has written last: the id of a program, and which of its runs.
func (t *target) runKey() string { return t.key() + "/run" }

// lookKey is that of a record that only shows where reading may end.
func (t *target) lookKey() string { return t.key() + "/look" }

// Place fences older programs, and reads the place.
func (t *target) Place(ctx context.Context) (sink.Place, error) {
	t.leave()
	ctx, cancel := context.WithTimeoutCause(ctx, patience, errSilent)
	defer cancel()
	at, err := t.find(ctx)
	if err != nil && ctx.Err() != nil {
		return sink.Place{}, context.Cause(ctx)
	}
	return at, t.judge(err)
}

func (t *target) find(ctx context.Context) (at sink.Place, err error) {
	if t.begun {
		if err := t.look(ctx); err != nil {
			return at, err
		}
	}
	t.client, err = kgo.NewClient(append(t.Options(), kgo.TransactionalID("weir-"+t.key()),
		kgo.TransactionTimeout(transaction), kgo.RecordPartitioner(partitioner{}),
		kgo.ProducerBatchMaxBytesFn(t.mostBytes),
		kgo.MetadataMinAge(time.Second))...)
	if err != nil {
		return at, err
	}
	if err := t.client.Ping(ctx); err != nil {
		return at, err
	}
	clean, least := "compact", "0.1"
	err = t.create(ctx, positions, 1, map[string]*string{
		"cleanup.policy": &clean, "min.cleanable.dirty.ratio": &least,
	})
	if err != nil {
		return at, err
	}
	t.runs++
	run := fmt.Sprintf("%s/%d", t.id, t.runs)
	mine := &kgo.Record{Topic: positions, Key: []byte(t.runKey()), Value: []byte(run)}
	if err := errors.Join(t.write(ctx, mine), t.end(ctx)); err != nil {
		return at, err
	}
	found, _, err := t.read(ctx, mine)
	if err != nil {
		return at, err
	}
	t.begun = true
	return sink.Place(found), nil
}

// look sees whether this program was fenced by another one. It does not fence that one: else both
// would stop.
func (t *target) look(ctx context.Context) error {
	c, err := kgo.NewClient(append(t.Options(), kgo.RecordPartitioner(partitioner{}))...)
	if err != nil {
		return err
	}
	defer c.Close()
	if err := c.Ping(ctx); err != nil {
		return err
	}
	here := &kgo.Record{Topic: positions, Key: []byte(t.lookKey()), Value: []byte(rand.Text())}
	if err := c.ProduceSync(ctx, here).FirstErr(); err != nil {
		return err
	}
	_, last, err := t.read(ctx, here)
	if err == nil && !strings.HasPrefix(last, t.id+"/") {
		return sink.Refuse("another program writes to topic %q as sink %q: stop one of them", t.Topic,
			t.name)
	}
	return err
}

// create makes a topic if there is none.
func (t *target) create(
	ctx context.Context, topic string, partitions int32, settings map[string]*string,
) error {
	admin := kadm.NewClient(t.client)
	m, err := admin.Metadata(ctx, topic)
	if err != nil {
		return err
	}
	if err := m.Topics[topic].Err; !errors.Is(err, kerr.UnknownTopicOrPartition) {
		return err
	}
	_, err = admin.CreateTopic(ctx, partitions, -1, settings, topic)
	if errors.Is(err, kerr.TopicAlreadyExists) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("create topic %q: %w", topic, err)
	}
	t.log("Kafka had no topic %q: it was created", topic)
	return nil
}

// The client has to know how much the brokers take at once.
const (
	defaultBytes = 1_000_012 // of Kafka's max.message.bytes
	mostBytes    = 64 << 20
)

// measure asks for the topic's max.message.bytes. Who may not ask has the default.
func (t *target) measure(ctx context.Context) {
	t.most.Store(defaultBytes)
	all, err := kadm.NewClient(t.client).DescribeTopicConfigs(ctx, t.Topic)
	if err != nil {
		return
	}
	for _, r := range all {
		for _, c := range r.Configs {
			n, err := strconv.ParseInt(c.MaybeValue(), 10, 64)
			if c.Key == "max.message.bytes" && err == nil {
				t.most.Store(int32(min(max(n, 512), mostBytes)))
			}
		}
	}
}

func (t *target) mostBytes(topic string) int32 {
	if topic == t.Topic {
		return t.most.Load()
	}
	return defaultBytes
}

// read reads positions up to a record that was written just now. last is who wrote before it.
func (t *target) read(ctx context.Context, upTo *kgo.Record) (at place, last string, err error) {
	all := map[string]map[int32]kgo.Offset{positions: {0: kgo.NewOffset().AtStart()}}
	c, err := kgo.NewClient(append(t.Options(), kgo.ConsumePartitions(all),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()))...)
	if err != nil {
		return at, "", err
	}
	defer c.Close()
	for {
		fetches := c.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			return at, "", err
		}
		for _, r := range fetches.Records() {
			if bytes.Equal(r.Key, upTo.Key) && bytes.Equal(r.Value, upTo.Value) {
				return at, last, nil
			}
			switch string(r.Key) {
			case t.key():
				at = place{}
				if err := json.Unmarshal(r.Value, &at); err != nil {
					return at, "", sink.Refuse("topic %s has no place at offset %d: %w", positions, r.Offset,
						err)
				}
			case t.runKey():
				last = string(r.Value)
			}
		}
	}
}

// partitioner keeps places in one partition, where they have an order. It treats other topics as
// Kafka's own clients do.
type partitioner struct{}

func (partitioner) ForTopic(topic string) kgo.TopicPartitioner {
	if topic == positions {
		return kgo.ManualPartitioner().ForTopic(topic)
	}
	return kgo.StickyKeyPartitioner(nil).ForTopic(topic)
}
