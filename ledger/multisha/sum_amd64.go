//go:build !purego

package multisha

import (
	"crypto/sha256"

	"golang.org/x/sys/cpu"
)

var hasAVX512 = cpu.X86.HasAVX512F && cpu.X86.HasAVX512BW && cpu.X86.HasBMI2

const (
	// maxBytes is the longest message for sum16, which cannot be preempted.
	maxBytes = 64 << 10
	// The cost of one block in all lanes of sum16, and the overhead of a call of crypto/sha256, in
	// bytes that the SHA extensions hash in the same time (AMD Zen 4).
	blockCost, callCost = 576, 128
	// minPadding is the marker byte and the length that follow every message.
	minPadding = 1 + 8
)

// sumVector hashes up to Lanes messages, or returns false if crypto/sha256 should do it.
func sumVector(sums [][sha256.Size]byte, messages [][]byte) bool {
	if !hasAVX512 {
		return false
	}
	var lengths [Lanes]uint32
	longest, total := 0, 0
	for i, m := range messages {
		lengths[i] = uint32(len(m))
		longest, total = max(longest, len(m)), total+callCost+len(m)
	}
	blocks := (longest + minPadding + sha256.BlockSize - 1) / sha256.BlockSize
	if longest > maxBytes || total < blocks*blockCost {
		return false
	}
	if len(messages) == Lanes {
		sum16((*[Lanes][sha256.Size]byte)(sums), (*[Lanes][]byte)(messages), &lengths, blocks)
		return true
	}
	var in [Lanes][]byte
	var out [Lanes][sha256.Size]byte
	for i := copy(in[:], messages); i < Lanes; i++ {
		in[i] = messages[0][:0] // a masked load from an unmapped address is slow
	}
	sum16(&out, &in, &lengths, blocks)
	copy(sums, out[:])
	return true
}

// sum16 pads and hashes 16 messages, of which the longest has the given number of padded blocks.
//
//go:noescape
func sum16(sums *[Lanes][32]byte, messages *[Lanes][]byte, lengths *[Lanes]uint32, blocks int)
