package relay

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"

	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
	"google.golang.org/protobuf/encoding/protowire"
)

// A compact block is the signed proposal, preceded by its length, and then the block. Each
// transaction of the block is replaced by one of:
//
//	00 │ transaction
//	01 │ SHA-256 of the transaction │ its length u32
const (
	tagInline     = 0
	tagReference  = 1
	referenceSize = 1 + sha256.Size + 4
)

// Small transactions are sent inline, because they may be queued behind large ones on their way to
// the peer.
const (
	maxInlineTx    = 1 << 10
	maxInlineBytes = 32 << 10 // in one block
)

var errMalformed = errors.New("relay: malformed message")

func encodeCompact(proposal *types.Proposal, block *types.Block, pool Pool) ([]byte, error) {
	pb, err := block.ToProto()
	if err != nil {
		return nil, err
	}
	inlined := 0
	for i, tx := range pb.Data.Txs {
		if len(tx) <= maxInlineTx && inlined+len(tx) <= maxInlineBytes {
			pb.Data.Txs[i], inlined = append([]byte{tagInline}, tx...), inlined+len(tx)
			continue
		}
		hash := pool.Hash(tx)
		reference := append([]byte{tagReference}, hash[:]...)
		pb.Data.Txs[i] = binary.BigEndian.AppendUint32(reference, uint32(len(tx)))
	}
	return append(protowire.AppendBytes(nil, marshal(proposal.ToProto())), marshal(pb)...), nil
}

// assembly is a block that is being rebuilt.
type assembly struct {
	proposal *types.Proposal
	block    cmtproto.Block
	missing  []reference
}

// reference stands for the transaction at an index of the block.
type reference struct {
	index, size int
	hash        [sha256.Size]byte
}

// decodeCompact decodes the block only if verify accepts the proposal. The block is then no larger
// than the proposer has signed for.
func decodeCompact(b []byte, verify func(*types.Proposal) error) (_ *assembly, err error) {
	head, n := protowire.ConsumeBytes(b)
	var signed cmtproto.Proposal
	if n < 0 || signed.Unmarshal(head) != nil {
		return nil, errMalformed
	}
	a := &assembly{}
	if a.proposal, err = types.ProposalFromProto(&signed); err != nil {
		return nil, err
	}
	if err := errors.Join(a.proposal.ValidateBlockSize(-1), verify(a.proposal)); err != nil {
		return nil, err
	}
	if a.block.Unmarshal(b[n:]) != nil {
		return nil, errMalformed
	}
	left := int64(a.proposal.BlockID.PartSetHeader.Total) * int64(types.BlockPartSizeBytes)
	for i, tx := range a.block.Data.Txs {
		switch {
		case len(tx) > 0 && tx[0] == tagInline:
			a.block.Data.Txs[i] = tx[1:]
		case len(tx) == referenceSize && tx[0] == tagReference:
			size := binary.BigEndian.Uint32(tx[1+sha256.Size:])
			if left -= int64(size); left < 0 {
				return nil, errMalformed
			}
			a.missing = append(a.missing, reference{i, int(size), [sha256.Size]byte(tx[1:])})
		default:
			return nil, errMalformed
		}
	}
	return a, nil
}

// fill takes missing transactions from the pool, and reports whether it found any.
func (a *assembly) fill(pool Pool) bool {
	before := a.missing
	a.missing = a.missing[:0]
	for _, ref := range before {
		if tx := pool.Lookup(ref.hash); tx != nil && len(tx) == ref.size {
			a.block.Data.Txs[ref.index] = tx
		} else {
			a.missing = append(a.missing, ref)
		}
	}
	return len(a.missing) < len(before)
}

func (a *assembly) largestMissing() (size int) {
	for _, ref := range a.missing {
		size = max(size, ref.size)
	}
	return size
}

// parts returns the parts of the complete block, unless they differ from what the proposer signed.
func (a *assembly) parts() (*types.PartSet, error) {
	b, err := a.block.Marshal()
	if err != nil {
		return nil, err
	}
	parts := types.NewPartSetFromData(b, types.BlockPartSizeBytes)
	if !parts.HasHeader(a.proposal.BlockID.PartSetHeader) {
		return nil, errors.New("relay: the compact block differs from its proposal")
	}
	return parts, nil
}

// marshal encodes a message that CometBFT has validated.
func marshal(m interface{ Marshal() ([]byte, error) }) []byte {
	b, err := m.Marshal()
	if err != nil {
		panic(fmt.Sprintf("relay: a valid %T cannot be encoded: %v", m, err))
	}
	return b
}
