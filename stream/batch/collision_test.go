package batch

import (
	"testing"

	"weir/stream/value"
)

// Rows may be long, so Consolidate must not compare colliding ones more than once.
func TestOneCollisionEndsHashing(t *testing.T) {
	column := value.NewVecInts(value.Of(value.Int8), []int64{1, 1, 2}, nil)
	b := &Batch{Len: 3, Cols: []*value.Vec{column}}
	if _, ok := b.groupByHash([]uint64{7, 7, 8}); !ok {
		t.Error("equal rows were taken for a collision")
	}
	if _, ok := b.groupByHash([]uint64{7, 7, 7}); ok {
		t.Error("colliding rows were hashed")
	}
}
