package writeset

import (
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/sql"
)

// savepoint is a named savepoint. The savepoints of a transaction form a linked list, newest first.
type savepoint struct {
	name   string
	mark   Mark
	at     int
	before *savepoint
}

// Savepoint executes SAVEPOINT, RELEASE or ROLLBACK TO as operation at of the transaction. For
// ROLLBACK TO, back is the index of the operation that set the savepoint. Otherwise it is -1.
func (s *State) Savepoint(st *sql.Savepoint, at int) (back int, rej *tx.Reject) {
	if st.Do == sql.SavepointSet {
		s.saved = &savepoint{st.Name, s.Mark(), at, s.saved}
		return -1, nil
	}
	for p := s.saved; p != nil; p = p.before {
		switch {
		case p.name != st.Name:
			s.Budget.Charge(0, savepointBytes)
			continue
		case st.Do == sql.SavepointRelease:
			s.saved = p.before
			return -1, nil
		}
		s.Budget.Charge(0, savepointBytes*int64(at-p.at))
		s.Undo(p.mark)
		s.saved = p
		return p.at, nil
	}
	return -1, tx.RejectSQL("3B001", "savepoint "+txt.Quote(st.Name)+" does not exist")
}
