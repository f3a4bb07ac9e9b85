package consensus

import (
	"context"
	"fmt"

	abci "github.com/cometbft/cometbft/abci/types"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
)

// A header's hash of the consensus parameters covers only the limits of a block. A state that was
// built from headers, by state sync or by Reconcile, can therefore have wrong limits for evidence,
// and its node would disagree with the others about which blocks are valid. The application's state
// is covered by the app hash, so the limits are taken from there.

// Parameterised is an application whose state determines consensus parameters.
type Parameterised interface {
	// ConsensusParams returns the parameters that replace those of the genesis file after the last
	// executed block.
	ConsensusParams() *cmtproto.ConsensusParams
}

// paramsApp corrects the limits for evidence with the first block that advances CometBFT's state.
type paramsApp struct {
	abci.Application
	source  Parameterised // nil once the limits have been checked
	genesis *types.ConsensusParams
	node    *Node
}

// withParams wraps inner, which in turn wraps app.
func (n *Node) withParams(inner, app abci.Application, g *types.GenesisDoc) *paramsApp {
	source, _ := app.(Parameterised)
	return &paramsApp{Application: inner, source: source, genesis: g.ConsensusParams, node: n}
}

// FinalizeBlock implements abci.Application.
func (a *paramsApp) FinalizeBlock(ctx context.Context, r *abci.RequestFinalizeBlock) (
	*abci.ResponseFinalizeBlock, error,
) {
	res, err := a.Application.FinalizeBlock(ctx, r)
	if err != nil || a.source == nil {
		return res, err
	}
	st, err := a.node.states.Load()
	if err != nil {
		return nil, fmt.Errorf("consensus: state: %w", err)
	}
	if r.Height <= st.LastBlockHeight { // CometBFT discards the response to a replayed block
		return res, nil
	}
	want := a.genesis.Update(a.source.ConsensusParams())
	if st.ConsensusParams.Update(res.ConsensusParamUpdates).Evidence != want.Evidence {
		all := want.ToProto()
		res = new(*res) // the application's response stays as it is on all nodes
		res.ConsensusParamUpdates = &cmtproto.ConsensusParams{
			Evidence: all.Evidence, Version: all.Version,
		}
	}
	a.source = nil
	return res, nil
}

// provisionalParams returns the parameters with which a joining node starts at a header, given
// those that a server reports. The server can only relax the limits for evidence, which cannot make
// the node reject a committed block that the genesis limits allow.
func provisionalParams(
	genesis, reported types.ConsensusParams, h *types.Header,
) types.ConsensusParams {
	p := genesis
	p.Block, p.Version.App = reported.Block, h.Version.App
	p.Evidence = types.EvidenceParams{
		MaxAgeNumBlocks: max(p.Evidence.MaxAgeNumBlocks, reported.Evidence.MaxAgeNumBlocks),
		MaxAgeDuration:  max(p.Evidence.MaxAgeDuration, reported.Evidence.MaxAgeDuration),
		MaxBytes:        max(p.Evidence.MaxBytes, reported.Evidence.MaxBytes),
	}
	return p
}
