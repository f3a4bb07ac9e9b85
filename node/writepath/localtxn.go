package writepath

import (
	"weir/app/auth"
	"weir/app/optimistic"
	"weir/node/session"
	"weir/stream/value"
)

// Guard calls a function that reads the snapshot of a LocalTxn, and converts its panics to errors.
type Guard func(run func() error) error

// LocalTxn runs the statements of an open transaction on a snapshot, with the code that validators
// use. It implements the methods of session.LocalTxn that do not depend on where the snapshot comes
// from. A node and a light node embed it and add the methods that read.
type Trial struct {
	Txn   *optimistic.Trial // the write set and the results so far
	guard Guard
}

// BeginLocalTxn starts a transaction that key will sign. For role, began, repeatable and temp, see
// session.OptimisticState.
func BeginTrial(
	on optimistic.Ground, guard Guard, key auth.Key, role string, began int64, repeatable bool,
	temp session.Temporary,
) (*Trial, error) {
	t := &Trial{guard: guard}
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

// Exclusive marks t as a state that changes between queries, so that a session waits for a
// cancelled query to finish.
func (t *Trial) Exclusive() {}

// Run implements session.LocalTxn.
func (t *Trial) Run(
	text string, path []string, from *session.Draw,
) (ran *session.RunResult, err error) {
	var volatile optimistic.Draws
	if from != nil { // a nil pointer must not become a non-nil interface
		volatile = from
	}
	err = t.guard(func() error {
		done, rej := t.Txn.Run(text, path, volatile)
		if rej != nil {
			return rej
		}
		ran = &session.RunResult{
			Count: done.Rows, Returned: done.Returned, Notices: Notices(done.Notices), Digest: done.Shown,
			Locks: session.RowLockSet{Exclusive: done.Wrote, Shared: done.Needs}, LastValues: done.Drawn,
			Text: done.Text, Unvalidated: done.Untold,
		}
		return nil
	})
	return ran, err
}

// Mark implements session.LocalTxn.
func (t *Trial) Mark() (undo func()) {
	m := t.Txn.Mark()
	return func() { t.Txn.Undo(m) }
}

// RowName implements session.LocalTxn.
func (t *Trial) RowName(table uint32, key []value.Datum) string { return t.Txn.RowName(table, key) }

// Hide implements session.LocalTxn.
func (t *Trial) Hide(rows []string) { t.Txn.Hide(rows) }

// CheckDeferred implements session.LocalTxn.
func (t *Trial) CheckDeferred() error { return t.guard(t.Txn.Settle) }

// TemporariesAtCommit implements session.LocalTxn.
func (t *Trial) TemporariesAtCommit() session.Temporary {
	if left := t.Txn.Left(); left != nil {
		return left
	}
	return nil
}

// Size implements session.LocalTxn.
func (t *Trial) Size() int64 { return t.Txn.Size() }

// Began implements session.LocalTxn.
func (t *Trial) Began() int64 { return t.Txn.Began() }

// Work implements session.LocalTxn.
func (t *Trial) Work() uint64 { return t.Txn.Work() }
