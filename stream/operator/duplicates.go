package operator

import (
	"encoding/binary"

	"weir/stream/batch"
	"weir/stream/fn"
	"weir/stream/state"
)

// ChecksOverflow is false in the blocks of protocol versions 1 and 2, where weights and times wrap
// around.
func (c *Context) ChecksOverflow() bool {
	return c.Metered() || c.Watch != nil || c.Env.Limits != fn.LimitsV2
}

// TooManyDuplicates is the panic value of a step that exceeds batch.MaxDuplicates.
type TooManyDuplicates struct{}

// CountDuplicates counts the weights of a batch, which may be nil, against batch.MaxDuplicates.
func (c *Context) CountDuplicates(b *batch.Batch) {
	if b == nil || !c.ChecksOverflow() {
		return
	}
	for _, w := range b.Weights {
		if !c.duplicates.Add(w) {
			panic(TooManyDuplicates{})
		}
	}
}

// PairWeight returns the weight of a pair of rows. A join adds such weights up before they reach
// its output, so their total in a step has the same limit.
func (c *Context) PairWeight(a, b int64) int64 {
	if !c.pairs.AddPair(a, b) && c.ChecksOverflow() {
		panic(TooManyDuplicates{})
	}
	return a * b
}

// StoreDuplicates adds the duplicates of a step to those of the earlier steps of its view.
func (c *Context) StoreDuplicates(total *state.Runs) {
	if c.duplicates == 0 {
		return
	}
	key, sum := []byte{0}, c.duplicates
	total.Version().ProbeSorted([][]byte{key}, func(_ int, stored []byte) {
		if !sum.Add(WeightOf(stored)) {
			panic(TooManyDuplicates{})
		}
	})
	write := []state.Change{{Key: key, Value: binary.AppendVarint(nil, int64(sum))}}
	total.Apply(write)
	c.Wrote(write)
}
