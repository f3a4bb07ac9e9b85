package execute

import (
	"slices"

	"weir/app/ddl"
	"weir/app/dml"
	"weir/app/routine"
	"weir/app/tx"
	"weir/app/units"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/value"
)

// stageEffect is a validated part of a load. Its rows are in the write set, in storage that no
// relation uses.
type stageEffect struct {
	rows, size int
	drawn      []tx.Drawn
}

func (e stageEffect) apply(b *blockState, _ int) tx.OpResult {
	b.payload += e.size
	b.rows += uint64(e.rows)
	return tx.OpResult{Rows: int64(e.rows), Height: b.height, Part: true, Drawn: e.drawn}
}

// checkStage validates the rows of a load part. A part without rows drops the load.
func (b *blockExecutor) checkStage(t *tx.Tx) (effect, *tx.Reject) {
	if t.Stage.GetRows() == 0 {
		l, rej := dml.FindLoad(b.s, t.Stage.GetLoad())
		if rej != nil {
			return nil, rej
		}
		return dropLoadEffect{l}, nil
	}
	raw, rej := t.UnpackPart(&b.frames)
	if rej != nil {
		return nil, rej
	}
	b.loading = true
	p, rej := dml.OpenPart(b.s, t.Stage, raw)
	if rej != nil {
		return nil, rej
	}
	if rej := b.checkEnumLabels(p.Def(), p.Cols); rej != nil {
		return nil, rej
	}
	rej = p.Write(b.s, t)
	return stageEffect{int(t.Stage.GetRows()), len(raw), b.s.LastValues()}, rej
}

// stepEffect is a validated step of a load's job. Its rows are in the write set.
type stepEffect struct {
	dml.Progress
	work  int64 // that it used, by which a node sizes the next step
	drawn []tx.Drawn
	// notices are those of its triggers.
	notices []tx.Notice
}

// isFirst reports whether a statement is the first operation of a transaction, and no part of a
// script.
func isFirst(t *tx.Tx, op *weirv1.Statement) bool {
	return t != nil && op != nil && len(t.Header.GetOperations()) > 0 &&
		op == t.Header.GetOperations()[0].GetStatement()
}

func isStep(e effect) bool {
	_, ok := mainOf(e).(stepEffect)
	return ok
}

// stepColumns describes the row that a step returns.
var stepColumns = []tx.Column{
	{Name: "state", Type: value.Of(value.Text)},
	{Name: "rows", Type: value.Of(value.Int8)},
	{Name: "work", Type: value.Of(value.Int8)},
	{Name: "table", Type: value.Of(value.Int8)},
}

func (e stepEffect) apply(b *blockState, _ int) tx.OpResult {
	b.rows += uint64(e.Written)
	return tx.OpResult{
		Rows: e.Affected, Height: b.height, Part: true, Drawn: e.drawn, Columns: stepColumns,
		Notices: e.notices,
		Returned: [][]value.Datum{{
			value.NewText(string(e.State)), value.NewInt8(e.Total), value.NewInt8(e.work),
			value.NewInt8(int64(e.Table)),
		}},
	}
}

// checkStep executes one step of a load's job.
func (b *blockExecutor) checkStep(st *sql.Attach, defs *ddl.Runner) (effect, *tx.Reject) {
	b.loading = true
	before := b.s.Budget.Remaining()
	p, rej := defs.Advance(st)
	b.s.PayCalls()
	return stepEffect{p, before - b.s.Budget.Remaining(), b.s.LastValues(), nil}, rej
}

// checkStagedStep executes one step of a staged job, with the other statements of its transaction.
func (b *blockExecutor) checkStagedStep(t *tx.Tx, st *sql.Attach, defs *ddl.Runner) (
	effect, *tx.Reject,
) {
	before, rest := b.s.Budget.Remaining(), t.Header.GetOperations()[1:]
	if b.s.Member.Session != "" || st.Statement != "" &&
		slices.ContainsFunc(rest, func(op *weirv1.Operation) bool { return op.GetStatement() != nil }) {
		return nil, tx.RejectSQL("25001", "this step cannot have a role or further statements")
	}
	var stmt sql.Statement
	if st.Statement != "" {
		var rej *tx.Reject
		if stmt, rej = b.s.Bind(st.Statement, b.s.Path); rej != nil {
			return nil, rej
		}
		defer routine.Attach(b.s, defs, stmt)()
	}
	p, rej := dml.RunStaged(b.s, st, stmt, func() (rej *tx.Reject) {
		b.s.Seed = b.seedOf(t, st.Nonce, 0)
		var effects []effect // only savepoints need them
		for i := 0; i < len(rest) && rej == nil; i++ {
			if op := rest[i].GetStatement(); op != nil {
				var e effect
				b.s.ResetSettings()
				e, rej = b.checkWithSavepoints(t, op, defs, effects)
				effects = append(effects, e)
				b.s.PayCalls()
			}
		}
		return rej
	})
	b.s.PayCalls()
	return stepEffect{p, before - b.s.Budget.Remaining(), b.s.LastValues(), b.warnings()}, rej
}

// dropLoadEffect drops an abandoned load.
type dropLoadEffect struct{ *dml.Load }

func (e dropLoadEffect) apply(b *blockState, _ int) tx.OpResult {
	e.Forget(b.s)
	b.DropLoad(e.Def)
	b.DropChangeLogs(e.Load)
	return tx.OpResult{Height: b.height}
}

// DropLoad implements ddl.Block.
func (b *blockState) DropLoad(def *catalog.Relation) {
	b.s.Overlay(units.RowsOf(def)).Undo(0)
	b.ledger.Drop(units.RowsOf(def))
	b.updateConstraintUnits(def, nil)
}

// DropChangeLogs implements ddl.Block.
func (b *blockState) DropChangeLogs(l *dml.Load) {
	for _, u := range l.ChangeLogs() {
		b.s.Overlay(u).Undo(0)
		b.ledger.Drop(u)
	}
}

// applyLoads writes the rows of load parts to the ledger. It also drops at most one expired load
// per block, because the ledger drops a unit at once, whatever its size.
func (b *blockMaintenance) applyLoads() {
	if !b.delivered {
		return
	}
	for _, l := range dml.Loads(b.meta) {
		if l.Expired(uint64(b.height), uint64(b.now)) {
			dropLoadEffect{l}.apply(b.blockState, 0)
			break
		}
	}
	if !b.loading {
		return
	}
	for _, l := range dml.Loads(b.meta) {
		b.apply(units.RowsOf(l.Def), b.s.Overlay(units.RowsOf(l.Def)).Net())
	}
}
