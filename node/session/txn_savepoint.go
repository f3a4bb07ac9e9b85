package session

import (
	"context"
	"fmt"

	"weir/node/pgwire"
	"weir/stream/sql"
)

// MaxSavepoints bounds the savepoints of a transaction block; else 54000.
const MaxSavepoints = 1000

// savepoint is how far a transaction block was at SAVEPOINT.
type savepoint struct {
	name  string
	queue body
	rows  int    // that it had
	undo  func() // takes back what came later; nil: the block had done nothing
	also  func() // the same for what the session keeps beside the block
}

// Savepoint runs SAVEPOINT, RELEASE and ROLLBACK TO. also takes back what the session keeps beside
// the block.
func (b *Block) Savepoint(st *sql.Savepoint, also func()) error {
	if st.Do == sql.SavepointSet {
		if len(b.savepoints) == MaxSavepoints {
			return &pgwire.Error{
				SQLState: "54000",
				Message:  fmt.Sprintf("a transaction block has at most %d savepoints", MaxSavepoints),
			}
		}
		at := savepoint{
			name: st.Name, queue: b.Queue.Clone(), rows: b.locks.Holds(b.owner), also: also,
		}
		if b.Trial != nil {
			at.undo = b.Trial.Mark()
		}
		b.savepoints = append(b.savepoints, at)
		return b.set()
	}
	at := len(b.savepoints) - 1
	for at >= 0 && b.savepoints[at].name != st.Name {
		at--
	}
	if at < 0 {
		return &pgwire.Error{
			SQLState: "3B001", Message: fmt.Sprintf("savepoint %q does not exist", st.Name),
		}
	}
	if st.Do == sql.SavepointRelease {
		b.savepoints = b.savepoints[:at]
		return nil
	}
	err := b.back(&b.savepoints[at])
	b.savepoints = b.savepoints[:at+1]
	return err
}

// back returns to a savepoint.
func (b *Block) back(to *savepoint) (err error) {
	if b.all() {
		was := to.queue.Clone()
		b.Queue.Rows, b.Queue.Messages = was.Rows, was.Messages
		err = b.backTo(to)
	} else {
		b.Queue = to.queue.Clone()
	}
	if to.undo != nil {
		to.undo()
	} else {
		b.Trial = nil
	}
	to.also()
	b.locks.Release(b.owner, to.rows)
	return err
}

// Failed lets others have the rows that the block has taken since its last savepoint: it can only
// go back there.
func (b *Block) Failed() {
	rows := 0
	if n := len(b.savepoints); n > 0 {
		rows = b.savepoints[n-1].rows
	}
	b.locks.Release(b.owner, rows)
}

// Owner has the rows of the block.
func (b *Block) Owner() *Owner { return b.owner }

// Refresh lets the next statement see what others have written, unless the block has one state for
// all that it reads.
func (b *Block) Refresh(ctx context.Context) error {
	if b.Trial == nil || b.snapshot() {
		return nil
	}
	return b.rerun(ctx)
}

// LetGo lets others have the rows of a block that has ended, and drops the loads that it has not
// used.
func (b *Block) LetGo() {
	b.locks.Release(b.owner, 0)
	b.end()
}
