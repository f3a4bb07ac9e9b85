package submit

import (
	"weir/app"
	"weir/app/tx"
	"weir/node/writepath"
	weirv1 "weir/proto/weir/v1"
)

// write is a request to the gateway.
type write struct {
	*writepath.Request[app.TxResult]
	part *tx.Part // a part of a bulk load; if set, the write has no other operation
	work uint64   // the work declared for its statements; 0 declares nothing

	imported *weirv1.Operation // an import, with its payload; it is alone too
	message  []byte
}

// retryable reports whether the gateway should sign a write again without telling the client.
func retryable(r *app.TxResult) bool {
	if r.Rejected != nil {
		return writepath.Retryable(r.Rejected) || r.Rejected.Code == tx.CodeWaitingFull
	}
	for i := range r.Ops {
		if r.Ops[i].Resend { // mistaken for equal rows that an earlier run of the gateway sent
			return true
		}
	}
	return false
}

// declareMore reports whether a write should be signed again because it declared too little work,
// and raises its declaration. If no block could execute the write, it replaces the rejection in r.
func (g *Gateway) declareMore(w *write, r *app.TxResult) bool {
	if r.Rejected == nil || r.Rejected.Code != tx.CodeBlockWork {
		return false
	}
	rej := writepath.RaiseWork(&w.Write, &w.work, g.sub.app.Snapshot().TxLimits())
	if rej != nil {
		r.Rejected = rej
	}
	return rej == nil
}
