package agg

import (
	"weir/internal/invariant"
	"weir/stream/fn/aggregates"
	"weir/stream/value"
)

// Input is what an additive call reads of a delta.
type Input struct {
	Arg, Extra, Filter *value.Vec // nil: none
	Weights            []int64    // nil: all 1
	Of                 []int32    // the local group of each row
}

// takes reports whether row i takes part.
func (in *Input) takes(i int) bool {
	return (in.Filter == nil || in.Filter.Ints[i] != 0) &&
		(in.Arg == nil || !in.Arg.IsNull(i)) && (in.Extra == nil || !in.Extra.IsNull(i))
}

func (in *Input) weight(i int) int64 {
	if in.Weights == nil {
		return 1
	}
	return in.Weights[i]
}

// Linear is the state of additive calls over the same columns, for the local groups of a step and
// for one stored group in hand. Its memory is kept between steps.
type Linear interface {
	// Reset makes room for local groups, all empty.
	Reset(groups int)
	// Grow adds empty local groups up to the given number, and keeps the others.
	Grow(groups int)
	// Add adds rows to their local groups.
	Add(in *Input)
	// AddRow adds row i, which takes part, to one local group.
	AddRow(arg, extra *value.Vec, i int, w int64, g int32)
	// Load takes the stored state at the head of b, empty if b is nil, and returns the rest.
	Load(b []byte) []byte
	// Merge adds a local group to the state in hand.
	Merge(g int32)
	// AddTo adds the state in hand to a local group.
	AddTo(g int32)
	// Append appends the state in hand; equal states give equal bytes.
	Append(dst []byte) []byte
	// Result is what a function makes of the state in hand, without wide numerics: see ResultOf.
	Result(f aggregates.ID, t value.Type) (value.Datum, *value.Error)
}

// state is what additive functions share: one sum over rows serves all of them.
type state struct {
	// make returns an empty state for an argument of a type; value.Type{}: there is none.
	make func(arg value.Type) Linear
	// costly is set if a result is computed with big numbers.
	costly bool
}

// Shares reports whether two additive calls can have one state. One for sums counts as well.
func Shares(c, d Call) bool {
	if c.Arg != d.Arg || c.Extra != d.Extra || c.Filter != d.Filter ||
		c.DistinctMatters() != d.DistinctMatters() {
		return false
	}
	a, b := states[c.Func], states[d.Func]
	return a == b || c.Arg >= 0 && a == counting && b == summing
}

// NewLinear returns the state of an additive call over an input with types in.
func NewLinear(c Call, in []value.Type) Linear {
	s := states[c.Func]
	invariant.Check(s != nil, "aggregate %d is not additive", c.Func)
	arg := value.Type{}
	if c.Arg >= 0 {
		arg = in[c.Arg]
	}
	l := s.make(arg)
	if r, ok := l.(*regression); ok {
		r.call = c
	}
	if n, ok := l.(narrowState); ok && (arg.Kind == value.Numeric || s.costly) {
		return &mixed{narrowState: n, call: c}
	}
	return l
}

// groupState is the state of one group.
type groupState[T any] interface {
	*T
	reset()
	add(arg, extra *value.Vec, i int, w int64)
	merge(o *T)
	append(dst []byte) []byte
	load(b []byte) []byte
	result(f aggregates.ID, t value.Type) (value.Datum, *value.Error)
}

// grouped is a Linear that keeps a state per group.
type grouped[T any, P groupState[T]] struct {
	local []T
	now   T
}

// Reset implements Linear.
func (l *grouped[T, P]) Reset(groups int) {
	if cap(l.local) < groups {
		old := l.local[:cap(l.local)]
		l.local = make([]T, groups, groups+groups/4)
		copy(l.local, old) // whose memory is used again
	}
	l.local = l.local[:groups]
	for g := range l.local {
		P(&l.local[g]).reset()
	}
}

// Add implements Linear.
func (l *grouped[T, P]) Add(in *Input) {
	for i, g := range in.Of {
		if in.takes(i) {
			P(&l.local[g]).add(in.Arg, in.Extra, i, in.weight(i))
		}
	}
}

// AddRow implements Linear.
func (l *grouped[T, P]) AddRow(arg, extra *value.Vec, i int, w int64, g int32) {
	P(&l.local[g]).add(arg, extra, i, w)
}

// Load implements Linear.
func (l *grouped[T, P]) Load(b []byte) []byte {
	P(&l.now).reset()
	if b == nil {
		return nil
	}
	return P(&l.now).load(b)
}

// Merge implements Linear.
func (l *grouped[T, P]) Merge(g int32) { P(&l.now).merge(&l.local[g]) }

// Append implements Linear.
func (l *grouped[T, P]) Append(dst []byte) []byte { return P(&l.now).append(dst) }

// Result implements Linear.
func (l *grouped[T, P]) Result(f aggregates.ID, t value.Type) (value.Datum, *value.Error) {
	return P(&l.now).result(f, t)
}
