package client

import (
	"errors"
	"slices"
	"strings"

	"weir/app/tx"
	"weir/client/api"
	"weir/stream/row"
	"weir/stream/value"
)

// Put returns the default operation for a table row: an upsert if the writer is configured to
// replace rows and the table has a primary key, and otherwise an insert.
func (w *Writer) Put() row.Op {
	if w.config.Replace && len(w.schema.Relation.Key) > 0 {
		return row.OpUpsert
	}
	return row.OpInsert
}

// ChangeAt is WriteAt for a table: ops[i] is the operation for row i. A deleted row needs values
// only in its primary key columns.
func (w *Writer) ChangeAt(
	ops []row.Op, cols []*value.Vec, at func(rows int) (Position, error),
) error {
	if w.placed == nil {
		return errors.New("the writer's positions have not been read")
	}
	return w.write(ops, cols, 0, at)
}

// encode returns the payload of a batch.
func (w *Writer) encode(ops []row.Op, cols []*value.Vec, rows int) []byte {
	format := tx.RowFormat(w.signer.rules)
	if !w.schema.IsTable() {
		return format.Payload(cols, rows)
	}
	if ops == nil {
		ops = slices.Repeat([]row.Op{w.Put()}, rows)
	}
	return format.Changes(ops, cols, rows)
}

// IsRowError reports whether the network rejected a batch because of its rows: an invalid value, a
// duplicate key, a violated constraint, an exception of a trigger, or too much work for one
// transaction. Some rows of the batch may still be valid.
func IsRowError(err error) bool {
	var e *api.Error
	return errors.As(err, &e) && e.Code == tx.CodeSQL && (strings.HasPrefix(e.SQLState, "22") ||
		strings.HasPrefix(e.SQLState, "23") || strings.HasPrefix(e.SQLState, "P0") ||
		e.SQLState == "54000")
}

// TableChange is the part of a multi-table transaction that changes one table.
type TableChange struct {
	Writer *Writer
	Ops    []row.Op
	Cols   []*value.Vec
	At     Position
}

// Reason returns the message of a rejection without its SQLSTATE.
func Reason(err error) string {
	if e := (*api.Error)(nil); errors.As(err, &e) {
		return e.Message
	}
	return err.Error()
}

// ErrTooLong reports that a transaction body exceeds the maximum size.
var ErrTooLong = errors.New("the changes exceed the maximum size of a transaction")

// ChangeTogether applies changes to several tables atomically, in one transaction. It waits for the
// commit, so that the next transaction is ordered after this one whichever tables it changes. The
// writers must have read their positions and have no batches in flight. As with Write, an error
// leaves them unusable.
func ChangeTogether(parts []TableChange) (*api.Receipt, error) {
	payloads, size := make([][]byte, len(parts)), 0
	for i, p := range parts {
		if p.Writer.placed == nil {
			return nil, errors.New("the writer's positions have not been read")
		}
		if len(p.Ops) > 0 {
			payloads[i] = p.Writer.encode(p.Ops, p.Cols, len(p.Ops))
		}
		size += len(payloads[i])
	}
	if size > maxPayload {
		return nil, ErrTooLong
	}
	var b body
	for i := range parts {
		p := &parts[i]
		if len(p.Ops) > 0 {
			p.Writer.add(&b, payloads[i], uint32(len(p.Ops)), false)
		}
		p.Writer.addPosition(&b, &p.At)
		p.Writer.taken++
	}
	first := parts[0].Writer
	first.begin(first.taken, nil)
	receipt, err := first.send(first.taken, b)
	first.end(first.taken)
	return receipt, err
}

// Height returns the highest block that the writer has seen. All of its acknowledged writes were
// committed at or below that height.
func (w *Writer) Height() int64 { return w.signer.height.Load() }
