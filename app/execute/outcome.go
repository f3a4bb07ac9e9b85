package execute

import (
	"fmt"

	"weir/app/outcome"
	"weir/app/tx"
	"weir/protocol/feature"
	"weir/stream/value"
)

// outcomeUnitBytes is the number of bytes of an outcome for a unit of work. Every node stores them,
// so the outcomes of a block should not be much larger than a block.
const outcomeUnitBytes = 4

// beginOutcome starts to record the outcome of a call. It must follow the checks of the signer, the
// nonce and the expiry: a rejection by those says nothing about earlier or later blocks.
func (b *blockExecutor) beginOutcome(t *tx.Tx) {
	if b.x.Rules.Supports(feature.Routines) && t.IsCall() {
		b.outcome = &outcome.Outcome{Tx: t.Hash, SQLState: outcome.Success}
	}
}

// recordRows adds the rows that a statement returns to the outcome, if one is being recorded.
func (b *blockExecutor) recordRows(e effect) *tx.Reject {
	if b.outcome == nil {
		return nil
	}
	var columns []tx.Column
	var rows [][]value.Datum
	switch e := mainOf(e).(type) {
	case queryEffect:
		columns, rows = e.columns, e.returned
	case dmlEffect:
		columns, rows = e.columns, e.returned
	}
	o, size := b.outcome, len(b.outcome.Encode())
	fits := func(texts, bytes int) bool {
		bytes += texts * outcome.TextOverhead
		size += bytes
		b.s.Budget.Charge(int64(min(bytes, outcome.MaxBytes)/outcomeUnitBytes), 0)
		return size <= outcome.MaxBytes
	}
	for _, c := range columns {
		column := outcome.Column{Name: c.Name, Type: c.Type.String()}
		if o.Columns = append(o.Columns, column); !fits(2, len(column.Name)+len(column.Type)) {
			return errOutcomeSize()
		}
	}
	for _, row := range rows {
		texts := make([]*string, len(columns))
		for i, c := range columns {
			// Charge before formatting: each level of records and arrays can double the quotes.
			b.s.Budget.Charge(0, int64(row[i].VarBytes())<<nesting(c.Type))
			text := value.Format(row[i])
			if !fits(1, len(text)) {
				return errOutcomeSize()
			}
			if !row[i].IsNull() {
				texts[i] = &text
			}
		}
		o.Rows = append(o.Rows, texts)
	}
	return nil
}

// nesting returns the levels of records and arrays in a type.
func nesting(t value.Type) (levels int) {
	switch t.Kind {
	case value.Array:
		return 1 + nesting(t.ElemType())
	case value.Record:
		for f := range t.EachField() {
			levels = max(levels, nesting(f.Type))
		}
		return 1 + levels
	}
	return 0
}

func errOutcomeSize() *tx.Reject {
	return tx.RejectSQL("54000", fmt.Sprintf(
		"the values that the call returns exceed the fixed limit of %d KiB", outcome.MaxBytes>>10))
}

// takeOutcome returns the encoded outcome of the current transaction, or nil if it has none. final
// says that a rejection has been recorded, so that no later block can apply the transaction.
func (b *blockExecutor) takeOutcome(rej *tx.Reject, final bool) []byte {
	o := b.outcome
	switch b.outcome = nil; {
	case o == nil || !final:
		return nil
	case rej != nil:
		o = &outcome.Outcome{Tx: o.Tx, SQLState: rej.SQLState}
	}
	return o.Encode()
}
