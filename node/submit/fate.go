package submit

import (
	"context"
	"strings"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app"
	"weir/app/auth"
	"weir/app/tx"
	"weir/node/writepath"
)

// FateBlocks is how many blocks one question about a transaction goes through at most.
const FateBlocks = AskedBlocks + ValidBlocks

// Fate tells what became of a transaction by its number, whichever node has signed it: "" where
// this node cannot know, because it does not keep the blocks, or the network gives no such number.
func (g *Gateway) Fate(ctx context.Context, id uint64) (string, error) {
	n, open := decodeID(id), g.ids.isOpen(id)
	_, known := g.keyAt(n.gateway)
	now := g.height() // read last: what has just ended is in these blocks
	switch {
	case n.until == 0, !known, n.kind > kindReadOnly:
		return "", nil
	case n.until > now+FateBlocks && g.sub.since.Load() == 0: // the node has yet to fetch blocks
		return writepath.InProgress, nil
	case n.until > now+FateBlocks:
		return "", nil
	case n.kind == kindReadOnly:
		return writepath.Committed, nil
	}
	is, all, err := g.find(ctx, id, min(now, n.until))
	switch {
	case err != nil || is != "":
		return is, err
	case now < n.until && (open || !g.left(n, now)):
		return writepath.InProgress, nil
	case !all:
		return "", nil
	}
	return writepath.Aborted, nil
}

// left reports whether this node has given a number to a block that has ended, and no body of it
// can apply any more. All that a former run of the node has given or signed is older than since.
func (g *Gateway) left(n txID, now uint64) bool {
	since := g.sub.since.Load()
	return n.kind == kindReserved && n.gateway == g.place() && since > 0 &&
		(n.until > since+FateBlocks || now >= since+ValidBlocks)
}

// find looks for the block that has decided a transaction, up to a height; all tells whether this
// node has every block that may be it. One question is answered at a time.
func (g *Gateway) find(ctx context.Context, id, to uint64) (is string, all bool, err error) {
	select {
	case g.asking <- struct{}{}:
		defer func() { <-g.asking }()
	case <-ctx.Done():
		return "", false, context.Cause(ctx)
	}
	all = true
	for h := int64(decodeID(id).first()); h <= int64(to); h++ {
		if ctx.Err() != nil {
			return "", false, context.Cause(ctx)
		}
		did, kept, err := g.sub.chain.Results(h)
		if err != nil {
			return "", false, err
		}
		all = all && kept
		for i, r := range did {
			if r.Info != app.NonceInfo(id) || verdict(r) == "" {
				continue
			}
			if own, err := g.signed(id, h, i); own || err != nil {
				return verdict(r), true, err
			}
		}
	}
	return "", all, nil
}

// signed reports whether the gateway that has given a number has signed a transaction of a block:
// other signers choose their nonces as they like.
func (g *Gateway) signed(id uint64, height int64, i int) (bool, error) {
	b, err := g.sub.chain.Block(height)
	if err != nil {
		return false, err
	}
	signer, _, _ := tx.NonceOf(b.Txs[i])
	key, known := g.keyAt(decodeID(id).gateway)
	return known && auth.Key(signer) == key, nil
}

// verdict is what the result of a body says of its transaction, "" if the gateway may have signed
// another one with the same number.
func verdict(did *abci.ExecTxResult) string {
	state, _, _ := strings.Cut(did.Log, ":")
	switch {
	case did.Code == 0 && did.Log != app.ResentLog:
		return writepath.Committed
	case did.Code == 0, did.Code == tx.CodeBlockWork,
		retryable(&app.TxResult{Rejected: &tx.Reject{Code: did.Code, SQLState: state}}):
		return ""
	}
	return writepath.Aborted
}
