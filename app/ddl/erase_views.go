package ddl

import (
	"fmt"
	"slices"

	"weir/app/replicated"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/units"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/plan"
)

// Limits on what one ERASE spends on views. Beyond them it suspends the views instead, at a price
// that does not depend on their plans, so that nobody's views can make it fail.
const (
	// ErasureRebuilds is the number of views that it rebuilds.
	ErasureRebuilds = 32
	// erasurePlanning is the work for examining and compiling plans.
	erasurePlanning = cost.MaxWork / 8
)

// purge removes the rows of one ERASE from the answers of materialized views.
type purge struct {
	*Runner
	source  *catalog.Relation  // a stream or a history
	erased  *replicated.Erased // nil for a history
	meter   *cost.Meter
	rebuilt map[uint32]bool
	halted  map[uint32]bool
}

// purgeViews rebuilds each view that shows rows of source if that loses nothing, and otherwise
// suspends it until its owner decides.
func (d *Runner) purgeViews(source *catalog.Relation, e *replicated.Erased) *tx.Reject {
	if d.s.X.Rules.Has(legacy.ViewsKeepErasedRows) {
		return nil
	}
	views := d.viewsAbove(source.ID)
	if rej := d.s.PaySuspension(source, views); rej != nil {
		return rej
	}
	p := &purge{
		Runner: d, source: source, erased: e, meter: cost.New(erasurePlanning),
		rebuilt: map[uint32]bool{}, halted: map[uint32]bool{},
	}
	for _, v := range views {
		if rej := p.view(v); rej != nil {
			return rej
		}
	}
	d.s.Budget.Take(p.meter.Used())
	d.noteHalted(true, slices.DeleteFunc(views, func(v *catalog.Relation) bool {
		return !p.halted[v.ID]
	})...)
	return nil
}

// viewsAbove returns the views that depend on a relation by their current or next query, inputs
// first.
func (d *Runner) viewsAbove(id uint32) (views []*catalog.Relation) {
	cat, seen := d.s.Catalog(), map[uint32]bool{}
	for _, v := range slices.Backward(append(cat.Next().Dependents(id), cat.Dependents(id)...)) {
		if v.Kind == catalog.View && !seen[v.ID] {
			views, seen[v.ID] = append(views, cat.ByID(v.ID)), true
		}
	}
	return views
}

func (p *purge) view(v *catalog.Relation) *tx.Reject {
	cat := p.s.Catalog()
	p.halted[v.ID] = slices.ContainsFunc(v.Inputs, func(in uint32) bool {
		return p.halted[cat.Source(in).ID]
	})
	if p.rebuilt[v.ID] || max(p.exposure(v.ID), p.exposure(catalog.SuccessorOf(v.ID))) ==
		sysunits.ShowsTotals {
		return nil
	}
	group := p.rebuildable(v)
	if group != nil && !p.halted[v.ID] && !p.suspended(v) &&
		len(p.rebuilt)+len(group) <= ErasureRebuilds {
		for _, r := range group {
			p.rebuilt[r.ID] = true
		}
		p.Created = append(p.Created, v.ID)
		return p.rebuild(cat.ByID(v.ID))
	}
	if !p.suspended(v) {
		p.Notices = append(p.Notices, tx.Notice{
			SQLState: "01000",
			Message: fmt.Sprintf("materialized view %s may show erased rows, and is suspended until "+
				"its owner decides", cat.Describe(v)),
			Hint: sysunits.HintErased,
		})
	}
	p.halted[v.ID], p.withheld = true, append(slices.Clip(p.withheld), v.ID)
	source, e, discard := p.source.ID, p.erased, group != nil
	p.addStep(func(b Block) { b.Withhold(v.ID, source, e, discard) })
	return nil
}

// exposure returns how much a view or a successor shows of the source's rows by reading it
// directly. One that the transaction has created has read nothing yet.
func (p *purge) exposure(id uint32) sysunits.Exposure {
	cat := p.s.Catalog()
	st, exists := p.s.X.StatusOf(id)
	if v := cat.ByID(id); v != nil && exists && slices.ContainsFunc(v.Inputs, func(in uint32) bool {
		return in == p.source.ID || cat.ByID(in).Of == p.source.ID
	}) {
		return sysunits.ViewExposure(cat, p.decode(v), st, p.source.ID)
	}
	return sysunits.ShowsTotals
}

