package relay

import (
	"maps"
	"slices"

	ssproto "github.com/cometbft/cometbft/proto/tendermint/statesync"
)

// Fetched blocks have their own channel, so that they do not delay votes.
const (
	pushChannel  = byte(0x5a)
	fetchChannel = byte(0x5b)
)

// message reuses the chunk response of state sync: Format is the kind, Index the round and Chunk
// the body.
type message = ssproto.ChunkResponse

// Kinds of messages. Unknown kinds are ignored.
const (
	kindVote    uint32 = 1 // a vote
	kindCompact uint32 = 2 // a compact block
	kindPart    uint32 = 3 // a part of a decided block
	kindWant    uint32 = 4 // asks for CometBFT's gossip of block parts up to the height
	kindFetch   uint32 = 5 // asks for the precommits and then the parts of a decided block
)

// Limits for each peer.
const (
	maxBodyBytes     = 1 << 20
	maxBufferHeights = 1024
	maxBufferBytes   = 4 << 20
	maxFetchBytes    = 64 << 20 // replaces maxBufferBytes for the one peer that is fetched from
	maxFetchBlocks   = 64
	messageOverhead  = 128
)

func newMessage(kind uint32, height int64, round int32, body []byte) *message {
	return &message{Format: kind, Height: uint64(height), Index: uint32(round), Chunk: body}
}

// buffer holds the messages that consensus is not ready for. When it is full it evicts the lowest
// heights, which a node that is so far behind will fetch.
type buffer struct {
	byHeight map[uint64][]*message
	bytes    int
}

// footprint returns the memory that a message holds. If a sender encodes the body twice, the second
// keeps the capacity of the first.
func footprint(m *message) int { return cap(m.Chunk) + messageOverhead }

func (b *buffer) add(m *message, maxBytes int) {
	if b.byHeight == nil {
		b.byHeight = map[uint64][]*message{}
	}
	b.byHeight[m.Height] = append(b.byHeight[m.Height], m)
	b.bytes += footprint(m)
	for b.bytes > maxBytes || len(b.byHeight) > maxBufferHeights {
		b.remove(slices.Min(slices.Collect(maps.Keys(b.byHeight))))
	}
}

func (b *buffer) remove(height uint64) []*message {
	list := b.byHeight[height]
	delete(b.byHeight, height)
	for _, m := range list {
		b.bytes -= footprint(m)
	}
	return list
}

// take removes all messages up to a height and round, and returns those of that height in order of
// arrival. Only compact blocks wait for their round, since votes are what advances it.
func (b *buffer) take(height int64, round int32) (ready []*message) {
	for h := range b.byHeight {
		if h < uint64(height) {
			b.remove(h)
		}
	}
	for _, m := range b.remove(uint64(height)) {
		if m.Format == kindCompact && m.Index > uint32(round) {
			b.add(m, maxFetchBytes)
		} else {
			ready = append(ready, m)
		}
	}
	return ready
}
