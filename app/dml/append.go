package dml

import (
	"fmt"
	"math"

	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/sql"
	"weir/stream/value"
)

// appendWork is the work of validating the rows of one INSERT into a stream, in addition to a unit
// for each column and each row.
const appendWork = 8

// appendRows executes an INSERT into a stream on behalf of a routine. It validates the rows at
// once, so that an exception block can catch the error. They enter the log when the transaction
// commits, which also decides whether they are late.
func (r *run) appendRows(rel *replicated.Relation, st *sql.Insert) (*Change, *tx.Reject) {
	s, def := r.s, rel.Def
	if rel != s.X.Relations[def.ID] {
		return nil, StreamRedefined(def)
	}
	rows, rej := insertedRows(s, st)
	if rej != nil || len(rows) == 0 {
		return &Change{}, rej
	}
	size := int64(0)
	for _, vals := range rows {
		size += engine.DatumBytes*int64(len(vals)) + int64(value.TextBytes(vals))
	}
	if !s.Budget.Charge(appendWork+rel.OpenWork+int64(len(def.Columns))+
		int64(len(rows))*(1+rel.RowWork), size) {
		return nil, table.BudgetExceeded()
	}
	if rej := table.ComputeGenerated(rel, rows, s.Env()); rej != nil {
		return nil, rej
	}
	policies := s.Policies(def.ID, false)
	policies.Query(st.Checks, r.checkRows)
	for i := 0; i < len(rows) && rej == nil; i++ {
		rej = policies.CheckNew(catalog.ForInsert, rows[i])
	}
	if rej = policies.Finish(rej); rej == nil {
		rej = validateStreamRows(s, rel, rows)
	}
	if rej != nil {
		return nil, s.Conceal(def, rej)
	}
	s.AddSideEffect(writeset.SideEffect{Stream: rel, Role: s.Member.Role, Rows: rows}, size)
	return &Change{rows: int64(len(rows))}, nil
}

// validateStreamRows rejects rows that an atomic batch could not have.
func validateStreamRows(
	s *writeset.State, rel *replicated.Relation, rows [][]value.Datum,
) *tx.Reject {
	env := s.Env()
	if s.Calls != nil { // as for a batch, the limit on a single call does not apply
		env.Meter = s.NewCalls(math.MaxInt64, s.Calls.Left)
		defer func() { s.Calls.Spend(env.Meter.Units) }()
	}
	cols, ahead := StreamBatch(rel.Def, rows).Cols, int64(s.X.Params.MaxAheadMS)*1000
	bad := rel.FirstInvalid(cols, len(rows), env, s.Now, ahead)
	switch {
	case env.Meter.Out():
		return table.BudgetExceeded()
	case bad < 0:
		return nil
	case env.Meter != nil:
		env.Meter.Spend(env.Meter.Units) // Refusal evaluates the checks again
	}
	return rel.SignedBy(s.Member.Role).Refusal(cols, bad, rel.Def.Version, s.Now, ahead)
}

// StreamBatch converts rows for a stream to columns.
func StreamBatch(def *catalog.Relation, rows [][]value.Datum) *batch.Batch {
	types := make([]value.Type, len(def.Columns))
	for i, c := range def.Columns {
		types[i] = c.Type
	}
	return batch.FromRows(types, rows, nil)
}

// StreamRedefined rejects a routine's rows for a stream that the same transaction defines.
func StreamRedefined(def *catalog.Relation) *tx.Reject {
	rej := tx.RejectSQL("55000", fmt.Sprintf(
		"cannot insert into stream %q in a transaction that creates, alters or drops it", def.Name))
	rej.Hint = "Change the definition in a separate transaction."
	return rej
}
