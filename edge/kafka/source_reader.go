package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"weir/edge/ingest"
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
	client       *kgo.Client   // nil until the first Read after Seek
	next         int64         // offset after the last record read, or unplaced
	epochs       steps[int32]  // leader epochs of the records read
	firstFetch   bool          // the source has read nothing before the records in fetched
	replaces     string        // source ID of a deleted topic of this name that was read before
	fetched      []*kgo.Record // not yet returned
	out          []record.Record
	failed       error     // fetch error, handled after the records that preceded it
	unknownSince time.Time // when the topic was first reported as unknown
	// hadPartitions is the number of partitions at the stored position, until a change is reported.
	hadPartitions int32
	keyed         bool             // see KeepKeyOrder
	strayIDs      map[string]int64 // offset of the first record with an unknown schema ID
	compaction
}

// unplaced is the value of reader.next until the first offset to read is known.
const unplaced = -1

var errRecreated = errors.New("the topic has another ID")

func (r *reader) Source() string { return r.source }

func (r *reader) Committed(next int64) { r.committed(r.partition, next) }

// Succeeds implements ingest.Successor.
func (r *reader) Succeeds(source string, mark []byte) {
	if strings.Count(source, "/") == 2 && strings.HasSuffix(source, fmt.Sprint("/", r.partition)) &&
		r.parseMark(mark).topic == r.checksum() {
		r.replaces = source
	}
}

// KeepKeyOrder implements ingest.KeyOrderer.
func (r *reader) KeepKeyOrder() { r.keyed = true }

// Seek moves to position next. Position 0 without a mark means that the source is new.
func (r *reader) Seek(_ context.Context, next int64, stored []byte) error {
	r.disconnect()
	m := r.parseMark(stored)
	r.next, r.firstFetch, r.hadPartitions = next, false, m.partitions
	r.epochs, r.caughtUp = steps[int32]{{next, m.epoch}}, steps[time.Time]{{next, m.caughtUp}}
	r.probedAt, r.refreshedAt = time.Time{}, m.caughtUp
	if next == 0 && len(stored) == 0 {
		r.next = unplaced
	}
	return nil
}

// place finds the offset at which a new source starts, and returns it as a position to store. From
// then on, records that expire unread are a gap even if the partition has never had any.
func (r *reader) place(ctx context.Context) ([]record.Record, error) {
	r.out = r.out[:0]
	now, admin := time.Now(), kadm.NewClient(r.topic.client)
	var offsets kadm.ListedOffsets
	var err error
	if r.since.IsZero() {
		offsets, err = admin.ListStartOffsets(ctx, r.Topic)
	} else {
		offsets, err = admin.ListOffsetsAfterMilli(ctx, r.since.UnixMilli(), r.Topic)
	}
	start, ok := offsets.Lookup(r.Topic, r.partition)
	if err = cmp.Or(err, start.Err); err != nil || !ok || start.Offset < 0 {
		if ctx.Err() == nil {
			r.failed = cmp.Or[error](err, kerr.UnknownTopicOrPartition)
		}
		return nil, ctx.Err()
	}
	if r.replaces != "" {
		cause := fmt.Sprintf("topic %q was deleted and recreated: records of partition %d of the old "+
			"one (%s) may not have been read", r.Topic, r.partition, r.replaces)
		if !r.acceptGap {
			return nil, fmt.Errorf("%s; add the option accept-gap to read the new topic from its "+
				"beginning and record a gap", cause)
		}
		r.out = append(r.out, record.Record{
			Next: start.Offset, At: now,
			Gap: &record.Gap{Since: now, Until: now, Cause: cause, Rewinds: true},
		})
	}
	r.next, r.firstFetch, r.replaces = start.Offset, true, ""
	r.caughtUp = steps[time.Time]{{r.next, now}}
	return append(r.out, record.Record{Next: r.next, At: now, PositionOnly: true}), nil
}

// fetchOptions returns the options of a client that reads the partition from an offset. Control
// records are kept, so that the position passes them and their expiry is not mistaken for a loss.
func (r *reader) fetchOptions(at kgo.Offset) []kgo.Opt {
	return []kgo.Opt{
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{r.Topic: {r.partition: at}}),
		kgo.ConsumeResetOffset(kgo.NoResetOffset()), kgo.KeepControlRecords(),
		kgo.FetchMaxBytes(fetchBytes), kgo.FetchMaxPartitionBytes(fetchBytes),
		kgo.MaxDecompressBatchBytes(maxDecompressed),
	}
}

