package consensus

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	abci "github.com/cometbft/cometbft/abci/types"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"

	"weir/consensus/history"
)

// ArchiveRecord returns a stored block and the commit that signs it, for an ArchiveVerifier:
//
//	length of the commit u32 │ commit │ block
func (s *Stores) ArchiveRecord(b *types.Block) (record []byte, err error) {
	defer caught(&err)
	commit := s.blocks.LoadBlockCommit(b.Height)
	if commit == nil {
		commit = s.blocks.LoadSeenCommit(b.Height)
	}
	if commit == nil {
		return nil, fmt.Errorf("%w: the commit of height %d", ErrNoBlock, b.Height)
	}
	signed, err := commit.ToProto().Marshal()
	if err != nil {
		return nil, err
	}
	message, err := b.ToProto()
	if err != nil {
		return nil, err
	}
	block, err := message.Marshal()
	return slices.Concat(binary.BigEndian.AppendUint32(nil, uint32(len(signed))), signed, block), err
}

// ArchiveVerifier verifies archived blocks at any height against a genesis file.
type ArchiveVerifier struct {
	genesis *types.GenesisDoc
	sets    []*types.ValidatorSet
	since   []int64 // sets[i+1] signs from height since[i] on
}

// NewArchiveVerifier follows the changes of the validator set from a genesis file.
func NewArchiveVerifier(genesis []byte, c *Changes) (_ *ArchiveVerifier, err error) {
	defer caught(&err)
	g, err := types.GenesisDocFromJSON(genesis)
	if err != nil {
		return nil, fmt.Errorf("genesis: %w", err)
	}
	if err := c.Verify(g.ChainID); err != nil {
		return nil, err
	}
	var founders []*types.Validator
	for _, v := range g.Validators {
		founders = append(founders, types.NewValidator(v.PubKey, v.Power))
	}
	v := &ArchiveVerifier{genesis: g, sets: []*types.ValidatorSet{types.NewValidatorSet(founders)}}
	unconnected := errors.New("the known changes of the validator set do not start at the genesis")
	for i, change := range c.List {
		t, err := history.DecodeTransition(change.Bytes)
		if err != nil {
			return nil, err
		}
		if !bytes.Equal(t.Before.ValidatorsHash, v.sets[i].Hash()) {
			return nil, unconnected
		}
		v.sets, v.since = append(v.sets, t.First.ValidatorSet), append(v.since, change.Height)
	}
	if c.To > 0 && !bytes.Equal(c.Set, v.validators(c.To).Hash()) {
		return nil, unconnected
	}
	return v, nil
}

func (v *ArchiveVerifier) validators(height int64) *types.ValidatorSet {
	i, _ := slices.BinarySearch(v.since, height+1)
	return v.sets[i]
}

// InitChain returns the request from which the application makes its first state.
func (v *ArchiveVerifier) InitChain() *abci.RequestInitChain { return initRequest(v.genesis) }

// ArchivedBlock is a block that its validators have signed.
type ArchivedBlock struct {
	Header  *types.Header
	Request *abci.RequestFinalizeBlock
}

// Verify decodes a record, and checks that it has the network's block of a height. previous is the
// block before it, or nil.
func (v *ArchiveVerifier) Verify(
	record []byte, height int64, previous *ArchivedBlock,
) (_ *ArchivedBlock, err error) {
	defer caught(&err)
	if len(record) < 4 || int64(binary.BigEndian.Uint32(record)) > int64(len(record)-4) {
		return nil, errors.New("it is truncated")
	}
	end := 4 + int(binary.BigEndian.Uint32(record))
	var signed cmtproto.Commit
	var message cmtproto.Block
	if signed.Unmarshal(record[4:end]) != nil || message.Unmarshal(record[end:]) != nil {
		return nil, errors.New("it cannot be decoded")
	}
	b, err := types.BlockFromProto(&message) // compares the contents with the hashes in the header
	if err != nil {
		return nil, fmt.Errorf("its contents do not match its header: %w", err)
	}
	commit, err := types.CommitFromProto(&signed)
	if err != nil {
		return nil, fmt.Errorf("its commit is invalid: %w", err)
	}
	set, id := v.validators(height), commit.BlockID
	id.Hash = b.Hash()
	if b.Height != height || !bytes.Equal(b.ValidatorsHash, set.Hash()) ||
		set.VerifyCommit(v.genesis.ChainID, id, height, commit) != nil {
		return nil, errors.New("the network's validators have not signed it")
	}
	if previous != nil && (!bytes.Equal(b.LastBlockID.Hash, previous.Request.Hash) ||
		!bytes.Equal(b.ValidatorsHash, previous.Header.NextValidatorsHash)) {
		return nil, errors.New("it does not follow the block before it")
	}
	request := finalizeRequest(b, v.validators(height-1), v.genesis.InitialHeight)
	return &ArchivedBlock{&b.Header, request}, nil
}
