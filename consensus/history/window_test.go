package history

import (
	"bytes"
	"errors"
	"fmt"
	"testing"
	"time"

	cmtdb "github.com/cometbft/cometbft-db"
	"github.com/cometbft/cometbft/crypto/ed25519"
	cmtversion "github.com/cometbft/cometbft/proto/tendermint/version"
	sm "github.com/cometbft/cometbft/state"
	blocks "github.com/cometbft/cometbft/store"
	"github.com/cometbft/cometbft/types"

	"weir/app/headertree"
)

// testChain is a hash-linked chain of headers from height 1. Its validator set changes every 70
// heights.
type testChain struct {
	list  []*types.LightBlock // in ascending order of height
	state sm.State            // after the last header
}

func newTestChain(t testing.TB, length int64) *testChain {
	t.Helper()
	l := &testChain{}
	hash := bytes.Repeat([]byte{1}, 32)
	last, commit := types.BlockID{}, []byte(nil)
	set := func(h int64) (ed25519.PrivKey, *types.ValidatorSet) {
		key := ed25519.GenPrivKeyFromSecret(fmt.Append(nil, h/70))
		return key, types.NewValidatorSet([]*types.Validator{types.NewValidator(key.PubKey(), 10)})
	}
	for h := int64(1); h <= length; h++ {
		key, vals := set(h)
		_, next := set(h + 1)
		header := &types.Header{
			Version: cmtversion.Consensus{Block: 11}, ChainID: "line", Height: h,
			Time: time.Unix(1_700_000_000+h, 0).UTC(), LastBlockID: last, LastCommitHash: commit,
			DataHash: hash, ValidatorsHash: vals.Hash(), NextValidatorsHash: next.Hash(),
			ConsensusHash: hash, AppHash: hash, LastResultsHash: hash, EvidenceHash: hash,
			ProposerAddress: vals.Validators[0].Address,
		}
		id := types.BlockID{
			Hash: header.Hash(), PartSetHeader: types.PartSetHeader{Total: 1, Hash: hash},
		}
		c := &types.Commit{Height: h, Round: 3, BlockID: id, Signatures: []types.CommitSig{{
			BlockIDFlag: types.BlockIDFlagCommit, ValidatorAddress: vals.Validators[0].Address,
			Timestamp: header.Time,
		}}}
		sig, err := key.Sign(c.VoteSignBytes("line", 0))
		if err != nil {
			t.Fatal(err)
		}
		c.Signatures[0].Signature = sig
		l.list = append(l.list, &types.LightBlock{
			SignedHeader: &types.SignedHeader{Header: header, Commit: c}, ValidatorSet: vals,
		})
		last, commit = id, c.Hash()
		l.state = sm.State{
			ChainID: "line", InitialHeight: 1, LastBlockHeight: h, LastBlockID: id,
			LastBlockTime: header.Time, LastValidators: vals, Validators: next, NextValidators: next,
			ConsensusParams: *types.DefaultConsensusParams(),
		}
	}
	return l
}

// restored returns the window of a node that starts after the end of the chain, without any blocks.
func (l *testChain) restored(t testing.TB) *Window {
	t.Helper()
	w := &Window{
		BlockDB: cmtdb.NewMemDB(), StateDB: cmtdb.NewMemDB(), Trust: cmtdb.NewMemDB(), Initial: 1,
	}
	w.Blocks = blocks.NewBlockStore(w.BlockDB)
	w.States = sm.NewStore(w.StateDB, sm.StoreOptions{})
	tip := l.list[len(l.list)-1]
	if err := errors.Join(w.States.Bootstrap(l.state),
		w.Blocks.SaveSeenCommit(tip.Height, tip.Commit)); err != nil {
		t.Fatal(err)
	}
	return w
}

// below returns the light blocks from a height downwards.
func (l *testChain) below(height int64, most int) (out []*types.LightBlock) {
	for h := height; h > 0 && len(out) < most; h-- {
		out = append(out, l.list[h-1])
	}
	return out
}

