package execute

import (
	"slices"

	"weir/app/tx"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/row"
	"weir/stream/value"
)

// allowsCompression reports whether payloads may be compressed or use format 2. The first block of
// a version was proposed under the previous version, which must therefore have limited its
// uncompressed size.
func (b *Block) allowsCompression() bool {
	if b.upgraded {
		return protocol.For(b.x.Rules.Version() - 1).Supports(feature.PackedBodies)
	}
	return b.x.Rules.Supports(feature.PackedBodies)
}

// unpack returns the uncompressed payload of a batch. The result is valid until the next call.
func (b *Block) unpack(t *tx.Tx, in *tx.Batch) ([]byte, *tx.Reject) {
	if in.Compression != 0 && !b.allowsCompression() {
		return nil, tx.Rejectf(tx.CodeUnknownCompression,
			"compressed payloads need protocol version 2")
	}
	return in.Unpack(t, &b.frames)
}

// unsupportedPayload reports whether a payload uses something that the protocol version lacks: a
// newer format, long arrays, jsonb numbers that are wide or have trailing zeros, or infinite times.
func (b *Block) unsupportedPayload(raw []byte, cols []*value.Vec) bool {
	return tx.RefusesArrays(b.x.Rules, cols) ||
		!b.allowsCompression() && row.FormatOf(raw) != row.Format1 ||
		b.x.Rules.Has(legacy.Version1Bugs) && slices.ContainsFunc(cols, (*value.Vec).HasWideJSON) ||
		tx.RefusesNumbers(b.x.Rules, cols) ||
		!b.x.Rules.Supports(feature.SessionZones) && slices.ContainsFunc(cols, (*value.Vec).HasInfinite)
}
