package join

import (
	"testing"

	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/value"
)

// Keys may be long, so the join must not compare colliding ones more than once.
func TestOneCollisionEndsHashing(t *testing.T) {
	bigint := value.Of(value.Int8)
	keys := &batch.Batch{Len: 2, Cols: []*value.Vec{value.NewVecInts(bigint, []int64{1, 2}, nil)}}
	h := hashes(keys) // a column that equals the hash so far cancels it
	keys.Cols = append(keys.Cols, value.NewVecInts(bigint, []int64{int64(h[0]), int64(h[1])}, nil))
	if h := hashes(keys); h[0] != h[1] {
		t.Fatal("the keys do not collide")
	}
	if _, _, ok := hashJoin(&operator.Context{}, keys, keys); ok {
		t.Error("colliding keys were hashed")
	}
	both := []int{0, 1}
	j := NewOnce(JoinSpec{Left: keys.Types(), Right: keys.Types(), LeftKeys: both, RightKeys: both})
	out := j.Step(&operator.Context{}, []operator.Delta{{Rows: keys}, {Rows: keys}})
	if out.Len() != 2 {
		t.Errorf("the join gives\n%v", out)
	}
}
