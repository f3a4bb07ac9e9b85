package tx

import (
	"encoding/binary"
	"slices"

	"google.golang.org/protobuf/proto"

	weirv1 "weir/proto/weir/v1"
)

// RawHeader is the encoded header of a transaction that has been validated before.
type RawHeader []byte

// HeaderOf returns the header of a transaction without validating it, or nil if it is truncated.
func HeaderOf(raw []byte) RawHeader {
	if len(raw) < headerAt {
		return nil
	}
	end := headerAt + int64(binary.BigEndian.Uint32(raw[lengthAt:]))
	if end > int64(len(raw)) {
		return nil
	}
	return slices.Clone(raw[headerAt:end]) // so that it does not keep a block in memory
}

// Signer returns the signing key, which a canonical header has first, after a tag and a length.
func (h RawHeader) Signer() []byte { return h[2 : 2+KeySize] }

// OnlyBatches is the function of that name for an encoded header.
func (h RawHeader) OnlyBatches() bool {
	var header weirv1.Header
	return proto.Unmarshal(h, &header) == nil && OnlyBatches(&header)
}

// OnlyBatches reports whether all operations are batches of rows, of which a header has only
// hashes. The text of a statement or a notification could reveal rows of any relation, and a
// subject who the customer is.
func OnlyBatches(h *weirv1.Header) bool {
	if h.GetSubject() != "" {
		return false
	}
	return !slices.ContainsFunc(h.GetOperations(), func(op *weirv1.Operation) bool {
		return op.GetAppend() == nil && op.GetChange() == nil
	})
}
