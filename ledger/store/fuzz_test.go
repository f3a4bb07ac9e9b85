package store

import (
	"encoding/binary"
	"hash/crc32"
	"slices"
	"testing"
)

// FuzzManifestChunks checks that a crash, which cuts the last block of Pebble's manifest anywhere,
// is not taken for damage, and that a changed byte in a record is.
func FuzzManifestChunks(f *testing.F) {
	f.Add([]byte("a record"), uint16(9))
	f.Fuzz(func(t *testing.T, payload []byte, at uint16) {
		checkChunks(payload, true)
		checkChunks(payload, false)
		payload = payload[:min(len(payload), 1000)]
		chunk := binary.LittleEndian.AppendUint16(make([]byte, 4), uint16(len(payload)))
		chunk = append(append(chunk, 1), payload...) // the type of a complete record
		binary.LittleEndian.PutUint32(chunk, masked(crc32.Checksum(chunk[6:], castagnoli)))
		two, i := slices.Concat(chunk, chunk), int(at)%len(chunk)
		if torn, ok := checkChunks(two[:len(chunk)+i], true); !ok || torn != (i > 0) {
			t.Errorf("cut after %d bytes: torn %v, ok %v", i, torn, ok)
		}
		two[i] ^= 1
		if _, ok := checkChunks(two, true); ok {
			t.Errorf("damage in byte %d is not noticed", i)
		}
	})
}
