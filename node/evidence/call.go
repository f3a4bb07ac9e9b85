package evidence

import (
	"context"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/types"

	"weir/app"
	"weir/client/verify"
	"weir/client/verify/comet"
)

// Call returns the proof file of the outcome of a transaction, which has the given index among the
// results of a block. It waits for the next header.
func (p *Prover) Call(
	ctx context.Context, raw []byte, height int64, results []*abci.ExecTxResult, index int,
) (file []byte, err error) {
	defer p.explainPruned(&err)
	defer app.Recover(&err)
	if err := p.Heights.Reach(ctx, height+1); err != nil {
		return nil, err
	}
	proof := &verify.CallProof{
		ChainID: p.Domain.ChainID, GenesisHash: comet.Hash(p.Domain.GenesisHash),
		Transaction: raw, Code: results[index].Code, Outcome: results[index].Data,
	}
	if proof.Chain, err = p.chainFrom(0, height+1); err != nil {
		return nil, err
	}
	proof.Path = ResultPath(results, index)
	return proof.Encode(), nil
}

// ResultPath returns the Merkle path of one of the results of a block.
func ResultPath(results []*abci.ExecTxResult, index int) (path []verify.Sibling) {
	// As in RFC 9162, section 2.1.3.2: the last node of a level moves up until it has a left sibling.
	at, last := index, len(results)-1
	for _, aunt := range types.NewResults(results).ProveResult(index).Aunts {
		for at == last && at%2 == 0 {
			at, last = at/2, last/2
		}
		path = append(path, verify.Sibling{Left: at%2 == 1, Hash: comet.Hash(aunt)})
		at, last = at/2, last/2
	}
	return path
}
