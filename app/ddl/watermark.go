package ddl

import (
	"fmt"
	"slices"

	"weir/app/replicated"
	"weir/app/tx"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// Comparison is a plan.Comparison that a new view or query makes. Whether the past watermarks for
// it are known is checked at the end of the transaction, which may have late rows itself.
type Comparison struct {
	plan.Comparison
	View     string
	Retained bool // the statement has FROM RETAINED, and so accepts that they are not
}

// noteComparisons notes the comparisons of a view's new plan, unless the view makes them already.
func (d *Runner) noteComparisons(view *catalog.Relation, fromRetained bool) {
	if d.s.X.Rules.Has(legacy.LateRowsEnterClosedResults) {
		return
	}
	var known []plan.Comparison
	list := d.comparisonsOf(view)
	if old := d.s.Catalog().ByID(view.ID); old != nil && len(list) > 0 {
		known = d.comparisonsOf(old)
	}
	for _, c := range list {
		if _, found := slices.BinarySearchFunc(known, c, plan.Comparison.Compare); !found {
			d.Comparisons = append(d.Comparisons, Comparison{c, view.Name, fromRetained})
		}
	}
}

// comparisonsOf returns the distinct comparisons of a view in ascending order.
func (d *Runner) comparisonsOf(view *catalog.Relation) []plan.Comparison {
	late := func(id uint32) bool {
		in := d.s.Catalog().ByID(id)
		return in != nil && in.Kind == catalog.Late
	}
	if !slices.ContainsFunc(view.Inputs, late) {
		return nil
	}
	p, err := plan.Decode(view.Plan)
	if err != nil { // versions 1 and 2 accepted invalid text, and had no frontiers
		return nil
	}
	list := plan.Comparisons(p)
	d.s.Budget.Charge(int64(len(list)), 0)
	return slices.Compact(list)
}

// advance validates ALTER STREAM ... ADVANCE WATERMARK for one watermark and stages it.
func (d *Runner) advance(a sql.Advance) *tx.Reject {
	if rej := d.s.MayOwn(d.s.Catalog().ByID(a.Stream)); rej != nil {
		return rej
	}
	to, fault := expr.EvalRow(a.To, nil, d.s.Env())
	switch {
	case fault != nil:
		return tx.RejectSQL(fault.SQLState, fault.Msg)
	case to.IsNull():
		return tx.RejectSQL("22004", "a watermark cannot be advanced to NULL")
	case to.I > d.s.Now:
		rej := tx.RejectSQL("22008", fmt.Sprintf("cannot advance a watermark to %s: block time is %s",
			replicated.ValueText(to), replicated.ValueText(value.NewTimestampTZ(d.s.Now))))
		rej.Hint = "A window can be closed once it has ended."
		return rej
	case to.I >= value.MinTimestamp:
		d.addStep(func(b Block) { b.AdvanceWatermark(a.Stream, a.Watermark, to.I) })
	}
	return nil
}
