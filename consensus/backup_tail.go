package consensus

import (
	"bytes"
	"errors"
	"fmt"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/types"
)

// Tail is the end of a chain, as a backup has it.
type Tail struct {
	Init   *abci.RequestInitChain
	Blocks []*ArchivedBlock // those after the backup's checkpoint, linked by their hashes
	Height int64            // of the last block
	Hash   []byte
	Time   time.Time
	// Traced is set if the validators that signed the last block follow from the genesis file. A node
	// that joined after a change of the validator set cannot show that.
	Traced bool
}

// ReadTail decodes and verifies the result of ExportState. changes may be nil.
func ReadTail(genesis, state []byte, changes *Changes) (_ *Tail, err error) {
	defer caught(&err)
	g, err := types.GenesisDocFromJSON(genesis)
	if err != nil {
		return nil, fmt.Errorf("genesis: %w", err)
	}
	list, err := decodeStates(state)
	if err != nil {
		return nil, err
	}
	t := &Tail{Init: initRequest(g)}
	var signers *types.ValidatorSet
	for _, at := range list {
		if at.state.ChainID != g.ChainID {
			return nil, errors.New("its blocks and its genesis file are of different chains")
		}
		t.Time = at.state.LastBlockTime
		if b := at.block; b != nil {
			if !bytes.Equal(b.LastBlockID.Hash, t.Hash) || b.Height != at.state.LastBlockHeight {
				return nil, fmt.Errorf("block %d does not follow the block before it", b.Height)
			}
			// Only the block's own commit binds the stored validators of the height before it.
			if b.Height > g.InitialHeight {
				err := signers.VerifyCommit(g.ChainID, b.LastBlockID, b.Height-1, b.LastCommit)
				if err != nil {
					return nil, fmt.Errorf("the validators of block %d: %w", b.Height-1, err)
				}
			}
			request := finalizeRequest(b, signers, g.InitialHeight)
			t.Blocks, t.Time = append(t.Blocks, &ArchivedBlock{&b.Header, request}), b.Time
		}
		t.Height, t.Hash = at.state.LastBlockHeight, at.state.LastBlockID.Hash
		signers = at.state.LastValidators
	}
	if changes == nil {
		changes = &Changes{}
	}
	if v, err := NewArchiveVerifier(genesis, changes); err == nil {
		t.Traced = bytes.Equal(v.validators(t.Height).Hash(), signers.Hash())
	}
	return t, nil
}
