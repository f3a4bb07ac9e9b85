package submit

import (
	"strconv"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app"
	"weir/app/tx"
	"weir/node/session"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/protocol/legacy"
)

// hideNonce gives a transaction with statements a secret nonce, if random values follow from that.
// Its ID moves to the first statement, where any node can find it.
func hideNonce(h *weirv1.Header, rules protocol.Rules) {
	if !rules.Has(legacy.GuessableRandomValues) || !rules.Writable() {
		return
	}
	if first := firstStatement(h); first != nil {
		tx.Bring(first, []tx.Numbers{tx.Input(tx.InputID, int64(h.Nonce))})
		h.Nonce = session.SecretNonce(h.Nonce)
	}
}

func firstStatement(h *weirv1.Header) *weirv1.Statement {
	for _, op := range h.GetOperations() {
		if s := op.GetStatement(); s != nil {
			return s
		}
	}
	return nil
}

// firstID returns the ID of transaction i of a block, which for a group is that of its first
// statement. It reads the block only for a secret nonce that may stand for the wanted ID.
func (g *Gateway) firstID(r *abci.ExecTxResult, wanted uint64, height int64, i int) (
	uint64, error,
) {
	nonce, _ := strconv.ParseUint(r.Info, 36, 64) // see app.NonceInfo
	offset := (wanted - nonce) & 0xff
	if _, found := app.InGroup(r, offset); nonce>>63 == 0 || offset != 0 && !found {
		return nonce, nil
	}
	b, err := g.sub.chain.Block(height)
	if err != nil {
		return 0, err
	}
	t, err := tx.Decode(b.Txs[i], g.sub.app.Snapshot().TxLimits())
	if err != nil { // the block has rejected it too
		return nonce, nil
	}
	return uint64(tx.FindInput(tx.NumbersOf(firstStatement(t.Header)), tx.InputID).First), nil
}
