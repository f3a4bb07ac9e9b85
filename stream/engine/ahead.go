package engine

import (
	"weir/stream/operator"
	"weir/stream/state"
)

// Views of a level read nothing of each other, but share two allowances that are agreed on in the
// order of their ids: work, and entries that may be forgotten. So they run ahead side by side, each
// within a share of both. A run that has stayed clear of its shares is the run that its view makes
// under any larger allowance; every other one is discarded and made again in its turn. Results are
// those of one view after the other, and what is wasted is at most half an allowance.

const (
	// aheadRows is from how many rows on a step is worth other processors.
	aheadRows = 64
	// aheadShare divides the work that the views of a level may do ahead.
	aheadShare = 2
	// aheadFreeing is the least share of entries to forget by which a view runs ahead.
	aheadFreeing = 8
)

// attempt is a step of one view.
type attempt struct {
	view         *view
	source       func(uint32) operator.Delta
	rows, errors state.Reader // stored

	ran     bool
	work    int64 // its share of the budget
	freeing int64 // its share of entries to forget
	left    int64 // of that, after the run
	out     outcome
	fault   any // of this node, which whoever steps must see
}

// runAhead runs the attempts side by side, if that is of any use.
func (e *Engine) runAhead(all []attempt, seg Segment, plan *schedule) {
	run := seg.Runner
	if run == nil {
		run = e.cfg.Runner
	}
	busy := e.busyOnes(all, plan, seg.Runner != nil)
	if _, alone := run.(serial); alone || len(busy) < 2 {
		return
	}
	for _, a := range busy {
		if seg.Budget != nil {
			a.work = max(0, seg.Budget.Left(a.view.id)) / int64(aheadShare*len(busy))
		}
		if seg.Freeing != nil {
			a.freeing = *seg.Freeing / int64(len(busy))
			if a.left = a.freeing; a.freeing < aheadFreeing {
				return
			}
		}
	}
	run.Run(len(busy), func(i int) {
		a, own, tooMuch := busy[i], seg, int64(0)
		defer func() { a.fault = recover() }()
		if seg.Freeing != nil {
			own.Freeing = &a.left
		}
		if seg.Budget != nil {
			tooMuch = a.work + 1
		}
		a.out, a.ran = e.guard(a, own, tooMuch), true
	})
	for _, a := range busy {
		if a.fault != nil {
			panic(a.fault)
		}
	}
}

// busyOnes are the attempts that can run ahead; with many, only those that get many rows.
func (e *Engine) busyOnes(all []attempt, plan *schedule, many bool) (out []*attempt) {
	for i := range all {
		v, rows := all[i].view, 0
		if all[i].source == nil || v.fill != nil {
			continue
		}
		for _, id := range v.prog.Inputs {
			if b := plan.rows(v, e.input(v, id).def.ID); b != nil {
				rows += b.Len
			}
		}
		if !many || rows >= aheadRows {
			out = append(out, &all[i])
		}
	}
	return out
}

// holds reports whether a view that has run ahead has done what it would do now, with so much work
// left. Operators that may forget fewer entries than they could come within a few of their limit.
func (a *attempt) holds(seg Segment, left int64) bool {
	if seg.Budget == nil && seg.Freeing == nil {
		return true
	}
	return a.out.failed == "" && a.work <= left &&
		(seg.Freeing == nil || a.freeing <= *seg.Freeing && 2*a.out.forgot < a.freeing)
}