// consume creates a client that reads from r.next.
func (r *reader) consume() (err error) {
	at := kgo.NoResetOffset().At(r.next)
	if epoch := r.epochs.at(r.next); epoch >= 0 {
		at = at.WithEpoch(epoch)
	}
	r.client, err = r.connect(append(r.fetchOptions(at),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.KeepRetryableFetchErrors())...)
	return err
}

// disconnect closes the client and discards what it has fetched. The next Read creates another.
func (r *reader) disconnect() {
	if r.client != nil {
		r.client.Close()
	}
	r.client, r.fetched, r.failed, r.unknownSince = nil, nil, nil, time.Time{}
}

// Read returns buffered records, or waits for new ones.
func (r *reader) Read(ctx context.Context, limit int) (records []record.Record, err error) {
	for wait := backoff.New(); len(records) == 0 && err == nil; {
		switch {
		case len(r.fetched) > 0:
			records, err = r.convertFetched(ctx, limit)
		case ctx.Err() != nil:
			err = ctx.Err()
		case r.failed != nil:
			if records, err = r.handleFetchError(ctx); len(records) == 0 && err == nil {
				err = wait.Wait(ctx)
			}
		case r.next == unplaced:
			records, err = r.place(ctx)
		case r.hadPartitions < r.partitions && r.keyed && !r.acceptGap:
			// Every old partition stops. The new ones have only later records.
			err = ingest.Stop("topic %q has grown from %d to %d partitions, so an older record of a key "+
				"could replace a newer one: load a new table from a new topic, or add the option "+
				"accept-gap to continue at that risk", r.Topic, r.hadPartitions, r.partitions)
		case r.partition == 0 && r.hadPartitions < r.partitions: // one gap for the whole topic
			records = r.addedPartitionsGap()
		case r.client == nil:
			err = r.consume()
		default:
			records, err = r.poll(ctx)
		}
	}
	return records, err
}

// poll waits briefly for records, which it stores in r.fetched, and for an error that follows them.
// It returns a position if there is neither and the stored one needs to be refreshed.
func (r *reader) poll(ctx context.Context) ([]record.Record, error) {
	if leader, _, _ := r.client.PartitionLeader(r.Topic, r.partitions); leader >= 0 {
		return nil, r.newPartitionError()
	}
	r.probe(ctx)
	waiting, cancel := context.WithTimeout(ctx, min(partitionCheckInterval, r.refresh))
	defer cancel()
	for _, f := range r.client.PollFetches(waiting) {
		for _, t := range f.Topics {
			// A new client finds the topic by its name, and would apply the old offset to a new topic.
			if id := kadm.TopicID(t.TopicID); id != r.id && id != (kadm.TopicID{}) {
				r.failed = errRecreated
				return nil, nil
			}
			for _, p := range t.Partitions {
				r.fetched = append(r.fetched, p.Records...)
				if p.Err != nil && !errors.Is(p.Err, context.DeadlineExceeded) &&
					!errors.Is(p.Err, context.Canceled) {
					r.failed = p.Err
				}
			}
		}
	}
	if len(r.fetched) == 0 && r.failed == nil && r.needsRefresh() {
		return []record.Record{{Next: r.next, At: time.Now(), PositionOnly: true}}, nil
	}
	return nil, nil
}

// convertFetched returns up to limit of the fetched records. After an error, it first returns the
// records before the one that caused it.
func (r *reader) convertFetched(ctx context.Context, limit int) ([]record.Record, error) {
	r.out = r.out[:0]
	for len(r.fetched) > 0 && len(r.out) < limit {
		one := r.fetched[0]
		var gap *record.Gap
		var err error
		if one.Offset > r.next {
			gap, err = r.checkHole(ctx, one.Offset)
		}
		if gap != nil {
			r.next = one.Offset
			r.out = append(r.out, record.Record{Next: r.next, At: gap.Until, Gap: gap})
			continue
		}
		var converted record.Record
		if err == nil {
			converted, err = r.convert(ctx, one)
		}
		if err != nil && len(r.out) == 0 {
			return nil, err
		}
		if err != nil {
			break
		}
		r.next, r.fetched, r.out = converted.Next, r.fetched[1:], append(r.out, converted)
		if r.epochs[len(r.epochs)-1].value != one.LeaderEpoch {
			r.epochs = append(r.epochs, step[int32]{r.next, one.LeaderEpoch})
		}
	}
	if len(r.fetched) == 0 {
		r.fetched, r.firstFetch = nil, false
	}
	return r.out, nil
}

