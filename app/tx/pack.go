package tx

import (
	"slices"
	"sync"

	"github.com/klauspost/compress/zstd"

	"weir/internal/invariant"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/row"
	"weir/stream/value"
)

// packedFrom is the minimum size that is worth compressing.
const packedFrom = 1 << 10

// packer produces frames that package app/zstd accepts. Its output may change with the library
// version, because only decompression is part of the protocol. The next compression level saves 2%
// and takes up to twice as long. It starts no goroutines, and uses 1 MiB for each processor that
// compresses.
var packer = sync.OnceValue(func() *zstd.Encoder {
	e, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest),
		zstd.WithEncoderCRC(false), zstd.WithSingleSegment(true),
		zstd.WithAllLitEntropyCompression(true), // random text has no repeats, but a small alphabet
		zstd.WithWindowSize(512<<10), zstd.WithLowerEncoderMem(true))
	invariant.Check(err == nil, "the options of packing: %v", err)
	return e
})

// pack compresses raw into a frame. It returns nil unless that saves an eighth, because less does
// not justify decompression on every validator and reader.
func pack(raw []byte) []byte {
	if len(raw) < packedFrom {
		return nil
	}
	frame := packer().EncodeAll(raw, make([]byte, 0, len(raw)/2))
	if len(frame) > len(raw)-len(raw)/8 {
		return nil
	}
	return frame
}

// RowFormat returns the best payload format that the protocol version accepts.
func RowFormat(rules protocol.Rules) row.Format {
	if rules.Supports(feature.PackedBodies) {
		return row.Format2
	}
	return row.Format1
}

// RefusesNumbers reports whether cols has a jsonb number with trailing zeros and the protocol
// version rejects those. Versions 1 and 2 treat such a payload as malformed.
func RefusesNumbers(rules protocol.Rules, cols []*value.Vec) bool {
	return rules.Has(legacy.JSONBLosesZeros) && slices.ContainsFunc(cols, (*value.Vec).HasScaledJSON)
}

// RefusesArrays reports whether cols has an array with more elements than the protocol version can
// store.
func RefusesArrays(rules protocol.Rules, cols []*value.Vec) bool {
	limit := value.MaxArrayLen
	if rules.Supports(feature.LargeValues) {
		limit = value.MaxStoredArrayLen
	}
	return slices.ContainsFunc(cols, func(v *value.Vec) bool { return v.HasLongArray(limit) })
}

// AcceptedNumbers returns cols without any trailing zeros that the protocol version rejects.
func AcceptedNumbers(rules protocol.Rules, cols []*value.Vec) []*value.Vec {
	if !RefusesNumbers(rules, cols) {
		return cols
	}
	out := make([]*value.Vec, len(cols))
	for i, v := range cols {
		out[i] = v.TrimJSON()
	}
	return out
}

// SetRows encodes and compresses the payload of an Append. The result is at most 1/256 longer than
// format 1, in which the caller may have measured its rows. Format 2 is used only within that
// bound; it is longer for few rows and for unordered times.
func (s *Spec) SetRows(rules protocol.Rules, cols []*value.Vec, n int) {
	cols = AcceptedNumbers(rules, cols)
	s.Payload = row.EncodePayload(cols, n)
	if rules.Supports(feature.PackedBodies) {
		if b := row.Format2.Payload(cols, n); len(b) <= len(s.Payload)+len(s.Payload)/256 {
			s.Payload = b
		}
	}
	s.Pack(rules)
}

// Pack compresses the payload if the rules allow it and it saves enough. The lane's next batch
// refers to the hash of the resulting payload.
func (s *Spec) Pack(rules protocol.Rules) {
	if !rules.Supports(feature.PackedBodies) {
		return
	}
	if frame := pack(s.Payload); frame != nil {
		s.Compression = weirv1.Compression_COMPRESSION_ZSTD
		s.Payload, s.RawLength = frame, uint32(len(s.Payload))
	}
}

// Pack compresses the payload if that saves enough.
func (p *Part) Pack() {
	if frame := pack(p.Payload); frame != nil {
		p.Payload, p.Raw = frame, uint32(len(p.Payload))
	}
}
