package abcisim

import (
	"cmp"
	"crypto/ed25519"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	comet "github.com/cometbft/cometbft/crypto/ed25519"
	"github.com/cometbft/cometbft/types"

	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"

	"weir/app/auth"
	"weir/app/members"
	"weir/app/tx"
)

// committee simulates CometBFT's validator set, in which an update at height h takes effect at h+2.
type committee struct {
	founders []members.Founder
	keys     map[string]ed25519.PrivateKey // validator keys, by name
	names    map[string]string             // validator names, by address
	sets     []*types.ValidatorSet         // sets for the previous, the current and the next block
	silent   map[string]bool               // names of the validators that do not vote
	faults   []abci.Misbehavior            // evidence for the next block
}

// newCommittee returns a set with one validator for each name, all of equal power.
func newCommittee(names []string) *committee {
	c := &committee{
		keys: map[string]ed25519.PrivateKey{}, names: map[string]string{}, silent: map[string]bool{},
	}
	var vals []*types.Validator
	for _, n := range names {
		key := c.key(n)
		pub := key.Public().(ed25519.PublicKey)
		c.founders = append(c.founders, members.Founder{Key: [32]byte(pub), Power: 10, Node: n})
		vals = append(vals, types.NewValidator(comet.PubKey(pub), 10))
	}
	set := types.NewValidatorSet(vals)
	c.sets = []*types.ValidatorSet{set, set, set}
	return c
}

// key returns the deterministic key of the named validator.
func (c *committee) key(name string) ed25519.PrivateKey {
	if c.keys[name] == nil {
		seed := sha256.Sum256([]byte("validator " + name))
		key := ed25519.NewKeyFromSeed(seed[:])
		c.keys[name] = key
		c.names[members.AddressOf([32]byte(key.Public().(ed25519.PublicKey)))] = name
	}
	return c.keys[name]
}

func keyOf(what string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(what))
	return ed25519.NewKeyFromSeed(seed[:])
}

func publicKey(k ed25519.PrivateKey) auth.Key { return auth.Key(k.Public().(ed25519.PublicKey)) }

func (c *committee) name(v *types.Validator) string { return c.names[v.Address.String()] }

// votes returns the votes of the last commit. It fails unless the validators that are not silent
// have more than two thirds of the power.
func (c *committee) votes(height int64) (out abci.CommitInfo, err error) {
	if height == 1 {
		return out, nil
	}
	signed := int64(0)
	for _, v := range c.sets[0].Validators {
		flag := cmtproto.BlockIDFlagCommit
		if c.silent[c.name(v)] {
			flag = cmtproto.BlockIDFlagAbsent
		} else {
			signed += v.VotingPower
		}
		out.Votes = append(out.Votes, abci.VoteInfo{
			Validator:   abci.Validator{Address: v.Address, Power: v.VotingPower},
			BlockIdFlag: flag,
		})
	}
	if signed*3 <= c.sets[0].TotalVotingPower()*2 {
		err = fmt.Errorf("the chain is halted: only %d of %d voting power signed", signed,
			c.sets[0].TotalVotingPower())
	}
	return out, err
}

// advance applies the validator updates of a block, as CometBFT does.
func (c *committee) advance(updates []abci.ValidatorUpdate) error {
	next := c.sets[2].Copy()
	changes, err := types.PB2TM.ValidatorUpdates(updates)
	if err != nil {
		return err
	}
	if len(changes) > 0 {
		if err := next.UpdateWithChangeSet(changes); err != nil {
			return fmt.Errorf("CometBFT refuses the validators: %w", err)
		}
	}
	c.sets, c.faults = []*types.ValidatorSet{c.sets[1], c.sets[2], next}, nil
	return nil
}

// accuse adds evidence that a validator has double-signed to the next block.
func (c *committee) accuse(name string, height int64, at time.Time) {
	address := comet.PubKey(c.key(name).Public().(ed25519.PublicKey)).Address()
	c.faults = append(c.faults, abci.Misbehavior{
		Type: abci.MisbehaviorType_DUPLICATE_VOTE, Validator: abci.Validator{Address: address},
		Height: height, Time: at,
	})
}

// ready returns the CALL with which an organisation registers a validator. The vote in it is signed
// in the same way as by the validator's signer.
func (c *committee) ready(d tx.Domain, org, name, node string, height int64) string {
	key, hash := c.key(name), members.ReadyHash(d, org)
	vote := &cmtproto.Vote{
		Type: cmtproto.PrecommitType, Height: height, Timestamp: time.Unix(0, 0).UTC(),
		BlockID: cmtproto.BlockID{
			Hash: hash[:], PartSetHeader: cmtproto.PartSetHeader{Total: 1, Hash: hash[:]},
		},
	}
	signature := ed25519.Sign(key, types.VoteSignBytes(d.ChainID+members.ReadyChain, vote))
	return fmt.Sprintf("CALL ready('%x', '%s', %d, '%x')", key.Public(), node, height, signature)
}

// String lists the validators of the next block, in descending order of power.
func (c *committee) String() string {
	vals := slices.Clone(c.sets[2].Validators)
	slices.SortFunc(vals, func(a, b *types.Validator) int {
		return cmp.Or(cmp.Compare(b.VotingPower, a.VotingPower), cmp.Compare(c.name(a), c.name(b)))
	})
	var out []string
	for _, v := range vals {
		out = append(out, fmt.Sprintf("%s %d", c.name(v), v.VotingPower))
	}
	return strings.Join(out, ", ") + "\n"
}
