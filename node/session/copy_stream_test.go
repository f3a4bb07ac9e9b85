package session

import (
	"context"
	"errors"
	"strings"
	"testing"

	"weir/app/table"
	"weir/app/tx"
	"weir/node/pgwire"
	"weir/protocol"
	"weir/stream/batch"
	"weir/stream/row"
	"weir/stream/value"
)

// TestCutRowsIntoTransactions checks that each part respects the row limit of a batch and the size
// limit of a transaction, and that the parts together contain all rows.
func TestCutRowsIntoTransactions(t *testing.T) {
	lim := tx.DefaultLimits()
	for _, c := range []struct {
		rows, bytes int // bytes is the size of each row
		parts       int
	}{
		{1, 1, 1},
		{8192, 1, 1},
		{8193, 1, 2},
		{20_000, 1, 3},
		{30, 60_000, 2},
	} {
		given := make([][]value.Datum, c.rows)
		for i := range given {
			given[i] = []value.Datum{value.NewInt8(int64(i)), value.NewText(strings.Repeat("x", c.bytes))}
		}
		types := []value.Type{value.Of(value.Int8), value.Of(value.Text)}
		b := batch.FromRows(types, given, nil)
		next := int64(0)
		parts := splitRows(Rows{Cols: b.Cols, N: b.Len}, lim)
		for _, p := range parts {
			if size := len(row.EncodePayload(p.Cols, p.N)); size > lim.TxBytes {
				t.Errorf("%+v: a part has %d bytes", c, size)
			}
			for _, id := range p.Cols[0].Ints {
				if id != next {
					t.Fatalf("%+v: row %d comes where row %d should", c, id, next)
				}
				next++
			}
		}
		if len(parts) != c.parts || next != int64(c.rows) {
			t.Errorf("%+v: %d parts with %d rows", c, len(parts), next)
		}
	}
}

func TestInterruptedCopyReportsCommittedRows(t *testing.T) {
	refused := tx.Rejectf(tx.CodeSuspended, "no")
	for _, c := range []struct {
		err        error
		sent       int
		state, say string
	}{
		{refused, 0, "55000", ""},
		{refused, 10, "55000", "The first 10 of 30 rows were committed."},
		{context.Canceled, 10, "57014", "The first 10 of 30 rows were committed."},
		{
			&pgwire.Error{SQLState: "08007", Detail: "Wait."}, 10, "08007",
			"The first 10 of 30 rows were committed; the outcome of the next 5 is not known. Wait.",
		},
	} {
		e, ok := errors.AsType[*pgwire.Error](ClientError(withProgress(c.err, c.sent, 5, 30)))
		if !ok || e.SQLState != c.state || e.Detail != c.say {
			t.Errorf("%v after %d rows: %+v", c.err, c.sent, e)
		}
	}
}

func TestLimitsOfTheRowsForAStream(t *testing.T) {
	for version, rows := range map[uint32]int{4: 8192, 5: table.StatementRows} {
		q := txnBuffer{Limits: tx.LimitsOf(protocol.For(version))}
		if err := q.checkStreamSize(rows, maxStreamBytes); err != nil {
			t.Errorf("version %d, at the limits: %v", version, err)
		}
		if q.checkStreamSize(rows+1, 0) == nil || q.checkStreamSize(1, maxStreamBytes+1) == nil {
			t.Errorf("version %d accepts more than the limits", version)
		}
	}
}
