package consensus

import (
	"context"
	"fmt"

	cmtmath "github.com/cometbft/cometbft/libs/math"
	sm "github.com/cometbft/cometbft/state"
	"github.com/cometbft/cometbft/statesync"
)

// twoThirds is how much of the power of an older set must have signed a header that a node follows.
// CometBFT's light client takes a third, which those who left may sell without a loss.
var twoThirds = cmtmath.Fraction{Numerator: 2, Denominator: 3}

// byLinks makes sure that a state follows from a trusted header by links: each header on the way is
// signed by more than 2/3 of its own validators, which CometBFT's light client sees to, and by more
// than 2/3 of the power of those before. Where that is not so it looks between the two, down to
// neighbours, of which one names the validators of the other.
func byLinks(ctx context.Context, from statesync.StateProvider, trusted int64, to *sm.State) error {
	if to.LastBlockHeight <= trusted {
		return nil // header by header, each names the one before
	}
	at, err := from.State(ctx, uint64(trusted))
	if err != nil {
		return err
	}
	ahead := []*sm.State{to} // the next one last
	for len(ahead) > 0 {
		next := ahead[len(ahead)-1]
		commit, err := from.Commit(ctx, uint64(next.LastBlockHeight))
		if err != nil {
			return err
		}
		err = at.Validators.VerifyCommitLightTrusting(to.ChainID, commit, twoThirds)
		if err == nil {
			at, ahead = *next, ahead[:len(ahead)-1]
			continue
		}
		between := (at.LastBlockHeight + next.LastBlockHeight) / 2
		if between == at.LastBlockHeight {
			return fmt.Errorf("%w %d does not lead to header %d: %w", errTrust, trusted,
				next.LastBlockHeight, err)
		}
		one, err := from.State(ctx, uint64(between))
		if err != nil {
			return err
		}
		ahead = append(ahead, &one)
	}
	return nil
}
