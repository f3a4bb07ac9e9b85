package ranges

import (
	"weir/client/verify/comet"
	"weir/ledger/wire"
)

// HeaderChain leads from a trusted header, or from genesis, to a newer header. That header commits
// to the state after the preceding block, so the preceding header is included as Before to supply
// the block time. The newer header authenticates it by its hash.
type HeaderChain struct {
	Chain  comet.Chain
	Before comet.Header
}

// Append appends the encoding.
func (w *HeaderChain) Append(b []byte) []byte {
	return comet.AppendHeader(w.Chain.Append(b), &w.Before)
}

// DecodeHeaderChain decodes the output of HeaderChain.Append. Errors are of type *refusal.Error.
func DecodeHeaderChain(b []byte) (*HeaderChain, error) {
	r := wire.NewReader(b)
	w := &HeaderChain{Chain: comet.DecodeChain(r)}
	w.Before = comet.DecodeHeader(r)
	if err := r.Done(); err != nil {
		return nil, err
	}
	return w, nil
}
