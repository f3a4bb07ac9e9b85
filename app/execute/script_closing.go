package execute

import (
	"slices"

	"weir/app/joint"
	"weir/app/tx"
	"weir/stream/sql"
	"weir/stream/value"
)

// closePeriods executes the statements for which a procedure of closing views stands.
func (r *scriptRun) closePeriods(c *sql.Call, settings value.Settings) *tx.Reject {
	args, rej := r.s.Members().Arguments(c)
	if r.s.PayCalls(); rej != nil {
		return rej
	}
	if c.Functions || slices.ContainsFunc(args, value.Datum.IsNull) {
		return tx.RejectSQL("22023", "the arguments of "+c.Name+" cannot be NULL, or call "+
			"user-defined functions")
	}
	var statements []string
	if cat := r.s.Catalog().Along(c.Path); c.Name == "close_period" {
		if view := cat.Find(args[0].S); view != nil && r.sc.At != 0 {
			r.last = append(r.last, view.ID) // a trial that cannot close it yet still depends on it
		}
		statements, rej = joint.ClosePeriod(cat, args[0].S, args[1].S)
	} else {
		statements, rej = joint.CreateClosingView(r.s.X.Rules, cat, args[0].S, args[1].S, args[2].S)
	}
	for i := 0; i < len(statements) && rej == nil; i++ {
		rej = r.execute(&sql.Raw{Text: statements[i], Settings: &settings})
	}
	return rej
}
