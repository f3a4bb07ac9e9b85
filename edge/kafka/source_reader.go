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

// FORMER PACKAGE kafka reads the topics of Kafka, each record once.
//
//	topic --> Find --> a reader for each partition --> pump: rows, and the place behind them
//	  ^                      |
//	  '-- offsets, for lag <-'  never read again
//
// A place is the offset behind a record, of the source "cluster id/topic id/partition": a topic
// that was deleted and made anew has another id, so it is read from its beginning. Beside the place
// stands the epoch of the partition's leader, by which a broker knows whether it has lost what was
// read.
//
// Only records of committed transactions are read. The client never goes anywhere by itself: where
// offsets are gone, it would go back a minute, which doubles or loses rows. Reading ends instead,
// and says what is left; the option accept-gap goes on there and notes the gap.
//
// A reader belongs to one partition and has a client of its own, so that a slow partition holds
// back no other. Records are the bytes of the client's own buffer.

const (
	// fetchBytes is how much of a partition a broker sends at once. Up to three such pieces are in
	// memory: one that is read, one that waits, one on its way.
	fetchBytes = 4 << 20
	// lookEvery is how often a reader without records looks whether the topic has grown.
	lookEvery = 5 * time.Second
	// missing is how long a topic may be unknown to the brokers, which is so while they start.
	missing = 30 * time.Second
)

// maxUnpacked is how long a compressed batch of records may be once unpacked.
var maxUnpacked = 256 << 20 // tests have less memory

// reader reads a partition. It implements pump.Reader.
type reader struct {
	*topic
	partition int32
	source    string
	client    *kgo.Client // from Seek on
	next      int64       // behind what was read
	epochs    []epoch     // of what was read, oldest first
	out       []record.Record
	failed    error     // comes after the records that came before it
	gone      time.Time // since when the topic has been unknown
}

// epoch is that of a partition's leader from an offset on.
type epoch struct {
	from   int64
	number int32
}

func (r *reader) Source() string { return r.source }

// Mark is the epoch in which the last record before a place was written.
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

// Seek makes a client that reads from a place on.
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
	return r.goTo(at)
}

func (r *reader) goTo(at kgo.Offset) (err error) {
	r.leave()
	r.failed, r.gone = nil, time.Time{}
	r.client, err = r.connect(
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{r.Topic: {r.partition: at}}),
		kgo.ConsumeResetOffset(kgo.NoResetOffset()), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.FetchMaxBytes(fetchBytes), kgo.FetchMaxPartitionBytes(fetchBytes),
		kgo.MaxDecompressBatchBytes(maxUnpacked), kgo.KeepRetryableFetchErrors(),
	)
	return err
}

func (r *reader) leave() {
	if r.client != nil {
		r.client.Close()
		r.client = nil
	}
}

// Read returns what the client has, or waits for it.
func (r *reader) Read(ctx context.Context, most int) ([]record.Record, error) {
	wait := backoff.New()
	for {
		if r.failed != nil {
			records, err := r.judge(ctx)
			if len(records) > 0 || err != nil {
				return records, err
			}
			if err := wait.Wait(ctx); err != nil {
				return nil, err
			}
		}
		if leader, _, _ := r.client.PartitionLeader(r.Topic, r.partitions); leader >= 0 {
			return nil, r.grown()
		}
		waiting, cancel := context.WithTimeout(ctx, min(lookEvery, r.refresh))
		fetches := r.client.PollRecords(waiting, most)
		cancel()
		if r.take(fetches); len(r.out) > 0 {
			return r.out, nil
		}
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
	}
}