// fill stores every missing header, as returned by give.
func fill(t testing.TB, w *Window, st *sm.State, give func(height int64) []*types.LightBlock) {
	t.Helper()
	for {
		n, err := w.missing(st)
		if err != nil {
			t.Fatal(err)
		}
		if n == nil {
			return
		}
		if err := w.store(n, "line", give(n.height)); err != nil {
			t.Fatal(err)
		}
	}
}

// A restored node stores headers, commits and validator sets in CometBFT's format, and can serve
// them to other nodes.
func TestWindow(t *testing.T) {
	const length = 450
	l := newTestChain(t, length)
	first, second := l.restored(t), l.restored(t)
	fill(t, first, &l.state, func(h int64) []*types.LightBlock { return l.below(h, 90) })
	fill(t, second, &l.state, func(h int64) []*types.LightBlock {
		b, err := first.encode(h)
		if err != nil {
			t.Fatal(err)
		}
		list, err := decode("line", b)
		if err != nil || len(list) == 0 || len(list) > batchHeaders {
			t.Fatalf("from %d on: %d headers, %v", h, len(list), err)
		}
		return list
	})
	for h := int64(1); h < length; h++ {
		got, err := LightBlock(second.Blocks, second.States, h)
		if err != nil || !bytes.Equal(got.Hash(), l.list[h-1].Hash()) || got.Commit.Round != 3 ||
			got.ValidateBasic("line") != nil {
			t.Fatalf("height %d: %+v, %v", h, got, err)
		}
	}
}

// Headers that are too old for evidence are not requested, and are deleted.
func TestWindowEnds(t *testing.T) {
	const length = 300
	l := newTestChain(t, length)
	l.state.ConsensusParams.Evidence.MaxAgeNumBlocks = 100
	l.state.ConsensusParams.Evidence.MaxAgeDuration = 150 * time.Second
	w := l.restored(t)
	fill(t, w, &l.state, func(h int64) []*types.LightBlock { return l.below(h, 20) })
	low, err := w.From(&l.state)
	if err != nil || low != length-150 {
		t.Errorf("evidence may name heights from %d on, %v", low, err)
	}
	if w.Blocks.LoadBlockMeta(low) == nil || w.Blocks.LoadBlockMeta(low-30) != nil {
		t.Errorf("headers end elsewhere than %d", low)
	}
}

// TestWindowRejectsForgeries supplies headers that each differ from the genuine ones in one field.
func TestWindowRejectsForgeries(t *testing.T) {
	l, other := newTestChain(t, 100), newTestChain(t, 101)
	for name, lie := range map[string]func(list []*types.LightBlock) []*types.LightBlock{
		"nothing":        func([]*types.LightBlock) []*types.LightBlock { return nil },
		"another height": func(l []*types.LightBlock) []*types.LightBlock { return l[1:] },
		"one is missing": func(l []*types.LightBlock) []*types.LightBlock {
			return append(l[:3], l[4:]...)
		},
		"others before it": func([]*types.LightBlock) []*types.LightBlock { return other.below(101, 9) },
		"another app hash": func(l []*types.LightBlock) []*types.LightBlock {
			h := *l[4].Header
			h.AppHash = make([]byte, 32)
			l[4].SignedHeader = &types.SignedHeader{Header: &h, Commit: l[4].Commit}
			return l
		},
		"another round": func(l []*types.LightBlock) []*types.LightBlock {
			c := l[4].Commit.Clone()
			c.Round = 4
			l[4].SignedHeader = &types.SignedHeader{Header: l[4].Header, Commit: c}
			return l
		},
		"another signature": func(l []*types.LightBlock) []*types.LightBlock {
			c := l[4].Commit.Clone()
			c.Signatures[0].Signature = make([]byte, 64)
			l[4].SignedHeader = &types.SignedHeader{Header: l[4].Header, Commit: c}
			return l
		},
		"other validators": func(l []*types.LightBlock) []*types.LightBlock {
			l[4].ValidatorSet = other.list[3].ValidatorSet
			return l
		},
	} {
		w := l.restored(t)
		n, err := w.missing(&l.state)
		if err != nil {
			t.Fatal(err)
		}
		list := l.below(n.height, 10)
		for i := range list {
			b := *list[i]
			list[i] = &b
		}
		if err := w.store(n, "line", lie(list)); err == nil {
			t.Errorf("%s: kept", name)
		}
		if again, err := w.missing(&l.state); err != nil || again.height != n.height {
			t.Errorf("%s: %+v is missing, %v", name, again, err)
		}
	}
}

