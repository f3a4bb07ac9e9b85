package consensus

import (
	"context"
	"fmt"

	abci "github.com/cometbft/cometbft/abci/types"
)

// Versioned is an application whose protocol version can be upgraded.
type Versioned interface {
	// NextVersion returns the protocol version of the block after the last committed one, or 0 before
	// the first block.
	NextVersion() uint64
}

// versionApp keeps the protocol version in CometBFT's stored state consistent with the application.
//
// A release that does not support a new version stops before that version's first block, and leaves
// the old version in the stored state. The next release replays the earlier blocks, but CometBFT
// takes the version from the stored state and would reject the headers of all peers. CometBFT
// reloads the state once the application has caught up, so versionApp corrects it before then.
type versionApp struct {
	abci.Application
	versioned Versioned // if nil, the stored state is left alone
	node      *Node
	height    int64
}

// Info implements abci.Application.
func (a *versionApp) Info(ctx context.Context, r *abci.RequestInfo) (*abci.ResponseInfo, error) {
	res, err := a.Application.Info(ctx, r)
	if err != nil {
		return nil, err
	}
	return res, a.repair(res.LastBlockHeight)
}

// FinalizeBlock implements abci.Application.
func (a *versionApp) FinalizeBlock(ctx context.Context, r *abci.RequestFinalizeBlock) (
	*abci.ResponseFinalizeBlock, error,
) {
	a.height = r.Height
	return a.Application.FinalizeBlock(ctx, r)
}

// Commit implements abci.Application.
func (a *versionApp) Commit(
	ctx context.Context, r *abci.RequestCommit,
) (*abci.ResponseCommit, error) {
	res, err := a.Application.Commit(ctx, r)
	if err != nil {
		return nil, err
	}
	return res, a.repair(a.height)
}

// repair corrects the version in the stored state, provided that this state is at the application's
// height.
func (a *versionApp) repair(height int64) error {
	if a.versioned == nil || height == 0 || a.node.states == nil {
		return nil
	}
	st, err := a.node.states.Load()
	if err != nil {
		return fmt.Errorf("consensus: state: %w", err)
	}
	next := a.versioned.NextVersion()
	if st.LastBlockHeight != height || st.Version.Consensus.App == next {
		return nil
	}
	st.Version.Consensus.App, st.ConsensusParams.Version.App = next, next
	st.LastHeightConsensusParamsChanged = height + 1
	if err := a.node.states.Save(st); err != nil {
		return fmt.Errorf("consensus: state: %w", err)
	}
	return nil
}
