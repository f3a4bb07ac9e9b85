package session

import (
	"bytes"
	"context"

	"weir/app/tx"
)

// Run runs a statement of the block, and takes the rows that it has written. While another
// session of this node holds one of them, it waits, and runs again over what that has left.
func (b *Block) Run(ctx context.Context, one Statement) (*txnRan, error) {
	ctx, cancel := b.session.Variables().Patient(ctx)
	defer cancel()
	for {
		t, err := b.opened(ctx)
		if err != nil {
			return nil, err
		}
		undo := t.Mark()
		done, err := b.runs(ctx, t, one)
		if err == nil && b.locks.Take(b.owner, done.Rows) == nil {
			if err := b.told(done); err != nil {
				return nil, err
			}
			return done, b.memory.Hold(b.room, t.Size())
		}
		wants, free := b.wants(ctx, t, one, done, err)
		if undo(); wants == nil {
			b.catch(one, err)
			return nil, err
		}
		if err := b.locks.Wait(ctx, b.owner, *wants); err != nil {
			return nil, err
		}
		if !b.snapshot() {
			err = b.rerun(ctx)
		} else if err = b.overtaken(ctx, one, done); free && err == nil { // its own state has the row
			err = tx.ShownDiffers()
		}
		if err != nil {
			return nil, err
		}
	}
}

// overtaken refuses a statement of a block with a snapshot of its own if it would do something else
// now that the one has ended for which it has waited.
func (b *Block) overtaken(ctx context.Context, one Statement, done *txnRan) error {
	now, _, err := b.again(ctx)
	if now == nil || err != nil {
		return err
	}
	ran, err := b.runs(ctx, now, one)
	if err == nil && done != nil && !bytes.Equal(ran.Shown, done.Shown) {
		err = tx.ShownDiffers()
	}
	return err
}

// wants are the rows that a statement needs and others hold, nil if it has its last word already.
// free: it was refused for a row that somebody is about to delete.
func (b *Block) wants(
	ctx context.Context, t txnTrial, one Statement, done *txnRan, err error,
) (
	rows *RowLockRows, free bool,
) {
	if err == nil {
		return &done.Rows, false
	}
	rej := tx.AsReject(err)
	if rej == nil || rej.SQLState != "23505" {
		return nil, false
	}
	others := b.locks.Written(b.owner)
	if len(others) == 0 {
		return nil, false
	}
	undo := t.Mark()
	defer undo()
	t.Hide(others)
	if done, err = b.runs(ctx, t, one); err != nil || b.locks.Holder(b.owner, done.Rows) == nil {
		return nil, false
	}
	return &done.Rows, true
}

// Await waits for the rows that a statement outside of a block would write and blocks of this node
// hold. Its own body decides, so what nobody holds needs no look.
func (b *Block) Await(ctx context.Context, one Statement) error {
	if !b.locks.Any() {
		return nil
	}
	ctx, cancel := b.session.Variables().Patient(ctx)
	defer cancel()
	for {
		state, err := b.session.Reads(ctx)
		if err != nil {
			return err
		}
		g, ok := over(state)
		if !ok {
			return nil
		}
		t, err := g.Try(b.role, 0, false, b.temporary)
		if err != nil {
			return nil //nolint:nilerr // the block says what is wrong with it
		}
		done, err := b.runs(ctx, t, one)
		wants, _ := b.wants(ctx, t, one, done, err)
		if wants == nil || b.locks.Holder(b.owner, *wants) == nil {
			return nil
		}
		if err := b.locks.Wait(ctx, b.owner, *wants); err != nil {
			return err
		}
	}
}
