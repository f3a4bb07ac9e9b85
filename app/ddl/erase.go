package ddl

import (
	"fmt"
	"slices"

	"weir/app/dml"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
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
	if rej := d.s.MayOwn(def); rej != nil {
		return rej
	}
	e, rej := replicated.FindErased(d.s.Base.Log(units.Log(s.Stream)), s, d.s.Height, d.s.Now)
	if rej != nil {
		return rej
	}
	for _, o := range slices.Concat(d.erased[def.ID], d.s.X.Segments[def.ID].Erased) {
		if e.First < o.End && o.First < e.End {
			return tx.RejectSQL("55000", fmt.Sprintf("offsets %d to %d of %q are already erased",
				o.Offset, o.Last-1, def.Name))
		}
	}
	if len(d.erased[def.ID])+len(d.s.X.Segments[def.ID].Erased) >= MaxErasures {
		return tx.RejectSQL(
			"54000", fmt.Sprintf("%q has reached the limit of %d erasures", def.Name, MaxErasures))
	}
	if now := d.s.Catalog().ByID(def.ID); now.Corrected() {
		w := dml.Writer(d.s, d.s.Relation(d.s.Catalog().CorrectionsOf(now).ID), d.s.Budget)
		if rej := w.Blank(now, e.Offset, e.Last); rej != nil {
			return rej
		}
	}
	if d.erased == nil {
		d.erased = map[uint32][]replicated.Erased{}
	}
	d.erased[def.ID] = append(d.erased[def.ID], *e)
	d.Notices = append(d.Notices, tx.Notice{
		SQLState: "00000",
		Message:  fmt.Sprintf("rows with weir_offset BETWEEN %d AND %d are erased", e.Offset, e.Last-1),
		Hint: "SHOW ERASURES reports when nodes have erased their copies; operators have to " +
			"erase blocks and backups.",
	})
	d.addStep(func(b Block) { b.Erase(def, *e) })
	return nil
}
