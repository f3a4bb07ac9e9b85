package abcisim

import (
	"context"
	"testing"

	"weir/node/changefeed"
	"weir/node/subscribe"
	"weir/protocol"
)

// TestFeedSnapshotIsStable checks that the snapshot of a stream at a height has the same rows when
// it is requested again, even if retention has removed them since. A resuming client skips rows by
// count, and relies on this.
func TestFeedSnapshotIsStable(t *testing.T) {
	x := retaining(t, 5)
	snap := x.nodes[0].app.Snapshot()
	source := changefeed.New(x.nodes[0].app, committed{x.nodes[0].app})
	rows := func() (n int) {
		f, err := source.Open(t.Context(), subscribe.Request{
			Query: scanOf(snap.Catalog.ByID(streamID(protocol.Newest))), Catalog: snap.Catalog,
			After: snap.Height(), Snapshot: true, UpTo: snap.Height(),
		})
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		for {
			p, err := f.Next(context.Background())
			if err != nil {
				t.Fatal(err)
			}
			if n += p.Rows.Len; p.Complete {
				return n
			}
		}
	}
	if n := rows(); n != 5 {
		t.Errorf("%d rows, want 5", n)
	}
	x.now = x.now.Add(2 * 3600e9)
	for range 3 {
		x.Block(nil)
	}
	if keptFrom(x.nodes[0].app.Snapshot()) == 0 {
		t.Fatal("the stream has forgotten nothing")
	}
	if n := rows(); n != 5 {
		t.Errorf("%d rows after the stream has forgotten some, want 5", n)
	}
}
