package consensus

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	cfg "github.com/cometbft/cometbft/config"
	cstypes "github.com/cometbft/cometbft/consensus/types"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
	"github.com/prometheus/client_golang/prometheus"
)

// block returns a block whose last commit has votes from a subset of four validators.
func block(height int64, at time.Time, signed string) *abci.RequestFinalizeBlock {
	r := &abci.RequestFinalizeBlock{Height: height, Time: at}
	for _, who := range "abcd" {
		v := abci.VoteInfo{Validator: abci.Validator{Address: []byte(string(who)), Power: 1}}
		v.BlockIdFlag = cmtproto.BlockIDFlagAbsent
		if slices.Contains([]rune(signed), who) {
			v.BlockIdFlag = cmtproto.BlockIDFlagCommit
		}
		r.DecidedLastCommit.Votes = append(r.DecidedLastCommit.Votes, v)
	}
	return r
}

func silent(r AttendanceReport) (who string) {
	for _, v := range r.Validators {
		if v.Silent {
			who += string(v.Address)
		}
	}
	return who
}

// TestMissedBlocks checks that a validator is silent only after it has signed no block for a while.
// Slow validators occasionally miss a block, and a new one has had no chance to sign.
func TestMissedBlocks(t *testing.T) {
	b, now := newAttendance(), time.Now()
	at := now.Add(-time.Minute)
	next := func(height int64, signed string, pause time.Duration) {
		at = at.Add(pause)
		b.record(block(height, at, signed), now)
	}
	next(2, "abcd", time.Second)
	for h := int64(3); h < 9; h++ {
		next(h, "abc", time.Second/2)
	}
	if r := b.Report(); silent(r) != "" || r.Height != 8 || r.Validators[3].Signed != 1 {
		t.Errorf("after 3 s: %+v", r)
	}
	registry := prometheus.NewRegistry()
	m, _, _, _, _, _, _ := metricsTo(registry, cfg.DefaultInstrumentationConfig(), b)("chain")
	wantMissing := func(want float64) {
		t.Helper()
		m.MissingValidators.Set(1) // as CometBFT does after each of these commits
		m.MissingValidatorsPower.Set(1)
		all, err := registry.Gather()
		if err != nil || len(all) != 2 || all[0].Metric[0].Gauge.GetValue() != want ||
			all[1].Metric[0].Gauge.GetValue() != want {
			t.Errorf("the alerts get %v, %v; want %v", all, err, want)
		}
	}
	wantMissing(0)
	next(9, "abc", 3*time.Second)
	wantMissing(1)
	if r := b.Report(); silent(r) != "d" {
		t.Errorf("after 6 s: %+v", r)
	}
	next(10, "abcd", time.Second)
	if r := b.Report(); silent(r) != "" || r.Validators[3].Signed != 9 {
		t.Errorf("it signs again: %+v", r)
	}
	joined := block(11, at.Add(time.Hour), "abcd")
	joined.DecidedLastCommit.Votes = append(joined.DecidedLastCommit.Votes, abci.VoteInfo{
		Validator: abci.Validator{Address: []byte("e")}, BlockIdFlag: cmtproto.BlockIDFlagAbsent,
	})
	b.record(joined, now)
	if r := b.Report(); silent(r) != "" || len(r.Validators) != 5 || r.Validators[0].Signed != 10 {
		t.Errorf("one has joined: %+v", r)
	}
}

// TestFailedBlock checks that a block whose execution failed is still reported as executing.
func TestFailedBlock(t *testing.T) {
	b := newAttendance()
	b.record(block(2, time.Now(), "abcd"), time.Now())
	app := b.Watch(failing{}, func(time.Duration) { t.Error("a block was timed that failed") })
	if _, err := app.FinalizeBlock(t.Context(), block(3, time.Now(), "abcd")); err == nil {
		t.Fatal("the application has not failed")
	}
	if r := b.Report(); r.Height != 2 || r.Executing != 3 {
		t.Errorf("%+v", r)
	}
}

type failing struct{ abci.BaseApplication }

func (failing) FinalizeBlock(context.Context, *abci.RequestFinalizeBlock) (
	*abci.ResponseFinalizeBlock, error,
) {
	return nil, errors.New("no disk")
}

