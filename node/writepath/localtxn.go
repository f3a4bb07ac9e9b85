package writepath

import (
	"weir/app/auth"
	"weir/app/optimistic"
	"weir/app/tx"
	"weir/node/session"
	"weir/stream/expr"
	"weir/stream/value"
)

// Guard calls a function that reads the snapshot of a LocalTxn, and converts its panics to errors.
type Guard func(run func() error) error

// LocalTxn runs the statements of an open transaction on a snapshot, with the code that validators
// use. It implements the methods of session.LocalTxn that do not depend on where the snapshot comes
// from. A node and a light node embed it and add the methods that read.
type LocalTxn struct {
	Txn   *optimistic.Txn // the write set and the results so far
	guard Guard
}

// Watch is as in optimistic.Txn.
func (t *LocalTxn) Watch(watch func(held int64) error) { t.Txn.Watch(watch) }

// SetSubject implements session.LocalTxn.
func (t *LocalTxn) SetSubject(subject string) { t.Txn.SetSubject(subject) }

// SetAppended implements session.LocalTxn.
func (t *LocalTxn) SetAppended(streams []uint32) { t.Txn.SetAppended(streams) }

// ChangesRows implements session.LocalTxn.
func (t *LocalTxn) ChangesRows() bool { return t.Txn.ChangesRows() }

// Setvals implements session.LocalTxn.
func (t *LocalTxn) Setvals() (out []session.Setval) {
	for _, v := range t.Txn.Setvals() {
		out = append(out, session.Setval(v))
	}
	return out
}

// BeginLocalTxn starts a transaction that key will sign. For role, began, repeatable and temp, see
// session.OptimisticState.
func BeginLocalTxn(
	on optimistic.ReadSnapshot, guard Guard, key auth.Key, role string, began int64, repeatable bool,
	temp session.TempRelations,
) (*LocalTxn, error) {
	t := &LocalTxn{guard: guard}
	tables, _ := temp.(*optimistic.Temporaries)
	err := guard(func() (err error) {
		t.Txn, err = optimistic.Begin(on, key, role, began, repeatable, tables)
		return err
	})
	if err != nil {
		return nil, err
	}
	return t, nil
}

// BeginRead starts a transaction that is never sent; see session.RoutineReader.
func BeginRead(on optimistic.ReadSnapshot, guard Guard, key auth.Key, role string) (
	session.ReadTxn, error,
) {
	t := &LocalTxn{guard: guard}
	return t, guard(func() (err error) {
		t.Txn, err = optimistic.BeginRead(on, key, role)
		return err
	})
}

// Exclusive marks t as a state that changes between queries, so that a session waits for a
// cancelled query to finish.
func (t *LocalTxn) Exclusive() {}

// Run implements session.LocalTxn.
func (t *LocalTxn) Run(
	text string, path []string, from *session.VolatileSource,
) (ran *session.RunResult, err error) {
	var volatile optimistic.VolatileSource
	if from != nil { // a nil pointer must not become a non-nil interface
		volatile = from
	}
	err = t.guard(func() error {
		done, rej := t.Txn.Run(text, path, volatile)
		if rej != nil {
			return rej
		}
		ran = &session.RunResult{
			Count: done.Rows, Returned: done.Returned, Notices: session.Notices(done.Notices),
			Locks: session.RowLockSet{Exclusive: done.Written, Shared: done.Needed}, LastValues: done.Drawn,
			Digest: done.Digest, Text: done.Text, Unvalidated: done.Unvalidated, Settings: done.Settings,
		}
		return nil
	})
	return ran, err
}

// Mark implements session.LocalTxn.
func (t *LocalTxn) Mark() (undo func()) {
	m := t.Txn.Mark()
	return func() { t.Txn.Undo(m) }
}

// MarkWithWork implements session.BulkInserter.
func (t *LocalTxn) MarkWithWork() (undo func()) { return t.Txn.MarkWithWork() }

// Extend is as in optimistic.Txn.
func (t *LocalTxn) Extend() (undo func()) { return t.Txn.Extend() }

// Evaluate implements session.BulkInserter.
func (t *LocalTxn) Evaluate(list [][]expr.Expr, from *session.VolatileSource) (
	rows [][]value.Datum, drawn []tx.Drawn, err error,
) {
	err = t.guard(func() (err error) {
		rows, drawn, err = t.Txn.Evaluate(list, from)
		return err
	})
	return rows, drawn, err
}

// RowName implements session.LocalTxn.
func (t *LocalTxn) RowName(table uint32, key []value.Datum) string {
	return t.Txn.RowName(table, key)
}

// OwnWrites implements session.LocalTxn.
func (t *LocalTxn) OwnWrites(table uint32) int { return t.Txn.OwnWrites(table) }

// OwnVersion implements session.LocalTxn.
func (t *LocalTxn) OwnVersion(name string) uint64 { return t.Txn.OwnVersion(name) }

// Hide implements session.LocalTxn.
func (t *LocalTxn) Hide(rows []string) { t.Txn.Hide(rows) }

// CheckDeferred implements session.LocalTxn.
func (t *LocalTxn) CheckDeferred() error { return t.guard(t.Txn.CheckDeferred) }

// TemporariesAtCommit implements session.LocalTxn.
func (t *LocalTxn) TemporariesAtCommit() session.TempRelations {
	if left := t.Txn.TemporariesAtCommit(); left != nil {
		return left
	}
	return nil
}

// Size implements session.LocalTxn.
func (t *LocalTxn) Size() int64 { return t.Txn.Size() }

// Began implements session.LocalTxn.
func (t *LocalTxn) Began() int64 { return t.Txn.Began() }

// Work implements session.LocalTxn.
func (t *LocalTxn) Work() uint64 { return t.Txn.Work() }
