package execute

import (
	"slices"

	"weir/app/auth"
	"weir/app/dml"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// changeEffect is a validated Change, whose rows are in the write set.
type changeEffect struct{ *dml.Change }

// checkChange applies typed inserts, upserts and deletes to a keyed table in the write set, in row
// order.
func (b *blockExecutor) checkChange(t *tx.Tx, in *tx.Batch) (effect, *tx.Reject) {
	rel, rej := b.target(in, catalog.Table)
	if rej == nil {
		rej = b.chargePadding(rel.Def, in)
	}
	if rej != nil {
		return nil, rej
	}
	raw, rej := b.unpack(t, in)
	if rej != nil {
		return nil, rej
	}
	ops, cols, n, err := table.DecodeChanges(rel, in.SchemaVersion, raw, int(in.Rows))
	if err != nil || b.unsupportedPayload(raw, cols) {
		return nil, tx.Rejectf(tx.CodeBadPayload, "the payload cannot be decoded as changes of %q",
			rel.Def.Name)
	}
	if n != int(in.Rows) {
		return nil, tx.Rejectf(tx.CodeRowCount, "the payload has %d rows, but the header says %d",
			n, in.Rows)
	}
	if rej := b.checkEnumLabels(rel.Def, cols); rej != nil {
		return nil, rej
	}
	cols = rel.Shape.Pad(cols, n)
	c := dml.Open(b.s, rel, nil, true)
	w := c.Writer()
	byKey := slices.ContainsFunc(ops, func(op row.Op) bool { return op != row.OpInsert })
	w.Policies = b.s.Policies(rel.Def.ID, byKey)
	vals := make([]value.Datum, len(cols))
	rights, rej := b.changeRights(in, rel.Def)
	if rej != nil {
		return nil, rej
	}
	for i := range n {
		if !rights.Has(neededFor[ops[i]]) {
			return nil, tx.RejectSQL("42501", "permission denied for "+rel.Def.Name)
		}
		for c, v := range cols {
			vals[c] = v.Datum(i)
		}
		if rej = b.mayChange(t, in, rel.Def, ops[i], vals); rej != nil {
			return nil, rej
		}
		switch ops[i] {
		case row.OpInsert:
			rej = w.Insert(vals, false)
		case row.OpUpsert:
			rej = w.Insert(vals, true)
		case row.OpDelete:
			rej = w.Delete(vals)
		}
		if b.s.Budget.Gone() {
			rej = table.BudgetExceeded()
		}
		if rej != nil {
			return nil, rej
		}
	}
	return &changeEffect{c}, c.Done()
}

// neededFor maps each row operation to the privileges that it requires.
var neededFor = map[row.Op]auth.Rights{
	row.OpInsert: auth.Insert, row.OpUpsert: auth.Insert | auth.Update, row.OpDelete: auth.Delete,
}

// changeRights returns the privileges of a lane's role on a table. It returns all privileges in
// protocol version 1, which requires only the INSERT privilege checked earlier, and for system
// tables, which are checked row by row.
func (b *blockExecutor) changeRights(in *tx.Batch, def *catalog.Relation) (
	auth.Rights, *tx.Reject,
) {
	if !b.x.Rules.Supports(feature.Members) || def.System() {
		return auth.Owner, nil
	}
	rights, err := auth.RightsOn(b.auth, def.ID, in.Lane.Role)
	return rights, writeset.Refusal(err)
}

func (e *changeEffect) apply(b *blockState, _ int) tx.OpResult {
	e.Deltas(b.stage)
	return tx.OpResult{Rows: e.Rows(), Height: b.height}
}
