package evidence

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app"
	"weir/app/tx"
	"weir/client/verify"
	"weir/client/verify/comet"
)

// Attested returns the proof file of an answer that the block at a height has attested. It waits
// for the next header.
func (p *Prover) Attested(ctx context.Context, a *tx.Attested, height int64) (
	file []byte, err error,
) {
	defer app.Recover(&err)
	account, err := p.Memory.Acquire(ctx, 2*int64(len(a.Document))) // and its copy in the file
	if err != nil {
		return nil, err
	}
	defer account.CloseAfter(ctx)
	if err := p.awaitHeader(ctx, height); err != nil {
		return nil, err
	}
	results, _, err := p.Chain.Results(height)
	if err != nil {
		return nil, err
	}
	index := slices.IndexFunc(results, func(r *abci.ExecTxResult) bool {
		return bytes.Equal(r.Data, a.Digest[:])
	})
	if index < 0 {
		return nil, fmt.Errorf("this node does not have the results of block %d", height)
	}
	proof := &verify.AttestedProof{
		ChainID: p.Domain.ChainID, GenesisHash: comet.Hash(p.Domain.GenesisHash), Salt: a.Salt,
		Document: a.Document, Path: ResultPath(results, index),
	}
	if proof.Chain, err = p.chainFromGenesis(height + 1); err != nil {
		return nil, err
	}
	return proof.Encode(), nil
}
