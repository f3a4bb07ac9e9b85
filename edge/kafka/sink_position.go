package kafka

import (
	"bytes"
	"cmp"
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
	// positionsTopic is the compacted topic that stores the position of each sink.
	positionsTopic = "weir-positions"
	// transactionTimeout is the time after which the broker aborts an open transaction.
	transactionTimeout = 10 * time.Second
	// brokerTimeout is how long a broker may take to respond before an error is reported.
	brokerTimeout = 30 * time.Second
)

var errNoResponse = errors.New("no answer from Kafka")

// storedPosition is the value of a record in positionsTopic. It has the fields of sink.Position,
// and the ID of the topic that holds the changes, unless an earlier release wrote it.
type storedPosition struct {
	Height int64  `json:"height,omitempty"`
	Index  int64  `json:"index,omitempty"`
	Of     string `json:"of,omitempty"`
	Topic  string `json:"topic_id,omitempty"`
}

// positionKey returns the record key of the sink's position.
func (t *target) positionKey() string { return t.name + "/" + t.Topic }

// runKey returns the record key of the marker that identifies the latest writer, by process ID and
// run number.
func (t *target) runKey() string { return t.positionKey() + "/run" }

// probeKey returns the record key of a marker whose only purpose is to show where a read may stop.
func (t *target) probeKey() string { return t.positionKey() + "/look" }

// Position fences previous producers of this sink, and then reads the stored position.
func (t *target) Position(ctx context.Context) (sink.Position, error) {
	t.disconnect()
	ctx, cancel := context.WithTimeoutCause(ctx, brokerTimeout, errNoResponse)
	defer cancel()
	at, err := t.fenceAndRead(ctx)
	if err != nil && ctx.Err() != nil {
		return sink.Position{}, context.Cause(ctx)
	}
	return at, t.classify(err)
}

func (t *target) fenceAndRead(ctx context.Context) (at sink.Position, err error) {
	if t.begun {
		if err := t.checkNotFenced(ctx); err != nil {
			return at, err
		}
	}
	t.client, err = kgo.NewClient(append(t.Options(), kgo.TransactionalID("weir-"+t.positionKey()),
		kgo.TransactionTimeout(transactionTimeout), kgo.RecordPartitioner(partitioner{}),
		kgo.ProducerBatchMaxBytesFn(t.batchBytesFor),
		kgo.MetadataMinAge(time.Second))...)
	if err != nil {
		return at, err
	}
	if err := t.client.Ping(ctx); err != nil {
		return at, err
	}
	_, err = t.ensureTopic(ctx, positionsTopic, 1, map[string]*string{
		"cleanup.policy": new("compact"), "min.cleanable.dirty.ratio": new("0.1"),
	})
	if err != nil {
		return at, err
	}
	t.runs++
	run := fmt.Sprintf("%s/%d", t.id, t.runs)
	marker := &kgo.Record{Topic: positionsTopic, Key: []byte(t.runKey()), Value: []byte(run)}
	if err := errors.Join(t.write(ctx, marker), t.commitTransaction(ctx)); err != nil {
		return at, err
	}
	found, _, err := t.readPosition(ctx, marker)
	if err != nil {
		return at, err
	}
	t.begun = true
	return t.checkPosition(ctx, found)
}

// checkPosition returns the stored position, unless its changes were deleted with their topic.
func (t *target) checkPosition(ctx context.Context, at storedPosition) (sink.Position, error) {
	id, err := t.lookUp(ctx, t.Topic)
	missing := errors.Is(err, kerr.UnknownTopicOrPartition)
	if err != nil && !missing {
		return sink.Position{}, err
	}
	if t.topicID = id; at.Height == 0 || !missing && (at.Topic == "" || at.Topic == id) {
		return sink.Position{Height: at.Height, Index: at.Index, Of: at.Of}, nil
	}
	cause := fmt.Sprintf("topic %q was deleted after the sink had written the changes up to block %d",
		t.Topic, at.Height)
	if !t.acceptGap {
		return sink.Position{}, sink.Permanent("%s: add the option accept-gap to start again with all "+
			"current rows; consumers of the old topic then get rows a second time, and miss deletions",
			cause)
	}
	t.log("%s; starting again with all current rows", cause)
	return sink.Position{}, nil
}

