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

// StatusSearchBlocks is the maximum number of blocks that one status lookup searches.
const StatusSearchBlocks = ReservedIDBlocks + ValidBlocks

// TxnStatus returns the status of the transaction with the given ID, whichever node signed it. It
// returns "" if this node cannot know, because it does not retain the blocks or the network cannot
// have issued the ID.
func (g *Gateway) TxnStatus(ctx context.Context, id uint64) (string, error) {
	n, open := decodeID(id), g.ids.isOpen(id)
	_, known := g.keyAt(n.gateway)
	now := g.height() // read last, so that these blocks include a transaction that just ended
	switch {
	case n.until == 0, !known, n.kind > kindReadOnly:
		return "", nil
	case n.until > now+StatusSearchBlocks && g.sub.since.Load() == 0: // the node is still catching up
		return writepath.InProgress, nil
	case n.until > now+StatusSearchBlocks:
		return "", nil
	case n.kind == kindReadOnly:
		return writepath.Committed, nil
	}
	status, complete, err := g.searchBlocks(ctx, id, min(now, n.until))
	switch {
	case err != nil || status != "":
		return status, err
	case now < n.until && (open || !g.abandoned(n, now)):
		return writepath.InProgress, nil
	case !complete:
		return "", nil
	}
	return writepath.Aborted, nil
}

// abandoned reports whether this node reserved an ID that is no longer open, and no transaction
// with that ID can still be applied. Everything that the node issued or signed before a restart is
// older than the height in Submitter.since.
func (g *Gateway) abandoned(n txID, now uint64) bool {
	since := g.sub.since.Load()
	return n.kind == kindReserved && n.gateway == g.gatewayNumber() && since > 0 &&
		(n.until > since+StatusSearchBlocks || now >= since+ValidBlocks)
}

// searchBlocks looks for the block that decided a transaction, up to the height to. complete
// reports whether this node retains every block that could contain it. Only one search runs at a
// time.
func (g *Gateway) searchBlocks(
	ctx context.Context, id, to uint64,
) (status string, complete bool, err error) {
	select {
	case g.sub.searching <- struct{}{}:
		defer func() { <-g.sub.searching }()
	case <-ctx.Done():
		return "", false, context.Cause(ctx)
	}
	complete = true
	for h := int64(decodeID(id).first()); h <= int64(to); h++ {
		if ctx.Err() != nil {
			return "", false, context.Cause(ctx)
		}
		results, kept, err := g.sub.chain.Results(h)
		if err != nil {
			return "", false, err
		}
		complete = complete && kept
		for i, r := range results {
			first, err := g.firstID(r, id, h, i)
			if err != nil {
				return "", false, err
			}
			status := statusIn(r, first, id)
			if status == "" {
				continue
			}
			if signed, err := g.signedByIssuer(id, h, i); signed || err != nil {
				return status, true, err
			}
		}
	}
	return "", complete, nil
}

// signedByIssuer reports whether transaction i of a block was signed by the gateway that issued the
// ID. The check is needed because other signers can choose any nonce.
func (g *Gateway) signedByIssuer(id uint64, height int64, i int) (bool, error) {
	b, err := g.sub.chain.Block(height)
	if err != nil {
		return false, err
	}
	signer, _, _ := tx.NonceOf(b.Txs[i])
	key, known := g.keyAt(decodeID(id).gateway)
	return known && auth.Key(signer) == key, nil
}

// statusIn returns the status that a result implies for an ID, or "". The statements of a group
// have consecutive IDs from first on. If an entire group is rejected, its IDs are never used
// again, and all but the first count as aborted once they expire.
func statusIn(r *abci.ExecTxResult, first, id uint64) string {
	switch applied, found := app.InGroup(r, id-first); {
	case found && applied:
		return writepath.Committed
	case found:
		return writepath.Aborted
	case first == id:
		return statusOf(r)
	}
	return ""
}

// statusOf returns the status that a transaction's result implies. It returns "" if the gateway may
// have signed the write again with the same ID.
func statusOf(results *abci.ExecTxResult) string {
	state, _, _ := strings.Cut(results.Log, ":")
	switch {
	case results.Code == 0 && results.Log != app.ResentLog:
		return writepath.Committed
	case results.Code == 0, results.Code == tx.CodeBlockWork,
		retryable(&app.TxResult{Rejected: &tx.Reject{Code: results.Code, SQLState: state}}):
		return ""
	}
	return writepath.Aborted
}