// decode returns the plan of a view, or nil if it is invalid or erasurePlanning is used up.
func (p *purge) decode(v *catalog.Relation) (n plan.Node) {
	err := p.meter.Run(func() {
		p.meter.Pay(len(v.Plan))
		if decoded, err := plan.DecodeIf(v.Plan, p.meter.PayCheck); err == nil {
			p.meter.PayCompile(decoded)
			n = decoded
		}
	})
	if err != nil {
		return nil
	}
	return n
}

// rebuildable returns a view with those above it, or nil if their rebuild could lose anything but
// the erased rows. Other owners decide themselves whether their totals lose even those.
func (p *purge) rebuildable(view *catalog.Relation) []*catalog.Relation {
	cat := p.s.Catalog()
	if p.meter.Run(func() { p.meter.PayScan(4 * (cat.Len() + cat.DependencyCost())) }) != nil {
		return nil
	}
	group := append(p.viewsAbove(view.ID), view)
	for _, v := range group {
		n := p.decode(v)
		if n == nil || p.checkNoSuccessor(v) != nil || cat.ReadsNext(v) || p.outlivesInputs(v) {
			return nil
		}
		copies := sysunits.ExposureOf(n, func(uint32) bool { return true }) == sysunits.ShowsRows
		if p.s.MayOwn(v) != nil && (!copies || cat.ReadsExpiring(v)) {
			return nil
		}
	}
	return group
}

// outlivesInputs reports whether a view may have results of rows that its inputs had lost before
// this transaction.
func (p *purge) outlivesInputs(view *catalog.Relation) bool {
	x := p.s.X
	st, _ := x.StatusOf(view.ID)
	for i, id := range view.Inputs {
		in, source := p.s.Catalog().ByID(id), p.s.Catalog().Source(id)
		if in.Kind == catalog.History && source.Options.Get(catalog.OptionGap) == catalog.GapPruned {
			return true
		}
		of, _ := x.StatusOf(source.ID)
		if source.Kind == catalog.Stream && len(of.CompleteFrom) > 0 &&
			(i >= len(st.CompleteFrom) || st.CompleteFrom[i] < of.CompleteFrom[0] ||
				p.s.Base.Log(units.Log(source.ID)).Kept().Offset > 0) {
			return true
		}
	}
	return false
}

// checkNoErasedCopies refuses to let a view catch up that an ERASE has suspended, unless it has
// totals to keep.
func (d *Runner) checkNoErasedCopies(view *catalog.Relation) (rej *tx.Reject) {
	cat := d.s.Catalog()
	for _, id := range []uint32{view.ID, catalog.SuccessorOf(view.ID)} {
		st, _ := d.s.X.StatusOf(id)
		v := cat.ByID(id)
		if v == nil || !d.mayBeWithheld(v, st.Reason) && !slices.Contains(d.withheld, view.ID) {
			continue
		}
		var exposure sysunits.Exposure
		if rej := d.s.Planning(func(m *cost.Meter) {
			exposure = sysunits.ExposureOf(m.Decode(v.Plan), func(in uint32) bool {
				return cat.Source(in).Kind == catalog.Stream || cat.ByID(in).Kind == catalog.History
			})
		}); rej != nil {
			return rej
		}
		if exposure == sysunits.ShowsRows {
			rej = tx.RejectSQL("55000", "materialized view "+quote(view)+" may have copies of erased rows")
			rej.Hint = HintResume + " What it has computed from expired rows is then lost."
		}
	}
	return rej
}

// mayBeWithheld reports whether an ERASE may have suspended a view. A vote overrides that reason.
func (d *Runner) mayBeWithheld(view *catalog.Relation, reason string) bool {
	return reason == sysunits.ReasonErased || reason == sysunits.ReasonVoted &&
		!d.s.X.Rules.Has(legacy.ViewsKeepErasedRows) && d.hasErasedInput(view)
}
