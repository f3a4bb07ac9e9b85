package relay

import (
	"testing"

	cmtcons "github.com/cometbft/cometbft/proto/tendermint/consensus"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
)

func TestMessagesThatWouldCrashConsensusAreDropped(t *testing.T) {
	c := Config{
		InitialHeight: 100, MaxBlockBytes: func() int64 { return 8 * int64(types.BlockPartSizeBytes) },
	}
	vote := func(height int64) any { return &cmtcons.Vote{Vote: &cmtproto.Vote{Height: height}} }
	proposal := func(parts uint32) any {
		p := &cmtcons.Proposal{}
		p.Proposal.BlockID.PartSetHeader.Total = parts
		return p
	}
	for m, want := range map[any]bool{
		vote(99): true, vote(100): false, proposal(8): false, proposal(9): true,
	} {
		if c.harmful(m) != want {
			t.Errorf("%v is harmful: %t", m, !want)
		}
	}
}

func TestBodyThatIsEncodedTwiceCannotOverfillTheBuffer(t *testing.T) {
	encoded := marshal(newMessage(kindPart, 9, 0, make([]byte, maxBodyBytes)))
	encoded = append(encoded, marshal(&message{Chunk: []byte{0}})...)
	var b buffer
	for range 10 {
		m := &message{}
		if err := m.Unmarshal(encoded); err != nil {
			t.Fatal(err)
		}
		b.add(m, maxBufferBytes)
	}
	if n := len(b.take(9, 0)); n*maxBodyBytes > maxBufferBytes {
		t.Errorf("the buffer holds %d MiB", n)
	}
}
