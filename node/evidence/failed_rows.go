package evidence

import (
	"slices"

	"weir/app"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/client/verify"
	"weir/stream/plan"
)

// ErrorRelations returns the error relations whose rows the self-contained proof of a query would
// disclose, in ascending order. They show that the answer is independent of them.
func ErrorRelations(snap *app.Snapshot, query plan.Node) (ids []uint32) {
	if CheckNoFailedRows(snap, query) == nil {
		return nil
	}
	read := plan.Inputs(query)
	status := sysunits.Concerning(read, snap.Catalog, snap.Status)
	for _, f := range sysunits.Failures(read, snap.Catalog, status) {
		if f.Refused(true) {
			ids = append(ids, sysunits.ErrorsOf(f.View, snap.Catalog).ID)
		}
	}
	slices.Sort(ids)
	return ids
}

// CheckNoFailedRows rejects a query of a view that has failed rows in any group, unless its owner
// skips them.
func CheckNoFailedRows(snap *app.Snapshot, query plan.Node) *tx.Reject {
	status := sysunits.Concerning(plan.Inputs(query), snap.Catalog, snap.Status)
	return sysunits.Completeness{Rules: snap.Rules()}.Check(query, snap.Catalog, status)
}

// proveFailedRows adds the ErrorRelations of a query to its evidence, and returns their units.
func proveFailedRows(e *verify.Evidence, snap *app.Snapshot, query plan.Node) (
	units []app.Unit, err error,
) {
	errors := ErrorRelations(snap, query)
	if errors == nil {
		return nil, nil
	}
	if e.Lineage != nil { // it would recompute the view without them
		return nil, CheckNoFailedRows(snap, query)
	}
	read := plan.Inputs(query)
	e.Failed = &verify.FailedRows{}
	if e.Failed.Views, err = proveLeaves(snap, viewsOf(snap, read), verify.ViewRange); err != nil {
		return nil, err
	}
	if e.Failed.Errors, err = proveLeaves(snap, errors, verify.CatalogRange); err != nil {
		return nil, err
	}
	for _, id := range errors {
		lo, hi := verify.WholeRange()
		unit := app.RowsUnitOf(snap.Catalog.ByID(id))
		rows, err := snap.Version.ProveRange(unit, lo, hi)
		if err != nil {
			return nil, err
		}
		e.Failed.Rows, units = append(e.Failed.Rows, rows), append(units, unit)
		if rowBytes(e) > verify.MaxFile {
			return nil, app.ErrProofTooLarge
		}
	}
	return units, nil
}
