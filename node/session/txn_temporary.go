package session

import (
	"context"

	"weir/node/pgwire"
)

// txnTemporary are the temporary relations of a session, which no other one sees. They never
// change: each transaction leaves the next ones.
type txnTemporary interface{ Size() int64 }

// Private reports whether the session has temporary relations.
func (b *Block) Private() bool { return b.temporary != nil }

// See returns a state with the temporary relations of the session.
func (b *Block) See(state TxnState) (TxnState, error) {
	g, ok := over(state)
	if b.temporary == nil || !ok {
		return state, nil
	}
	if b.seen == nil || b.seen.Height() != state.Height() {
		t, err := g.Try(b.role, 0, false, b.temporary)
		if err != nil {
			return nil, err
		}
		b.seen = t
	}
	return b.seen, nil
}

// Left judges what waits for the end of the transaction, and returns what leaves the temporary
// relations as it has them.
func (b *Block) Left(ctx context.Context) (keep func(), err error) {
	if b.Trial == nil {
		return func() {}, nil
	}
	if b.Queue.Empty() { // else Body has
		if err := b.Trial.Settle(); err != nil {
			return nil, err
		}
	}
	left := b.Trial.Left()
	if left != nil {
		if err := b.kept.Hold(b.room, left.Size()); err != nil {
			return nil, err
		}
	}
	return func() { b.leave(left) }, nil
}

func (b *Block) leave(t txnTemporary) {
	if b.temporary, b.seen = t, nil; t == nil {
		b.kept.End()
	}
}

// Forget drops the temporary relations of the session.
func (b *Block) Forget() { b.leave(nil) }

// told refuses a statement that leaves something behind in temporary relations which validators
// would have to compare.
func (b *Block) told(done *txnRan) error {
	if !done.Untold || b.session.Variables().Level() != serializable {
		return nil
	}
	return &pgwire.Error{
		SQLState: "0A000",
		Message:  "a serializable transaction cannot fill temporary relations from others",
		Hint:     "Use REPEATABLE READ.",
	}
}
