package consensus

import (
	"fmt"

	"github.com/cometbft/cometbft/p2p"
	bcproto "github.com/cometbft/cometbft/proto/tendermint/blocksync"
	"github.com/cometbft/cometbft/types"
	"google.golang.org/protobuf/encoding/protowire"
)

// Limits that hold for the blocks of any network. CometBFT accepts 100 MB of empty list elements,
// which take gigabytes to decode.
const (
	maxBlockTxs = 1 << 20
	// maxBlockOverhead bounds all but the transactions: 1 MiB of evidence, the header, and the commit
	// of 10,000 validators.
	maxBlockOverhead = 3 << 20
)

// txPath has the field numbers of Message.block_response.block.data.txs.
var txPath = []protowire.Number{3, 1, 2, 1}

// FilterMsgBytes implements p2p.MsgBytesFilter.
func (r *delayedBlockSync) FilterMsgBytes(channel byte, peer p2p.Peer, message []byte) error {
	if err := checkBlockMessage(message); err != nil {
		return err
	}
	return r.Reactor.FilterMsgBytes(channel, peer, message)
}

// maxQueuedBlocks limits the responses that wait for one peer, which asks for at most 20 at a time.
// CometBFT would hold 1,000 blocks for a peer that does not read them.
const maxQueuedBlocks = 32

// GetChannels implements p2p.Reactor.
func (r *delayedBlockSync) GetChannels() []*p2p.ChannelDescriptor {
	channels := r.Reactor.GetChannels()
	channels[0].SendQueueCapacity = maxQueuedBlocks
	return channels
}

// Receive implements p2p.Reactor. It handles a block on the peer's connection, which recovers from
// panics. CometBFT would start a goroutine for each block, even after block sync has ended.
func (r *delayedBlockSync) Receive(e p2p.Envelope) {
	if _, status := e.Message.(*bcproto.StatusResponse); status && r.ending.Load() {
		return
	}
	m, ok := e.Message.(*bcproto.BlockResponse)
	if !ok {
		r.Reactor.Receive(e)
		return
	}
	pool := poolOf(r.Reactor)
	if !pool.IsRunning() {
		return
	}
	block, err := types.BlockFromProto(m.Block)
	var commit *types.ExtendedCommit
	if err == nil && m.ExtCommit != nil {
		commit, err = types.ExtendedCommitFromProto(m.ExtCommit)
	}
	if err != nil {
		r.Switch.StopPeerForError(e.Src, err)
		return
	}
	_ = pool.AddBlock(e.Src.ID(), block, commit, m.Block.Size()) // it drops a peer that is at fault
}

func checkBlockMessage(message []byte) error {
	txs, size := measureFields(message, txPath)
	if other := len(message) - size; txs > maxBlockTxs || other > maxBlockOverhead {
		return fmt.Errorf("a block has %d transactions and %d other bytes, and the limits are %d and %d",
			txs, other, maxBlockTxs, maxBlockOverhead)
	}
	return nil
}

// measureFields returns the number and the encoded size of the fields at a path in a protobuf
// message. It stops at the first malformed field of each message.
func measureFields(message []byte, path []protowire.Number) (count, size int) {
	for {
		number, kind, tag := protowire.ConsumeTag(message)
		if tag < 0 || kind != protowire.BytesType { // the messages on txPath have no other kind
			return count, size
		}
		value, n := protowire.ConsumeBytes(message[tag:])
		switch {
		case n < 0:
			return count, size
		case number != path[0]:
		case len(path) == 1:
			count, size = count+1, size+tag+n
		default:
			c, s := measureFields(value, path[1:])
			count, size = count+c, size+s
		}
		message = message[tag+n:]
	}
}
