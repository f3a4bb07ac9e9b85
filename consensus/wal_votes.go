package consensus

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"reflect"
	"slices"

	cs "github.com/cometbft/cometbft/consensus"
	cstypes "github.com/cometbft/cometbft/consensus/types"
	"github.com/cometbft/cometbft/libs/events"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/types"
)

// CometBFT counts the second vote of an equivocating validator only after a peer has claimed a
// quorum for that block. It logs every vote, but not the claims. A replay can therefore take other
// steps than the validator did, and end without its lock, which with the equivocator makes two
// faults. To make the replay exact, a peer's vote is logged only if it is counted, and a replay
// counts every vote in the log.

// countedVotesWAL is a WAL that omits the votes of peers that consensus does not count. Only the
// consensus goroutine writes to it.
type countedVotesWAL struct {
	cs.WAL
	vote    *types.Vote   // the last one from a peer, unless it has been logged
	message cs.WALMessage // that holds vote
}

// Write implements consensus.WAL.
func (w *countedVotesWAL) Write(m cs.WALMessage) error {
	if v := peerVote(m); v != nil {
		w.vote, w.message = v, m
		return nil
	}
	return w.WAL.Write(m)
}

// counted is called when consensus has added a vote, and before it acts on it.
func (w *countedVotesWAL) counted(vote events.EventData) {
	if vote == w.vote {
		_ = w.WAL.Write(w.message) // it logs a failure, which raises the alarm
		w.vote, w.message = nil, nil
	}
}

// peerVote returns the vote that a peer has sent in a message, or nil. The type of such messages
// is not exported.
func peerVote(m cs.WALMessage) *types.Vote {
	info := reflect.ValueOf(m)
	if peer := info.FieldByName("PeerID"); peer.IsValid() && !peer.IsZero() {
		if v, ok := info.FieldByName("Msg").Interface().(*cs.VoteMessage); ok {
			return v.Vote
		}
	}
	return nil
}

// maxWALVoteSize bounds the record of a vote, so that parts of blocks need not be decoded.
const maxWALVoteSize = 512

// loggedVotes returns the votes of peers at the height being decided.
func loggedVotes(head string, height int64) (votes []*types.Vote, err error) {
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
			if v := decodePeerVote(record); v != nil && v.Height == height {
				votes = append(votes, v)
			}
			rest = rest[len(record):]
		}
		if marked > 0 {
			break
		}
	}
	return votes, nil
}

func decodePeerVote(record []byte) *types.Vote {
	if len(record) > maxWALVoteSize {
		return nil
	}
	m, err := cs.NewWALDecoder(bytes.NewReader(record)).Decode()
	if err != nil {
		return nil
	}
	return peerVote(m.Msg)
}

// claimQuorums makes a set count the given votes even if they conflict with others.
func claimQuorums(set *cstypes.HeightVoteSet, votes []*types.Vote) error {
	for _, v := range votes {
		peer := p2p.ID(fmt.Sprintf("wal-%d-%x", v.Round, v.BlockID.Key())) // a peer has one claim
		// An invalid vote creates the sets of a later round, without entering it.
		_, _ = set.AddVote(&types.Vote{
			Type: v.Type, Height: v.Height, Round: v.Round, ValidatorIndex: -1,
		}, peer, false)
		if err := set.SetPeerMaj23(v.Round, v.Type, peer, v.BlockID); err != nil {
			return fmt.Errorf("vote of round %d: %w", v.Round, err)
		}
	}
	return nil
}
