package sysunits

import (
	"weir/app/tx"
	"weir/stream/catalog"
)

// StatusFunc returns the status of a relation, and false if it has none.
type StatusFunc = func(id uint32) (catalog.Status, bool)

// Failures returns the views, among the relations in read and their inputs, that have omitted rows
// because of errors.
func Failures(read []uint32, cat *catalog.Catalog, status StatusFunc) []catalog.Failure {
	return catalog.Failures(read, func(id uint32) (*catalog.Relation, uint64) {
		def := cat.ByID(id)
		if def == nil || def.Kind != catalog.View {
			return nil, 0
		}
		st, _ := status(id)
		return def, st.ErrorCount
	})
}

// FailedRows returns a warning for each of the Failures.
func FailedRows(read []uint32, cat *catalog.Catalog, status StatusFunc) []tx.Notice {
	return Warnings(Failures(read, cat, status), cat)
}

// Warnings returns the warnings for a client that reads views with omitted rows.
func Warnings(list []catalog.Failure, cat *catalog.Catalog) (out []tx.Notice) {
	for _, f := range list {
		out = append(out, tx.Notice{
			SQLState: catalog.StateFailedRows, Message: f.Message(),
			Hint: f.Hint(cat.SchemaName(f.View.Schema)),
		})
	}
	return out
}

// Incomplete returns the rejection for the first failure that is catalog.Failure.Refused.
func Incomplete(list []catalog.Failure, byDefault bool, cat *catalog.Catalog) *tx.Reject {
	for _, f := range list {
		if f.Refused(byDefault) {
			rej := tx.RejectSQL(catalog.StateFailedRowsError, f.Message())
			rej.Hint = f.Remedies(cat.SchemaName(f.View.Schema))
			return rej
		}
	}
	return nil
}

// KeepsWarning returns the views on which the upgrade that ends legacy.FailedRowsOnlyWarn stores
// catalog.OnErrorKept, because they would otherwise become unreadable.
func KeepsWarning(cat *catalog.Catalog, failedRows func(view uint32) uint64) (
	views []*catalog.Relation,
) {
	for _, def := range cat.All() {
		if def.Kind == catalog.View && def.OnError() == "" && failedRows(def.ID) > 0 {
			views = append(views, def)
		}
	}
	return views
}
