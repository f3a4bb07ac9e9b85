package consensus

import (
	"testing"
	"time"

	cmtdb "github.com/cometbft/cometbft-db"
	abci "github.com/cometbft/cometbft/abci/types"
	cfg "github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/crypto/ed25519"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	sm "github.com/cometbft/cometbft/state"
	"github.com/cometbft/cometbft/types"
)

// TestProposerWhoIsDown checks that a proposer that has missed three commits gets short timeouts
// until it votes again, and that other proposers are unaffected.
func TestProposerWhoIsDown(t *testing.T) {
	doc := &types.GenesisDoc{ChainID: "turns", GenesisTime: time.Unix(1, 0).UTC()}
	for range 4 {
		doc.Validators = append(doc.Validators, types.GenesisValidator{
			PubKey: ed25519.GenPrivKey().PubKey(), Power: 1,
		})
	}
	if err := doc.ValidateAndComplete(); err != nil {
		t.Fatal(err)
	}
	st, err := sm.MakeGenesisState(doc)
	if err != nil {
		t.Fatal(err)
	}
	store := sm.NewStore(cmtdb.NewMemDB(), sm.StoreOptions{})
	c := cfg.DefaultConsensusConfig()
	c.TimeoutPropose, c.TimeoutPrecommit = 800*time.Millisecond, 80*time.Millisecond
	a := newPacemaker(abci.NewBaseApplication(), &Node{states: store}, c, nil)
	down, short := string(st.Validators.Validators[2].Address), 0
	for h := int64(1); h <= 40; h++ {
		if err := store.Save(st); err != nil {
			t.Fatal(err)
		}
		votes := make([]abci.VoteInfo, 0, 4)
		for _, v := range st.Validators.Validators {
			flag := cmtproto.BlockIDFlagCommit
			if string(v.Address) == down && h < 30 {
				flag = cmtproto.BlockIDFlagAbsent
			}
			votes = append(votes, abci.VoteInfo{
				Validator: abci.Validator{Address: v.Address, Power: 1}, BlockIdFlag: flag,
			})
		}
		_, err := a.FinalizeBlock(t.Context(), &abci.RequestFinalizeBlock{
			Height: h, DecidedLastCommit: abci.CommitInfo{Votes: votes},
		})
		if err != nil {
			t.Fatal(err)
		}
		next := string(st.NextValidators.GetProposer().Address)
		want := 800 * time.Millisecond
		if next == down && h >= missedVotes && h < 30 {
			want = 100 * time.Millisecond
			short++
		}
		if c.TimeoutPropose != want || c.TimeoutPrecommit != want/10 {
			t.Errorf("after height %d: %v and %v, want %v", h, c.TimeoutPropose, c.TimeoutPrecommit, want)
		}
		st.LastBlockHeight, st.LastValidators, st.Validators = h, st.Validators, st.NextValidators
		st.NextValidators = st.NextValidators.CopyIncrementProposerPriority(1)
	}
	if short < 5 {
		t.Errorf("only %d short turns in 30 blocks of four validators", short)
	}
}
