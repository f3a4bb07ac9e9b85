package replicated

import (
	"fmt"

	"weir/app/tx"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/ledger/eventlog"
	"weir/stream/sql"
)

// MaxEraseLeaves is the maximum number of batches that one erasure covers.
const MaxEraseLeaves = 256

// FindErased returns the erasure for an ERASE statement executed at the given height and block
// time. The statement's offsets must cover complete batches.
func FindErased(log *eventlog.Log, s *sql.Erase, height, now int64) (*Erased, *tx.Reject) {
	if kept := log.Kept().Offset; s.First < kept || s.Last >= log.Next() {
		rej := tx.RejectSQL("22023", txt.Sprintf("stream %q does not have all these offsets", s.Name))
		if rej.Hint = "It has no rows."; kept < log.Next() {
			rej.Hint = fmt.Sprintf("It has offsets %d to %d.", kept, log.Next()-1)
		}
		return nil, rej
	}
	e := &Erased{Height: height, At: now, Deadline: now + min(s.Within, maxWithin)}
	for _, end := range []struct {
		of   uint64
		leaf *uint64
	}{{s.First, &e.First}, {s.Last, &e.End}} {
		index, ok, err := log.Find(end.of)
		OrFault(err)
		invariant.Check(ok, "no batch of stream %d has offset %d", s.Stream, end.of)
		*end.leaf = index
	}
	var err error
	e.Offset, _, err = log.Offsets(e.First)
	OrFault(err)
	_, e.Last, err = log.Offsets(e.End)
	OrFault(err)
	e.End++
	switch {
	case e.Offset != s.First || e.Last != s.Last+1:
		rej := tx.RejectSQL("22023", "only whole batches can be erased")
		rej.Hint = fmt.Sprintf(
			"To erase all batches that hold these rows, use weir_offset BETWEEN %d AND %d.",
			e.Offset, e.Last-1)
		return nil, rej
	case e.End-e.First > MaxEraseLeaves:
		return nil, tx.RejectSQL("54000", fmt.Sprintf("one statement can erase at most %d batches",
			MaxEraseLeaves))
	}
	return e, nil
}

// maxWithin is the longest deadline of an erasure, one year.
const maxWithin = 366 * 24 * 3600 * 1_000_000

// OrFault raises a storage fault if err is not nil. Such an error is local to this node, and must
// not become a rejection.
func OrFault(err error) {
	if err != nil {
		invariant.Raise(fmt.Errorf("reading a log: %w", err))
	}
}
