package write

import (
	"context"

	"weir/app/optimistic"
	"weir/app/statement"
	"weir/app/tx"
	"weir/light"
	"weir/node/session"
	"weir/stream/sql"
)

// rowCounts returns the row counts of statements that have no local run. No node's report of them
// can be verified, so sessions send only those whose count follows from their text.
func rowCounts(v light.Verified, w session.Write) (counts []int64, err error) {
	defer recoverError(&err)
	counts = make([]int64, len(w.Statements))
	for i, text := range w.Statements {
		o := sql.Options{Rules: v.Rules(), Role: w.Role}
		if i < len(w.Paths) && len(w.Paths[i]) > 0 {
			o.Path = w.Paths[i]
		} else if o.Path, err = v.Path(w.Role); err != nil {
			return nil, err
		}
		stmt, _ := statement.Bind(text, v.Catalog(), o) // validators report any error
		switch st := stmt.(type) {
		case *sql.Insert:
			if st.Rows == nil || st.Conflict != nil || st.Returning != nil {
				return nil, errNeedsLocalRun()
			}
			counts[i] = int64(len(st.Rows))
		case *sql.Update, *sql.Delete, *sql.Merge:
			return nil, errNeedsLocalRun()
		}
	}
	return counts, nil
}

// errNeedsLocalRun is returned if a session could not open a transaction for such a statement.
func errNeedsLocalRun() error {
	return tx.RejectSQL("40001", "the result of the statement could not be computed: try again")
}

// rerun runs the statements of a transaction on the state that preceded its block. A *tx.Reject is
// the reason why they fail there.
func (s *Sender) rerun(ctx context.Context, t *tx.Tx, height int64) (err error) {
	defer recoverError(&err)
	v, err := s.l.StateBefore(ctx, height)
	if err != nil {
		return err
	}
	g, on, err := s.rules.newBase(ctx, v)
	if err != nil {
		return err
	}
	defer g.withTimeout()()
	local, err := optimistic.Begin(on, s.key(), t.Header.GetRole(), 0, false, nil)
	if err != nil {
		return err
	}
	for _, op := range t.Header.GetOperations() {
		if st := op.GetStatement(); st != nil {
			if _, rej := local.Run(st.GetSql(), st.GetPath(), nil); rej != nil {
				return rej
			}
		}
	}
	return local.CheckDeferred()
}
