package kafka

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"weir/edge/frame"
	"weir/edge/schemaregistry"
	"weir/edge/source"
	"weir/internal/backoff"
)

// metadataAge is the interval between metadata refreshes, and thus the delay until a new partition
// is noticed.
var metadataAge = time.Minute // a variable so that tests can shorten it

// topic holds the state that the readers of a topic's partitions share.
type topic struct {
	*Address
	name        string // name of the source
	group       string // consumer group to which offsets are reported
	since       time.Time
	acceptGap   bool
	log         func(format string, args ...any)
	refresh     time.Duration
	registry    *schemaregistry.Registry // nil if there is none
	skipSchemas []string                 // IDs of the schemas whose records may become dead letters
	rule        frame.Rule

	client     *kgo.Client // for metadata and offset commits; nil until find
	id         kadm.TopicID
	partitions int32
	found      atomic.Bool
	readers    []*reader
	reporter   sync.WaitGroup
	stop       context.CancelFunc

	mu      sync.Mutex
	problem string          // why the cluster cannot be used at the moment, or ""
	offsets map[int32]int64 // committed to the network but not yet reported
	wake    chan struct{}   // signalled when offsets is not empty
}

// find asks the cluster for the topic's partitions, and retries until it responds.
func (t *topic) find(ctx context.Context) ([]source.Partition, error) {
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
			t.found.Store(true)
			t.setProblem("")
			return t.newPartitions(m), nil
		case errors.Is(err, kerr.UnknownTopicOrPartition):
			return nil, fmt.Errorf("topic %q does not exist in Kafka", t.Topic)
		case err != nil && isRefusal(err):
			return nil, t.refusalError(err)
		case err != nil && t.currentProblem() == "":
			t.setProblem(fmt.Sprintf("cannot look up topic %q, trying again: %v", t.Topic,
				t.withLoginAdvice(err)))
		}
		if err := wait.Wait(ctx); err != nil {
			return nil, err
		}
	}
}

// newPartitions creates a reader for each partition, and starts reporting offsets.
func (t *topic) newPartitions(m kadm.Metadata) []source.Partition {
	details := m.Topics[t.Topic]
	id := cmp.Or(formatTopicID(details.ID), t.Topic)
	t.id, t.partitions = details.ID, int32(len(details.Partitions))
	var parts []source.Partition
	for _, p := range details.Partitions.Sorted() {
		r := &reader{
			topic: t, partition: p.Partition,
			compaction: compaction{compacted: true, tombstoneAge: defaultTombstoneAge},
			source:     fmt.Sprintf("%s/%s/%d", m.Cluster, id, p.Partition),
		}
		t.readers = append(t.readers, r)
		parts = append(parts, source.Partition{Name: strconv.Itoa(int(p.Partition)), Reader: r})
	}
	ctx, cancel := context.WithCancel(context.Background())
	t.stop = cancel
	t.reporter.Go(func() { t.reportOffsets(ctx) })
	return parts
}

// formatTopicID formats an ID as Kafka's tools do. It returns "" for Kafka before 2.8, which has no
// topic IDs.
func formatTopicID(id kadm.TopicID) string {
	if id == (kadm.TopicID{}) {
		return ""
	}
	return base64.RawURLEncoding.EncodeToString(id[:])
}

// connect creates a client, which dials on its first request.
func (t *topic) connect(opts ...kgo.Opt) (*kgo.Client, error) {
	opts = append(opts, kgo.WithHooks(t), kgo.MetadataMaxAge(t.refresh),
		kgo.MetadataMinAge(min(t.refresh, time.Second)))
	return kgo.NewClient(append(t.Options(), opts...)...)
}

// OnBrokerConnect implements kgo.HookBrokerConnect. It reports failures to connect and to log in,
// which the client would otherwise retry silently.
func (t *topic) OnBrokerConnect(b kgo.BrokerMetadata, _ time.Duration, _ net.Conn, err error) {
	switch {
	case errors.Is(err, context.Canceled), errors.Is(err, kgo.ErrClientClosed):
	case isLoginFailure(err):
		if t.found.Load() { // until then, find returns the error
			t.setProblem(t.loginError(err).Error())
		}
	case err != nil:
		t.setProblem(fmt.Sprintf("%s %s, trying again: %v", unreachable,
			net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port))), err))
	case t.login != nil || strings.HasPrefix(t.currentProblem(), unreachable):
		t.setProblem("") // a connection without a login may still be closed at its first request
	}
}

const unreachable = "cannot reach Kafka's broker"

// setProblem records why the cluster cannot be used, or that it can. It logs changes, but not each
// new cause of being unreachable.
func (t *topic) setProblem(text string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case text == t.problem:
	case text == "":
		t.log("Kafka can be reached again")
	case !strings.HasPrefix(text, unreachable) || !strings.HasPrefix(t.problem, unreachable):
		t.log("%s", text)
	}
	t.problem = text
}

func (t *topic) currentProblem() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.problem
}

// isRefusal reports whether err is a refusal by Kafka that a retry cannot fix.
func isRefusal(err error) bool {
	return isLoginFailure(err) || errors.Is(err, kerr.TopicAuthorizationFailed) ||
		errors.Is(err, kerr.ClusterAuthorizationFailed) || errors.Is(err, kerr.InvalidTopicException)
}

// refusalError adds advice to a refusal.
func (t *topic) refusalError(err error) error {
	if errors.Is(err, kerr.TopicAuthorizationFailed) {
		return fmt.Errorf("this user may not read topic %q: grant it READ and DESCRIBE in Kafka",
			t.Topic)
	}
	return t.loginError(err)
}

// close stops reporting offsets and closes all clients.
func (t *topic) close() error {
	if t.stop != nil {
		t.stop()
		t.reporter.Wait()
	}
	for _, r := range t.readers {
		r.disconnect()
	}
	if t.client != nil {
		t.client.Close()
	}
	return nil
}
