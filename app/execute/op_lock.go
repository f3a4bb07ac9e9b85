package execute

import (
	"cmp"

	"weir/app/tx"
	"weir/internal/invariant"
	weirv1 "weir/proto/weir/v1"
)

// locked is what became of a lock: its row counts if the session has it, or had it until now.
type locked struct{ has bool }

func (e locked) apply(b *Block, _ int) tx.OpResult {
	r := tx.OpResult{Height: b.height}
	if e.has {
		r.Rows = 1
	}
	return r
}

// checkLock does what a session wants with an advisory lock of its organisation.
func (b *Block) checkLock(t *tx.Tx, op *weirv1.Lock) (effect, *tx.Reject) {
	if rej := b.known("take advisory locks"); rej != nil {
		return nil, rej
	}
	org := cmp.Or(b.s.Member.Org, b.s.Member.Role)
	l := tx.Lock{Key: op.GetKey(), Pair: op.GetPair(), Shared: op.GetShared()}
	o := Owner{Signer: t.Signer(), Session: op.GetSession()}
	switch op.GetAction() {
	case weirv1.LockAction_LOCK_ACTION_TAKE:
		return locked{true}, Take(b.lanes, org, l, o, b.now)
	case weirv1.LockAction_LOCK_ACTION_RENEW:
		return locked{Renew(b.lanes, org, l, o, b.now)}, nil
	case weirv1.LockAction_LOCK_ACTION_RELEASE:
		return locked{Release(b.lanes, org, l, o)}, nil
	case weirv1.LockAction_LOCK_ACTION_HOLD:
		if has(b.lanes, org, l, o) {
			return locked{true}, nil
		}
		return nil, tx.LockLapsed()
	}
	invariant.Fail("the header of an accepted body has a lock with action %d", op.GetAction())
	return nil, nil
}
