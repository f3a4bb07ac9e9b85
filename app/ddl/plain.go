package ddl

import (
	"slices"

	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// createPlain defines or replaces a plain view. No circuit is started, because the binder expands
// the view's query wherever it is used. For the same reason, the materialized views that use it
// are replaced too.
func (d *Runner) createPlain(s *sql.CreatePlainView) *tx.Reject {
	def := s.Relation
	if def.ID == 0 {
		return d.create(def, nil, false)
	}
	if rej := d.s.MayOwn(d.s.Catalog().ByID(def.ID)); rej != nil {
		return rej
	}
	if rej := d.checkAcyclic(def); rej != nil {
		return rej
	}
	d.Regranted = append(d.Regranted, def.ID)
	d.s.Define().Replace(def)
	d.s.Defined(def)
	d.addStep(func(b Block) { b.Redefine(def) })
	return d.replaceAll(s.Rebuilt, hintReplacePlain)
}

// replaceAll replaces the materialized views whose plans contain a query that has changed. hint is
// for a view whose inputs have lost rows.
func (d *Runner) replaceAll(views []*sql.CreateView, hint string) *tx.Reject {
	for _, view := range views {
		d.s.ChargeCatalog(1)
		if rej := d.replace(view); rej != nil {
			rej.Detail = "The statement would rebuild materialized view " +
				d.s.Catalog().Describe(view.Relation) + "."
			if rej.Hint == HintReplace || rej.Hint == hintNeedsRows {
				rej.Hint = hint
			}
			return rej
		}
	}
	return nil
}

const hintReplacePlain = "Create the view under another name, and use that in " +
	"CREATE OR REPLACE MATERIALIZED VIEW ... FROM RETAINED AS."

// checkAcyclic rejects a new definition that would make a view depend on itself, even if only
// through a plain view that it names but does not read.
func (d *Runner) checkAcyclic(def *catalog.Relation) *tx.Reject {
	next := d.s.Catalog().Next()
	if next.DependsOnItself(def) {
		return tx.RejectSQL("42P17", "infinite recursion detected in rules for relation "+
			txt.Quote(def.Name))
	}
	if now := d.s.Catalog(); !d.s.X.Rules.Has(legacy.CycleThroughOldQuery) &&
		now != next && mayCycle(def, now, next) {
		rej := tx.RejectSQL("55000", txt.Quote(def.Name)+
			" would depend on itself through the old query of a view that is being replaced")
		rej.Hint = "Try again when its new query has been backfilled."
		return rej
	}
	return nil
}

// mayCycle reports whether def would depend on itself if only some successors were swapped in. A
// cycle of inputs alone does not count if all its views have successors, because those are swapped
// in together.
func mayCycle(def *catalog.Relation, now, next *catalog.Catalog) bool {
	type path struct {
		to      uint32
		viaUses bool
	}
	var left []path
	follow := func(r *catalog.Relation, viaUses bool) {
		if r == nil {
			return
		}
		for _, id := range slices.Concat(r.Inputs, r.Uses) {
			left = append(left, path{id, viaUses || !slices.Contains(r.Inputs, id)})
		}
		left = append(left, path{r.Of, viaUses})
	}
	seen := map[path]bool{}
	for follow(def, false); len(left) > 0; left = left[1:] {
		p := left[0]
		if !seen[p] && p.to != def.ID {
			r := now.ByID(p.to)
			stays := r != nil && r.Kind == catalog.View && now.ByID(catalog.SuccessorOf(r.ID)) == nil
			follow(r, p.viaUses || stays)
			follow(next.ByID(p.to), p.viaUses || stays)
		}
		seen[p] = true
	}
	return seen[path{def.ID, true}]
}
