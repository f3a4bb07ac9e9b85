package execute

import (
	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
)

// notifyEffect is a NOTIFY message. It changes no state; each node delivers it to its own
// listeners.
type notifyEffect struct{ *tx.Said }

func (e notifyEffect) apply(b *blockState, _ int) tx.OpResult {
	return tx.OpResult{Height: b.height, Said: e.Said}
}

// checkNotify accepts a NOTIFY message from a registered key.
func (b *blockExecutor) checkNotify(t *tx.Tx, n *weirv1.Notify) (effect, *tx.Reject) {
	if rej := b.requireRegistered("send messages"); rej != nil {
		return nil, rej
	}
	return notifyEffect{&tx.Said{Signer: t.Signer(), Message: tx.Message{
		Channel: n.GetChannel(), Payload: n.GetPayload(), Session: n.GetSession(),
	}}}, nil
}

// requireRegistered rejects an unregistered key that signs for an open role with a stamp.
func (b *blockExecutor) requireRegistered(what string) *tx.Reject {
	if b.s.Member.Stamp == 0 {
		return nil
	}
	return tx.RejectSQL("42501", "permission denied: unregistered keys cannot "+what)
}
