package ranges

import (
	"errors"
	"net/http"
	"testing"
	"time"

	"weir/client/api"
	"weir/client/ranges"
)

// TestOldest checks that the known state from which a difference may start counts as read by the
// request.
func TestOldest(t *testing.T) {
	const height = 5000
	for behind, want := range map[int64]uint64{
		0: height, MaxBlocks: height - MaxBlocks, MaxBlocks + 1: height,
	} {
		q := &ranges.Request{Height: height, Trees: []ranges.Tree{
			{}, {Known: &ranges.Known{Height: height - behind}},
		}}
		if got := oldest(q); got != want {
			t.Errorf("%d blocks behind: %d, not %d", behind, got, want)
		}
	}
}

// TestPastQueue checks that MaxPast requests run one at a time, and that one more is refused.
func TestPastQueue(t *testing.T) {
	var past pastQueue
	if err := past.acquire(); err != nil {
		t.Fatal(err)
	}
	working, done := 0, make(chan error, MaxPast)
	for range MaxPast - 1 {
		go func() {
			err := past.acquire()
			if err == nil {
				working++ // unsynchronised, so the race detector checks exclusion
				past.release()
			}
			done <- err
		}()
	}
	for deadline := time.Now().Add(2 * time.Minute); past.waiting.Load() < MaxPast; {
		if time.Now().After(deadline) {
			t.Fatal("they do not wait for their turn")
		}
		time.Sleep(time.Millisecond)
	}
	e, ok := errors.AsType[*api.Error](past.acquire())
	if !ok || e.Status != http.StatusServiceUnavailable || e.SQLState != "53300" {
		t.Errorf("request %d gets %v", MaxPast+1, e)
	}
	past.release()
	for range MaxPast - 1 {
		if err := <-done; err != nil {
			t.Error(err)
		}
	}
	if working != MaxPast-1 || past.waiting.Load() != 0 {
		t.Errorf("%d have worked, %d are still there", working, past.waiting.Load())
	}
}
