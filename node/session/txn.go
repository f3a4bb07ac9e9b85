package session

import (
	"bytes"
	"context"

	"weir/app/tx"
	"weir/node/pgwire"
)

// FORMER PACKAGE block runs the statements of a transaction block at once, before anything is sent.
//
//	a statement -> Block.Run -> a Trial over the newest state -> rows, counts, errors at once
//	                  |  ^ somebody holds a row: wait, and run again
//	COMMIT ------> Block.Body -> what to send: the statements, with digests of what was shown
//
// Whoever came between and would have changed what was shown makes the block fail with 40001,
// never apply in another way. Blocks of one node wait for each other's rows (package rowlock), as
// those of PostgreSQL do. A block that is too old to apply runs again at COMMIT, over the newest
// state.
//
// It knows nothing of connections: which statements are run, and what their answers look like to a
// client, is the business of package session.

// txnSession is what a block asks of the session that it belongs to.
type txnSession interface {
	// Reads is the state that the next statement reads.
	Reads(ctx context.Context) (TxnState, error)
	// Latest is the newest state. It has all that the session has written.
	Latest(ctx context.Context) (TxnState, error)
	// Variables are those of the session.
	Variables() Vars
	// Lease takes numbers from a sequence for this node.
	Lease(ctx context.Context, sequence, count uint32) (tx.Numbers, error)
}

// Block is what a transaction block of a session has done. A session has one at a time, so it is
// used again; Reset makes it a new one.
type Block struct {
	Queue body     // what COMMIT will send
	Trial txnTrial // what it has done so far; nil: nothing

	session    txnSession
	role       string
	queries    *queryQueries
	locks      *RowLockLocks
	owner      *Owner // of the rows that it has written
	savepoints []savepoint
	caught     *Statement   // the one that has failed the block; see catch
	memory     memoryBlock  // that it takes
	temporary  txnTemporary // nil: the session has none
	kept       memoryBlock  // that those take
	seen       txnTrial     // the last state with them
	room       *Blocks
	ends       []func() // what is to be done behind it
}

// newTxn returns the block of a session.
func newTxn(
	s txnSession, role string, pid uint32, q *queryQueries, l *RowLockLocks, r *Blocks,
) Block {
	return Block{
		session: s, role: role, queries: q, locks: l, room: r, owner: newOwner(pid),
	}
}

// Reset forgets what the block has done. It still has its rows: see LetGo.
func (b *Block) Reset() {
	b.Queue, b.Trial, b.savepoints, b.caught = body{}, nil, nil, nil
	b.memory.End()
}

// snapshot reports whether the block has one state for all that it reads.
func (b *Block) snapshot() bool { return b.session.Variables().Level() != readCommitted }

// opened returns what the block has done so far, and begins that with its first statement.
func (b *Block) opened(ctx context.Context) (txnTrial, error) {
	if b.Trial != nil {
		return b.Trial, nil
	}
	state, err := b.session.Reads(ctx)
	if err != nil {
		return nil, err
	}
	g, _ := over(state)
	if g == nil {
		return nil, &pgwire.Error{
			SQLState: "0A000", Message: "a transaction block that reads the past cannot write",
		}
	}
	t, err := g.Try(b.role, 0, b.snapshot(), b.temporary)
	if err != nil {
		return nil, err
	}
	b.Trial, b.Queue.Limits = t, t.TxLimits()
	for i := range b.savepoints { // set before the first statement
		if b.all() {
			b.savepoints[i].undo = t.Mark()
		}
	}
	return t, nil
}

// runs runs a statement in a trial with the numbers that it draws.
func (b *Block) runs(ctx context.Context, t txnTrial, one Statement) (*txnRan, error) {
	return runs(ctx, t, one, b.session.Lease)
}

// runs runs a statement in a trial, as often as numbers are missing for it. Run again, it draws
// what it has drawn before.
func runs(
	ctx context.Context, t txnTrial, one Statement,
	lease func(ctx context.Context, sequence, count uint32) (tx.Numbers, error),
) (*txnRan, error) {
	for {
		if one.Draw != nil {
			one.Draw.Again()
		}
		done, err := t.Run(one.Text, one.Path, one.Draw)
		if err == nil || one.Draw == nil {
			return done, err
		}
		if more, failed := one.Draw.Fill(ctx, lease); failed != nil {
			return nil, failed
		} else if !more {
			return nil, err
		}
	}
}

// rerun goes on over the newest state, if there is a newer one.
func (b *Block) rerun(ctx context.Context) error {
	now, marks, err := b.again(ctx)
	if now == nil || err != nil {
		return err
	}
	for i := range b.savepoints {
		b.savepoints[i].undo = marks[i]
	}
	b.Trial = now
	return nil
}

// again runs the block once more over the newest state, nil if there is no newer one, and marks its
// savepoints. The program would be shown the same, or it is refused.
func (b *Block) again(ctx context.Context) (now txnTrial, marks []func(), err error) {
	state, err := b.session.Latest(ctx)
	if err != nil || b.Trial == nil || state.Height() <= b.Trial.Height() {
		return nil, nil, err
	}
	g, ok := over(state)
	if !ok {
		return nil, nil, nil
	}
	now, err = g.Try(b.role, b.Trial.Began(), b.snapshot(), b.temporary)
	if err != nil {
		return nil, nil, err
	}
	marks = make([]func(), len(b.savepoints))
	mark := func(done int) {
		for i := range b.savepoints {
			if len(b.savepoints[i].queue.Statements) == done && marks[i] == nil {
				marks[i] = now.Mark()
			}
		}
	}
	for i, one := range b.Queue.Statements {
		mark(i)
		done, err := b.runs(ctx, now, one)
		if fails(one, err) {
			continue
		}
		if err != nil {
			return nil, nil, err
		}
		if len(one.Shown) > 0 && !bytes.Equal(done.Shown, one.Shown) {
			return nil, nil, tx.ShownDiffers()
		}
	}
	mark(len(b.Queue.Statements))
	return now, marks, nil
}

// Ahead is what a write says of statements that a program has seen the results of.
type Ahead struct {
	Shown [][]byte // a digest for each statement; empty: whatever it shows will do
	Began int64    // what now() gave
	Found bool     // digests cover the rows that UPDATE and DELETE found, too
	Work  uint64   // that the statements have done
}

// Body is what the block sends, with what its program was shown; ahead is nil if nothing was. A
// block that has read what is different by now runs again first: then the program hears at once
// what would refuse it, and no block of the network carries a body that is doomed.
func (b *Block) Body(ctx context.Context) (list []Statement, ahead *Ahead, err error) {
	if b.Trial != nil {
		now, err := b.session.Latest(ctx)
		if err == nil && !b.Trial.Stands(now) {
			err = b.rerun(ctx)
		}
		if err != nil {
			return nil, nil, err
		}
	}
	list, _ = b.Queue.Gathered()
	if b.Trial == nil {
		return list, nil, nil
	}
	if err := b.Trial.Settle(); err != nil {
		return nil, nil, err
	}
	ahead = &Ahead{Began: b.Trial.Began(), Found: b.snapshot(), Work: b.Trial.Work()}
	for _, one := range list {
		ahead.Shown = append(ahead.Shown, one.Shown)
	}
	return list, ahead, nil
}
