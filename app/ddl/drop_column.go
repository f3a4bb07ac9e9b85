package ddl

import (
	"weir/app/dml"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// ClearedVersions is the number of rows and versions, together, of a table with a history in which
// DROP COLUMN clears the values. HistoryBytes applies too.
const ClearedVersions = 50_000

// redefineAndClear is redefine for a statement that drops a column of a table with a history. A
// rewrite would give each row a new version and leave the old ones, so both are cleared in place.
// No job can do that, so a larger table keeps the values, and nodes withhold its range proofs.
func (d *Runner) redefineAndClear(old *catalog.Relation, s *sql.Alter) *tx.Reject {
	if rej := d.s.MayOwn(old); rej != nil {
		return rej
	}
	rows, bytes := 0, 0
	fits := func() bool { return rows <= ClearedVersions && bytes <= HistoryBytes }
	for _, r := range d.withHistory(old) {
		d.s.Rows(r.ID).Scan(nil, nil, func(key, entry []byte) bool {
			rows, bytes = rows+1, bytes+len(key)+len(entry)
			return fits()
		})
	}
	d.s.Budget.Charge(int64(rows), int64(bytes))
	s.Relation.SetDroppedCleared(fits())
	if rej := d.redefine(old, s); rej != nil {
		return rej
	}
	if !fits() {
		d.Notices = append(d.Notices, tx.Notice{
			SQLState: "01000",
			Message: txt.Sprintf("the history of %q is too large to clear the dropped values, so only "+
				"its owner gets range proofs of it", old.Name),
			Hint: "Others can verify a materialized view of it.",
		})
		return nil
	}
	for _, r := range d.withHistory(s.Relation) {
		if rej := dml.Writer(d.s, d.s.Relation(r.ID), d.s.Budget).ClearDropped(); rej != nil {
			return rej
		}
	}
	return nil
}

func (d *Runner) withHistory(table *catalog.Relation) []*catalog.Relation {
	if history := d.s.Catalog().HistoryOf(table); history != nil {
		return []*catalog.Relation{table, history}
	}
	return []*catalog.Relation{table}
}
