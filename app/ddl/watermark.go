package ddl

import (
	"fmt"

	"weir/app/replicated"
	"weir/app/tx"
	"weir/stream/expr"
	"weir/stream/sql"
	"weir/stream/value"
)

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
