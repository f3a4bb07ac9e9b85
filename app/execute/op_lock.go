package execute

import (
	"cmp"

	"weir/app/tx"
	"weir/internal/invariant"
	weirv1 "weir/proto/weir/v1"
)

// lockEffect is the result of a lock operation. It reports one row if the session holds the lock,
// or held it until this release.
type lockEffect struct{ held bool }

func (e lockEffect) apply(b *blockState, _ int) tx.OpResult {
	r := tx.OpResult{Height: b.height}
	if e.held {
		r.Rows = 1
	}
	return r
}

// checkLock takes, renews, releases or asserts an advisory lock for a session.
func (b *blockExecutor) checkLock(t *tx.Tx, op *weirv1.Lock) (effect, *tx.Reject) {
	if rej := b.requireRegistered("take advisory locks"); rej != nil {
		return nil, rej
	}
	org := cmp.Or(b.s.Member.Org, b.s.Member.Role)
	l := tx.Lock{Key: op.GetKey(), Pair: op.GetPair(), Shared: op.GetShared()}
	o := LockOwner{Signer: t.Signer(), Session: op.GetSession()}
	switch op.GetAction() {
	case weirv1.LockAction_LOCK_ACTION_TAKE:
		return lockEffect{true}, TakeLock(b.lanes, org, l, o, b.now)
	case weirv1.LockAction_LOCK_ACTION_RENEW:
		return lockEffect{RenewLock(b.lanes, org, l, o, b.now)}, nil
	case weirv1.LockAction_LOCK_ACTION_RELEASE:
		return lockEffect{ReleaseLock(b.lanes, org, l, o)}, nil
	case weirv1.LockAction_LOCK_ACTION_HOLD:
		if holdsLock(b.lanes, org, l, o) {
			return lockEffect{true}, nil
		}
		return nil, tx.LockLapsed()
	}
	invariant.Fail("the header of an accepted body has a lock with action %d", op.GetAction())
	return nil, nil
}
