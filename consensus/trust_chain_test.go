package consensus

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/cometbft/cometbft/crypto/ed25519"
	sm "github.com/cometbft/cometbft/state"
	"github.com/cometbft/cometbft/types"
)

// fakeHeaders is a header source whose validators are replaced one at a time, at a fixed interval.
// From a given height on, its headers are forged by some of the original validators.
type fakeHeaders struct {
	validators, every int
	forged            int64
	asked             int
}

var fakeBlockID = types.BlockID{
	Hash: make([]byte, 32), PartSetHeader: types.PartSetHeader{Total: 1, Hash: make([]byte, 32)},
}

func (s *fakeHeaders) set(height int64) (*types.ValidatorSet, map[string]ed25519.PrivKey) {
	first, count := int(height)/s.every, s.validators
	if s.forged > 0 && height >= s.forged {
		first, count = 0, s.validators/2 // only half of the original validators
	}
	keys := map[string]ed25519.PrivKey{}
	var list []*types.Validator
	for i := range count {
		key := ed25519.GenPrivKeyFromSecret(fmt.Append(nil, first+i))
		keys[string(key.PubKey().Address())] = key
		list = append(list, types.NewValidator(key.PubKey(), 10))
	}
	return types.NewValidatorSet(list), keys
}

func (s *fakeHeaders) AppHash(context.Context, uint64) ([]byte, error) {
	return make([]byte, 32), nil
}

func (s *fakeHeaders) State(_ context.Context, height uint64) (sm.State, error) {
	s.asked++
	h := int64(height)
	last, _ := s.set(h)
	now, _ := s.set(h + 1)
	if s.forged == h+1 {
		now = last // the previous header is genuine and names the real validators
	}
	return sm.State{
		ChainID: "told", LastBlockHeight: h, LastValidators: last, Validators: now,
		LastBlockID: fakeBlockID,
	}, nil
}

func (s *fakeHeaders) Commit(_ context.Context, height uint64) (*types.Commit, error) {
	set, keys := s.set(int64(height))
	c := &types.Commit{Height: int64(height), BlockID: fakeBlockID}
	for i, v := range set.Validators {
		c.Signatures = append(c.Signatures, types.CommitSig{
			BlockIDFlag: types.BlockIDFlagCommit, ValidatorAddress: v.Address,
			Timestamp: time.Unix(int64(height), 0).UTC(),
		})
		sig, err := keys[string(v.Address)].Sign(c.VoteSignBytes("told", int32(i)))
		if err != nil {
			return nil, err
		}
		c.Signatures[i].Signature = sig
	}
	return c, nil
}

// TestJoinRequiresTwoThirds checks the defence against a long-range attack: a joining node follows
// any number of validator set changes, but rejects headers signed by half of a former set.
func TestJoinRequiresTwoThirds(t *testing.T) {
	for _, c := range []struct {
		source  fakeHeaders
		trusted int64
		to      uint64
		refused bool
	}{
		{fakeHeaders{validators: 4, every: 1000}, 5, 900, false},
		{fakeHeaders{validators: 4, every: 10}, 5, 400, false},
		{fakeHeaders{validators: 7, every: 1}, 5, 60, false},
		{fakeHeaders{validators: 4, every: 10}, 400, 5, false}, // a snapshot before the trusted header
		{fakeHeaders{validators: 4, every: 1000, forged: 50}, 5, 900, true},
		{fakeHeaders{validators: 10, every: 1000, forged: 899}, 5, 900, true},
	} {
		to, err := c.source.State(t.Context(), c.to)
		if err != nil {
			t.Fatal(err)
		}
		err = verifyTrustChain(t.Context(), &c.source, c.trusted, &to)
		if errors.Is(err, errTrust) != c.refused || err != nil && !c.refused {
			t.Errorf("%+v from %d to %d: %v", c.source, c.trusted, c.to, err)
		}
		if c.source.asked > 200 {
			t.Errorf("it asks %d times", c.source.asked)
		}
	}
}
