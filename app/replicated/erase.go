package replicated

import (
	"fmt"

	"weir/app/tx"
	"weir/internal/invariant"
	"weir/ledger/eventlog"
	"weir/stream/sql"
)

// MaxEraseLeaves is how many batches one erasure covers.
const MaxEraseLeaves = 256

// FindErased finds the batches of a log that hold exactly the offsets of an erasure. The block of a
// height and time asks for it.
func FindErased(log *eventlog.Log, s *sql.Erase, height, now int64) (*Erased, *tx.Reject) {
	if kept := log.Kept().Offset; s.First < kept || s.Last >= log.Next() {
		rej := tx.RejectSQL("22023", fmt.Sprintf("stream %q does not have all these offsets", s.Name))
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

// maxWithin is the longest time of an erasure: a year.
const maxWithin = 366 * 24 * 3600 * 1_000_000

// OrFault raises what a store cannot give: it is this node's, and no fault of the statement.
func OrFault(err error) {
	if err != nil {
		invariant.Raise(fmt.Errorf("reading a log: %w", err))
	}
}
