package abcisim

import (
	"crypto/ed25519"
	"fmt"
	"time"

	cmted25519 "github.com/cometbft/cometbft/crypto/ed25519"
	"github.com/cometbft/cometbft/types"

	"weir/consensus/simulator"
)

// forgedProposal returns a variant of a twin's own proposal if it is deceiving that replica. The
// twin itself votes for the original.
func (c *cluster) forgedProposal(from, to *replica) []simulator.Message {
	if !from.twin || !to.deceived {
		return nil
	}
	p, block := from.process.machine.OwnProposal()
	if p == nil {
		return nil
	}
	deliver := func() error {
		c.counts["forged proposals"]++
		encoded, err := c.malleate(block)
		if err != nil {
			return err
		}
		forged, parts := *p, types.NewPartSetFromData(encoded, types.BlockPartSizeBytes)
		forged.BlockID.PartSetHeader = parts.Header()
		forged.Signature = ed25519.Sign(c.council.key(from.name),
			types.ProposalSignBytes(block.ChainID, forged.ToProto()))
		return to.process.machine.Propose(&forged, parts)
	}
	return []simulator.Message{{Name: fmt.Sprint("forged ", p.Height, p.Round), Deliver: deliver}}
}

// malleate encodes a block with a change that its hash does not cover, or with another time or
// author.
func (c *cluster) malleate(block *types.Block) ([]byte, error) {
	b, err := block.ToProto()
	if err != nil {
		return nil, err
	}
	var suffix []byte
	switch c.rng.IntN(7) {
	case 0:
		b.LastCommit.Round++
	case 1:
		b.LastCommit.Height++
	case 2:
		b.LastCommit.BlockID.PartSetHeader.Total++
	case 3:
		b.Header.Time = time.Date(10000, 1, 1, 0, 0, 0, -1, time.UTC)
	case 4: // as with the median of another protocol version
		for _, s := range b.LastCommit.Signatures {
			if s.Timestamp.After(block.Time) || s.Timestamp.Before(block.Time) && !s.Timestamp.IsZero() {
				b.Header.Time = s.Timestamp
			}
		}
	case 5:
		b.Header.ProposerAddress = cmted25519.PrivKey(c.council.key("v3")).PubKey().Address()
	default:
		suffix = []byte{15 << 3, 0} // an unknown field
	}
	encoded, err := b.Marshal()
	return append(encoded, suffix...), err
}
