package tx

import (
	"slices"
	"sync"

	"github.com/klauspost/compress/zstd"

	"weir/app/protocol"
	"weir/internal/invariant"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/row"
	"weir/stream/value"
)

// packedFrom is how many bytes are worth a frame.
const packedFrom = 1 << 10

// packer makes frames as app/zstd takes them. What it makes may change with the library: only
// unpacking is agreed on. The next level saves 2 % and takes up to twice as long. It starts no
// goroutine, and takes 1 MiB for each processor that packs.
var packer = sync.OnceValue(func() *zstd.Encoder {
	e, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest),
		zstd.WithEncoderCRC(false), zstd.WithSingleSegment(true),
		zstd.WithAllLitEntropyCompression(true), // random text repeats nothing, but has few letters
		zstd.WithWindowSize(512<<10), zstd.WithLowerEncoderMem(true))
	invariant.Check(err == nil, "the options of packing: %v", err)
	return e
})

// pack returns the frame of some bytes, or nil unless it saves an eighth: less does not pay for
// what every validator and reader spends on unpacking.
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

// RowFormat is the best format of payloads that a network takes.
func RowFormat(by protocol.Rules) row.Format {
	if by.PackedBodies {
		return row.Format2
	}
	return row.Format1
}

// RefusesNumbers reports whether rows have a jsonb with trailing zeros and the network takes none:
// to versions 1 and 2 such a payload is malformed.
func RefusesNumbers(by protocol.Rules, cols []*value.Vec) bool {
	return !by.ExactValues && slices.ContainsFunc(cols, (*value.Vec).HasScaledJSON)
}

// AcceptedNumbers returns rows without the trailing zeros that a network refuses.
func AcceptedNumbers(by protocol.Rules, cols []*value.Vec) []*value.Vec {
	if !RefusesNumbers(by, cols) {
		return cols
	}
	out := make([]*value.Vec, len(cols))
	for i, v := range cols {
		out[i] = v.TrimJSON()
	}
	return out
}

// SetRows makes the payload of an Append, packed, for who has measured its rows in format 1: it is
// at most 1/256 longer than that. Format 2 is longer for a few rows, and for times out of order.
func (s *Spec) SetRows(by protocol.Rules, cols []*value.Vec, n int) {
	cols = AcceptedNumbers(by, cols)
	s.Payload = row.EncodePayload(cols, n)
	if by.PackedBodies {
		if b := row.Format2.Payload(cols, n); len(b) <= len(s.Payload)+len(s.Payload)/256 {
			s.Payload = b
		}
	}
	s.Pack(by)
}

// Pack compresses the payload where the rules allow it and it pays. The lane goes on from the hash
// of what it leaves there.
func (s *Spec) Pack(by protocol.Rules) {
	if !by.PackedBodies {
		return
	}
	if frame := pack(s.Payload); frame != nil {
		s.Compression = weirv1.Compression_COMPRESSION_ZSTD
		s.Payload, s.RawLength = frame, uint32(len(s.Payload))
	}
}

// Pack compresses the payload where it pays.
func (p *Part) Pack() {
	if frame := pack(p.Payload); frame != nil {
		p.Payload, p.Raw = frame, uint32(len(p.Payload))
	}
}
