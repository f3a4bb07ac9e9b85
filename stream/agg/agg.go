package agg

import (
	"weir/stream/fn/aggregates"
	"weir/stream/value"
)

// Key is one ORDER BY key of a call.
type Key struct {
	Col        int
	Desc       bool
	NullsFirst bool
}

// Call is one aggregate over the columns of an input; -1 is no column.
type Call struct {
	Func     aggregates.ID
	Arg      int // -1: count(*)
	Extra    int // second argument
	Filter   int // boolean column of FILTER
	Distinct bool
	// OrderBy is ORDER BY inside the call. Ties, and calls without it, go by the order of keys of
	// the arguments, ascending with NULLs last, then by their row encoding.
	OrderBy []Key
	Type    value.Type // of the result
	Wide    bool       // a numeric result is exact, and not rounded to 38 digits
	Meter   Meter      // nil: nothing is charged
}

// Fold computes an ordered function from the rows of a group: columns of the arguments, in order,
// and a weight for each, all above 0, or 0 for repetitions that a DISTINCT call leaves out; the
// first is never one.
type Fold func(c Call, cols []*value.Vec, weights []int64) (value.Datum, *value.Error)

// How each function is kept, by its number: filled while the program starts, by the file that
// computes it, and never changed. Extreme functions need neither.
var (
	states [256]*state
	folds  [256]Fold
)

// keep keeps additive functions in a state that they share.
func keep(s *state, ids ...aggregates.ID) *state {
	for _, id := range ids {
		states[id] = s
	}
	return s
}

// foldWith computes an ordered function.
func foldWith(f Fold, id aggregates.ID) Fold {
	folds[id] = f
	return f
}

// FoldOf computes an ordered function.
func FoldOf(id aggregates.ID) Fold { return folds[id] }

// DistinctMatters reports whether the call has to see each value once.
func (c Call) DistinctMatters() bool {
	return c.Distinct && c.Arg >= 0 && !c.Func.Def().IgnoresDuplicates
}

// SumsRows reports whether the call is count(*) over all rows of the group.
func (c Call) SumsRows() bool { return c.Func == aggregates.CountStar && c.Filter < 0 }

// Variable reports whether equal values of a type can have different representations: 1.0 and
// 1.00, 0 and -0, '1 month' and '30 days'.
func Variable(t value.Type) bool { return t.Variable() }
