package consensus

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/cometbft/cometbft/types"
)

// ErrNoAttack means that a reported header is this chain's genuine header, or that no validator can
// be shown to have misbehaved by signing it.
var ErrNoAttack = errors.New("consensus: no evidence")

// Accuse reports a light client attack: a header that this chain's validators signed but that is
// not part of the chain. The node gossips the evidence to its peers for inclusion in a block.
// Accuse returns the addresses of the validators that misbehaved.
//
// Errors: ErrNoAttack; ErrNoBlock if this node has no header to compare with; errors of CometBFT's
// evidence pool, which rejects evidence that is too old or has too few signatures.
func (n *Node) Accuse(b *types.LightBlock) (guilty [][]byte, err error) {
	defer caught(&err)
	own, err := n.LightBlock(b.Height)
	if err != nil {
		return nil, err
	}
	if bytes.Equal(own.Hash(), b.Hash()) {
		return nil, fmt.Errorf("%w: header %d is this network's genuine header", ErrNoAttack, b.Height)
	}
	ev := &types.LightClientAttackEvidence{ConflictingBlock: b, CommonHeight: b.Height}
	common := own
	if ev.ConflictingHeaderIsInvalid(own.Header) {
		// A lunatic attack: the header cannot follow from the previous block.
		ev.CommonHeight--
		if common, err = n.LightBlock(ev.CommonHeight); err != nil {
			return nil, err
		}
	}
	ev.Timestamp, ev.TotalVotingPower = common.Time, common.ValidatorSet.TotalVotingPower()
	ev.ByzantineValidators = ev.GetByzantineValidators(common.ValidatorSet, own.SignedHeader)
	if len(ev.ByzantineValidators) == 0 {
		return nil, fmt.Errorf("%w: the two headers at height %d were signed in different rounds, so no"+
			" validator can be shown to have misbehaved", ErrNoAttack, b.Height)
	}
	if err := n.node.EvidencePool().AddEvidence(ev); err != nil {
		return nil, fmt.Errorf("consensus: the evidence was rejected: %w", err)
	}
	for _, v := range ev.ByzantineValidators {
		guilty = append(guilty, v.Address)
	}
	return guilty, nil
}
