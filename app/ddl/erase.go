package ddl

import (
	"fmt"
	"slices"

	"weir/app/dml"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// MaxErasures is the maximum number of erasures recorded for one stream.
const MaxErasures = 256

// erase validates and stages an ERASE statement.
func (d *Runner) erase(s *sql.Erase) *tx.Reject {
	if s.Row != nil {
		return d.eraseKey(s.Row)
	}
	def := d.s.X.Catalog.ByID(s.Stream)
	if def == nil {
		return tx.Rejectf(tx.CodeUnknownRelation, "%q was created by the same transaction", s.Name)
	}
	if rej := d.mayErase(def); rej != nil {
		return rej
	}
	e, rej := replicated.FindErased(d.s.Base.Log(units.Log(s.Stream)), s, d.s.Height, d.s.Now)
	if rej != nil {
		return rej
	}
	earlier := slices.Concat(d.s.ErasedFrom(def.ID), d.s.X.Segments[def.ID].Erased)
	for _, o := range earlier {
		if e.First < o.End && o.First < e.End {
			return tx.RejectSQL("55000", txt.Sprintf("offsets %d to %d of %q are already erased",
				o.Offset, o.Last-1, def.Name))
		}
	}
	if len(earlier) >= MaxErasures {
		return tx.RejectSQL(
			"54000", txt.Sprintf("%q has reached the limit of %d erasures", def.Name, MaxErasures))
	}
	if now := d.s.Catalog().ByID(def.ID); now.Corrected() {
		if rej := d.eraseCorrections(now, e); rej != nil {
			return rej
		}
	}
	d.s.Erasures = append(slices.Clip(d.s.Erasures), writeset.Erasure{Stream: def.ID, Erased: *e})
	d.Notices = append(d.Notices, tx.Notice{
		SQLState: "00000",
		Message:  fmt.Sprintf("rows with weir_offset BETWEEN %d AND %d are erased", e.Offset, e.Last-1),
		Hint: "SHOW ERASURES reports when nodes have erased their copies; operators have to " +
			"erase blocks and backups.",
	})
	d.addStep(func(b Block) { b.Erase(def, *e) })
	return d.purgeViews(def, e)
}

// eraseCorrections clears the copies of erased rows in a stream's corrections. A backfill may have
// read such a row already, and would then need its copy to retract it.
func (d *Runner) eraseCorrections(stream *catalog.Relation, e *replicated.Erased) *tx.Reject {
	corrections := d.s.Catalog().CorrectionsOf(stream)
	w := dml.Writer(d.s, d.s.Relation(corrections.ID), d.s.Budget)
	if rej := w.Blank(stream, e.Offset, e.Last); rej != nil || w.Rows() == 0 {
		return rej
	}
	return d.checkNoBackfill(corrections)
}

// checkRetained is like replicated.State.CheckRetained, but also knows the transaction's erasures.
func (d *Runner) checkRetained(view *catalog.Relation, fromRetained bool, hint string) *tx.Reject {
	x := d.s.X
	rej := x.CheckRetained(view, fromRetained, hint)
	erased := func(in uint32) bool { return len(d.s.ErasedFrom(x.Source(in))) > 0 }
	if rej != nil || fromRetained || x.Rules.Has(legacy.NewViewMissesErasure) ||
		!slices.ContainsFunc(view.Inputs, erased) {
		return rej
	}
	rej = tx.RejectSQL("55000",
		txt.Sprintf("%q reads a stream from which the transaction has erased rows", view.Name))
	rej.Hint = hint
	return rej
}
