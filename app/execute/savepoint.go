package execute

import (
	"bytes"

	"weir/app/ddl"
	"weir/app/tx"
	"weir/app/writeset"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/sql"
)

// A client at SERIALIZABLE has seen the results of statements that ROLLBACK TO later undid, and
// errors that a savepoint caught. These may have influenced its later statements, so the
// transaction includes them. They are executed for conflict detection and then rolled back again.

// savepoint is a SAVEPOINT, RELEASE or ROLLBACK TO statement in a transaction.
type savepoint struct {
	queryEffect
	st   *sql.Savepoint
	defs ddl.Runner // copy taken at the savepoint
}

// checkWithSavepoints validates a statement that follows the given effects. It accepts an error
// that the client saw and caught, and cancels the effects that a ROLLBACK TO undoes.
func (b *blockExecutor) checkWithSavepoints(
	t *tx.Tx, op *weirv1.Statement, defs *ddl.Runner, effects []effect,
) (effect, *tx.Reject) {
	var before writeset.Mark
	catches := t.Header.GetRepeatable() && len(op.GetShown()) > 0
	if catches {
		before = b.s.Mark()
	}
	e, rej := b.checkStatement(t, op, defs)
	if rej != nil && catches && bytes.Equal(op.GetShown(), tx.ShownError(rej)) {
		b.s.Undo(before)
		return queryEffect{}, nil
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
		case dmlEffect, queryEffect, savepoint, memberEffect, *defineEffect, *callEffect:
			effects[from+1+i] = queryEffect{}
		default:
			return nil, tx.RejectSQL("0A000", "ROLLBACK TO SAVEPOINT can undo only SQL statements")
		}
	}
	was := effects[from].(savepoint).defs
	*defs = was.Copy()
	return p, nil
}
