package kafka

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"strconv"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"weir/edge/source"
	"weir/internal/backoff"
)

// metadataAge is how soon a new partition is noticed.
var metadataAge = time.Minute // tests have less time

// topic is what the readers of its partitions share.
type topic struct {
	*Address
	name      string // of the source
	group     string // under which Kafka hears how far it is read
	since     time.Time
	acceptGap bool
	log       func(format string, args ...any)
	refresh   time.Duration

	client     *kgo.Client // for questions; nil until find
	id         kadm.TopicID
	partitions int32
	readers    []*reader
	told       sync.WaitGroup
	stop       context.CancelFunc

	mu      sync.Mutex
	silent  bool            // no broker answers
	offsets map[int32]int64 // behind what is in the network, since Kafka heard of it
	wake    chan struct{}   // has one if there are offsets
}

// find asks the cluster for the topic's partitions, and waits for one that does not answer.
func (t *topic) find(ctx context.Context) ([]source.Part, error) {
	var err error
	if t.client, err = t.connect(); err != nil {
		return nil, err
	}
	wait := backoff.New()
	for {
		m, err := kadm.NewClient(t.client).Metadata(ctx, t.Topic)
		if err == nil {
			err = m.Topics[t.Topic].Err
		}
		switch {
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case err == nil && len(m.Topics[t.Topic].Partitions) > 0:
			return t.parts(m), nil
		case errors.Is(err, kerr.UnknownTopicOrPartition):
			return nil, fmt.Errorf("topic %q does not exist in Kafka", t.Topic)
		case err != nil && refused(err):
			return nil, t.denied(err)
		}
		if err := wait.Wait(ctx); err != nil {
			return nil, err
		}
	}
}

// parts makes a reader for each partition.
func (t *topic) parts(m kadm.Metadata) []source.Part {
	details := m.Topics[t.Topic]
	id := base64.RawURLEncoding.EncodeToString(details.ID[:]) // as Kafka's tools write it
	if details.ID == (kadm.TopicID{}) {                       // Kafka before 2.8
		id = t.Topic
	}
	t.id, t.partitions = details.ID, int32(len(details.Partitions))
	var parts []source.Part
	for _, p := range details.Partitions.Sorted() {
		r := &reader{
			topic: t, partition: p.Partition,
			source: fmt.Sprintf("%s/%s/%d", m.Cluster, id, p.Partition),
		}
		t.readers = append(t.readers, r)
		parts = append(parts, source.Part{Name: strconv.Itoa(int(p.Partition)), Reader: r})
	}
	ctx, cancel := context.WithCancel(context.Background())
	t.stop = cancel
	t.told.Go(func() { t.tell(ctx) })
	return parts
}

// connect makes a client. It connects when it is asked something.
func (t *topic) connect(opts ...kgo.Opt) (*kgo.Client, error) {
	opts = append(opts, kgo.WithHooks(t), kgo.MetadataMaxAge(t.refresh),
		kgo.MetadataMinAge(min(t.refresh, time.Second)))
	return kgo.NewClient(append(t.Options(), opts...)...)
}

// OnBrokerConnect implements kgo.HookBrokerConnect: clients go on trying without a word.
func (t *topic) OnBrokerConnect(b kgo.BrokerMetadata, _ time.Duration, _ net.Conn, err error) {
	if errors.Is(err, context.Canceled) || errors.Is(err, kgo.ErrClientClosed) {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case err != nil && !t.silent:
		t.log("cannot reach Kafka's broker %s, trying again: %v",
			net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port))), err)
	case err == nil && t.silent:
		t.log("Kafka can be reached again")
	}
	t.silent = err != nil
}

// refused reports whether an error is Kafka's answer, which waiting does not change.
func refused(err error) bool {
	for _, e := range []error{
		kerr.TopicAuthorizationFailed, kerr.ClusterAuthorizationFailed, kerr.SaslAuthenticationFailed,
		kerr.UnsupportedSaslMechanism, kerr.IllegalSaslState, kerr.InvalidTopicException,
	} {
		if errors.Is(err, e) {
			return true
		}
	}
	return false
}

// denied says what to do about a refusal.
func (t *topic) denied(err error) error {
	if errors.Is(err, kerr.TopicAuthorizationFailed) {
		return fmt.Errorf("topic %q is closed to this user: grant it READ and DESCRIBE in Kafka",
			t.Topic)
	}
	return fmt.Errorf("login for topic %q: %w; check the options sasl, user and password-file",
		t.Topic, err)
}

// close ends all readers.
func (t *topic) close() error {
	if t.stop != nil {
		t.stop()
		t.told.Wait()
	}
	for _, r := range t.readers {
		r.leave()
	}
	if t.client != nil {
		t.client.Close()
	}
	return nil
}
