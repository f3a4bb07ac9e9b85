package app

import (
	"context"
	"fmt"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app/auth"
	"weir/app/execute"
	"weir/app/members"
	"weir/app/replicated"
	"weir/internal/txt"
	"weir/protocol"
)

// InitChain makes the state of a new network from the application state of its genesis file. It
// comes again after a crash before the first checkpoint, and starts from nothing then too.
func (a *App) InitChain(_ context.Context, r *abci.RequestInitChain) (
	*abci.ResponseInitChain, error,
) {
	if r.ChainId != a.cfg.Domain.ChainID {
		return nil, txt.Errorf("genesis is of chain %q, this node was started for %q",
			r.ChainId, a.cfg.Domain.ChainID)
	}
	a.running.Lock()
	defer a.running.Unlock()
	g, err := auth.Parse(r.AppStateBytes)
	if err != nil {
		return nil, fmt.Errorf("app_state of the genesis file: %w", err)
	}
	if g.Predecessor != nil {
		return a.initSuccessor(g.Predecessor)
	}
	a.state, a.genesis = replicated.NewState(protocol.For(g.ProtocolVersion), g.Parameters), g
	a.state.Founders, a.resident = a.cfg.Founders, a.newResident(a.state, a.ledger())
	b := execute.Begin(a.state, a.ledger(), members.Head{Now: r.Time.UnixMicro()}, nil)
	if err := b.InstallGenesis(a.cfg.Domain, g); err != nil {
		return nil, err
	}
	hash := b.Discard() // the first block writes the same again, before its transactions
	res := &abci.ResponseInitChain{AppHash: hash[:]}
	if g.ProtocolVersion != protocol.First {
		// whose genesis files leave the version of headers to Info
		res.ConsensusParams = consensusParams(g.ProtocolVersion, &g.Parameters)
	}
	return res, nil
}
