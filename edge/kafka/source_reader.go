package kafka

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"weir/edge/record"
	"weir/internal/backoff"
)

const (
	// fetchBytes is the maximum size of a fetch from one partition. Up to three fetches are in memory:
	// one being read, one buffered and one in flight.
	fetchBytes = 4 << 20
	// partitionCheckInterval is how often an idle reader checks whether the topic has a new partition.
	partitionCheckInterval = 5 * time.Second
	// unknownTopicTimeout is how long brokers may report the topic as unknown, which they do during
	// startup, before it is considered deleted.
	unknownTopicTimeout = 30 * time.Second
)

// maxDecompressed is the maximum size of a record batch after decompression.
var maxDecompressed = 256 << 20 // a variable so that tests can lower it

// reader reads one partition. It implements ingest.Reader.
type reader struct {
	*topic
	partition    int32
	source       string
	client       *kgo.Client // nil until Seek
	next         int64       // offset after the last record read
	epochs       []epoch     // leader epochs of the records read, oldest first
	out          []record.Record
	failed       error     // fetch error, handled after the records that preceded it
	unknownSince time.Time // when the topic was first reported as unknown
}

// epoch is a leader epoch and the offset from which it applies.
type epoch struct {
	from   int64
	number int32
}

func (r *reader) Source() string { return r.source }

// Mark returns the leader epoch of the last record before position next.
func (r *reader) Mark(next int64) []byte {
	for len(r.epochs) > 1 && r.epochs[1].from < next {
		r.epochs = r.epochs[1:]
	}
	if len(r.epochs) == 0 || r.epochs[0].from >= next || r.epochs[0].number < 0 {
		return nil
	}
	return binary.BigEndian.AppendUint32(nil, uint32(r.epochs[0].number))
}

func (r *reader) Committed(next int64) { r.committed(r.partition, next) }

// Seek creates a client that consumes from position next.
func (r *reader) Seek(_ context.Context, next int64, mark []byte) error {
	at := kgo.NoResetOffset().AtStart()
	r.next, r.epochs = next, nil
	switch {
	case next > 0 && len(mark) == 4:
		r.epochs = []epoch{{next - 1, int32(binary.BigEndian.Uint32(mark))}}
		at = at.At(next).WithEpoch(r.epochs[0].number)
	case next > 0:
		at = at.At(next)
	case !r.since.IsZero():
		at = at.AfterMilli(r.since.UnixMilli())
	}
	return r.consumeFrom(at)
}

func (r *reader) consumeFrom(at kgo.Offset) (err error) {
	r.disconnect()
	r.failed, r.unknownSince = nil, time.Time{}
	r.client, err = r.connect(
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{r.Topic: {r.partition: at}}),
		kgo.ConsumeResetOffset(kgo.NoResetOffset()), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.FetchMaxBytes(fetchBytes), kgo.FetchMaxPartitionBytes(fetchBytes),
		kgo.MaxDecompressBatchBytes(maxDecompressed), kgo.KeepRetryableFetchErrors(),
	)
	return err
}

func (r *reader) disconnect() {
	if r.client != nil {
		r.client.Close()
		r.client = nil
	}
}

// Read returns buffered records, or waits for new ones.
func (r *reader) Read(ctx context.Context, limit int) ([]record.Record, error) {
	wait := backoff.New()
	for {
		if r.failed != nil {
			records, err := r.handleFetchError(ctx)
			if len(records) > 0 || err != nil {
				return records, err
			}
			if err := wait.Wait(ctx); err != nil {
				return nil, err
			}
		}
		if leader, _, _ := r.client.PartitionLeader(r.Topic, r.partitions); leader >= 0 {
			return nil, r.newPartitionError()
		}
		waiting, cancel := context.WithTimeout(ctx, min(partitionCheckInterval, r.refresh))
		fetches := r.client.PollRecords(waiting, limit)
		cancel()
		if r.collect(fetches); len(r.out) > 0 {
			return r.out, nil
		}
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
	}
}

// collect stores the fetched records in r.out, and any error that follows them in r.failed.
func (r *reader) collect(fetches kgo.Fetches) {
	r.out = r.out[:0]
	for _, f := range fetches {
		for _, t := range f.Topics {
			for _, p := range t.Partitions {
				for _, one := range p.Records {
					r.add(one)
				}
				if p.Err != nil && !errors.Is(p.Err, context.DeadlineExceeded) &&
					!errors.Is(p.Err, context.Canceled) {
					r.failed = p.Err
				}
			}
		}
	}
}

func (r *reader) add(one *kgo.Record) {
	if n := len(r.epochs); n == 0 || r.epochs[n-1].number != one.LeaderEpoch {
		r.epochs = append(r.epochs, epoch{one.Offset, one.LeaderEpoch})
	}
	r.next = one.Offset + 1
	r.out = append(r.out, record.Record{
		Next: r.next, At: one.Timestamp, Key: one.Key, Body: one.Value,
	})
}

// checkTopicID checks that the topic has not been deleted or recreated. It tolerates an unknown
// topic for a while, because brokers report that during startup.
func (r *reader) checkTopicID(ctx context.Context) error {
	m, err := kadm.NewClient(r.client).Metadata(ctx, r.Topic)
	if err != nil {
		return ctx.Err()
	}
	switch now := m.Topics[r.Topic]; {
	case now.Err == nil && now.ID == r.id:
		r.failed, r.unknownSince = nil, time.Time{}
	case now.Err == nil:
		return fmt.Errorf("topic %q was deleted and recreated: restart the source to read the new "+
			"one from its beginning", r.Topic)
	case r.unknownSince.IsZero():
		r.unknownSince = time.Now()
	case time.Since(r.unknownSince) > unknownTopicTimeout:
		return fmt.Errorf("topic %q was deleted from Kafka", r.Topic)
	}
	return nil
}

