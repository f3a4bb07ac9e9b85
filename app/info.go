package app

import (
	"context"

	abci "github.com/cometbft/cometbft/abci/types"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"

	"weir/app/execute"
	"weir/protocol"
)

// NextVersion is the version of the rules of the next block, 0 before the first. It may be called
// at any time, also between FinalizeBlock and Commit.
func (a *App) NextVersion() uint64 {
	a.running.Lock()
	defer a.running.Unlock()
	if a.next != 0 {
		return a.next
	}
	last := a.ledger().Height()
	if a.state == nil || last == 0 || a.atRecovery() {
		return 0
	}
	return uint64(execute.NextVersion(a.state, a.ledger(), int64(last)))
}

// ConsensusParams returns the consensus parameters that follow from the state after the last
// executed block.
func (a *App) ConsensusParams() *cmtproto.ConsensusParams {
	next := a.NextVersion()
	a.running.Lock()
	defer a.running.Unlock()
	return consensusParams(uint32(next), &a.state.Params)
}

// Info tells CometBFT the height of the last durable checkpoint, from which it re-executes.
func (a *App) Info(context.Context, *abci.RequestInfo) (*abci.ResponseInfo, error) {
	r := &abci.ResponseInfo{Data: "weir", AppVersion: uint64(protocol.First)}
	if s := a.Snapshot(); s != nil {
		r.AppVersion = uint64(s.Rules().Version())
	}
	if h := int64(a.ledger().Height()); h > 0 && !a.atRecovery() {
		hash := a.ledger().AppHash()
		r.LastBlockHeight, r.LastBlockAppHash = h, hash[:]
	}
	return r, nil
}
