package evidence

import (
	"crypto/sha256"
	"errors"
	"fmt"

	"weir/app/leaf"
	"weir/app/tx"
	"weir/consensus"
)

// Headers finds the transaction headers of the batches of streams. A log leaf has the signature and
// the hash of its header, but the header itself, and with it the signing key, is only in the block,
// unless the stream has the option lineage.
type Headers struct {
	// Block returns the transactions of a block, or nil if the block has been pruned.
	Block func(height int64) ([][]byte, error)

	height int64 // of the block that was read last
	txs    [][]byte
	byHash map[[sha256.Size]byte]tx.RawHeader // of txs; built when it is first needed
}

func (p *Prover) transactions(height int64) ([][]byte, error) {
	b, err := p.Chain.Block(height)
	if errors.Is(err, consensus.ErrNoBlock) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return b.Txs.ToSliceOfBytes(), nil
}

// header returns the header of the transaction that appended a batch, or nil if its block is gone.
func (h *Headers) header(lf *leaf.Leaf) (_ tx.RawHeader, err error) {
	if lf.Unsigned() {
		return nil, nil
	}
	if lf.Height != h.height {
		if h.txs, err = h.Block(lf.Height); err != nil {
			return nil, err
		}
		h.height, h.byHash = lf.Height, nil
	}
	if h.txs == nil {
		return nil, nil
	}
	if int(lf.Tx) < len(h.txs) {
		if header := tx.HeaderOf(h.txs[lf.Tx]); sha256.Sum256(header) == lf.HeaderHash {
			return header, nil
		}
	}
	// Behind a group, a position exceeds the index of its transaction.
	if h.byHash == nil {
		h.byHash = map[[sha256.Size]byte]tx.RawHeader{}
		for _, raw := range h.txs {
			header := tx.HeaderOf(raw)
			h.byHash[sha256.Sum256(header)] = header
		}
	}
	if header := h.byHash[lf.HeaderHash]; header != nil {
		return header, nil
	}
	return nil, fmt.Errorf("block %d lacks transaction %d, which a log names", lf.Height, lf.Tx)
}

// signer returns the key that signed a batch, or nil if it is unknown.
func (h *Headers) signer(lf *leaf.Leaf) ([]byte, error) {
	if lf.Signer != nil {
		return lf.Signer, nil
	}
	header, err := h.header(lf)
	if header == nil {
		return nil, err
	}
	return header.Signer(), nil
}

// disclosable returns the header of a batch if its leaf lacks it, and a reader of the stream may
// see it.
func (h *Headers) disclosable(lf *leaf.Leaf) ([]byte, error) {
	if lf.Header != nil {
		return nil, nil
	}
	header, err := h.header(lf)
	if header == nil || !header.OnlyBatches() {
		return nil, err
	}
	return header, nil
}