func FuzzDecodeHeaders(f *testing.F) {
	l := newTestChain(f, 5)
	w := l.restored(f)
	fill(f, w, &l.state, func(h int64) []*types.LightBlock { return l.below(h, 9) })
	b, err := w.encode(4)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(b)
	f.Fuzz(func(t *testing.T, b []byte) {
		list, err := decode("line", b)
		for _, one := range list {
			if err == nil && (one.Header == nil || one.Commit == nil || one.ValidatorSet == nil) {
				t.Error("half a light block")
			}
		}
	})
}

// Hashes from peers are stored only if they match the replicated header tree, and the path of every
// header is then valid.
func TestFill(t *testing.T) {
	const length, known = 700, 600
	l := newTestChain(t, length)
	w := l.restored(t)
	fill(t, w, &l.state, func(h int64) []*types.LightBlock { return l.below(h, 200) })
	tree := &headertree.Tree{}
	hashes := make([][32]byte, length)
	for i, b := range l.list {
		hashes[i] = [32]byte(b.Hash())
		tree.Add(uint64(i+1), hashes[i])
	}
	s, err := Open(w.Trust, w.Blocks, w.States)
	if err != nil {
		t.Fatal(err)
	}
	s.hashes = span{known + 1, known}
	if err := s.storeHashes(length); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Path(tree, 3); !errors.Is(err, ErrNoBlock) {
		t.Errorf("without the hashes: %v", err)
	}
	wrong := append([][32]byte(nil), hashes[:known]...)
	wrong[7][0] ^= 1
	for _, list := range [][][32]byte{wrong, hashes[:known-1], hashes[1:known]} {
		if err := s.Fill(tree, list); err == nil {
			t.Error("wrong hashes are kept")
		}
	}
	if err := s.Fill(tree, hashes[:known]); err != nil {
		t.Fatal(err)
	}
	for _, h := range []int64{1, 3, 256, 257, known, length} {
		path, err := s.Path(tree, h)
		if err != nil || !tree.Contains(uint64(h), headertree.Hash(hashes[h-1]), path) {
			t.Errorf("header %d is not proven: %v", h, err)
		}
	}
}

// After a rollback, a different block may be committed at the same height.
func TestForget(t *testing.T) {
	const length = 600
	l := newTestChain(t, length)
	w := l.restored(t)
	fill(t, w, &l.state, func(h int64) []*types.LightBlock { return l.below(h, 200) })
	s, err := Open(w.Trust, w.Blocks, w.States)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.db.Set(hashKey(1), l.list[0].Hash()); err != nil {
		t.Fatal(err)
	}
	s.hashes = span{1, 1}
	tree := &headertree.Tree{}
	for _, b := range l.list {
		tree.Add(uint64(b.Height), headertree.Hash(b.Hash()))
	}
	if _, err := s.Path(tree, 1); err != nil {
		t.Fatal(err)
	}
	nodes, err := s.keys(hashNode)
	if err != nil || len(nodes) == 0 {
		t.Fatalf("%d subtrees are kept, %v", len(nodes), err)
	}
	if err := s.Forget(500); err != nil {
		t.Fatal(err)
	}
	nodes, err = s.keys(hashNode)
	if from, to := s.Hashes(); err != nil || from != 1 || to != 499 || len(nodes) != 0 {
		t.Errorf("hashes from %d to %d, %d subtrees, %v", from, to, len(nodes), err)
	}
}
