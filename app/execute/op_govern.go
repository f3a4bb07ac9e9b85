package execute

import (
	"cmp"

	"weir/app/ddl"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/writeset"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// governEffect is a validated governance operation.
type governEffect struct{ step func(b *blockState) }

func (e governEffect) apply(b *blockState, _ int) tx.OpResult {
	e.step(b)
	return tx.OpResult{Height: b.height}
}

// checkGovern validates an operation that suspends or resumes a view. Protocol version 1 requires
// the GOVERN privilege, and later versions require ownership of the view.
func (b *blockExecutor) checkGovern(g *weirv1.Govern) (effect, *tx.Reject) {
	if !b.x.Rules.Supports(feature.Members) {
		if rej := writeset.Refusal(b.s.Member.CheckGovern()); rej != nil {
			return nil, rej
		}
	}
	switch k := g.GetKind().(type) {
	case *weirv1.Govern_SuspendView:
		id := k.SuspendView.GetRelation()
		return b.governView(id, false, func(b *blockState) { b.Halt(id, replicated.ReasonGoverned) })
	case *weirv1.Govern_ResumeView:
		id := k.ResumeView.GetRelation()
		if b.keepsState(id) {
			return b.governView(id, true, func(b *blockState) { b.Continue(id) })
		}
		if def := b.x.Catalog.ByID(id); def != nil && def.Kind == catalog.View {
			if rej := cmp.Or(b.x.CheckRetained(def, false, ddl.HintResume), b.checkRestart(id)); rej != nil {
				return nil, rej
			}
		}
		return b.governView(id, true, func(b *blockState) { b.Restart(id) })
	default:
		return nil, tx.Rejectf(tx.CodeUnknownField, "unknown governance operation")
	}
}

func (b *blockExecutor) governView(
	id uint32, resume bool, step func(b *blockState),
) (effect, *tx.Reject) {
	def := b.x.Catalog.ByID(id)
	if def == nil || def.Kind != catalog.View {
		return nil, tx.Rejectf(tx.CodeUnknownRelation, "relation %d is not a view", id)
	}
	if rej := b.checkNotRedefined(def); rej != nil {
		return nil, rej
	}
	if b.x.Rules.Supports(feature.Members) {
		if rej := b.s.MayStop(def, resume); rej != nil {
			return nil, rej
		}
	}
	b.s.ChargeStatement()
	if rej := b.s.PaySuspension(def, b.x.Catalog.Dependents(id)); rej != nil {
		return nil, rej
	}
	if b.s.ChargeCatalog(1); resume {
		b.s.ChargeRebuild(b.relation(b.x.Upcoming(id)), -1)
		if !b.x.Rules.Has(legacy.DependentsPreventSuspension) {
			return governEffect{step}, b.s.PayRestart(def)
		}
	}
	return governEffect{step}, nil
}
