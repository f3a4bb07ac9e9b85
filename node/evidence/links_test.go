package evidence

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"github.com/cometbft/cometbft/crypto/ed25519"
	cmtversion "github.com/cometbft/cometbft/proto/tendermint/version"
	"github.com/cometbft/cometbft/types"

	"weir/client/verify/comet"
	"weir/consensus"
)

// turnover is a network in which the longest-serving validator leaves at every change.
type turnover struct {
	keys    map[string]ed25519.PrivKey
	sets    []*types.ValidatorSet
	changes []consensus.Transition
}

// block returns a light block signed by its entire validator set.
func (n *turnover) block(
	t testing.TB, height int64, set, next *types.ValidatorSet,
) *types.LightBlock {
	t.Helper()
	hash := bytes.Repeat([]byte{1}, 32)
	h := &types.Header{
		Version: cmtversion.Consensus{Block: 11}, ChainID: "turnover", Height: height,
		Time: time.Unix(1_700_000_000+height, 0).UTC(),
		LastBlockID: types.BlockID{
			Hash: hash, PartSetHeader: types.PartSetHeader{Total: 1, Hash: hash},
		},
		LastCommitHash: hash, DataHash: hash, ValidatorsHash: set.Hash(), NextValidatorsHash: next.Hash(),
		ConsensusHash: hash, AppHash: hash, LastResultsHash: hash, EvidenceHash: hash,
		ProposerAddress: set.Validators[0].Address,
	}
	c := &types.Commit{Height: height, BlockID: types.BlockID{
		Hash: h.Hash(), PartSetHeader: types.PartSetHeader{Total: 1, Hash: hash},
	}}
	for i, v := range set.Validators {
		c.Signatures = append(c.Signatures, types.CommitSig{
			BlockIDFlag: types.BlockIDFlagCommit, ValidatorAddress: v.Address, Timestamp: h.Time,
		})
		sig, err := n.keys[string(v.Address)].Sign(c.VoteSignBytes(h.ChainID, int32(i)))
		if err != nil {
			t.Fatal(err)
		}
		c.Signatures[i].Signature = sig
	}
	return &types.LightBlock{
		SignedHeader: &types.SignedHeader{Header: h, Commit: c}, ValidatorSet: set,
	}
}

func newTurnover(t testing.TB, validators, changes int) *turnover {
	n := &turnover{keys: map[string]ed25519.PrivKey{}}
	var all []*types.Validator
	for i := range validators + changes {
		key := ed25519.GenPrivKeyFromSecret(fmt.Append(nil, i))
		n.keys[string(key.PubKey().Address())] = key
		all = append(all, types.NewValidator(key.PubKey(), 10))
	}
	for i := range changes + 1 {
		n.sets = append(n.sets, types.NewValidatorSet(all[i:i+validators]))
	}
	for i := 1; i <= changes; i++ {
		height := int64(600 * i) // an election every ten minutes
		n.changes = append(n.changes, consensus.Transition{
			Before: n.block(t, height-1, n.sets[i-1], n.sets[i]),
			First:  n.block(t, height, n.sets[i], n.sets[i]),
		})
	}
	return n
}

// chain returns the chain of trust from the first set to a header after all changes.
func (n *turnover) chain(t testing.TB, long bool) (*comet.Chain, *comet.Root) {
	t.Helper()
	last := n.sets[len(n.sets)-1]
	final := n.block(t, int64(600*len(n.sets)), last, last)
	first, err := cometSet(n.sets[0])
	if err != nil {
		t.Fatal(err)
	}
	list, err := setChanges(n.changes)
	if err != nil {
		t.Fatal(err)
	}
	c := &comet.Chain{Final: ConvertSigned(final.SignedHeader)}
	if long {
		c.Links = link(first, list, final.Header)
	} else {
		for i := range list {
			c.Links = append(c.Links, comet.Link{SignedHeader: list[i].before, Next: list[i].set})
		}
	}
	return c, &comet.Root{Genesis: &comet.Genesis{ChainID: "turnover", InitialHeight: 1, Set: first}}
}

