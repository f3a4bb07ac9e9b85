package relay

import (
	"errors"
	"time"

	cs "github.com/cometbft/cometbft/consensus"
	cstypes "github.com/cometbft/cometbft/consensus/types"
	"github.com/cometbft/cometbft/libs/events"
	"github.com/cometbft/cometbft/p2p"
	cmtcons "github.com/cometbft/cometbft/proto/tendermint/consensus"
	"github.com/cometbft/cometbft/types"
)

// CometBFT announces every step, vote and valid block to every peer, which takes a cubic number of
// messages. Most announcements only spare a peer's gossip from sending what this node has already.
// That gossip is held back anyway, and in a late height costs no more messages than they would. The
// Reactor therefore announces only what makes peers send more: a new round, and a missing block.

// listen takes over the events of consensus from CometBFT's reactor. The handlers run on the
// consensus goroutine, so they must never wait for consensus or for a peer.
func (r *Reactor) listen() error {
	return errors.Join(
		r.conf.Listen(types.EventVote, func(v events.EventData) { r.pushVote(v.(*types.Vote)) }),
		r.conf.Listen(types.EventNewRoundStep, func(data events.EventData) {
			at := data.(cstypes.RoundState)
			r.recordStep(&at)
			r.announceRound(&at)
			r.wake.notify()
		}),
		r.conf.Listen(types.EventValidBlock, func(data events.EventData) {
			at := data.(cstypes.RoundState)
			r.announceBlock(&at)
			r.wake.notify()
		}))
}

// announcedKey is the key under which a peer has the last position that it was told.
const announcedKey = "weir/relay/announced"

type position struct {
	height int64
	round  int32
}

// announceRound tells each peer the first step of a round that it can.
func (r *Reactor) announceRound(at *cstypes.RoundState) {
	now := position{at.Height, at.Round}
	for _, peer := range r.Switch.Peers().Copy() {
		if peer.Get(announcedKey) == now {
			continue
		}
		peer.Set(announcedKey, now)
		e := p2p.Envelope{ChannelID: cs.StateChannel, Message: &cmtcons.NewRoundStep{
			Height: at.Height, Round: at.Round, Step: uint32(at.Step),
			SecondsSinceStartTime: int64(time.Since(at.StartTime).Seconds()),
			LastCommitRound:       at.LastCommit.GetRound(),
		}}
		if !peer.TrySend(e) {
			go func() { // no later step may come to repeat it
				for !peer.Send(e) && peer.IsRunning() && peer.Get(announcedKey) == now {
					time.Sleep(pollInterval)
				}
			}()
		}
	}
}

// announceBlock tells the peers which parts this node has of a block with a quorum of votes.
func (r *Reactor) announceBlock(at *cstypes.RoundState) {
	parts := at.ProposalBlockParts
	if at.Round == 0 && parts.IsComplete() {
		return
	}
	header := parts.Header()
	r.Switch.BroadcastAsync(p2p.Envelope{ChannelID: cs.StateChannel, Message: &cmtcons.NewValidBlock{
		Height: at.Height, Round: at.Round, BlockPartSetHeader: header.ToProto(),
		BlockParts: parts.BitArray().ToProto(), IsCommit: at.Step == cstypes.RoundStepCommit,
	}})
}
