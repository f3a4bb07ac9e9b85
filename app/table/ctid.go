package table

import (
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/expr"
	"weir/stream/fn/texts"
	"weir/stream/row"
	"weir/stream/value"
)

// CheckCTIDs rejects a statement if two rows of the table have the same ctid, which the given
// expression computes. It reads only the rows whose ctid is a hash, since the others contain their
// keys.
func (w *Writer) CheckCTIDs(ctid expr.Expr) (rej *tx.Reject) {
	seen := map[string]bool{}
	visit := func(_, entry []byte) bool {
		w.pay(entry)
		if rej = w.spent(); rej != nil {
			return false
		}
		d, fault := expr.EvalRow(ctid, w.decode(entry), w.env)
		switch {
		case fault != nil:
			rej = tx.RejectError(fault)
		case len(seen) == StatementRows:
			rej = TooManyRows()
			rej.Hint = "Identify the rows by their primary key instead of ctid."
		case seen[d.S]:
			rej = tx.RejectSQL("21000", "two rows of "+txt.Quote(w.rel.Def.Name)+" have the same ctid")
			rej.Hint = "Identify the rows by their primary key."
		}
		seen[d.S] = true
		return rej == nil
	}
	column := w.rel.Def.IntegerKey()
	if column < 0 {
		w.overlay.Scan(nil, nil, visit)
		return rej
	}
	kind := w.rel.Def.Columns[column].Type.Kind
	key := func(n int64) []byte {
		return row.AppendKeyDatums(nil, []value.Datum{value.NewInt(kind, n)})
	}
	if w.overlay.Scan(nil, key(0), visit); rej == nil && kind == value.Int8 {
		w.overlay.Scan(key(texts.HashedBlocks), nil, visit)
	}
	return rej
}