// TestLeftBehind checks that a node is left behind only if a long-connected peer advanced while it
// received no blocks.
func TestLeftBehind(t *testing.T) {
	old, fresh := leftAfter, leftAfter-time.Second
	for _, c := range []struct {
		what   string
		height int64
		runs   time.Duration
		peers  []peer
		before int64
		want   bool
	}{
		{"a peer went on", 100, old, []peer{{102, old}}, 100, true},
		{"not for long enough", 100, fresh, []peer{{102, old}}, 100, false},
		{"the network stands", 100, old, []peer{{100, old}, {99, old}}, 100, false},
		{"it stands further on", 100, old, []peer{{200, old}}, 200, false},
		{"the peer has just come back", 100, old, []peer{{200, fresh}}, 100, false},
		{"cut off", 100, old, nil, 100, false},
		{"it fetches a snapshot", 0, old, []peer{{200, old}}, 0, false},
	} {
		if got := leftBehind(&AttendanceReport{Height: c.height, StalledFor: c.runs}, c.peers,
			c.before); got != c.want {
			t.Errorf("%s: %v", c.what, got)
		}
	}
}

// TestSilentInRound checks that, without new blocks, silence is derived from the latest votes that
// have had time to arrive.
func TestSilentInRound(t *testing.T) {
	now := time.Now()
	set, keys := types.RandValidatorSet(4, 1)
	votes := cstypes.NewHeightVoteSet("t", 5, set)
	vote := func(round int32, kind cmtproto.SignedMsgType, ago time.Duration, who ...int) {
		votes.SetRound(round)
		for _, i := range who {
			v := types.MakeVoteNoError(t, keys[i], "t", int32(i), 5, round, kind, types.BlockID{},
				now.Add(-ago))
			if ok, err := votes.AddVote(v, "", false); !ok || err != nil {
				t.Fatal(err)
			}
		}
	}
	check := func(what string, round int32, want ...bool) {
		t.Helper()
		list := roundValidators(&cstypes.RoundState{Validators: set}, nil)
		markSilent(&cstypes.RoundState{Round: round, Votes: votes, Validators: set}, list, now)
		for i, v := range list {
			if v.Silent != want[i] {
				t.Errorf("%s: validator %d: %v", what, i, v.Silent)
			}
		}
	}
	check("no vote yet", 0, false, false, false, false)
	vote(0, cmtproto.PrevoteType, time.Minute, 0, 1, 2)
	check("prevotes", 0, false, false, false, true)
	vote(0, cmtproto.PrecommitType, 50*time.Second, 0, 1)
	check("one has stopped since", 0, false, false, true, true)
	vote(1, cmtproto.PrevoteType, time.Second, 0)
	check("votes that still come", 1, false, false, true, true)
}

// TestStalledAfterJoin stalls the network at the first block that a new validator must sign, so
// that the validator is absent from the last commit.
func TestStalledAfterJoin(t *testing.T) {
	before, keys := types.RandValidatorSet(3, 1)
	one, _ := types.RandValidator(false, 1)
	now := types.NewValidatorSet(append(before.Copy().Validators, one))
	last := types.NewExtendedVoteSet("t", 4, 0, cmtproto.PrecommitType, before)
	id := types.BlockID{Hash: make([]byte, 32), PartSetHeader: types.PartSetHeader{
		Total: 1, Hash: make([]byte, 32),
	}}
	id.Hash[0] = 1
	v := types.MakeVoteNoError(t, keys[0], "t", 0, 4, 0, cmtproto.PrecommitType, id, time.Now())
	if ok, err := last.AddVote(v); !ok || err != nil {
		t.Fatal(err)
	}
	rs := &cstypes.RoundState{Validators: now, LastValidators: before, LastCommit: last}
	list := roundValidators(rs, nil)
	for _, got := range list {
		want := int64(0)
		if string(got.Address) == string(v.ValidatorAddress) {
			want = 4
		}
		if got.Signed != want {
			t.Errorf("%X signed %d, not %d", got.Address, got.Signed, want)
		}
	}
	if len(list) != 4 {
		t.Errorf("%d validators", len(list))
	}
}
