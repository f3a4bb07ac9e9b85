package ddl

import (
	"slices"

	"weir/app/dml"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// truncateWithTriggers executes TRUNCATE. Its triggers can run no DDL, so they leave the Runner as
// it is.
func (d *Runner) truncateWithTriggers(s *sql.Truncate) *tx.Reject {
	return dml.AroundTruncate(d.s, s.Tables, func() *tx.Reject { return d.truncate(s) })
}

// needs returns the test whether a trigger calls a function, or names a function or type in WHEN.
func needs(id uint32) func(catalog.Trigger) bool {
	return func(t catalog.Trigger) bool { return t.Function == id || slices.Contains(t.Uses, id) }
}

// dropTriggersOf drops the triggers that call a function, also in WHEN. Without cascade, they
// prevent dropping it.
func (d *Runner) dropTriggersOf(f *catalog.Function, cascade bool) *tx.Reject {
	if !d.s.X.Rules.Supports(feature.Triggers) {
		return nil
	}
	d.s.ChargeCatalog(1)
	for _, def := range d.s.Catalog().All() {
		d.s.Budget.Take(int64(len(def.Options.Get(catalog.OptionTriggers)) / 64))
		list := def.Triggers()
		i := slices.IndexFunc(list, needs(f.ID))
		if i < 0 {
			continue
		}
		trigger := "trigger " + list[i].Name + " on table " + def.Name
		if !cascade {
			rej := tx.RejectSQL("2BP01",
				"cannot drop function "+f.Signature()+" because other objects depend on it")
			rej.Detail = trigger + " depends on function " + txt.Quote(f.Name) + "."
			rej.Hint = "Use DROP ... CASCADE to drop the dependent objects too."
			return rej
		}
		next := *def
		next.Version++
		next.SetTriggers(slices.DeleteFunc(list, needs(f.ID)))
		if rej := d.alter(&sql.Alter{Relation: &next}); rej != nil {
			return rej
		}
		d.Notices = append(d.Notices, tx.Notice{
			SQLState: "00000",
			Message:  "drop cascades to " + trigger,
		})
	}
	return nil
}