// lookUp returns the ID of a topic, from metadata that may be a second old. The ID is empty before
// Kafka 2.8.
func (t *target) lookUp(ctx context.Context, topic string) (id string, err error) {
	m, err := kadm.NewClient(t.client).Metadata(ctx, topic)
	if err != nil {
		return "", err
	}
	return formatTopicID(m.Topics[topic].ID), m.Topics[topic].Err
}

// checkTopicID fails if the topic has been replaced since the position was read. The next call to
// Position decides what follows.
func (t *target) checkTopicID(id string) error {
	if t.topicID != "" && id != "" && id != t.topicID {
		return fmt.Errorf("topic %q was deleted and recreated", t.Topic)
	}
	t.topicID = cmp.Or(id, t.topicID)
	return nil
}

// checkNotFenced fails if another process has taken over the sink. It must not fence that process
// in turn, or both would stop.
func (t *target) checkNotFenced(ctx context.Context) error {
	c, err := kgo.NewClient(append(t.Options(), kgo.RecordPartitioner(partitioner{}))...)
	if err != nil {
		return err
	}
	defer c.Close()
	if err := c.Ping(ctx); err != nil {
		return err
	}
	marker := &kgo.Record{Topic: positionsTopic, Key: []byte(t.probeKey()), Value: []byte(rand.Text())}
	if err := c.ProduceSync(ctx, marker).FirstErr(); err != nil {
		return err
	}
	_, last, err := t.readPosition(ctx, marker)
	if err == nil && !strings.HasPrefix(last, t.id+"/") {
		return sink.Permanent("another program writes to topic %q as sink %q: stop one of them", t.Topic,
			t.name)
	}
	return err
}

// ensureTopic creates a topic unless it exists, and returns its ID if that is known.
func (t *target) ensureTopic(
	ctx context.Context, topic string, partitions int32, settings map[string]*string,
) (id string, err error) {
	if id, err = t.lookUp(ctx, topic); !errors.Is(err, kerr.UnknownTopicOrPartition) {
		return id, err
	}
	created, err := kadm.NewClient(t.client).CreateTopic(ctx, partitions, -1, settings, topic)
	if errors.Is(err, kerr.TopicAlreadyExists) {
		return "", nil
	}
	if err != nil {
		return "", fmt.Errorf("create topic %q: %w", topic, err)
	}
	t.log("Kafka had no topic %q: it was created", topic)
	return formatTopicID(created.ID), nil
}

// The client must be told the largest batch that the brokers accept.
const (
	defaultBatchBytes = 1_000_012 // default for max.message.bytes
	maxBatchBytes     = 64 << 20
)

// loadMaxMessageBytes fetches the topic's max.message.bytes. It assumes the default if the user may
// not read the setting.
func (t *target) loadMaxMessageBytes(ctx context.Context) {
	t.maxMessageBytes.Store(defaultBatchBytes)
	all, err := kadm.NewClient(t.client).DescribeTopicConfigs(ctx, t.Topic)
	if err != nil {
		return
	}
	for _, r := range all {
		for _, c := range r.Configs {
			n, err := strconv.ParseInt(c.MaybeValue(), 10, 64)
			if c.Key == "max.message.bytes" && err == nil {
				t.maxMessageBytes.Store(int32(min(max(n, 512), maxBatchBytes)))
			}
		}
	}
}

func (t *target) batchBytesFor(topic string) int32 {
	if topic == t.Topic {
		return t.maxMessageBytes.Load()
	}
	return defaultBatchBytes
}

// readPosition reads positionsTopic up to a marker that has just been written, and returns the
// sink's position. last identifies the latest writer before the marker.
func (t *target) readPosition(
	ctx context.Context, upTo *kgo.Record,
) (at storedPosition, last string, err error) {
	all := map[string]map[int32]kgo.Offset{positionsTopic: {0: kgo.NewOffset().AtStart()}}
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
			case t.positionKey():
				at = storedPosition{}
				if err := json.Unmarshal(r.Value, &at); err != nil {
					return at, "", sink.Permanent("topic %s has an invalid position at offset %d: %w",
						positionsTopic,
						r.Offset,
						err)
				}
			case t.runKey():
				last = string(r.Value)
			}
		}
	}
}

// partitioner writes all positions to one partition, so that they are ordered. It partitions other
// topics as Kafka's own clients do.
type partitioner struct{}

func (partitioner) ForTopic(topic string) kgo.TopicPartitioner {
	if topic == positionsTopic {
		return kgo.ManualPartitioner().ForTopic(topic)
	}
	return kgo.StickyKeyPartitioner(nil).ForTopic(topic)
}
