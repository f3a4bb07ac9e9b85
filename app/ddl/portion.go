package ddl

import (
	"cmp"
	"strings"

	"weir/app/dml"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql"
	"weir/stream/value"
)

// hintCorrection is for a view that a correction cannot rebuild.
const hintCorrection = "The correction would rebuild the view, which loses what it has computed " +
	"from expired rows. To accept that, its owner can SUSPEND it WITHOUT BACKLOG first, and RESUME " +
	"it FROM RETAINED afterwards."

// correctHistory executes FOR PORTION OF SYSTEM_TIME. Views treat block time as the watermark of a
// history and have discarded the versions below it, so they are rebuilt.
func (d *Runner) correctHistory(s *sql.Correction) *tx.Reject {
	def := d.s.Catalog().ByID(s.Target)
	if rej := d.s.MayOwn(def); rej != nil {
		return rej
	}
	if def.Linked() {
		return writeset.ReadOnlyLink(def)
	}
	if rej := d.s.CheckAppendOnly(def, false); rej != nil {
		return rej
	}
	const changes = catalog.OnInsert | catalog.OnUpdate | catalog.OnDelete
	if rej := dml.RefuseTriggers(def, changes, "FOR PORTION OF"); rej != nil {
		return rej
	}
	from, to, rej := d.correctedPeriod(s, def)
	if rej != nil {
		return rej
	}
	w := dml.Writer(d.s, d.s.Relation(def.ID), d.s.Budget)
	if rej := w.Correct(s, from, to); rej != nil || w.Rows() == 0 {
		return rej
	}
	d.Rows = w.Rows()
	if !d.s.InSession() { // a proposal that copies or takes over the table was approved without this
		d.s.Members().Joint().RowsChanged(def.ID)
	}
	history := new(*d.s.Catalog().HistoryOf(def))
	history.Name = def.Name // for hints about options, which are the table's
	if rej := cmp.Or(d.checkClosedResults(history),
		d.checkLossyRebuild(history, hintCorrection)); rej != nil {
		return rej
	}
	var views []string
	for _, v := range d.readers(history.ID) {
		views = append(views, d.s.Catalog().Describe(v))
	}
	if len(views) > 0 {
		d.Notices = append(d.Notices, tx.Notice{
			SQLState: "00000", Hint: "A suspended view is rebuilt when it is resumed.",
			Message: "the correction rebuilds these views and those above them: " +
				strings.Join(views, ", "),
		})
	}
	return d.rebuildReaders(history)
}

// correctedPeriod evaluates the bounds of a period, which must have ended and be in the history.
func (d *Runner) correctedPeriod(s *sql.Correction, def *catalog.Relation) (
	from, to int64, _ *tx.Reject,
) {
	env := d.s.Env()
	bounds, rej := table.EvalAll([]expr.Expr{s.From, s.To}, nil, env)
	if rej != nil {
		return 0, 0, rej
	}
	from, to = bounds[0].I, bounds[1].I
	switch since, _ := def.HistorySince(); {
	case bounds[0].IsNull() || bounds[1].IsNull():
		rej = tx.RejectSQL("22004", "the bounds of FOR PORTION OF cannot be NULL")
	case from >= to:
		rej = tx.RejectSQL("22000", "the period of FOR PORTION OF must begin before it ends")
	case to > env.Now:
		rej = tx.RejectSQL("22000", "the period of FOR PORTION OF must not end after now()")
		rej.Hint = "Correct the past TO now(), and change the current row without FOR PORTION OF."
	case from < since && def.Options.Get(catalog.OptionGap) != "":
		rej = tx.RejectSQL(value.StateNotCovered, txt.Sprintf("the history of %q does not cover %s",
			def.Name, value.Format(bounds[0])))
		rej.Detail = "It is complete since " + value.Format(value.NewTimestampTZ(since)) + "."
	}
	return from, to, rej
}

// checkClosedResults refuses to rebuild a view whose results are final, unless the signer owns it
// and has suspended it. Suspension alone is no consent, since a REVOKE causes it too.
func (d *Runner) checkClosedResults(history *catalog.Relation) *tx.Reject {
	cat := d.s.Catalog()
	for _, r := range d.readers(history.ID) {
		d.s.ChargeCatalog(1)
		for _, v := range append(cat.Dependents(r.ID), r) {
			if !v.EmitOnClose || d.suspended(v) && d.s.MayOwn(v) == nil {
				continue
			}
			rej := tx.RejectSQL("55000", "the correction could change closed results of materialized "+
				"view "+cat.Describe(v))
			rej.Hint = "To compute them again, the view's owner must SUSPEND it, run the correction, and " +
				"RESUME it. If that is a joint role, do all three in one script."
			return rej
		}
	}
	return nil
}
