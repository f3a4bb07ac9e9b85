package execute

import (
	"weir/app/dml"
	"weir/app/tx"
	"weir/protocol/feature"
	"weir/stream/row"
	"weir/stream/value"
)

// mayCompress reports whether payloads may be compressed or use format 2. The proposal of the
// block must have limited their uncompressed size.
func (b *blockExecutor) mayCompress() bool { return b.proposed.Supports(feature.PackedBodies) }

// unpack returns the uncompressed payload of a batch. The result is valid until the next call.
func (b *blockExecutor) unpack(t *tx.Tx, in *tx.Batch) ([]byte, *tx.Reject) {
	if in.Compression != 0 && !b.mayCompress() {
		return nil, tx.Rejectf(tx.CodeUnknownCompression,
			"compressed payloads need protocol version 2")
	}
	return in.Unpack(t, &b.frames)
}

// unsupportedPayload reports whether a payload has a format or a value that the version lacks.
func (b *blockExecutor) unsupportedPayload(raw []byte, cols []*value.Vec) bool {
	return !b.mayCompress() && row.FormatOf(raw) != row.Format1 ||
		dml.Unsupported(b.x.Rules, cols)
}