// newPartitionError reports that the topic has a partition without a reader. All partitions stop
// until it has a producer, because its rows would otherwise be late.
func (r *reader) newPartitionError() error {
	return fmt.Errorf("topic %q has a new partition %d, whose rows need a producer of their own: "+
		"weir edge enrol prints the GRANT for producer %q; run it, then restart the source",
		r.Topic, r.partitions, fmt.Sprintf("%s-%d", r.name, r.partitions))
}

// handleFetchError classifies and handles r.failed. It returns no records and no error if the
// problem is resolved or may be transient.
func (r *reader) handleFetchError(ctx context.Context) ([]record.Record, error) {
	err, lost, long := r.failed, (*kgo.ErrDataLoss)(nil), (*kgo.ErrDecompressTooLarge)(nil)
	switch {
	case errors.As(err, &long):
		return r.handleOversized(long)
	case errors.As(err, &lost):
		return r.handleTruncated(lost.ResetTo)
	case errors.Is(err, kerr.OffsetOutOfRange):
		return r.handleOutOfRange(ctx)
	case errors.Is(err, kerr.UnknownTopicID), errors.Is(err, kerr.UnknownTopicOrPartition):
		return nil, r.checkTopicID(ctx)
	case isRefusal(err):
		return nil, r.refusalError(err)
	case kerr.IsRetriable(err), kgo.IsRetryableBrokerErr(err):
		r.failed = nil // the client retries by itself
		return nil, nil
	}
	return nil, fmt.Errorf("read partition %d of topic %q at offset %d: %w", r.partition, r.Topic,
		r.next, err)
}

// handleOutOfRange determines why the reader's offset is out of range. Either Kafka has deleted
// records that were not read yet, or it has truncated records that were.
func (r *reader) handleOutOfRange(ctx context.Context) ([]record.Record, error) {
	admin := kadm.NewClient(r.client)
	starts, err := admin.ListStartOffsets(ctx, r.Topic)
	if err != nil {
		return nil, ctx.Err() // retry, since the broker responded a moment ago
	}
	ends, err := admin.ListEndOffsets(ctx, r.Topic)
	if err != nil {
		return nil, ctx.Err()
	}
	start, _ := starts.Lookup(r.Topic, r.partition)
	end, _ := ends.Lookup(r.Topic, r.partition)
	switch {
	case start.Err != nil || end.Err != nil:
		return nil, ctx.Err()
	case start.Offset > r.next:
		return r.handleDeleted(start.Offset)
	case end.Offset < r.next:
		return r.handleTruncated(end.Offset)
	}
	// The log has since grown past the position. The leader epoch reveals whether it was truncated in
	// between.
	return nil, r.Seek(ctx, r.next, r.Mark(r.next))
}

// handleDeleted handles records that were deleted before they were read.
func (r *reader) handleDeleted(start int64) ([]record.Record, error) {
	cause := fmt.Sprintf("Kafka deleted offsets %d to %d of partition %d of topic %q before they "+
		"were read", r.next, start-1, r.partition, r.Topic)
	if !r.acceptGap {
		return nil, fmt.Errorf("%s: the first that exists is %d; add the option accept-gap to continue "+
			"there and record a gap", cause, start)
	}
	return r.skip(start, start-r.next, cause)
}

// handleOversized handles a batch that exceeds maxDecompressed. Without that limit, any producer of
// the topic could exhaust the gateway's memory.
func (r *reader) handleOversized(b *kgo.ErrDecompressTooLarge) ([]record.Record, error) {
	cause := fmt.Sprintf("offsets %d to %d of partition %d of topic %q are a batch of more than "+
		"%d MiB once unpacked", r.next, b.NextOffset-1, r.partition, r.Topic, maxDecompressed>>20)
	if !r.acceptGap {
		return nil, fmt.Errorf("%s: add the option accept-gap to continue at %d and record a gap", cause,
			b.NextOffset)
	}
	return r.skip(b.NextOffset, b.NextOffset-r.next, cause)
}

// handleTruncated handles records that Kafka lost after they had become rows.
func (r *reader) handleTruncated(end int64) ([]record.Record, error) {
	cause := fmt.Sprintf("Kafka has lost offsets %d to %d of partition %d of topic %q after they "+
		"were read", end, r.next-1, r.partition, r.Topic)
	if !r.acceptGap {
		return nil, fmt.Errorf("%s, and is reusing them for other records: the rows already read "+
			"remain; add the option accept-gap to continue at %d", cause, end)
	}
	return r.skip(end, 0, cause)
}

// skip continues at offset to, and returns a record for the gap.
func (r *reader) skip(to, records int64, cause string) ([]record.Record, error) {
	if err := r.consumeFrom(kgo.NoResetOffset().At(to)); err != nil {
		return nil, err
	}
	r.log("%s; continuing at %d", cause, to)
	now := time.Now()
	r.next, r.epochs = to, nil
	r.out = append(r.out[:0], record.Record{
		Next: to, At: now, Gap: &record.Gap{Since: now, Until: now, Missing: records, Cause: cause},
	})
	return r.out, nil
}
