package execute

import (
	"bytes"

	"weir/app/ddl"
	"weir/app/dml"
	"weir/app/members"
	"weir/app/table"
	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// changeOf is a checked INSERT, UPDATE or DELETE over a table: its overlay has the new rows.
type changeOf struct {
	*dml.Change
	drawn    []tx.Drawn
	warnings []tx.Notice
	columns  []tx.Column // of RETURNING
}

func (e changeOf) apply(b *Block, _ int) tx.OpResult {
	e.Deltas(b.stage)
	return tx.OpResult{
		Rows: e.Rows(), Height: b.height, Returned: e.Returned(), Drawn: e.drawn, Notices: e.warnings,
		Columns: e.columns,
	}
}

// checkStatement parses, binds and judges one SQL statement of a body, and stages what it does.
func (b *Block) checkStatement(t *tx.Tx, op *weirv1.Statement, defs *ddl.Body) (
	effect, *tx.Reject,
) {
	stmt, rej := b.s.Bind(op.GetSql(), op.GetPath())
	if rej != nil {
		return nil, rej
	}
	if b.s.Shown = nil; len(op.GetShown()) > 0 {
		b.s.Shown = table.NewShown(t.Header.GetRepeatable())
	}
	if b.s.Leases = nil; len(op.GetNumbers()) > 0 {
		list := tx.NumbersOf(op)
		b.s.Remember(list)
		b.s.Leases = &given{list, map[uint32]*place{}}
	}
	b.s.Warnings = nil
	keep := b.wants != nil && b.wants(t.Hash)
	if c, ok, rej := dml.Run(b.s, stmt, keep); ok {
		if rej != nil {
			return nil, rej
		}
		out := changeOf{Change: c, warnings: b.warnings()}
		if keep {
			out.drawn, out.columns = b.s.Drew(), returnedColumns(stmt)
		}
		return out, b.sameShown(op, c.Rows())
	}
	if q, ok := stmt.(*sql.Select); ok && (b.s.Shown != nil || q.Draws) {
		rows, rej := dml.Read(b.s, q)
		if rej == nil {
			rej = b.sameShown(op, int64(len(rows)))
		}
		if !keep {
			return read{rows: int64(len(rows))}, rej
		}
		return read{int64(len(rows)), rows, b.s.Drew(), b.warnings()}, rej
	}
	if st, ok := stmt.(*sql.Savepoint); ok && b.x.Rules.Programs {
		return savepoint{st: st}, nil
	}
	if members.Handles(stmt) {
		m := b.s.Members()
		return memberEffect{m}, members.Run(m, b.s.Member, stmt)
	}
	steps, rej := defs.Run(stmt)
	if rej == nil {
		rej = b.sameShown(op, defs.Rows)
	}
	return &defineEffect{defs, steps, defs.Rows, b.warnings(), defs.Checking}, rej
}

// warnings are those of the last statement, unless its session has run it and warned already.
func (b *Block) warnings() []tx.Notice {
	if b.s.Shown != nil {
		return nil
	}
	return b.s.Warnings
}

// returnedColumns describes the rows that a write gives back.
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

// read is the effect of a query, which has none left: that its answer is the same has been checked,
// and sequences that it has set stand in their unit.
type read struct {
	rows     int64
	returned [][]value.Datum
	drawn    []tx.Drawn
	warnings []tx.Notice
}

func (e read) apply(b *Block, _ int) tx.OpResult {
	return tx.OpResult{
		Height: b.height, Rows: e.rows, Returned: e.returned, Drawn: e.drawn, Notices: e.warnings,
	}
}

// sameShown refuses a body whose program was shown something else.
func (b *Block) sameShown(op *weirv1.Statement, rows int64) *tx.Reject {
	if b.s.Shown == nil || bytes.Equal(b.s.Shown.Sum(rows), op.GetShown()) {
		return nil
	}
	return tx.ShownDiffers()
}

// oldest is by how much what now() gives may be older than the block, in microseconds.
const oldest = 3600 * 1_000_000

// begin refuses a body that began too long ago, or later than the block.
func (b *Block) begin(t *tx.Tx) *tx.Reject {
	began := int64(t.Header.GetBegan())
	if began == 0 {
		return nil
	}
	if began > b.now || began < b.now-oldest {
		return tx.ShownDiffers()
	}
	b.s.Began = began
	return nil
}