// take notes records, and the error behind them.
func (r *reader) take(fetches kgo.Fetches) {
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

// known asks whether the topic is still the one that was found. Brokers that start do not know it
// yet.
func (r *reader) known(ctx context.Context) error {
	m, err := kadm.NewClient(r.client).Metadata(ctx, r.Topic)
	if err != nil {
		return ctx.Err()
	}
	switch now := m.Topics[r.Topic]; {
	case now.Err == nil && now.ID == r.id:
		r.failed, r.gone = nil, time.Time{}
	case now.Err == nil:
		return fmt.Errorf("topic %q was deleted and made anew: start the source again to read the new "+
			"one from its beginning", r.Topic)
	case r.gone.IsZero():
		r.gone = time.Now()
	case time.Since(r.gone) > missing:
		return fmt.Errorf("topic %q was deleted from Kafka", r.Topic)
	}
	return nil
}

// grown says that the topic has a partition that nobody reads. Its rows would come later than those
// of the others, so that all wait until it has a producer.
func (r *reader) grown() error {
	return fmt.Errorf("topic %q has a new partition %d, whose rows need a producer of their own: "+
		"weir edge enrol prints the GRANT for producer %q; run it, then start the source again",
		r.Topic, r.partitions, fmt.Sprintf("%s-%d", r.name, r.partitions))
}

// judge decides what the client's error means. None and no error: it is mended, or may be by
// waiting.
func (r *reader) judge(ctx context.Context) ([]record.Record, error) {
	err, lost, long := r.failed, (*kgo.ErrDataLoss)(nil), (*kgo.ErrDecompressTooLarge)(nil)
	switch {
	case errors.As(err, &long):
		return r.tooLong(long)
	case errors.As(err, &lost):
		return r.lost(lost.ResetTo)
	case errors.Is(err, kerr.OffsetOutOfRange):
		return r.outside(ctx)
	case errors.Is(err, kerr.UnknownTopicID), errors.Is(err, kerr.UnknownTopicOrPartition):
		return nil, r.known(ctx)
	case refused(err):
		return nil, r.denied(err)
	case kerr.IsRetriable(err), kgo.IsRetryableBrokerErr(err):
		r.failed = nil // the client goes on
		return nil, nil
	}
	return nil, fmt.Errorf("read partition %d of topic %q at offset %d: %w", r.partition, r.Topic,
		r.next, err)
}

// outside finds out why the partition does not have a place: Kafka has deleted what was behind it,
// or lost what was before it.
func (r *reader) outside(ctx context.Context) ([]record.Record, error) {
	admin := kadm.NewClient(r.client)
	starts, err := admin.ListStartOffsets(ctx, r.Topic)
	if err != nil {
		return nil, ctx.Err() // the broker has just answered: it will again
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
		return r.deleted(start.Offset)
	case end.Offset < r.next:
		return r.lost(end.Offset)
	}
	// Others have written up to the place meanwhile: the epoch says whether anything was lost.
	return nil, r.Seek(ctx, r.next, r.Mark(r.next))
}

// deleted says that records are gone that were not read.
func (r *reader) deleted(start int64) ([]record.Record, error) {
	cause := fmt.Sprintf("Kafka deleted offsets %d to %d of partition %d of topic %q before they "+
		"were read", r.next, start-1, r.partition, r.Topic)
	if !r.acceptGap {
		return nil, fmt.Errorf("%s: the first that exists is %d; add the option accept-gap to go on "+
			"there and note the gap", cause, start)
	}
	return r.skip(start, start-r.next, cause)
}

// tooLong says that a batch cannot be read: whoever may write to the topic could fill the memory.
func (r *reader) tooLong(b *kgo.ErrDecompressTooLarge) ([]record.Record, error) {
	cause := fmt.Sprintf("offsets %d to %d of partition %d of topic %q are a batch of more than "+
		"%d MiB once unpacked", r.next, b.NextOffset-1, r.partition, r.Topic, maxUnpacked>>20)
	if !r.acceptGap {
		return nil, fmt.Errorf("%s: add the option accept-gap to go on at %d and note the gap", cause,
			b.NextOffset)
	}
	return r.skip(b.NextOffset, b.NextOffset-r.next, cause)
}

// lost says that records are gone that are rows already.
func (r *reader) lost(end int64) ([]record.Record, error) {
	cause := fmt.Sprintf("Kafka has lost offsets %d to %d of partition %d of topic %q after they "+
		"were read", end, r.next-1, r.partition, r.Topic)
	if !r.acceptGap {
		return nil, fmt.Errorf("%s, and writes other records there: their rows stay; add the option "+
			"accept-gap to go on at %d", cause, end)
	}
	return r.skip(end, 0, cause)
}

// skip goes on elsewhere, and gives a record of the gap.
func (r *reader) skip(to, records int64, cause string) ([]record.Record, error) {
	if err := r.goTo(kgo.NoResetOffset().At(to)); err != nil {
		return nil, err
	}
	r.log("%s; going on at %d", cause, to)
	now := time.Now()
	r.next, r.epochs = to, nil
	r.out = append(r.out[:0], record.Record{
		Next: to, At: now, Gap: &record.Gap{Since: now, Until: now, Missing: records, Cause: cause},
	})
	return r.out, nil
}
