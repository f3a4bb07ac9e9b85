package client

import (
	"errors"
	"strings"

	"weir/app/tx"
	"weir/client/api"
	"weir/stream/row"
	"weir/stream/value"
)

// Put is what a row does to a table that is not said to do anything else: it is new, or replaces
// the one with its key. Without a key each row is new.
func (w *Writer) Put() row.Op {
	if w.config.Replace && len(w.schema.Relation.Key) > 0 {
		return row.OpUpsert
	}
	return row.OpInsert
}

// ChangeAt is WriteAt for a table, in which ops[i] says what row i does. A row that is deleted
// needs values in the columns of the key alone.
func (w *Writer) ChangeAt(
	ops []row.Op, cols []*value.Vec, at func(rows int) (Position, error),
) error {
	if w.placed == nil {
		return errors.New("the writer's positions have not been read")
	}
	return w.write(ops, cols, 0, at)
}

// encode makes the payload of a batch.
func (w *Writer) encode(ops []row.Op, cols []*value.Vec, rows int) []byte {
	format, cols := tx.RowFormat(w.signer.rules), tx.AcceptedNumbers(w.signer.rules, cols)
	if !w.schema.IsTable() {
		return format.Payload(cols, rows)
	}
	if ops == nil {
		put := w.Put()
		ops = make([]row.Op, rows)
		for i := range ops {
			ops[i] = put
		}
	}
	return format.Changes(ops, cols, rows)
}

// Refused reports whether the network has refused a batch because of one of its rows: a value, a
// key that is taken, a condition of the table that fails, or because all together are too much
// work. Other rows may be good.
func Refused(err error) bool {
	var e *api.Error
	return errors.As(err, &e) && e.Code == tx.CodeSQL && (strings.HasPrefix(e.SQLState, "22") ||
		strings.HasPrefix(e.SQLState, "23") || e.SQLState == "54000")
}

// Together is what a body that changes several tables has for one of them.
type Together struct {
	Writer *Writer
	Ops    []row.Op
	Cols   []*value.Vec
	At     Position
}

// Reason is why the network has refused something, without its SQLSTATE.
func Reason(err error) string {
	if e := (*api.Error)(nil); errors.As(err, &e) {
		return e.Message
	}
	return err.Error()
}

// ErrTooLong is a body that is longer than the network takes.
var ErrTooLong = errors.New("the body is longer than a transaction may be")

// ChangeTogether applies changes of several tables in one body: all or none. It returns when they
// are in, so that the next body follows them whichever tables it has. The writers must have read
// their positions and have nothing under way, and their errors are final as those of Write.
func ChangeTogether(parts []Together) (*api.Receipt, error) {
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
		p.Writer.place(&b, &p.At)
		p.Writer.taken++
	}
	first := parts[0].Writer
	first.begin(first.taken, nil)
	receipt, err := first.send(first.taken, b)
	first.end(first.taken)
	return receipt, err
}

// Height is the highest block that the writer has heard of: what it has written is in by then.
func (w *Writer) Height() int64 { return w.signer.height.Load() }