// checkTopicID checks that the topic has not been deleted or recreated. It tolerates an unknown
// topic for a while, because brokers report that during startup.
func (r *reader) checkTopicID(ctx context.Context) error {
	m, err := kadm.NewClient(r.topic.client).Metadata(ctx, r.Topic)
	if err != nil {
		return ctx.Err()
	}
	switch now := m.Topics[r.Topic]; {
	case now.Err == nil && now.ID == r.id:
		r.failed, r.unknownSince = nil, time.Time{}
	case now.Err == nil:
		return r.recreatedError()
	case r.unknownSince.IsZero():
		r.unknownSince = time.Now()
	case time.Since(r.unknownSince) > unknownTopicTimeout:
		return fmt.Errorf("topic %q was deleted from Kafka", r.Topic)
	}
	return nil
}

func (r *reader) recreatedError() error {
	return fmt.Errorf("topic %q was deleted and recreated: restart the source with the option "+
		"accept-gap to read the new one from its beginning and record a gap", r.Topic)
}

// newPartitionError reports that the topic has a partition without a reader. All partitions stop
// until it has a producer, because its rows would otherwise be late.
func (r *reader) newPartitionError() error {
	return fmt.Errorf("topic %q has a new partition %d, whose rows need a producer of their own: "+
		"weir edge enrol prints the GRANT for producer %q; run it, then restart the source",
		r.Topic, r.partitions, fmt.Sprintf("%s-%d", r.name, r.partitions))
}

// addedPartitionsGap reports that the topic has gained partitions.
func (r *reader) addedPartitionsGap() []record.Record {
	now := time.Now()
	cause := fmt.Sprintf("topic %q has grown from %d to %d partitions: keys have moved, so their "+
		"records may arrive out of order, and those that have expired in a new partition were not read",
		r.Topic, r.hadPartitions, r.partitions)
	r.hadPartitions = r.partitions
	return []record.Record{{Next: r.next, At: now, Gap: &record.Gap{
		Since: r.caughtUp.at(r.next), Until: now, Cause: cause, Rewinds: true,
	}}}
}

// handleFetchError classifies and handles r.failed. It returns no records and no error if the
// problem is resolved or may be transient.
func (r *reader) handleFetchError(ctx context.Context) ([]record.Record, error) {
	err, lost, long := r.failed, (*kgo.ErrDataLoss)(nil), (*kgo.ErrDecompressTooLarge)(nil)
	switch {
	case errors.Is(err, errRecreated):
		return nil, r.recreatedError()
	case errors.As(err, &long):
		return r.handleOversized(long)
	case errors.As(err, &lost):
		return r.handleTruncated(ctx, lost.ResetTo)
	case errors.Is(err, kerr.OffsetOutOfRange):
		return r.handleOutOfRange(ctx)
	case errors.Is(err, kerr.UnknownTopicID), errors.Is(err, kerr.UnknownTopicOrPartition):
		return nil, r.checkTopicID(ctx)
	case isRefusal(err):
		return nil, r.refusalError(err)
	case kerr.IsRetriable(err), kgo.IsRetryableBrokerErr(err),
		r.next == unplaced && r.currentProblem() != "":
		r.failed = nil // the client or Read tries again
		return nil, nil
	}
	return nil, fmt.Errorf("read partition %d of topic %q at offset %d: %w", r.partition, r.Topic,
		max(0, r.next), r.withLoginAdvice(err))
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
		return r.handleTruncated(ctx, end.Offset)
	}
	// The log has since grown past the position. The leader epoch reveals whether it was truncated in
	// between.
	r.disconnect()
	return nil, nil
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
func (r *reader) handleTruncated(ctx context.Context, end int64) ([]record.Record, error) {
	if err := r.checkTopicID(ctx); err != nil { // a recreated topic is shorter too
		return nil, err
	}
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
	r.disconnect()
	r.log("%s; continuing at %d", cause, to)
	now := time.Now()
	gap := &record.Gap{Since: now, Until: now, Missing: records, Cause: cause, Rewinds: to < r.next}
	// Rows before the gap may still need marks, for which an unknown epoch is always safe.
	r.epochs, r.caughtUp = steps[int32]{{to, -1}}, steps[time.Time]{{to, now}}
	r.next, r.out = to, append(r.out[:0], record.Record{Next: to, At: now, Gap: gap})
	return r.out, nil
}
