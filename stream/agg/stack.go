package agg

import (
	"bytes"

	"weir/stream/fn/aggregates"
	"weir/stream/row"
	"weir/stream/value"
)

// Stack computes an additive or extreme aggregate of one argument over values that are pushed and
// popped, such as the rows of a backtracking pattern search. It produces the same results as an
// Accumulator, and the cost of an operation does not depend on the depth of the stack.
type Stack struct {
	call   Call
	acc    *Accumulator // holds the contributing values; for an extreme aggregate, only the best one
	order  Order
	arg    []*value.Vec // scratch space: one column with one row
	values []stackEntry
	seen   map[string]int // occurrences of each value in the stack, for DISTINCT
	key    []byte
	other  []byte
}

type stackEntry struct {
	value *value.Datum
	best  *value.Datum // the extreme of the values up to and including this one; nil if all are NULL
}

// NewStack returns an empty stack for a call whose input rows have the types in. The call must have
// no FILTER, no ORDER BY and no second argument.
func NewStack(c Call, in []value.Type) *Stack {
	arg := value.Of(value.Bool) // a placeholder for count(*), which has no argument
	if c.Arg >= 0 {
		arg, c.Arg = in[c.Arg], 0
	}
	types := []value.Type{arg}
	s := &Stack{call: c, arg: []*value.Vec{value.NewVec(arg, 1)}}
	if c.Arg >= 0 {
		s.order = OrderOf(c, types)
	}
	if c.DistinctMatters() {
		s.seen, c.Distinct = map[string]int{}, false
	}
	s.acc = NewAccumulator(c, types)
	return s
}

// Push adds a value. The caller must not modify it while it is on the stack.
func (s *Stack) Push(d *value.Datum) {
	top := stackEntry{value: d}
	if !s.extreme() {
		s.add(d, 1)
	} else if top.best = s.best(); !d.IsNull() && (top.best == nil || s.better(d, top.best)) {
		top.best = d
	}
	s.values = append(s.values, top)
}

// Pop removes the value that was pushed last and returns it.
func (s *Stack) Pop() *value.Datum {
	last := len(s.values) - 1
	d := s.values[last].value
	if s.values = s.values[:last]; !s.extreme() {
		s.add(d, -1)
	}
	return d
}

// Result computes the call over the values in the stack.
func (s *Stack) Result() (value.Datum, *value.Error) {
	if s.extreme() {
		if s.acc.Reset(); s.best() != nil {
			s.acc.Add(s.column(*s.best()), 0)
		}
	}
	return s.acc.Result()
}

// Extra returns the size in bytes of the current extreme, which the next Push or Result reads in
// addition to its argument.
func (s *Stack) Extra() int {
	if best := s.best(); best != nil {
		return best.VarBytes()
	}
	return 0
}

func (s *Stack) extreme() bool { return s.call.Func.Def().Family == aggregates.Extreme }

func (s *Stack) best() *value.Datum {
	if len(s.values) == 0 {
		return nil
	}
	return s.values[len(s.values)-1].best
}

func (s *Stack) better(d, than *value.Datum) bool {
	s.key = s.order.AppendKey(s.key[:0], s.column(*d), 0)
	s.other = s.order.AppendKey(s.other[:0], s.column(*than), 0)
	if s.call.Func.Def().Last {
		return bytes.Compare(s.key, s.other) > 0
	}
	return bytes.Compare(s.key, s.other) < 0
}

// add adds a value to an additive aggregate, or removes it if weight is -1.
func (s *Stack) add(d *value.Datum, weight int) {
	switch {
	case s.call.Arg < 0:
		s.acc.AddTimes(nil, 0, int64(weight))
	case s.seen == nil:
		s.acc.AddTimes(s.column(*d), 0, int64(weight))
	case !d.IsNull():
		s.key = s.order.AppendKey(s.key[:0], s.column(*d), 0)
		before := s.seen[string(s.key)]
		if before+weight == 0 {
			delete(s.seen, string(s.key))
		} else {
			s.seen[string(s.key)] = before + weight
		}
		if turn := TurnOf(int64(before), int64(before+weight)); turn != 0 {
			s.acc.AddTimes(s.column(row.Canonical(s.arg[0].Type, *d)), 0, turn)
		}
	}
}

func (s *Stack) column(d value.Datum) []*value.Vec {
	s.arg[0].Reset()
	s.arg[0].AppendDatum(d)
	return s.arg
}
