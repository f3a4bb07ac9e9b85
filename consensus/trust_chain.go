package consensus

import (
	"context"
	"fmt"

	cmtmath "github.com/cometbft/cometbft/libs/math"
	sm "github.com/cometbft/cometbft/state"
	"github.com/cometbft/cometbft/statesync"
)

// twoThirds is the share of an older validator set's voting power that must have signed a header
// before a joining node trusts it. CometBFT's light client requires only one third, but former
// validators could sell that many keys at no cost to themselves.
var twoThirds = cmtmath.Fraction{Numerator: 2, Denominator: 3}

// verifyTrustChain verifies that a state follows from the trusted header through a chain of
// headers. Each must be signed by more than 2/3 of its own validators, which CometBFT's light
// client checks, and by more than 2/3 of the voting power of the previous link. Where a link fails,
// it bisects the interval, down to adjacent headers, of which the first names the validators of the
// second.
func verifyTrustChain(
	ctx context.Context, from statesync.StateProvider, trusted int64, to *sm.State,
) error {
	if to.LastBlockHeight <= trusted {
		return nil // older headers are verified by their hash chain
	}
	at, err := from.State(ctx, uint64(trusted))
	if err != nil {
		return err
	}
	pending := []*sm.State{to} // a stack; the next state to verify is on top
	for len(pending) > 0 {
		next := pending[len(pending)-1]
		commit, err := from.Commit(ctx, uint64(next.LastBlockHeight))
		if err != nil {
			return err
		}
		if !commit.BlockID.Equals(next.LastBlockID) {
			return fmt.Errorf("consensus: the servers have sent two headers for height %d", commit.Height)
		}
		err = at.Validators.VerifyCommitLightTrusting(to.ChainID, commit, twoThirds)
		if err == nil {
			at, pending = *next, pending[:len(pending)-1]
			continue
		}
		between := (at.LastBlockHeight + next.LastBlockHeight) / 2
		if between == at.LastBlockHeight {
			return fmt.Errorf("%w %d does not lead to header %d: %w", errTrust, trusted,
				next.LastBlockHeight, err)
		}
		middle, err := from.State(ctx, uint64(between))
		if err != nil {
			return err
		}
		pending = append(pending, &middle)
	}
	return nil
}
