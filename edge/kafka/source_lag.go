package kafka

import (
	"context"
	"maps"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

const (
	// offsetCommitInterval is the minimum interval between offset commits. It equals the default of
	// Kafka's own clients.
	offsetCommitInterval = 5 * time.Second
	// offsetCommitTimeout limits an offset commit, and thus the delay that the last one adds to
	// closing the source.
	offsetCommitTimeout = 2 * time.Second
)

// committed records that a partition has been committed to the network up to offset next.
func (t *topic) committed(partition int32, next int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.offsets[partition] = next
	select {
	case t.wake <- struct{}{}:
	default:
	}
}

// reportOffsets commits offsets to the consumer group, so that Kafka's tools can show the lag. The
// source never reads them back.
func (t *topic) reportOffsets(ctx context.Context) {
	failed := false
	for ended := false; !ended; {
		select {
		case <-ctx.Done():
			ended = true
		case <-t.wake:
		}
		limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), offsetCommitTimeout)
		err := t.commit(limited)
		cancel()
		if err != nil && !failed && !ended {
			t.log("cannot commit the offsets of group %s, so Kafka's tools cannot show the lag: %v", t.group,
				err)
		}
		failed = err != nil
		if !ended {
			select {
			case <-ctx.Done():
			case <-time.After(offsetCommitInterval):
			}
		}
	}
}

func (t *topic) commit(ctx context.Context) error {
	t.mu.Lock()
	pending := maps.Clone(t.offsets)
	clear(t.offsets)
	t.mu.Unlock()
	if len(pending) == 0 {
		return nil
	}
	var offsets kadm.Offsets
	for partition, next := range pending {
		offsets.AddOffset(t.Topic, partition, next, -1)
	}
	err := kadm.NewClient(t.client).CommitAllOffsets(ctx, t.group, offsets)
	if err != nil {
		t.requeue(pending)
	}
	return err
}

// requeue saves offsets whose commit failed for the next attempt.
func (t *topic) requeue(pending map[int32]int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for partition, next := range pending {
		t.offsets[partition] = max(next, t.offsets[partition])
	}
	select {
	case t.wake <- struct{}{}:
	default:
	}
}
