package kafka

import (
	"context"
	"maps"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

const (
	// tellEvery is how often Kafka hears how far the topic is read, as from its own clients.
	tellEvery = 5 * time.Second
	// lastWord is how long the end of a source may wait for that.
	lastWord = 2 * time.Second
)

// committed notes how far a partition is in the network.
func (t *topic) committed(partition int32, next int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.offsets[partition] = next
	select {
	case t.wake <- struct{}{}:
	default:
	}
}

// tell commits offsets to Kafka, so that its tools see the lag. Nothing here reads them.
func (t *topic) tell(ctx context.Context) {
	failed := false
	for ended := false; !ended; {
		select {
		case <-ctx.Done():
			ended = true
		case <-t.wake:
		}
		limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastWord)
		err := t.commit(limited)
		cancel()
		if err != nil && !failed && !ended {
			t.log("Kafka does not take the offsets of group %s, and its tools see no lag: %v", t.group,
				err)
		}
		failed = err != nil
		if !ended {
			select {
			case <-ctx.Done():
			case <-time.After(tellEvery):
			}
		}
	}
}

func (t *topic) commit(ctx context.Context) error {
	t.mu.Lock()
	places := maps.Clone(t.offsets)
	clear(t.offsets)
	t.mu.Unlock()
	if len(places) == 0 {
		return nil
	}
	var offsets kadm.Offsets
	for partition, next := range places {
		offsets.AddOffset(t.Topic, partition, next, -1)
	}
	err := kadm.NewClient(t.client).CommitAllOffsets(ctx, t.group, offsets)
	if err != nil {
		t.keep(places)
	}
	return err
}

// keep keeps offsets that Kafka has not taken for the next time.
func (t *topic) keep(places map[int32]int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for partition, next := range places {
		t.offsets[partition] = max(next, t.offsets[partition])
	}
	select {
	case t.wake <- struct{}{}:
	default:
	}
}
