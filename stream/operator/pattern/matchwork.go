package pattern

import (
	"weir/protocol/legacy"
	"weir/stream/operator"
	"weir/stream/value"
)

// The costs of MATCH_RECOGNIZE, in 64ths of a unit of work. They
// are part of the protocol.
const (
	moveWork         = 1   // one transition of the search within the pattern
	holdWork         = 16  // growing the search stacks beyond their previous maximum
	setWork          = 2   // adding a row to a symbol or subset that navigations read
	navWork          = 2   // reading a navigation
	newAggregateWork = 512 // reading an aggregate for the first time in a step
	updateWork       = 12  // adding a row to an aggregate or removing one
	distinctWork     = 32  // the same with DISTINCT
	resultWork       = 64  // computing the result of an aggregate
	compareWork      = 4   // comparing two rows while sorting a partition
	rowWork          = 32  // reading a row of a partition, or building an output row
	valueWork        = 12  // each value in such a row
	errorWork        = 256 // adding a row to the error relation
)

// bytesWork returns the work of copying or encoding n bytes of values.
func bytesWork(n int) int64 { return int64(n + n/2) }

func sizeOf(row []value.Datum) (n int) {
	for i := range row {
		n += row[i].VarBytes()
	}
	return n
}

// charge counts work, and aborts the step if its budget is exceeded.
func charge(ctx *operator.Context, work int64) {
	if !ctx.Rules.Has(legacy.UnmeteredPatterns) {
		ctx.Env.Meter.Calls(work)
		ctx.Afford(0)
	}
}
