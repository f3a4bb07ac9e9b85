package ranges

import (
	"errors"
	"net/http"
	"testing"
	"time"

	"weir/client/api"
	"weir/client/ranges"
)

// TestOldest: a state that a difference may lead from counts as one that the request reads.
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

// TestTurns: MaxPast requests about the past work one after the other, and one more is refused.
func TestTurns(t *testing.T) {
	var past pastQueue
	if err := past.acquire(); err != nil {
		t.Fatal(err)
	}
	working, done := 0, make(chan error, MaxPast)
	for range MaxPast - 1 {
		go func() {
			err := past.acquire()
			if err == nil {
				working++ // in turns: the race detector would see it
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
