package readindex

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/crypto/ed25519"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/types"

	"weir/consensus/remotesigner"
)

// peer is a node whose heights the test controls. Its reactor uses CometBFT's real switch.
type peer struct {
	*Reactor
	set                  *types.ValidatorSet
	precommitted, stored atomic.Int64
}

func (p *peer) Precommitted() int64 { return p.precommitted.Load() }

func (p *peer) Stored() (int64, [2]*types.ValidatorSet, error) {
	return p.stored.Load(), [2]*types.ValidatorSet{p.set.Copy(), p.set.Copy()}, nil
}

func (p *peer) commit(t *testing.T, height int64, made time.Time) {
	t.Helper()
	app := p.Watch(abci.BaseApplication{})
	_, err := app.FinalizeBlock(t.Context(), &abci.RequestFinalizeBlock{Height: height, Time: made})
	if err == nil {
		_, err = app.Commit(t.Context(), nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	p.stored.Store(height)
}

// network returns four validators and one other node, all at height 10.
func network(t *testing.T, linked func(i, j int) bool) []*peer {
	t.Helper()
	var peers []*peer
	var validators []*types.Validator
	for i := range 5 {
		p, key := &peer{}, ed25519.GenPrivKey()
		p.Reactor = New("test", key, p)
		p.precommitted.Store(10)
		p.stored.Store(10)
		if peers = append(peers, p); i < 4 {
			validators = append(validators, types.NewValidator(key.PubKey(), 1))
		}
	}
	conf := config.TestP2PConfig()
	switches := p2p.MakeConnectedSwitches(conf, len(peers), func(i int, s *p2p.Switch) *p2p.Switch {
		peers[i].set = types.NewValidatorSet(validators)
		s.AddReactor(ReactorName, peers[i].Reactor)
		return s
	}, func(all []*p2p.Switch, i, j int) {
		if linked(i, j) {
			p2p.Connect2Switches(all, i, j)
		}
	})
	t.Cleanup(func() {
		for _, s := range switches {
			_ = s.Stop()
		}
	})
	return peers
}

func wantConfirmed(t *testing.T, p *peer, want bool) {
	t.Helper()
	wait := 3 * firstRetry // a slow machine can only make a refusal more likely
	if want {
		wait = time.Minute
	}
	ctx, cancel := context.WithTimeout(t.Context(), wait)
	defer cancel()
	if err := p.Confirm(ctx); (err == nil) != want {
		t.Fatalf("confirmed: want %v, got %v", want, err)
	}
}

func TestConfirmWaitsForABlockThatMayBeDecided(t *testing.T) {
	peers := network(t, func(int, int) bool { return true })
	wantConfirmed(t, peers[0], true)
	peers[1].precommitted.Store(1 << 60) // one faulty validator cannot block the others
	wantConfirmed(t, peers[0], true)
	peers[2].precommitted.Store(11)
	wantConfirmed(t, peers[0], false)
	wantConfirmed(t, peers[4], false)
	peers[0].commit(t, 11, time.Time{})
	wantConfirmed(t, peers[0], true)
}

func TestMinorityIsNotConfirmed(t *testing.T) {
	peers := network(t, func(i, j int) bool { return i%2 == j%2 }) // 0, 2 and 4; 1 and 3
	wantConfirmed(t, peers[0], false)
	peers[0].online = time.Time{} // long ago
	if lag := peers[0].Lag(t.Context(), time.Hour); lag != Unknown {
		t.Errorf("a node that has heard from nobody lags by %v", lag)
	}
	peers[0].commit(t, 11, peers[0].started.Add(-time.Millisecond))
	if lag := peers[0].Lag(t.Context(), time.Hour); lag != Unknown {
		t.Errorf("after a block from before its start it lags by %v", lag)
	}
	peers[0].commit(t, 12, time.Now())
	if lag := peers[0].Lag(t.Context(), time.Hour); lag > time.Hour {
		t.Errorf("after a new block it lags by %v", lag)
	}
}

func TestVotesAreRelayed(t *testing.T) {
	peers := network(t, func(i, j int) bool { return j == i+1 })
	wantConfirmed(t, peers[4], true)
}

func TestOnlyValidVotesCount(t *testing.T) {
	peers := network(t, func(int, int) bool { return false })
	n := nonce{1}
	tally := tally{chainID: "test", round: [roundBytes]byte(n[:]), heights: map[string]int64{}}
	tally.load(peers[0], 0)
	signed := func(i int, chainID string, n nonce, height int64) vote {
		v, err := signVote(peers[i].key, chainID, n, height)
		if err != nil {
			t.Fatal(err)
		}
		v, _ = decodeVote(v.encode())
		return v
	}
	lowered := signed(2, "test", n, 11)
	lowered.height = 10
	for _, v := range []vote{
		signed(0, "test", n, 10), signed(1, "test", n, 10), signed(1, "test", n, 9), lowered,
		signed(2, "other", n, 10), signed(2, "test", nonce{2}, 10), signed(4, "test", n, 10),
	} {
		if tally.add(v); tally.confirmed() {
			t.Fatalf("confirmed by %+v", v)
		}
	}
	if tally.add(signed(2, "test", n, 10)); !tally.confirmed() {
		t.Error("three of four do not confirm")
	}
}

func TestVoteOfARemoteSigner(t *testing.T) {
	key := ed25519.GenPrivKey()
	v := vote{nonce: nonce{1}, height: 10, key: key.PubKey().Bytes()}
	v.signature, _ = key.Sign(remotesigner.RawSignBytes("test", v.signBytes("test")))
	if !v.verify("test") || v.verify("other") {
		t.Error("it must be valid for its chain only")
	}
	if v.height--; v.verify("test") {
		t.Error("it is valid for a lower height")
	}
}
