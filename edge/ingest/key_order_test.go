package ingest

import (
	"encoding/binary"
	"errors"
	"testing"
)

func TestKeyOriginsLimitAndSingleReport(t *testing.T) {
	var o KeyOrigins
	reports, failure := 0, errors.New("the network is down")
	add := func(key int, producer string) error {
		return o.add(binary.AppendVarint(nil, int64(key)), producer, func() error {
			reports++
			return failure
		})
	}
	for key := 1; key <= maxTrackedKeys+1; key++ {
		_ = add(key, "a")
	}
	if err := errors.Join(add(1, "a"), add(maxTrackedKeys+1, "b")); err != nil {
		t.Fatal("reported a key of one partition, or one beyond the limit")
	}
	if add(maxTrackedKeys, "b") == nil {
		t.Fatal("the last key within the limit is not reported")
	}
	failure = nil
	if err := errors.Join(add(maxTrackedKeys, "b"), add(1, "b")); err != nil || reports != 2 {
		t.Errorf("%d reports, want the failed one and one more: %v", reports, err)
	}
}
