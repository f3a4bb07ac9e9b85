package consensus

import (
	"fmt"
	"time"

	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
)

// Ready signs the statement that the validator is ready. The statement has the form of a precommit
// on a chain that does not exist, for a block hash that identifies an organisation. It cannot
// conflict with a real vote, so the signing state is not updated.
func (s *signer) Ready(chainID string, height int64, block [32]byte) (key, vote []byte, err error) {
	v := &cmtproto.Vote{
		Type: cmtproto.PrecommitType, Height: height, Timestamp: time.Unix(0, 0).UTC(),
		BlockID: cmtproto.BlockID{
			Hash: block[:], PartSetHeader: cmtproto.PartSetHeader{Total: 1, Hash: block[:]},
		},
	}
	vote, err = s.key.PrivKey.Sign(types.VoteSignBytes(chainID, v))
	if err != nil {
		return nil, nil, fmt.Errorf("consensus: sign with the validator's key: %w", err)
	}
	return s.key.PrivKey.PubKey().Bytes(), vote, nil
}
