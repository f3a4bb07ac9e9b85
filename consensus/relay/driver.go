package relay

import (
	"bytes"
	"errors"
	"slices"
	"time"

	cs "github.com/cometbft/cometbft/consensus"
	cstypes "github.com/cometbft/cometbft/consensus/types"
	"github.com/cometbft/cometbft/p2p"
	cmtcons "github.com/cometbft/cometbft/proto/tendermint/consensus"
	"github.com/cometbft/cometbft/types"
)

// driver is the goroutine that supplies consensus with the block of its current round.
type driver struct {
	*Reactor
	round
	fetched       int64 // the highest height requested from the source
	fetchDeadline time.Time
}

// round is the driver's state for one round of consensus.
type round struct {
	at         *cstypes.RoundState
	tried      []p2p.ID // each peer can offer one compact block
	candidates []candidate
	done       bool      // the block has been announced or rebuilt
	progress   time.Time // when the block was first missed, or a piece of it last arrived
}

// candidate is a compact block with a valid proposal. Only its complete parts show whether the
// sender has altered it.
type candidate struct {
	*assembly
	sender  *link
	message *message
}

// pollInterval is how often the driver checks its timeouts while a block is missing.
const pollInterval = 10 * time.Millisecond

func (d *driver) run() {
	for {
		var poll <-chan time.Time
		arrival := d.conf.Pool.Arrival()
		if !d.WaitSync() && d.step(d.conf.RoundState()) {
			poll = time.After(pollInterval)
		}
		if len(d.candidates) == 0 {
			arrival = nil
		}
		select {
		case <-d.wake:
		case <-arrival:
		case <-poll:
		case <-d.Quit():
			return
		}
	}
}

// step does all that is possible in a state of consensus, and reports whether a block is missing.
func (d *driver) step(rs *cstypes.RoundState) bool {
	if d.at == nil || d.at.Height != rs.Height || d.at.Round != rs.Round {
		d.round = round{}
	}
	d.at = rs
	d.mu.Lock()
	d.height = rs.Height
	links := d.links()
	ready := make([][]*message, len(links))
	for i, l := range links {
		ready[i] = l.early.take(rs.Height, rs.Round)
	}
	d.mu.Unlock()
	if len(links) == 0 {
		return false
	}
	d.announce()
	// The block precedes the votes, so that a validator that is late still votes for it.
	for i, l := range links {
		for _, m := range ready[i] {
			if m.Format == kindCompact {
				d.consider(l, m)
			}
		}
	}
	d.assemble()
	for i, l := range links {
		for _, m := range ready[i] {
			if m.Format != kindCompact {
				d.deliver(l, m)
			}
			if m.Format == kindPart && l == d.source {
				d.progress = time.Now()
			}
		}
	}
	return rs.ProposalBlock == nil && d.request(links)
}

// announce broadcasts this node's own proposal.
func (d *driver) announce() {
	rs := d.at
	if d.done || rs.Proposal == nil || rs.ProposalBlock == nil ||
		!rs.ProposalBlockParts.HasHeader(rs.Proposal.BlockID.PartSetHeader) ||
		!bytes.Equal(rs.Validators.GetProposer().Address, d.conf.Address) {
		return
	}
	d.done = true
	b, err := encodeCompact(rs.Proposal, rs.ProposalBlock, d.conf.Pool)
	if err == nil && len(b) <= maxBodyBytes { // otherwise the peers ask for the parts
		d.broadcast(newMessage(kindCompact, rs.Height, rs.Round, b), "")
	}
}

// consider makes a compact block a candidate if it is for the current round.
func (d *driver) consider(l *link, m *message) {
	if d.done || m.Index != uint32(d.at.Round) || slices.Contains(d.tried, l.ID()) {
		return
	}
	d.tried = append(d.tried, l.ID())
	a, err := decodeCompact(m.Chunk, d.verify)
	if err != nil {
		d.Logger.Debug("rejected a compact block", "peer", l.ID(), "err", err)
		return
	}
	d.candidates = append(d.candidates, candidate{a, l, m})
}

func (d *driver) verify(p *types.Proposal) error {
	if d.conf.tooLarge(p.BlockID.PartSetHeader.Total) {
		return errors.New("relay: the proposed block is too large")
	}
	signed := types.ProposalSignBytes(d.conf.ChainID, p.ToProto())
	if p.Height != d.at.Height || p.Round != d.at.Round ||
		!d.at.Validators.GetProposer().PubKey.VerifySignature(signed, p.Signature) {
		return errors.New("relay: the proposer of the round has not signed the proposal")
	}
	return nil
}

// assemble passes the first candidate that the pool can complete to CometBFT.
func (d *driver) assemble() {
	candidates := d.candidates
	d.candidates = nil
	for _, c := range candidates {
		if c.fill(d.conf.Pool) {
			d.progress = time.Now()
		}
		if len(c.missing) > 0 {
			d.candidates = append(d.candidates, c)
			continue
		}
		parts, err := c.parts()
		if err != nil {
			d.Logger.Debug("rejected a compact block", "peer", c.sender.ID(), "err", err)
			continue
		}
		d.broadcast(c.message, c.sender.ID())
		e := p2p.Envelope{Src: c.sender.Peer, ChannelID: cs.DataChannel}
		e.Message = &cmtcons.Proposal{Proposal: *c.proposal.ToProto()}
		d.receiveGossip(c.sender, e)
		for i := range int(parts.Total()) {
			part, _ := parts.GetPart(i).ToProto() // fails only for nil
			e.Message = &cmtcons.BlockPart{Height: d.at.Height, Round: d.at.Round, Part: *part}
			d.receiveGossip(c.sender, e)
		}
		d.candidates, d.done, d.progress = nil, true, time.Now()
		return
	}
}
