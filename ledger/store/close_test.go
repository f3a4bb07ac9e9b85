package store

import (
	"errors"
	"runtime"
	"testing"
)

// A node stops without waiting for its background work, which may be in the middle of a read.
func TestCloseDuringReadLeaksNoIterator(t *testing.T) {
	s := mustOpen(t, BackendPebble, "ledger", t.TempDir(), Options{})
	var b Batch
	b.Set([]byte("k"), []byte("v"))
	must(t, s.Write(&b, false))
	closed := make(chan error, 1)
	err := s.Scan(nil, nil, func(key, _ []byte) error {
		go func() { closed <- s.Close() }()
		for {
			if _, _, err := s.Get(key); err != nil {
				return err
			}
			runtime.Gosched()
		}
	})
	if !errors.Is(err, errClosing) {
		t.Errorf("the read ends with %v", err)
	}
	must(t, <-closed)
}
