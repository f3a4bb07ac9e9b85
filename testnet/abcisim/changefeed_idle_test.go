package abcisim

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"weir/node/changefeed"
	"weir/node/subscribe"
)

// counting counts the callers that are waiting for a block.
type counting struct {
	committed
	waiting *atomic.Int64
}

func (c counting) Reach(ctx context.Context, height int64) error {
	c.waiting.Add(1)
	defer c.waiting.Add(-1)
	return c.committed.Reach(ctx, height)
}

// TestIdleFeedLeavesNothing checks that nothing waits for the next block after the last subscriber
// has left. On a stopped node, such a goroutine would leak.
func TestIdleFeedLeavesNothing(t *testing.T) {
	x := newScript(t, &datadriven.TestData{Cmd: "exec"})
	x.Exec("CREATE TABLE t (k int PRIMARY KEY)", false)
	snap, waiting := x.nodes[0].app.Snapshot(), new(atomic.Int64)
	source := changefeed.New(x.nodes[0].app, counting{committed{x.nodes[0].app}, waiting})
	for range 3 {
		f, err := source.Open(t.Context(), subscribe.Request{
			Query: scanOf(snap.Catalog.Lookup("t")), Catalog: snap.Catalog, After: snap.Height(),
		})
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
		if _, err := f.Next(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Error(err)
		}
		cancel()
		f.Close()
	}
	for end := time.Now().Add(2 * time.Minute); waiting.Load() > 0; time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("%d still wait", waiting.Load())
		}
	}
}
