package consensus

import (
	"errors"
	"fmt"
	"time"

	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
)

// Ready signs the statement that the validator is ready. The statement has the form of a precommit
// on a chain that does not exist, for a block hash that identifies an organisation. It cannot
// conflict with a real vote, so the signing state is not updated.
func (s *signer) Ready(chainID string, height int64, block [32]byte) (key, vote []byte, err error) {
	if s.key.PrivKey == nil {
		return nil, nil, errors.New("consensus: the validator key is encrypted or in a remote signer")
	}
	vote, err = s.key.PrivKey.Sign(ReadyBytes(chainID, height, block))
	if err != nil {
		return nil, nil, fmt.Errorf("consensus: sign with the validator's key: %w", err)
	}
	return s.key.PrivKey.PubKey().Bytes(), vote, nil
}

// ReadyBytes returns the statement that SignReady signs.
func ReadyBytes(chainID string, height int64, block [32]byte) []byte {
	return types.VoteSignBytes(chainID, &cmtproto.Vote{
		Type: cmtproto.PrecommitType, Height: height, Timestamp: time.Unix(0, 0).UTC(),
		BlockID: cmtproto.BlockID{
			Hash: block[:], PartSetHeader: cmtproto.PartSetHeader{Total: 1, Hash: block[:]},
		},
	})
}
