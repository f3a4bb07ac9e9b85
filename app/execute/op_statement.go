package execute

import (
	"bytes"
	"cmp"

	"weir/app/auth"
	"weir/app/ddl"
	"weir/app/dml"
	"weir/app/members"
	"weir/app/routine"
	"weir/app/statement"
	"weir/app/table"
	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol/feature"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// dmlEffect is a validated INSERT, UPDATE or DELETE, whose rows are in the write set.
type dmlEffect struct {
	*dml.Change
	drawn    []tx.Drawn
	warnings []tx.Notice
	columns  []tx.Column // of RETURNING
	returned [][]value.Datum
}

func (e dmlEffect) apply(b *blockState, _ int) tx.OpResult {
	e.Deltas(b.stage)
	return tx.OpResult{
		Rows: e.Rows(), Height: b.height, Returned: e.returned, Drawn: e.drawn, Notices: e.warnings,
		Columns: e.columns, Routine: true,
	}
}

// checkStatement parses, binds and executes one SQL statement in the write set. If the statement
// carries a result digest, it also performs conflict detection.
func (b *blockExecutor) checkStatement(t *tx.Tx, op *weirv1.Statement, defs *ddl.Runner) (
	effect, *tx.Reject,
) {
	defer func(signer auth.Member) { b.s.Member = signer }(b.s.Member)
	text, rej := b.s.AssumeRole(op.GetSql())
	if rej != nil {
		return nil, rej
	}
	stmt, rej := b.s.BindToRun(text, op.GetPath(), nil)
	if rej == nil {
		rej = checkInGroup(t, stmt)
	}
	if rej != nil {
		return nil, rej
	}
	if len(t.Batches) == 0 {
		defs.Signature = t.Signature()
	}
	return b.checkBound(t, op, stmt, defs)
}

// checkBound is checkStatement for a statement that has been bound.
func (b *blockExecutor) checkBound(
	t *tx.Tx, op *weirv1.Statement, stmt sql.Statement, defs *ddl.Runner,
) (effect, *tx.Reject) {
	defer routine.Attach(b.s, defs, stmt)()
	e, rej := b.runBound(t, op, stmt, defs)
	if rej != nil {
		return nil, rej.After(b.warnings())
	}
	return b.withNested(e), nil
}

// runBound executes a statement in the write set.
func (b *blockExecutor) runBound(
	t *tx.Tx, op *weirv1.Statement, stmt sql.Statement, defs *ddl.Runner,
) (effect, *tx.Reject) {
	if b.s.Digest = nil; len(op.GetShown()) > 0 {
		b.s.Digest = table.NewResultDigest(t.Header.GetRepeatable())
	}
	b.s.HasSession = b.s.Digest != nil
	list := tx.NumbersOf(op)
	b.useInputs(list)
	if b.s.Leases = nil; len(list) > 0 {
		b.s.Remember(list, t.Header.GetBegan() != 0)
		b.s.Leases = &leasedNumbers{list, map[uint32]*leaseCursor{}}
	}
	if rej := cmp.Or(b.checkOwnRows(stmt), ddl.CheckImmediate(b.s, stmt)); rej != nil {
		return nil, rej
	}
	b.s.Warnings = nil
	keep := b.outcome != nil || b.wants != nil && b.wants(t.Hash)
	if c, ok, rej := dml.Run(b.s, stmt, keep); ok {
		if rej != nil {
			return nil, rej
		}
		out := dmlEffect{Change: c, warnings: b.warnings()}
		if keep {
			out.drawn, out.columns = b.s.LastValues(), returnedColumns(stmt)
			out.returned = c.Returned()
		}
		return out, b.detectConflict(op, c.Rows())
	}
	if q, ok := stmt.(*sql.Select); ok && (b.s.Digest != nil || q.Draws) {
		rows, rej := dml.Read(b.s, q)
		if rej == nil {
			rej = b.detectConflict(op, int64(len(rows)))
		}
		if !keep {
			return queryEffect{rows: int64(len(rows))}, rej
		}
		return queryEffect{int64(len(rows)), rows, b.s.LastValues(), b.warnings(), returnedColumns(q)},
			rej
	}
	if st, ok := stmt.(*sql.Savepoint); ok && b.x.Rules.Supports(feature.Savepoints) {
		return savepoint{st: st}, nil
	}
	if _, ok := stmt.(*sql.SetConstraints); !ok && b.s.Subject != "" {
		return nil, tx.NotForCustomers(stmt.Tag())
	}
	if b.s.Staging != nil {
		return nil, dml.NotInSteps("It has the statement " + stmt.Tag() + ".")
	}
	switch st, _ := stmt.(*sql.Attach); {
	case st == nil || st.Step == 0:
	case st.Staged && isFirst(t, op):
		return b.checkStagedStep(t, st, defs)
	case !st.Staged && defs.Alone:
		return b.checkStep(st, defs)
	}
	if members.Handles(stmt) {
		return b.checkMembership(t, stmt, defs)
	}
	_, defs.Text, _ = statement.CutRole(op.GetSql())
	steps, rej := defs.Run(stmt)
	if rej == nil {
		rej = b.detectConflict(op, defs.Rows)
	}
	return &defineEffect{defs, steps, defs.Rows, b.warnings(), defs.Validating}, rej
}

// checkMembership executes a membership statement. A vote can run a script.
func (b *blockExecutor) checkMembership(t *tx.Tx, stmt sql.Statement, defs *ddl.Runner) (
	effect, *tx.Reject,
) {
	m, votes := b.s.Members(), &voteExecutor{b: b, t: t, alone: defs.Alone}
	m.Executor = votes
	rej := members.Run(m, b.s.Member, stmt)
	m.Notices = append(m.Notices, votes.notices...)
	if votes.effects != nil {
		return scriptEffect{b, append(votes.effects, memberEffect{m})}, rej
	}
	if rej == nil && m.Regrouped && !b.s.Member.Network {
		return &defineEffect{runner: defs, steps: defs.Regrouped(m)}, nil
	}
	return memberEffect{m}, rej
}

// warnings returns the warnings of the last statement, unless its session has already run it on a
// snapshot and reported them.
func (b *blockExecutor) warnings() []tx.Notice {
	if b.s.Digest != nil {
		return nil
	}
	return b.s.Warnings
}

// returnedColumns describes the rows that a statement returns.
func returnedColumns(stmt sql.Statement) (out []tx.Column) {
	var fields []plan.Field
	if q, ok := stmt.(*sql.Select); ok {
		fields = q.Columns
	} else if r := sql.Returns(stmt); r != nil {
		fields = r.Columns
	}
	for _, f := range fields {
		out = append(out, tx.Column{Name: f.Name, Type: f.Type})
	}
	return out
}

// queryEffect is the effect of a query. Nothing remains to be applied: its result digest has been
// checked, and its changes to sequences are in the write set.
type queryEffect struct {
	rows     int64
	returned [][]value.Datum
	drawn    []tx.Drawn
	warnings []tx.Notice
	columns  []tx.Column
}

func (e queryEffect) apply(b *blockState, _ int) tx.OpResult {
	return tx.OpResult{
		Height: b.height, Rows: e.rows, Returned: e.returned, Drawn: e.drawn, Notices: e.warnings,
		Columns: e.columns, Routine: true,
	}
}

// detectConflict performs conflict detection for optimistic concurrency control. It rejects the
// transaction if the statement's result digest differs from the digest of the result that the
// client saw.
func (b *blockExecutor) detectConflict(op *weirv1.Statement, rows int64) *tx.Reject {
	if b.s.Digest == nil || bytes.Equal(b.s.SumDigest(rows), op.GetShown()) {
		return nil
	}
	return tx.ShownDiffers()
}

// maxTxAgeMicros limits how far a transaction's now() may precede block time.
const maxTxAgeMicros = 3600 * 1_000_000

// setStartTime sets the transaction's now(). It rejects a transaction that started too long ago or
// after block time.
func (b *blockExecutor) setStartTime(t *tx.Tx) *tx.Reject {
	began := int64(t.Header.GetBegan())
	if began == 0 {
		return nil
	}
	if began > b.now || began < b.now-maxTxAgeMicros {
		return tx.ShownDiffers()
	}
	b.s.Began = began
	return nil
}
