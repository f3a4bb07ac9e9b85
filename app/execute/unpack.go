package execute

import (
	"slices"

	"weir/app/protocol"
	"weir/app/tx"
	"weir/stream/row"
	"weir/stream/value"
)

// packs reports whether payloads may be packed, and of format 2. The first block of a version was
// proposed under the previous one, which must have bounded what it unpacks to.
func (b *Block) packs() bool {
	if b.upgraded {
		return protocol.For(b.x.Rules.Version - 1).PackedBodies
	}
	return b.x.Rules.PackedBodies
}

// unpack returns the bytes of a batch's rows. They are good until the next payload is unpacked.
func (b *Block) unpack(t *tx.Tx, in *tx.Batch) ([]byte, *tx.Reject) {
	if in.Compression != 0 && !b.packs() {
		return nil, tx.Rejectf(tx.CodeUnknownCompression,
			"compressed payloads need version 2 of the rules")
	}
	return in.Unpack(t, &b.frames)
}

// strange reports whether a payload with these rows has what the rules do not know: another format,
// numbers in a jsonb that are wide or have trailing zeros, or infinite times.
func (b *Block) strange(raw []byte, cols []*value.Vec) bool {
	return !b.packs() && row.FormatOf(raw) != row.Format1 ||
		!b.x.Rules.Exact && slices.ContainsFunc(cols, (*value.Vec).HasWideJSON) ||
		tx.RefusesNumbers(b.x.Rules, cols) ||
		!b.x.Rules.SessionZones && slices.ContainsFunc(cols, (*value.Vec).HasInfinite)
}
