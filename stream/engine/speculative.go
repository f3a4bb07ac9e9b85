package engine

import (
	"cmp"
	"slices"

	"weir/stream/catalog"
	"weir/stream/operator"
	"weir/stream/state"
)

// Views at the same level of the dependency graph do not read each other, but they share two
// allowances that the protocol hands out in order of view id: work, and the number of state entries
// that may be freed. To run them in parallel, the engine uses speculative execution and gives each
// view a share of both allowances. A run that stays well within its shares is identical to the run
// that the view would make under any larger allowance, so its result is kept. Any other run is
// discarded and repeated in the view's turn. The results therefore equal those of serial execution,
// whatever the shares are, and at most three quarters of an allowance are wasted.

const (
	// speculateMinRows is the number of input rows from which a view's step is worth running on
	// another processor.
	speculateMinRows = 64
	// The shares of the remaining work are counted in workParts. Views divide estimatedParts by their
	// estimated work, and equalParts equally. Together that is more than the half to which
	// back-pressure limits a block.
	workParts, estimatedParts, equalParts = 1024, 672, 96
	// The estimate of a view's work for each row starts at initialRowWork. It rises at once, and falls
	// by 1/rowWorkDecay in a step, since closing windows costs much in a few steps.
	initialRowWork, rowWorkDecay = 16, 16
	// rowWorkScale is the denominator of view.rowWork.
	rowWorkScale = 16
	// These prevent overflows.
	maxRowWork, maxSharedWork = 1 << 16, 1 << 40
	// speculateMinFreeing is the smallest share of the freeing allowance with which a view runs
	// speculatively.
	speculateMinFreeing = 8
)

// attempt is one view's run of a step, which may be speculative.
type attempt struct {
	view         *view
	source       func(*operator.Context, uint32) operator.Delta
	rows, errors state.Reader // the view's stored rows and errors
	piece        bool         // of a backfill, as opposed to a step
	// holds is set if changes that arrived before those of this run may follow, as in a catch-up.
	holds bool

	ran     bool
	work    int64 // the view's share of the work budget
	freeing int64 // the view's share of the freeing allowance
	left    int64 // remainder of freeing after the run
	out     outcome
	fault   any // a panic caused by a local fault, to be re-raised in the caller of Step

	input   int64 // number of input rows, if the view is a candidate for speculation
	storage int64 // the result of Segment.Storage for out, if stored is set
	stored  bool
}

// estimate returns the work that the view is expected to do, multiplied by rowWorkScale.
func (a *attempt) estimate() int64 {
	return max(1, a.input) * cmp.Or(a.view.rowWork, initialRowWork*rowWorkScale)
}

// learn updates the estimate of a view's work after its turn. If its share was too small, the view
// may need more than it is charged in the end, because operators reserve work.
func (a *attempt) learn(repeated bool) {
	if a.input < speculateMinRows || a.out.failed != "" {
		return
	}
	v, work := a.view, a.out.res.Meter.Cost
	if repeated {
		work = max(work, a.work+a.work/2)
	}
	v.rowWork = min(maxRowWork, max(1+work*rowWorkScale/a.input, v.rowWork-v.rowWork/rowWorkDecay))
}

// shareWork divides the work budget among the attempts, and sorts the longest first.
func shareWork(busy []*attempt, budget Budget) {
	slices.SortStableFunc(busy, func(a, b *attempt) int {
		return cmp.Compare(b.estimate(), a.estimate())
	})
	if budget == nil {
		return
	}
	var total int64
	for _, a := range busy {
		total += a.estimate()
	}
	for _, a := range busy {
		left := min(max(0, budget.Left(a.view.id)), maxSharedWork)
		a.work = (left*(estimatedParts*a.estimate()/total) + left*equalParts/int64(len(busy))) / workParts
	}
}

// speculate runs the attempts speculatively in parallel, if that is likely to pay off.
func (e *Engine) speculate(all []attempt, seg Segment, plan *schedule) {
	run := seg.Runner
	if run == nil {
		run = e.cfg.Runner
	}
	busy := e.speculationCandidates(all, plan, seg.Runner != nil)
	if _, isSerial := run.(serial); isSerial || len(busy) < 2 {
		return
	}
	shareWork(busy, seg.Budget)
	for _, a := range busy {
		if seg.Freeing != nil {
			a.freeing = *seg.Freeing / int64(len(busy))
			if a.left = a.freeing; a.freeing < speculateMinFreeing {
				return
			}
		}
	}
	run.Run(len(busy), func(i int) {
		a, private, workLimit := busy[i], seg, int64(0)
		defer func() { a.fault = recover() }()
		if seg.Freeing != nil {
			private.Freeing = &a.left
		}
		if seg.Budget != nil {
			workLimit = a.work + 1
		}
		a.out, a.ran = e.guard(a, private, workLimit), true
		a.storeAhead(seg)
	})
	for _, a := range busy {
		if a.fault != nil {
			panic(a.fault)
		}
	}
}

// storeAhead calls Segment.Storage for a speculative run. If that panics, inTurn calls it again,
// provided that it keeps the run.
func (a *attempt) storeAhead(seg Segment) {
	defer func() { _ = recover() }()
	if seg.Storage != nil && a.out.failed == "" {
		a.storage = seg.Storage(&a.out.res, a.work)
		a.stored = a.storage <= a.work
	}
}

// speculationCandidates returns the attempts that can run speculatively. If onlyLarge is set, it
// omits those with fewer than speculateMinRows input rows.
func (e *Engine) speculationCandidates(
	all []attempt, plan *schedule, onlyLarge bool,
) (out []*attempt) {
	for i := range all {
		v, rows := all[i].view, 0
		if all[i].source == nil || v.fill != nil {
			continue
		}
		readsPast := false // Engine.past is not safe for concurrent use
		for _, id := range v.prog.Inputs {
			def := e.input(v, id).def
			n := plan.rows(v, def.ID).len()
			late := def.Kind == catalog.Late || def.Kind == catalog.Corrections
			rows, readsPast = rows+n, readsPast || late && n > 0 && e.Peers(v.id) != nil
		}
		if !readsPast && (!onlyLarge || rows >= speculateMinRows) {
			out, all[i].input = append(out, &all[i]), int64(rows)
		}
	}
	return out
}

// valid reports whether a speculative run did exactly what the view would do now, with the given
// amount of work left. An operator that is cut short by the freeing allowance has used more than
// half of it, since rounding an entry's weight up less than doubles it. A run that used less than
// half of its share was therefore not cut short.
func (a *attempt) valid(seg Segment, left int64) bool {
	if seg.Budget == nil && seg.Freeing == nil {
		return true
	}
	return a.out.failed == "" && a.work <= left &&
		(seg.Freeing == nil || a.freeing <= *seg.Freeing && 2*a.out.freed < a.freeing)
}
