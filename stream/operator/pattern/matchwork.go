package pattern

import (
	"weir/stream/operator"
	"weir/stream/value"
)

// What MATCH_RECOGNIZE counts with Context.MeteredPatterns, in 64ths of a unit of work. Validators
// must agree on these numbers.
const (
	moveWork         = 1   // a move of the search within the pattern
	holdWork         = 16  // the stacks of the search grow beyond their greatest size so far
	setWork          = 2   // a row joins a symbol or subset that navigations read
	navWork          = 2   // a navigation is read
	newAggregateWork = 512 // an aggregate is read for the first time in a step
	updateWork       = 12  // a row joins or leaves an aggregate
	distinctWork     = 32  // the same with DISTINCT
	resultWork       = 64  // an aggregate is computed
	compareWork      = 4   // two rows are compared to sort a partition
	rowWork          = 32  // a row of a partition is read, or a row of a match is made
	valueWork        = 12  // each value of such a row
	errorWork        = 256 // a row goes to the error relation
)

// bytesWork is the work of copying or encoding values of n bytes.
func bytesWork(n int) int64 { return int64(n + n/2) }

func sizeOf(row []value.Datum) (n int) {
	for i := range row {
		n += len(row[i].S)
	}
	return n
}

// charge counts work, and ends the step if that is more than it may do.
func charge(ctx *operator.Context, work int64) {
	if ctx.MeteredPatterns {
		ctx.Env.Meter.Calls(work)
		ctx.Afford(0)
	}
}