// A chain has the fewest possible links: each skips to the furthest header that more than 2/3 of
// the previous set signed.
func TestLinksAreLong(t *testing.T) {
	for _, c := range []struct{ validators, changes, links int }{
		{4, 0, 0}, {4, 1, 1}, {4, 9, 9}, {7, 9, 5}, {10, 9, 3}, {21, 12, 2}, {21, 13, 3},
	} {
		n := newTurnover(t, c.validators, c.changes)
		chain, root := n.chain(t, true)
		if _, err := chain.Verify(root); err != nil || len(chain.Links) != c.links {
			t.Errorf("%d validators, %d changes: %d links, want %d; %v", c.validators, c.changes,
				len(chain.Links), c.links, err)
		}
	}
}

// If the validator set returns to an earlier one, the changes in between need no links.
func TestLinksToTheSameSet(t *testing.T) {
	n := newTurnover(t, 4, 3)
	first, err := cometSet(n.sets[0])
	if err != nil {
		t.Fatal(err)
	}
	list, err := setChanges(n.changes)
	if err != nil {
		t.Fatal(err)
	}
	final := n.block(t, 5000, n.sets[0], n.sets[0])
	if links := link(first, list, final.Header); len(links) != 0 {
		t.Errorf("%d links", len(links))
	}
}

// TestSizes reports the size of the chain from genesis after 1,000 validator set changes. The
// documentation quotes its figures: go test ./node/evidence -run TestSizes -v
func TestSizes(t *testing.T) {
	const changes = 1000
	for _, validators := range []int{4, 7, 21} {
		n := newTurnover(t, validators, changes)
		each, _ := n.chain(t, false)
		begin := time.Now()
		long, root := n.chain(t, true)
		took := time.Since(begin)
		if _, err := long.Verify(root); err != nil {
			t.Fatal(err)
		}
		a, b := len(each.Append(nil)), len(long.Append(nil))
		today := comet.Chain{Final: long.Final}
		t.Logf("%2d validators: %7d bytes with each change, %7d with %d long links (found in %v), "+
			"%d from a header of today", validators, a, b, len(long.Links), took.Round(time.Millisecond),
			len(today.Append(nil)))
		if validators > 4 && b*3 > a*2 {
			t.Errorf("%d validators: long links save too little: %d of %d bytes", validators, b, a)
		}
	}
}

// A header is unchanged by conversion to the verifier's type and back.
func TestLightBlock(t *testing.T) {
	n := newTurnover(t, 4, 0)
	b := n.block(t, 7, n.sets[0], n.sets[0])
	b.Commit.Signatures[2] = types.NewCommitSigAbsent()
	set, err := cometSet(b.ValidatorSet)
	if err != nil {
		t.Fatal(err)
	}
	back := lightBlock(&comet.Signed{SignedHeader: ConvertSigned(b.SignedHeader), Set: set})
	if err := back.ValidateBasic("turnover"); err != nil || !bytes.Equal(back.Hash(), b.Hash()) {
		t.Fatalf("%X became %X, %v", b.Hash(), back.Hash(), err)
	}
	err = back.ValidatorSet.VerifyCommitLight("turnover", back.Commit.BlockID, 7, back.Commit)
	if err != nil || !bytes.Equal(back.Commit.Hash(), b.Commit.Hash()) {
		t.Error(err)
	}
}

func TestChainThroughARecurringSetVerifies(t *testing.T) {
	n := newTurnover(t, 4, 2)
	n.sets, n.changes = []*types.ValidatorSet{n.sets[0], n.sets[1], n.sets[0], n.sets[2]}, nil
	for i, set := range n.sets[1:] {
		height := int64(600 * (i + 1))
		n.changes = append(n.changes, consensus.Transition{
			Before: n.block(t, height-1, n.sets[i], set), First: n.block(t, height, set, set),
		})
	}
	chain, root := n.chain(t, true)
	if _, err := chain.Verify(root); err != nil {
		t.Error(err)
	}
}
