package session

import (
	"context"

	"weir/stream/plan"
	"weir/stream/sql"
)

// DecryptingState is a State that presents sealed columns in plaintext, which a session must never
// send to the network.
type DecryptingState interface {
	// CheckTarget returns an error if a relation has columns whose values must be sealed.
	CheckTarget(relation uint32) error
	// CheckSource returns an error if a plan reads a decrypted column.
	CheckSource(p plan.Node) error
}

// checkSealedSource returns an error if the result of a plan must not be published.
func checkSealedSource(state State, p plan.Node) error {
	if d, ok := state.(DecryptingState); ok {
		return d.CheckSource(p)
	}
	return nil
}

// checkSealedTarget returns an error if a statement could write plaintext to a sealed column. A
// local run would refuse it too, but not every write has one.
func checkSealedTarget(state State, stmt sql.Statement) error {
	d, ok := state.(DecryptingState)
	if !ok {
		return nil
	}
	switch st := stmt.(type) {
	case *sql.Insert:
		return d.CheckTarget(st.Target)
	case *sql.Update:
		return d.CheckTarget(st.Target)
	case *sql.Copy:
		if st.Query == nil {
			return d.CheckTarget(st.Table)
		}
	}
	return nil
}

// checkSealedCopy is checkSealedTarget for COPY FROM, which has no state before it reads its data.
func (s *session) checkSealedCopy(ctx context.Context, st *sql.Copy) error {
	if !s.RunWritesLocally { // only light nodes decrypt
		return nil
	}
	state, err := s.newest(ctx)
	if err != nil {
		return err
	}
	return checkSealedTarget(state, st)
}

// checkSealedRead returns an error for a query that validators would have to repeat, but that reads
// decrypted columns. Its result digest would let anyone test guesses of the plaintext.
func (s *session) checkSealedRead(b *bound, text string) error {
	q := queryOf(b.stmt)
	if q == nil || q.Draws || q.Sets || q.Keys != nil || q.AsOf != nil {
		return nil
	}
	if err := checkSealedSource(b.state, q.Plan); err != nil && s.mustValidate(q, text) {
		return err
	}
	return nil
}
