package consensus

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	cs "github.com/cometbft/cometbft/consensus"
	cstypes "github.com/cometbft/cometbft/consensus/types"
	"github.com/cometbft/cometbft/p2p"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
)

// CometBFT counts the second prevote of an equivocating validator only after a peer has claimed a
// quorum for that block, and does not log such claims. Replaying the WAL can therefore miss the
// quorum on which the validator locked. It would be free to vote for another block, which with the
// equivocator makes two faults. Each of its precommits shows that there was a quorum, so the claim
// is made again before the replay.

// maxWALVoteSize bounds the record of a vote, so that parts of blocks need not be decoded.
const maxWALVoteSize = 512

// ownPrecommits returns the validator's precommits for blocks at the height being decided.
func ownPrecommits(head string, height int64) (own []*types.Vote, err error) {
	files, err := walFiles(head)
	if err != nil {
		return nil, err
	}
	for _, path := range slices.Backward(files) {
		stored, err := os.ReadFile(path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		records, marked, end := intactWAL(stored)
		for rest := records[end:]; len(rest) > 0; {
			record, _ := firstWALRecord(rest)
			if v := decodeOwnVote(record); v != nil && v.Height == height &&
				v.Type == cmtproto.PrecommitType && !v.BlockID.IsZero() {
				own = append(own, v)
			}
			rest = rest[len(record):]
		}
		if marked > 0 {
			break
		}
	}
	return own, nil
}

// decodeOwnVote returns the vote in a record if this node has signed it, and otherwise nil.
func decodeOwnVote(record []byte) *types.Vote {
	if len(record) > maxWALVoteSize {
		return nil
	}
	m, err := cs.NewWALDecoder(bytes.NewReader(record)).Decode()
	if err != nil {
		return nil
	}
	p, err := cs.WALToProto(m.Msg)
	info := p.GetMsgInfo()
	if err != nil || info == nil || info.PeerID != "" || info.Msg.GetVote().GetVote() == nil {
		return nil
	}
	v, _ := types.VoteFromProto(info.Msg.GetVote().Vote)
	return v
}

// claimQuorums makes votes count all prevotes for the blocks of the given precommits.
func claimQuorums(votes *cstypes.HeightVoteSet, precommits []*types.Vote) error {
	for _, v := range precommits {
		peer := p2p.ID(fmt.Sprint("wal-", v.Round))
		// An invalid vote creates the sets of a later round, without entering it.
		_, _ = votes.AddVote(&types.Vote{
			Type: cmtproto.PrevoteType, Height: v.Height, Round: v.Round, ValidatorIndex: -1,
		}, peer, false)
		if err := votes.SetPeerMaj23(v.Round, cmtproto.PrevoteType, peer, v.BlockID); err != nil {
			return fmt.Errorf("precommit of round %d: %w", v.Round, err)
		}
	}
	return nil
}
