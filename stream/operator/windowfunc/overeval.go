package windowfunc

import (
	"bytes"
	"math"

	"weir/stream/agg"
	"weir/stream/operator"
	"weir/stream/operator/group"
	"weir/stream/plan"
	"weir/stream/value"
)

// overEval computes the functions over one version of a region, for its units lo..hi-1. Result i
// of a call belongs to unit lo+i.
type overEval struct {
	w       *overWalk
	new     bool
	u       units
	lo, hi  int
	vals    [][]value.Datum     // per call
	faults  []overFault         // per result, empty if nothing failed
	folds   []group.Accumulator // per call
	keepers []group.Keeper      // per call
	state   overRunning
	more    []byte
}

// overFault is the first call that fails for a row.
type overFault struct {
	call int
	err  *value.Error
}

func (v *overEval) init() {
	calls := v.w.o.spec.Calls
	v.vals = make([][]value.Datum, len(calls))
	v.folds = make([]group.Accumulator, len(calls))
	v.keepers = make([]group.Keeper, len(calls))
	for c, call := range calls {
		call.Agg.Meter = &v.w.meter
		v.keepers[c] = call.keeper(v.w.o.spec.Types)
		if k := v.keepers[c]; k != nil && v.w.o.spec.Late && call.picksRow() {
			v.keepers[c] = &pickedRow{Keeper: k}
		}
		if call.Func == OverAggregate {
			v.folds[c] = group.NewAccumulator(call.Agg, v.w.o.spec.Types)
		}
	}
}

// Prices in function calls: each function beyond freeCalls costs resultCalls for each row, and
// IGNORE NULLS costs skipCalls for each row that it examines.
const freeCalls, resultCalls, skipCalls = 4, 16, 1

// run computes everything; the run over the new version also writes running state.
func (v *overEval) run(isNew bool) {
	v.new = isNew
	v.expand()
	n := v.hi - v.lo
	v.w.ctx.Surcharge(n * (len(v.vals) - freeCalls) * resultCalls)
	v.w.reserveRegion(n)
	v.faults = v.faults[:0]
	for c := range v.vals {
		v.vals[c] = zeroed(v.vals[c], n)
	}
	if v.w.o.carries {
		v.runRunning()
	}
	for c := range v.w.o.spec.Calls {
		call := &v.w.o.spec.Calls[c]
		switch {
		case v.w.o.faults[c] != nil:
			for i := range n {
				v.fail(i, c, v.w.o.faults[c])
			}
		case n == 0 || call.numbers() || v.keepers[c] != nil:
		case call.Func == OverAggregate:
			v.runAggregate(c)
		case call.framed():
			v.runValue(c)
		default:
			v.runOther(c)
		}
	}
}

// expand makes the units of the version.
func (v *overEval) expand() {
	u := &v.u
	u.entry, u.group, u.start = u.entry[:0], u.group[:0], u.start[:0]
	v.lo, v.hi = 0, 0
	var last []byte
	for at := range v.w.list {
		if at == v.w.lo {
			v.lo = u.len()
		}
		e := &v.w.list[at]
		weight := e.old
		if v.new {
			weight = e.new
		}
		if weight > 0 {
			v.w.ctx.Bound(int(min(weight, math.MaxInt32)) + u.len())
			v.chargeCopies(weight - 1)
			if order := e.order(); len(u.start) == 0 || !bytes.Equal(order, last) {
				u.start = append(u.start, int32(u.len()))
				last = order
			}
			for range weight {
				u.entry = append(u.entry, int32(at))
				u.group = append(u.group, int32(len(u.start)-1))
			}
		}
		if at == v.w.hi-1 {
			v.hi = u.len()
		}
	}
	u.start = append(u.start, int32(u.len()))
}

// The price of computing the results for one more copy of a row.
const copiesPerUnit, copyBytes, resultBytes = 4, 8, 80

// chargeCopies charges for n duplicates of a row, whose results may all merge or cancel.
func (v *overEval) chargeCopies(n int64) {
	if n = min(n, math.MaxInt32); n > 0 {
		v.w.ctx.Charge(n/copiesPerUnit, n*int64(copyBytes+resultBytes*len(v.vals)))
	}
}

// row is the number of a unit's row.
func (v *overEval) row(unit int) int { return v.w.rowOf(&v.w.list[v.u.entry[unit]]) }

// datum is the value of a column for a unit.
func (v *overEval) datum(col, unit int) value.Datum {
	d := v.w.rows.Cols[col].Datum(v.row(unit))
	v.w.ctx.Copy(d.VarBytes())
	v.w.ctx.Allocate(int64(d.VarBytes()))
	return d
}

