package tx

import (
	"weir/app/zstd"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol/feature"
)

// readUnpacked adds the payloads to what the body unpacks to, by what its header declares. No
// frame is looked at before its block is executed, and then none gives more.
func (t *Tx) readUnpacked(lim Limits) *Reject {
	if !lim.Rules.Supports(feature.PackedBodies) {
		return nil
	}
	sum := uint64(t.Stage.GetPayloadLength())
	if raw := t.Stage.GetRawLength(); raw != 0 {
		sum = uint64(raw)
	}
	for i := range t.Batches {
		sum += uint64(t.Batches[i].RawLength)
	}
	if sum > lim.BodyUnpacked() {
		return Rejectf(CodePayloadTooLarge, "the payloads unpack to %d bytes together, more than %d",
			sum, lim.BodyUnpacked())
	}
	t.Unpacked += sum
	return nil
}

// Unpack returns the payload of the batch, which is one of t, as it was before Spec.Pack. It lies
// in t or in d.
func (b *Batch) Unpack(t *Tx, d *zstd.Decoder) ([]byte, *Reject) {
	if b.Compression == weirv1.Compression_COMPRESSION_NONE {
		return t.Payloads[b.Operation], nil
	}
	return t.unpack(d, b.Operation, b.RawLength)
}

// UnpackPart returns the payload of a part of a load as it was before Part.Pack. It lies in t or
// in d.
func (t *Tx) UnpackPart(d *zstd.Decoder) ([]byte, *Reject) {
	if t.Stage.GetRawLength() == 0 {
		return t.Payloads[0], nil
	}
	return t.unpack(d, 0, t.Stage.GetRawLength())
}

func (t *Tx) unpack(d *zstd.Decoder, operation int, n uint32) ([]byte, *Reject) {
	raw, err := d.Exactly(t.Payloads[operation], int(n))
	if err != nil {
		return nil, Rejectf(CodeBadPayload,
			"the payload of operation %d does not unpack to %d bytes: %v", operation, n, err)
	}
	return raw, nil
}
