package app

import (
	"errors"
	"fmt"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app/auth"
	"weir/app/execute"
	"weir/app/members"
	"weir/app/replicated"
	"weir/app/units"
	"weir/protocol/feature"
)

// Recovered is the genesis state of a successor network.
type Recovered struct {
	AppHash    [32]byte
	Version    uint32 // of the protocol
	Parameters auth.Parameters
	Changes    []string // of members and keys, for people to review
}

// ExecuteRecovery executes and checkpoints the recovery block (docs/spec/recovery.md). It is a pure
// function of the state and its arguments. Afterwards, only the App's ledger may be used.
func (a *App) ExecuteRecovery(
	chainID string, now time.Time, g *auth.Genesis, founders []members.Founder,
) (_ *Recovered, err error) {
	defer replicated.Recover(&err)
	a.running.Lock()
	defer a.running.Unlock()
	if !a.state.Rules.Supports(feature.Members) {
		return nil, errors.New("a network of protocol version 1 has no organisations that could " +
			"found a successor: restore the backup, and copy the rows with pg_dump")
	}
	head := members.Head{Height: int64(a.ledger().Height()) + 1, Now: now.UnixMicro()}
	b := execute.Begin(a.state, a.ledger(), head, nil)
	r := &Recovered{}
	if err = a.begin(b); err == nil {
		r.Changes, err = b.Recover(chainID, g, founders)
	}
	if err != nil {
		b.Abort()
		return nil, err
	}
	b.RunGovernance() // may postpone an upgrade; no election is due, since the count has restarted
	b.Finish()
	b.Seal()
	if _, err := b.Commit(); err != nil {
		return nil, err
	}
	r.AppHash, r.Version, r.Parameters = b.Summary().AppHash, a.state.Rules.Version(), a.state.Params
	return r, a.ledger().Wait()
}

// noteRecovery records whether the ledger was opened at a recovery block.
func (a *App) noteRecovery() {
	meta := replicated.NewOverlay(a.ledger().Latest().Reader(units.System(units.KindMeta)))
	if replicated.Unbound(meta) && a.cfg.Domain.GenesisHash != [32]byte{} {
		a.recovery = a.ledger().Height()
	}
}

// atRecovery reports whether the last block is a recovery block, of which CometBFT knows nothing.
func (a *App) atRecovery() bool { return a.recovery > 0 && a.recovery == a.ledger().Height() }

// initSuccessor is InitChain for a network whose genesis state is in the ledger already.
func (a *App) initSuccessor(p *auth.Predecessor) (*abci.ResponseInitChain, error) {
	hash := a.ledger().AppHash()
	if !a.atRecovery() || fmt.Sprintf("%x", hash) != p.RecoveredAppHash {
		return nil, errors.New("this network continues the state of another one, and the home does " +
			"not have that state: get it with weir join or weir restore")
	}
	return &abci.ResponseInitChain{
		AppHash: hash[:], ConsensusParams: consensusParams(a.state.Rules.Version(), &a.state.Params),
	}, nil
}