// add adds a row to the accumulator of a call, which may copy its arguments.
func (v *overEval) add(f group.Accumulator, call *OverCall, row int) {
	args := call.Args
	if call.Func == OverAggregate {
		args = []int{call.Agg.Arg, call.Agg.Extra}
	}
	cols := v.w.rows.Cols
	for _, c := range args {
		if c >= 0 && len(cols[c].Bytes) > 0 {
			v.w.ctx.Copy(len(cols[c].Text(row)))
		}
	}
	f.Add(cols, row)
}

func (v *overEval) orderDatum(unit int) value.Datum {
	return v.datum(v.w.o.spec.Keys[0].Col, unit)
}

// fail notes the error of a result, unless an earlier call failed.
func (v *overEval) fail(i, call int, err *value.Error) {
	for len(v.faults) < v.hi-v.lo {
		v.faults = append(v.faults, overFault{})
	}
	if f := &v.faults[i]; f.err == nil || call < f.call {
		*f = overFault{call, err}
	}
}

func (v *overEval) failed(i int) overFault {
	if i < len(v.faults) {
		return v.faults[i]
	}
	return overFault{}
}

// identical compares result i with result k of another evaluation.
func (v *overEval) identical(i int, o *overEval, k int) bool {
	f, g := v.failed(i), o.failed(k)
	if f.err != nil || g.err != nil {
		return f.err != nil && g.err != nil && f.call == g.call &&
			f.err.SQLState == g.err.SQLState
	}
	for c := range v.vals {
		a, b := v.vals[c][i], o.vals[c][k]
		if math.Float64bits(a.F) != math.Float64bits(b.F) {
			return false
		}
		if a.F, b.F = 0, 0; a != b {
			return false
		}
	}
	return true
}

// set records the result of an accumulator. own says whether the result's row is among its rows.
func (v *overEval) set(i, c int, f group.Accumulator, own bool) {
	if b, ok := f.(*agg.Baseline); ok {
		row := v.row(v.lo + i)
		v.vals[c][i] = b.Score(v.w.rows.Cols, row, own)
		return
	}
	d, err := f.Result()
	if err != nil {
		v.fail(i, c, err)
		return
	}
	v.vals[c][i] = d
	v.w.grow(d.VarBytes())
}

// grown reports whether set has counted the results of a call.
func (v *overEval) grown(c int) bool { return v.keepers[c] != nil || v.folds[c] != nil }

// runAggregate moves the frame of an aggregate along.
func (v *overEval) runAggregate(c int) {
	call := &v.w.o.spec.Calls[c]
	s := slider{f: v.folds[c], v: v, call: call}
	s.f.Reset()
	for i := v.lo; i < v.hi; i++ {
		v.w.ctx.Again(0)
		from, to := v.frame(call, i)
		if call.Frame.Exclude == plan.ExcludeNone {
			s.move(from, max(from, to))
		} else {
			s.f.Reset()
			v.each(&call.Frame, i, from, to, func(k int) bool {
				v.add(s.f, call, v.row(k))
				return true
			})
		}
		excluded := call.Frame.Exclude == plan.ExcludeRow || call.Frame.Exclude == plan.ExcludeGroup
		v.set(i-v.lo, c, s.f, from <= i && i < to && !excluded)
	}
}

func (v *overEval) frame(call *OverCall, i int) (from, to int) {
	return v.u.frame(&call.Frame, v.w.rangeKey(), i, v.orderDatum)
}

// slider is an accumulator over units from..to-1.
type slider struct {
	f        group.Accumulator
	v        *overEval
	call     *OverCall
	from, to int
}

// move takes units in and out until they are from..to-1.
func (s *slider) move(from, to int) {
	again := from < s.from || to < s.to || from >= s.to
	for k := s.from; k < from && !again; k++ {
		again = !s.f.Remove(s.v.w.rows.Cols, s.v.row(k))
	}
	first := s.to
	if again {
		s.f.Reset()
		first = from
	}
	for k := first; k < to; k++ {
		s.v.w.ctx.Again(0)
		s.v.add(s.f, s.call, s.v.row(k))
	}
	s.from, s.to = from, to
}

// each visits the units of a frame that are not excluded.
func (v *overEval) each(f *plan.Frame, i, from, to int, visit func(k int) bool) {
	g := v.u.group[i]
	for k := from; k < to; k++ {
		v.w.ctx.Again(0)
		out := false
		switch f.Exclude {
		case plan.ExcludeRow:
			out = k == i
		case plan.ExcludeGroup:
			out = v.u.group[k] == g
		case plan.ExcludeTies:
			out = v.u.group[k] == g && k != i
		}
		if !out && !visit(k) {
			return
		}
	}
}

// zeroed returns n zero values, in the memory of s if that is large enough.
func zeroed[T any](s []T, n int) []T {
	s = operator.Resize(s, n)
	clear(s)
	return s
}
