package snapshot

import (
	"crypto/sha256"
	"fmt"

	"weir/ledger/proof"
)

// Sizes of chunks: what is sent at once, several parts.
const (
	// ChunkTarget is the size that parts are put together to.
	ChunkTarget = 8 << 20
	// ChunkMax is the size of the largest chunk, which must fit into a message.
	ChunkMax = 15 << 20
)

// Run is the content of a chunk: the parts from First to before End. A part that is larger than
// ChunkMax is cut into Pieces chunks of ChunkTarget bytes, the last one shorter, which Piece counts
// from 0. Otherwise both are 0.
type Run struct{ First, End, Piece, Pieces int }

// Span returns the range of a part's bytes that the chunk holds.
func (r Run) Span(size int) (from, to int) {
	if r.Pieces == 0 {
		return 0, size
	}
	return r.Piece * ChunkTarget, min(size, (r.Piece+1)*ChunkTarget)
}

// Chunks puts parts together to chunks, in order, as many as fit.
//
// Errors: ErrInvalid when one part is larger than PartMax.
func Chunks(parts []Part) ([]Run, error) {
	var out []Run
	size := 0
	for i, p := range parts {
		if p.Size > PartMax {
			return nil, invalid("a part of %d bytes, more than %d", p.Size, PartMax)
		}
		if p.Size > ChunkMax {
			size = int(p.Size)
			pieces := (size + ChunkTarget - 1) / ChunkTarget
			for k := range pieces {
				out = append(out, Run{First: i, End: i + 1, Piece: k, Pieces: pieces})
			}
			continue
		}
		if n := len(out); n > 0 && size+int(p.Size) <= ChunkTarget {
			out[n-1].End, size = i+1, size+int(p.Size)
			continue
		}
		out, size = append(out, Run{First: i, End: i + 1}), int(p.Size)
	}
	return out, nil
}

// Offer is a snapshot as peers offer it. The first chunk is the manifest, then come those of
// Chunks.
type Offer struct {
	Height  uint64
	Chunks  uint32
	Hash    [sha256.Size]byte // of the manifest
	AppHash proof.Hash        // that is trusted at this height
}

// Open takes the manifest of what was offered, and returns it with the chunks behind it.
//
// Errors: ErrInvalid for other bytes; with ErrManifest when they are those that were offered.
func (o *Offer) Open(b []byte) (*Manifest, []Run, error) {
	if sha256.Sum256(b) != o.Hash {
		return nil, nil, invalid("the manifest has changed")
	}
	m, err := Decode(b)
	if err == nil {
		err = m.Verify(o.AppHash)
	}
	var runs []Run
	if err == nil {
		runs, err = Chunks(m.Parts())
	}
	if err == nil && (m.Height != o.Height || uint32(1+len(runs)) != o.Chunks) {
		err = invalid("it does not match what was offered")
	}
	if err != nil {
		return nil, nil, fmt.Errorf("%w: %w", ErrManifest, err)
	}
	return m, runs, nil
}
