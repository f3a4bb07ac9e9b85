package dml

import (
	"fmt"
	"math"
	"slices"

	"weir/app/auth"
	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/sql"
	"weir/stream/value"
)

// appendWork is the work of validating the rows of one INSERT into a stream, in addition to a unit
// for each column and each row.
const appendWork = 8

// isNewStream reports whether the transaction has created a stream, and can add rows to it. No
// batch can name such a stream, because it has no ID in advance.
func isNewStream(s *writeset.State, id uint32) bool {
	return s.X.Rules.Supports(feature.NewStreamRows) && s.X.Relations[id] == nil
}

// signersRows returns the side effect for rows that take the place of a batch. A node is their
// producer, as it is of the batches that it signs. Any other signer will use another writer name,
// so the producer of these rows must not hold back the watermark.
func signersRows(s *writeset.State, rel *replicated.Relation) writeset.SideEffect {
	e := writeset.SideEffect{Stream: rel, Role: s.Member.Role, Closes: s.Member.Gateway == ""}
	if !e.Closes {
		e.Writer = auth.GatewayPrefix + s.Member.Gateway
	}
	return e
}

// appendRows executes an INSERT into a stream that is new, or on behalf of a routine. It validates
// the rows at once, so that an exception block can catch the error. They enter the log when the
// transaction commits, which also decides whether they are late.
func (r *run) appendRows(rel *replicated.Relation, st *sql.Insert) (*Change, *tx.Reject) {
	s, def := r.s, rel.Def
	if rel != s.X.Relations[def.ID] && !isNewStream(s, def.ID) {
		return nil, StreamRedefined(def)
	}
	rows, rej := insertedRows(s, st)
	if rej != nil || len(rows) == 0 {
		return &Change{}, rej
	}
	e := writeset.SideEffect{Stream: rel, Role: s.Member.Role}
	if !s.InRoutine() {
		e = signersRows(s, rel)
	}
	e.Rows = rows
	if rej := r.addStreamRows(e, st); rej != nil {
		return nil, rej
	}
	return &Change{rows: int64(len(rows))}, nil
}

// AppendLoad adds the rows of a load to a stream. Unless it is a StreamLoad, they are those of a
// table, and are appended with the transaction, as the rows of a routine are.
func AppendLoad(s *writeset.State, stream uint32, l *Load) *tx.Reject {
	if l.Def.ID == stream {
		return l.attachToStream(s)
	}
	rel, rej := s.TargetUnderPolicies(stream, sql.PrivInsert)
	if rej != nil {
		return rej
	}
	def, from, to := rel.Def, l.Def.ShownColumns(), rel.Def.ShownColumns()
	sameType := func(a, b int) bool { return l.Def.Columns[a].Type == def.Columns[b].Type }
	switch {
	case rel != s.X.Relations[stream] && !isNewStream(s, stream):
		return StreamRedefined(def)
	case l.Def.ID != 0 || l.Job != nil || !slices.EqualFunc(from, to, sameType):
		return DefinitionChanged(def.Name)
	case !l.Few():
		return StreamTooLarge(table.StatementRows, "rows")
	case !s.Budget.Charge(int64(l.Rows), int64(l.Rows)*int64(len(def.Columns))*engine.DatumBytes):
		return table.BudgetExceeded()
	}
	loaded, err := replicated.NewRelation(l.Def)
	invariant.Check(err == nil, "the definition of load %d does not load: %v", l.ID, err)
	e := signersRows(s, rel)
	s.Overlay(units.RowsOf(l.Def)).Scan(nil, nil, func(_, entry []byte) bool {
		_, vals, err := loaded.Shape.DecodeEntry(entry)
		invariant.Check(err == nil, "a row of load %d is broken: %v", l.ID, err)
		row := make([]value.Datum, len(def.Columns))
		for i, c := range to {
			row[c] = vals[from[i]]
		}
		e.Rows = append(e.Rows, row)
		return s.Budget.Charge(0, int64(value.TextBytes(row)))
	})
	return (&run{s: s}).addStreamRows(e, nil)
}

// StreamTooLarge rejects a transaction that adds too much to a stream.
func StreamTooLarge(limit int, unit string) *tx.Reject {
	rej := tx.RejectSQL("54000",
		fmt.Sprintf("a transaction cannot add more than %d %s to a stream", limit, unit))
	rej.Hint = "Split it, or use weir load, which commits in parts and resumes after a failure."
	return rej
}

// addStreamRows validates the rows of a side effect, and records it. st is nil for a load, whose
// policies are checked like those of a batch.
func (r *run) addStreamRows(e writeset.SideEffect, st *sql.Insert) (rej *tx.Reject) {
	s, rel, def, rows := r.s, e.Stream, e.Stream.Def, e.Rows
	size := int64(0)
	for _, vals := range rows {
		size += engine.DatumBytes*int64(len(vals)) + int64(value.TextBytes(vals))
	}
	if !s.Budget.Charge(appendWork+rel.OpenWork+int64(len(def.Columns))+
		int64(len(rows))*(1+rel.RowWork), size) {
		return table.BudgetExceeded()
	}
	if rej := table.ComputeGenerated(rel, rows, s.Env()); rej != nil {
		return rej
	}
	policies := s.Policies(def.ID, false)
	if st != nil {
		policies.Query(st.Checks, r.checkRows)
	}
	for i := 0; i < len(rows) && rej == nil; i++ {
		rej = policies.CheckNew(catalog.ForInsert, rows[i])
	}
	if rej = policies.Finish(rej); rej == nil {
		rej = validateStreamRows(s, rel, StreamBatch(def, rows).Cols, len(rows))
	}
	if rej != nil {
		return s.Conceal(def, rej)
	}
	s.AddSideEffect(e, size)
	return nil
}

// validateStreamRows rejects rows that an atomic batch could not have.
func validateStreamRows(
	s *writeset.State, rel *replicated.Relation, cols []*value.Vec, n int,
) *tx.Reject {
	env := s.Env()
	if s.Calls != nil { // as for a batch, the limit on a single call does not apply
		env.Meter = s.NewCalls(math.MaxInt64, s.Calls.Left)
		defer func() { s.Calls.Spend(env.Meter.Units) }()
	}
	ahead := int64(s.X.Params.MaxAheadMS) * 1000
	bad := rel.FirstInvalid(cols, n, env, s.Now, ahead)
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
	return batch.FromRows(columnTypes(def), rows, nil)
}

func columnTypes(def *catalog.Relation) []value.Type {
	types := make([]value.Type, len(def.Columns))
	for i, c := range def.Columns {
		types[i] = c.Type
	}
	return types
}

// StreamRedefined rejects a routine's rows for a stream that the same transaction defines.
func StreamRedefined(def *catalog.Relation) *tx.Reject {
	rej := tx.RejectSQL("55000", txt.Sprintf(
		"cannot insert into stream %q in a transaction that changes its definition", def.Name))
	rej.Hint = "Change the definition in a separate transaction."
	return rej
}
