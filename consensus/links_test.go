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

// told is a source of headers whose validators are replaced one by one, each after some heights.
// From
// a height on a part of the first ones has forged everything.
type told struct {
	validators, every int
	forged            int64
	asked             int
}

func (s *told) set(height int64) (*types.ValidatorSet, map[string]ed25519.PrivKey) {
	first, count := int(height)/s.every, s.validators
	if s.forged > 0 && height >= s.forged {
		first, count = 0, s.validators/2 // half of the founders, and no others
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

func (s *told) AppHash(context.Context, uint64) ([]byte, error) { return make([]byte, 32), nil }

func (s *told) State(_ context.Context, height uint64) (sm.State, error) {
	s.asked++
	h := int64(height)
	last, _ := s.set(h)
	now, _ := s.set(h + 1)
	if s.forged == h+1 {
		now = last // the header before is real, and names the real ones
	}
	return sm.State{
		ChainID: "told", LastBlockHeight: h, LastValidators: last, Validators: now,
	}, nil
}

func (s *told) Commit(_ context.Context, height uint64) (*types.Commit, error) {
	set, keys := s.set(int64(height))
	hash := make([]byte, 32)
	c := &types.Commit{Height: int64(height), BlockID: types.BlockID{
		Hash: hash, PartSetHeader: types.PartSetHeader{Total: 1, Hash: hash},
	}}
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

// TestJoinBelievesNoThird is finding 12 of what old keys can do: a joining node follows its network
// through any number of changes, but not half of a set that was in office before.
func TestJoinBelievesNoThird(t *testing.T) {
	for _, c := range []struct {
		source  told
		trusted int64
		to      uint64
		refused bool
	}{
		{told{validators: 4, every: 1000}, 5, 900, false},
		{told{validators: 4, every: 10}, 5, 400, false},
		{told{validators: 7, every: 1}, 5, 60, false},
		{told{validators: 4, every: 10}, 400, 5, false}, // a snapshot before the trusted header
		{told{validators: 4, every: 1000, forged: 50}, 5, 900, true},
		{told{validators: 10, every: 1000, forged: 899}, 5, 900, true},
	} {
		to, err := c.source.State(t.Context(), c.to)
		if err != nil {
			t.Fatal(err)
		}
		err = byLinks(t.Context(), &c.source, c.trusted, &to)
		if errors.Is(err, errTrust) != c.refused || err != nil && !c.refused {
			t.Errorf("%+v from %d to %d: %v", c.source, c.trusted, c.to, err)
		}
		if c.source.asked > 200 {
			t.Errorf("it asks %d times", c.source.asked)
		}
	}
}
