package execute

import (
	"cmp"
	"slices"

	"weir/app/auth"
	"weir/app/ddl"
	"weir/app/dml"
	"weir/app/routine"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/sql"
	"weir/stream/value"
)

// changeEffect is a validated Change, whose rows are in the write set.
type changeEffect struct {
	*dml.Change
	notices []tx.Notice // of its triggers
}

// checkChange applies typed inserts, upserts and deletes to a keyed table in the write set, in row
// order.
func (b *blockExecutor) checkChange(t *tx.Tx, in *tx.Batch, defs *ddl.Runner) (
	effect, *tx.Reject,
) {
	rel, rej := b.target(in, catalog.Table)
	if rej == nil {
		rej = b.chargePadding(rel.Def, in)
	}
	if rej != nil {
		return nil, rej
	}
	d, rej := b.rowsOf(rel, t, in)
	if rej != nil {
		return nil, rej
	}
	ops, cols, n := d.ops, d.cols, int(in.Rows)
	if rej := b.checkEnumLabels(rel.Def, cols); rej != nil {
		return nil, rej
	}
	if rej := b.checkStepped(rel.Def); rej != nil {
		return nil, rej
	}
	cols = rel.Shape.Pad(cols, n)
	if b.s.Warnings = nil; b.x.Rules.Supports(feature.Triggers) {
		b.s.Digest, b.s.Leases = nil, nil // those of an earlier statement
	}
	defer routine.Attach(b.s, defs, &sql.Insert{})()
	c, rej := dml.RunTyped(b.s, rel, ops, func(w *table.Writer) *tx.Reject {
		return b.writeChanges(t, in, w, ops, cols)
	})
	if rej != nil {
		return nil, rej
	}
	return b.withNested(&changeEffect{c, b.s.Warnings}), nil
}

// maxUnusedLookups is the number of keys that a block may look up ahead for rows that it never
// reaches, before it stops doing so. Nobody pays for their leaves.
const maxUnusedLookups = 1024

// writeChanges passes the rows of a Change to the writer of its table.
func (b *blockExecutor) writeChanges(
	t *tx.Tx, in *tx.Batch, w *table.Writer, ops []row.Op, cols []*value.Vec,
) (rej *tx.Reject) {
	def := b.x.Relations[in.Lane.Relation].Def
	byKey := slices.ContainsFunc(ops, func(op row.Op) bool { return op != row.OpInsert })
	w.Policies = b.s.Policies(def.ID, byKey)
	vals := make([]value.Datum, len(cols))
	rights, rej := b.changeRights(in, def)
	rej = cmp.Or(rej, b.s.CheckAppendOnly(def, !byKey))
	i := 0
	if rej == nil && len(ops) >= aheadMinRows && b.unused < maxUnusedLookups {
		w.LookAhead(b.Task(), cols, len(ops))
		defer func() { b.unused += len(ops) - i }()
	}
	for ; i < len(ops) && rej == nil; i++ {
		if !rights.Has(neededFor[ops[i]]) {
			return tx.RejectSQL("42501", "permission denied for "+def.Name)
		}
		for c, v := range cols {
			vals[c] = v.Datum(i)
		}
		if rej = b.mayChange(t, in, def, ops[i], vals); rej != nil {
			return rej
		}
		if rej = w.Apply(ops[i], vals); b.s.Budget.Gone() {
			rej = table.BudgetExceeded()
		}
	}
	return rej
}

// stepWork is what the pool pays for ending a segment before a transaction without SQL.
const stepWork = 100

// mayFireTriggers reports whether a Change to a table, or one of its referential actions, may fire
// a trigger.
func (b *blockState) mayFireTriggers(table uint32) bool {
	return b.x.Rules.Supports(feature.Triggers) && b.edges().triggered[table]
}

// stepsForTriggers reports whether the segment ends before a transaction without SQL, because its
// triggers may read views. It does as long as the pool can pay for that.
func (b *blockExecutor) stepsForTriggers(t *tx.Tx) bool {
	return b.poolUsed < b.pool() && slices.ContainsFunc(t.Batches, func(in tx.Batch) bool {
		return in.Change && b.mayFireTriggers(in.Lane.Relation)
	})
}

// checkStepped rejects a Change whose triggers could see outdated views.
func (b *blockExecutor) checkStepped(def *catalog.Relation) *tx.Reject {
	if len(b.segment) == 0 || !b.mayFireTriggers(def.ID) {
		return nil
	}
	rej := tx.RejectSQL(tx.StateCrowded, "the block has no work left for the triggers of the rows")
	rej.Hint = "Send the rows again."
	return rej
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
	return tx.OpResult{Rows: e.Rows(), Height: b.height, Notices: e.notices}
}
