package subscribe_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"weir/node/pgwire"
	"weir/node/subscribe"
	"weir/node/subscribe/feedtest"
)

// TestStateAt checks that a node waits for a height up to 1,000 blocks ahead, and rejects one
// beyond that.
func TestStateAt(t *testing.T) {
	n := feedtest.New(t, tables)
	for ahead, waits := range map[int64]bool{1000: true, 1001: false} {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
		_, err := subscribe.StateAt(ctx, n, 1+ahead)
		if errors.Is(err, context.DeadlineExceeded) != waits {
			t.Errorf("%d blocks ahead: %v", ahead, err)
		}
		if e, ok := errors.AsType[*pgwire.Error](err); ok == waits || ok && e.SQLState != "55000" {
			t.Errorf("%d blocks ahead: %v", ahead, err)
		}
		cancel()
	}
	next := make(chan error, 1)
	go func() {
		s, err := subscribe.StateAt(t.Context(), n, 2)
		if err == nil && s.Height() != 2 {
			err = errors.New("it is another state")
		}
		next <- err
	}()
	n.Block(t, "")
	if err := <-next; err != nil {
		t.Errorf("the next block: %v", err)
	}
}
