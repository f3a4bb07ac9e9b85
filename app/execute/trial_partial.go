package execute

import (
	"maps"
	"slices"

	"weir/app/dml"
	"weir/app/members"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/ledger"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// PartialTrial is ScriptTrial, except that the relations which mayRead rejects have only the rows
// in own, with all their columns. Its outcome thus depends on no others. It cannot be applied, and
// the block must be aborted.
func (b *Block) PartialTrial(
	sc members.Script, mayRead func(id uint32) bool, own map[uint32][][]value.Datum,
) (*Trial, []sql.Raw, *tx.Reject) {
	screen := &writeset.Screen{
		Hidden: writeset.HiddenUnits(b.s.Catalog(), nil, mayRead), Opened: map[ledger.Unit]bool{},
		Visible: own,
	}
	b.s.UseScreen(screen)
	for _, id := range slices.Sorted(maps.Keys(own)) {
		if def := b.s.Catalog().ByID(id); def == nil || def.Kind != catalog.Table {
			continue
		}
		// The change is never completed: foreign keys may refer to rows that are left out.
		w := dml.Open(b.s, b.s.Relation(id), nil, true).Writer()
		w.Triggers = nil
		for _, row := range own[id] {
			if rej := w.Insert(slices.Clone(row), false); rej != nil {
				return nil, nil, rej
			}
		}
	}
	t, list, rej := b.ScriptTrial(sc, mayRead)
	if t != nil {
		t.partial = screen
	}
	return t, list, rej
}

// Lacking returns the hidden objects that a partial trial has opened, in ascending order.
func (t *Trial) Lacking() (ids []uint32) {
	//weir:unordered the result is sorted below
	for u := range t.partial.Opened {
		if id := t.partial.Hidden[u]; id != 0 {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// MayChange reports whether the statements so far have changed the rows of a stream or a table, or
// might have with the hidden ones.
func (t *Trial) MayChange(def *catalog.Relation) bool {
	return t.run.s.Targets(def) || t.run.s.HasChanged(def.ID)
}

// Query evaluates a plan after the statements of a partial trial, without regard to privileges.
func (t *Trial) Query(p plan.Node) ([][]value.Datum, *tx.Reject) {
	return t.run.s.AnswerScreened(p)
}
