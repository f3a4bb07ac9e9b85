package consensus

import (
	"fmt"
	"time"

	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
)

// Ready signs that the validator is ready: a vote on a chain that does not exist, for a block that
// stands for an organisation. It counts for nothing else, so the signing state stays as it is.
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
