package ddl

import (
	"weir/app/tx"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// legacyReplace is the end of replace under legacy.ReplaceRebuildsReaders: the view and all views
// above it are rebuilt.
func (d *Runner) legacyReplace(s *sql.CreateView) *tx.Reject {
	cat := d.s.Catalog()
	rebuilt := append(cat.Next().Dependents(s.Relation.ID), s.Relation)
	if rej := d.s.PayRestart(rebuilt...); rej != nil {
		return rej
	}
	if rej := d.checkRebuilt(rebuilt, s.Retained); rej != nil {
		return rej
	}
	d.noteNamed(s.Relation, s.Plan)
	d.Created, d.Regranted = append(d.Created, s.Relation.ID), append(d.Regranted, s.Relation.ID)
	if d.s.X.Rules.Supports(feature.Successors) && cat.CanSucceed(spareIDs) {
		d.succeed(s.Relation)
		return nil
	}
	d.s.Define().Replace(s.Relation)
	d.s.Defined(s.Relation)
	d.addStep(func(b Block) { b.ReplaceView(s.Relation, s.Plan) })
	return nil
}

// checkRebuilt refuses a replacement after which one of the rebuilt views would lack expired rows.
// FROM RETAINED accepts that, also for the views of other owners.
func (d *Runner) checkRebuilt(rebuilt []*catalog.Relation, fromRetained bool) *tx.Reject {
	if !fromRetained { // first, so that no hint recommends FROM RETAINED in vain
		for _, def := range rebuilt {
			rej := d.checkRetained(def, false, HintForeignView)
			if rej != nil && !d.s.Member.Network && d.s.MayOwn(def) != nil {
				return rej
			}
		}
	}
	for _, def := range rebuilt {
		if rej := d.checkRetained(def, fromRetained, HintReplace); rej != nil {
			return rej
		}
	}
	return nil
}
