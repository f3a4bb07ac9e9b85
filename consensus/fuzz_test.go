package consensus

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	cs "github.com/cometbft/cometbft/consensus"
	"github.com/cometbft/cometbft/crypto/ed25519"
	cmtjson "github.com/cometbft/cometbft/libs/json"
	cmtcons "github.com/cometbft/cometbft/proto/tendermint/consensus"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	sm "github.com/cometbft/cometbft/state"
	"github.com/cometbft/cometbft/types"

	"weir/internal/fuzztest"
)

// firstBlock is the first block of a network of one validator, in the forms that files store.
type firstBlock struct {
	genesis, block, commit, state []byte
	hash                          []byte
	vote                          *types.Vote
}

func newFirstBlock(f testing.TB) (out firstBlock) {
	must := func(b []byte, err error) []byte {
		if err != nil {
			f.Fatal(err)
		}
		return b
	}
	key, began := ed25519.GenPrivKeyFromSecret(nil), time.Unix(1_700_000_000, 0).UTC()
	g := &types.GenesisDoc{
		ChainID: "test", GenesisTime: began,
		Validators: []types.GenesisValidator{{PubKey: key.PubKey(), Power: 1}},
	}
	state, err := sm.MakeGenesisState(g)
	out.genesis = must(cmtjson.Marshal(g))
	must(nil, err)
	block := types.MakeBlock(1, []types.Tx{[]byte("tx")}, &types.Commit{}, nil)
	set := state.Validators.Hash()
	block.Populate(state.Version.Consensus, g.ChainID, began, types.BlockID{}, set, set,
		state.ConsensusParams.Hash(), nil, nil, key.PubKey().Address())
	parts, err := block.MakePartSet(types.BlockPartSizeBytes)
	must(nil, err)
	id := types.BlockID{Hash: block.Hash(), PartSetHeader: parts.Header()}
	out.hash, out.vote = id.Hash, &types.Vote{
		Type: cmtproto.PrecommitType, Height: 1, BlockID: id, Timestamp: began,
		ValidatorAddress: key.PubKey().Address(),
	}
	out.vote.Signature = must(key.Sign(types.VoteSignBytes(g.ChainID, out.vote.ToProto())))
	commit := types.Commit{Height: 1, BlockID: id, Signatures: []types.CommitSig{out.vote.CommitSig()}}
	state.LastBlockHeight, state.LastBlockID, state.LastValidators = 1, id, state.Validators
	out.block, out.commit = must(io.ReadAll(parts.GetReader())), must(commit.ToProto().Marshal())
	out.state = state.Bytes()
	return out
}

func lengthPrefixed(fields ...[]byte) (b []byte) {
	for _, field := range fields {
		b = append(binary.BigEndian.AppendUint32(b, uint32(len(field))), field...)
	}
	return b
}

// FuzzArchiveRecord checks that an archive's record verifies only if it has the signed block.
func FuzzArchiveRecord(f *testing.F) {
	first := newFirstBlock(f)
	v, err := NewArchiveVerifier(first.genesis, &Changes{})
	if err != nil {
		f.Fatal(err)
	}
	seed := append(lengthPrefixed(first.commit), first.block...)
	if _, err := v.Verify(seed, 1, nil); err != nil {
		f.Fatal(err)
	}
	f.Add(seed)
	f.Fuzz(func(t *testing.T, record []byte) {
		fuzztest.Bounded(t, len(record), func() {
			b, err := v.Verify(record, 1, nil)
			if err == nil && (!bytes.Equal(b.Request.Hash, first.hash) || len(b.Request.Txs) != 1 ||
				string(b.Request.Txs[0]) != "tx") {
				t.Errorf("another block verifies: %v", b.Request)
			}
		})
	})
}

// FuzzBackupState reads the consensus state of a backup, under a checksum that is right.
func FuzzBackupState(f *testing.F) {
	first := newFirstBlock(f)
	read := func(state, commit, block []byte) (*Tail, error) {
		b := append([]byte{0, 0, 0, 1}, lengthPrefixed(state, commit, block)...)
		sum := sha256.Sum256(b)
		return ReadTail(first.genesis, append(b, sum[:]...), nil)
	}
	for _, block := range [][]byte{nil, first.block} {
		if tail, err := read(first.state, first.commit, block); err != nil || !tail.Traced {
			f.Fatal(tail, err)
		}
		f.Add(first.state, first.commit, block)
	}
	f.Fuzz(func(t *testing.T, state, commit, block []byte) {
		fuzztest.Bounded(t, len(state)+len(commit)+len(block), func() {
			tail, err := read(state, commit, block)
			if err == nil && tail.Traced && !bytes.Equal(tail.Hash, first.hash) {
				t.Errorf("the validators have not signed block %x", tail.Hash)
			}
			sum := sha256.Sum256(state) // the framing
			_, _ = decodeStates(slices.Concat(state, sum[:]))
		})
	})
}

// FuzzSignedInWAL checks that a torn tail never hides a vote that the WAL has before it.
func FuzzSignedInWAL(f *testing.F) {
	vote := newFirstBlock(f).vote
	message, err := cs.WALFromProto(&cmtcons.WALMessage{Sum: &cmtcons.WALMessage_MsgInfo{
		MsgInfo: &cmtcons.MsgInfo{Msg: cmtcons.Message{
			Sum: &cmtcons.Message_Vote{Vote: &cmtcons.Vote{Vote: vote.ToProto()}},
		}},
	}})
	var wal bytes.Buffer
	if err == nil {
		err = cs.NewWALEncoder(&wal).Encode(&cs.TimedWALMessage{Time: vote.Timestamp, Msg: message})
	}
	if err != nil {
		f.Fatal(err)
	}
	f.Add([]byte{})
	f.Add(wal.Bytes())
	f.Add(wal.Bytes()[:wal.Len()/2])
	path := filepath.Join(f.TempDir(), "wal")
	f.Fuzz(func(t *testing.T, tail []byte) {
		if err := os.WriteFile(path, slices.Concat(wal.Bytes(), tail), 0o600); err != nil {
			t.Fatal(err)
		}
		if kept, _, end := intactWAL(slices.Concat(wal.Bytes(), tail)); end > len(kept) ||
			!bytes.HasPrefix(kept, wal.Bytes()) {
			t.Errorf("the intact records are %x, with a marker before %d", kept, end)
		}
		last, err := walSigner().lastSignedIn(path, "test")
		if err == nil && (last == nil || !bytes.Equal(last.Signature, vote.Signature)) {
			t.Errorf("the last signed message is %+v", last)
		}
	})
}
