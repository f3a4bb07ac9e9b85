package kafka

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"weir/edge/record"
)

const (
	// defaultTombstoneAge is Kafka's default for delete.retention.ms.
	defaultTombstoneAge = 24 * time.Hour
	// maxProbeInterval is the longest interval at which a reader looks up the end of its partition.
	maxProbeInterval = time.Minute
	// probeTimeout limits such a lookup.
	probeTimeout = 2 * time.Second
	// scanTimeout limits the check of whether a range of offsets exists.
	scanTimeout = time.Minute
)

// compaction holds what a reader knows about the removal of tombstones. Kafka keeps a tombstone for
// at least delete.retention.ms after it was written, and then removes it without any sign but a
// hole in the offsets. A hole is therefore a gap if the reader was last caught up longer ago than
// that.
type compaction struct {
	described    bool // the topic's settings have been requested with success
	compacted    bool
	tombstoneAge time.Duration    // the topic's delete.retention.ms
	caughtUp     steps[time.Time] // see mark.caughtUp
	probedAt     time.Time
	refreshedAt  time.Time // caughtUp at the last position that was returned for its sake
}

// probe looks up the topic's settings and the end of the partition, if that is due. It ignores
// failures, which only leave caughtUp older than it could be.
func (r *reader) probe(ctx context.Context) {
	now := time.Now()
	if now.Sub(r.probedAt) < max(time.Second, min(r.tombstoneAge/10, maxProbeInterval)) {
		return
	}
	r.probedAt = now
	// The deadline of a read may be too close for any request.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), probeTimeout)
	defer cancel()
	admin := kadm.NewClient(r.topic.client)
	ends, err := admin.ListEndOffsets(ctx, r.Topic)
	if end, ok := ends.Lookup(r.Topic, r.partition); err == nil && ok && end.Err == nil {
		switch last := &r.caughtUp[len(r.caughtUp)-1]; {
		case end.Offset > last.next:
			r.caughtUp = append(r.caughtUp, step[time.Time]{end.Offset, now})
		case end.Offset == last.next:
			last.value = now
		}
	}
	_ = r.loadSettings(ctx) // checkHole tries again if it needs them
}

// loadSettings reads the topic's settings. If the user may not do that, the defaults stay.
func (r *reader) loadSettings(ctx context.Context) error {
	all, err := kadm.NewClient(r.topic.client).DescribeTopicConfigs(ctx, r.Topic)
	if _, denied := errors.AsType[*kadm.AuthError](err); err != nil && !denied {
		return fmt.Errorf("read the settings of topic %q: %w", r.Topic, err)
	}
	if r.described = true; len(all) == 0 {
		return nil
	}
	for _, c := range all[0].Configs {
		switch c.Key {
		case "cleanup.policy":
			r.compacted = strings.Contains(c.MaybeValue(), "compact")
		case "delete.retention.ms":
			if ms, err := strconv.ParseInt(c.MaybeValue(), 10, 64); err == nil {
				const century = 100 * 365 * 24 * time.Hour
				r.tombstoneAge = time.Duration(min(ms, century.Milliseconds())) * time.Millisecond
			}
		}
	}
	return nil
}

// needsRefresh reports whether the position of an idle partition should be stored again, so that a
// short absence after a long quiet time does not look like a long absence.
func (r *reader) needsRefresh() bool {
	at := r.caughtUp.at(r.next)
	if !r.compacted || at.Sub(r.refreshedAt) <= r.tombstoneAge/10 {
		return false
	}
	r.refreshedAt = at
	return true
}

// checkHole handles the offsets from r.next up to end, for which the fetch had no records. It
// returns a gap if compaction may have removed tombstones there.
func (r *reader) checkHole(ctx context.Context, end int64) (*record.Gap, error) {
	if !r.described {
		if err := r.loadSettings(ctx); err != nil {
			return nil, err
		}
	}
	since := r.caughtUp.at(r.next)
	if r.firstFetch || time.Since(since) <= r.tombstoneAge {
		return nil, nil
	}
	if intact, err := r.isIntact(ctx, end); intact || err != nil {
		return nil, err
	}
	cause := fmt.Sprintf("compaction removed records among offsets %d to %d of partition %d of topic "+
		"%q before they were read, perhaps tombstones: the source was last up to date at %s, and "+
		"delete.retention.ms is %d", r.next, end-1, r.partition, r.Topic,
		since.UTC().Format(time.RFC3339), r.tombstoneAge.Milliseconds())
	if !r.acceptGap {
		return nil, fmt.Errorf("%s; a table may keep deleted rows, so add the option accept-gap to "+
			"continue and record a gap, or TRUNCATE the table to read the topic again, which loses "+
			"the rows that the topic does not have", cause)
	}
	r.log("%s; continuing at %d", cause, end)
	now := time.Now()
	r.caughtUp = steps[time.Time]{{r.next, since}, {end, now}} // one gap covers the whole absence
	return &record.Gap{Since: since, Until: now, Cause: cause}, nil
}

// isIntact reports whether all offsets from r.next up to end exist. They then belong to aborted
// transactions, which only a client that reads uncommitted records can see.
func (r *reader) isIntact(ctx context.Context, end int64) (bool, error) {
	c, err := r.connect(append(r.fetchOptions(kgo.NoResetOffset().At(r.next)),
		kgo.FetchIsolationLevel(kgo.ReadUncommitted()))...)
	if err != nil {
		return false, err
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(ctx, scanTimeout)
	defer cancel()
	for next := r.next; ; {
		fetches := c.PollFetches(ctx)
		for _, one := range fetches.Records() {
			if one.Offset != next {
				return false, nil
			}
			if next++; next == end {
				return true, nil
			}
		}
		if err := fetches.Err(); err != nil {
			return false, fmt.Errorf("look for offset %d of partition %d of topic %q: %w", next,
				r.partition, r.Topic, err)
		}
	}
}
