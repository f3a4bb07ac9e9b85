package execute

import (
	"bytes"

	"weir/app/ddl"
	"weir/app/tx"
	"weir/app/writeset"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/sql"
)

// A program at SERIALIZABLE has seen answers of statements that ROLLBACK TO took back, and errors
// that a savepoint caught. They decide what it does next, so its body has them too: they run for
// what they show, and are taken back again.

// savepoint is SAVEPOINT, RELEASE or ROLLBACK TO in a body.
type savepoint struct {
	read
	st   *sql.Savepoint
	defs ddl.Body // as they were
}

// operation judges a statement of a body behind those with effects.
func (b *Block) operation(
	t *tx.Tx, op *weirv1.Statement, defs *ddl.Body, effects []effect,
) (effect, *tx.Reject) {
	var before writeset.Mark
	catches := t.Header.GetRepeatable() && len(op.GetShown()) > 0
	if catches {
		before = b.s.Mark()
	}
	e, rej := b.checkStatement(t, op, defs)
	if rej != nil && catches && bytes.Equal(op.GetShown(), tx.ShownError(rej)) {
		b.s.Undo(before)
		return read{}, nil
	}
	p, ok := e.(savepoint)
	if !ok {
		return e, rej
	}
	p.defs = defs.Copy()
	from, rej := b.s.Savepoint(p.st, len(effects))
	if rej != nil || from < 0 {
		return p, rej
	}
	for i := range effects[from+1:] {
		switch effects[from+1+i].(type) {
		case changeOf, read, savepoint, memberEffect, *defineEffect:
			effects[from+1+i] = read{}
		default:
			return nil, tx.RejectSQL("0A000", "a savepoint takes back nothing but statements")
		}
	}
	was := effects[from].(savepoint).defs
	*defs = was.Copy()
	return p, nil
}
