package sidecar

import (
	"encoding/binary"
	"math/bits"

	"weir/stream/value"
)

// fingerprints returns, for each n, the fingerprint of the source up to the first n of these rows.
// It is stored in positions, so it must never change. It detects mistakes, not attacks: only the
// owner of the lane can write a position.
//
// width is the number of columns that the relation had when the source was first written. A row's
// hash covers those, and later ones up to its last value, so ADD COLUMN does not change it.
func fingerprints(before uint64, cols []*value.Vec, width int) []uint64 {
	out := make([]uint64, 1+cols[0].Len())
	hashRows(cols, width, func(hashes []uint64, w int) {
		if w == width {
			copy(out[1:], hashes)
		}
	})
	out[0] = before
	for i := 1; i < len(out); i++ {
		out[i] = chain(out[i-1], out[i])
	}
	return out
}

// fingerprintsByWidth extends the fingerprint of each width, from 1, by the first n rows.
func fingerprintsByWidth(before []uint64, cols []*value.Vec, n int) []uint64 {
	after := make([]uint64, len(before))
	hashRows(cols, 1, func(hashes []uint64, width int) {
		fingerprint := before[width-1]
		for _, h := range hashes[:n] {
			fingerprint = chain(fingerprint, h)
		}
		after[width-1] = fingerprint
	})
	return after
}

// hashRows calls visit with the hashes of the rows for each width from least on.
func hashRows(cols []*value.Vec, least int, visit func(hashes []uint64, width int)) {
	rows := cols[0].Len()
	prefix, hashes := make([]uint64, rows), make([]uint64, rows)
	for _, c := range cols[:least] {
		c.HashInto(prefix)
	}
	// used counts the columns of each row up to its last value, and whole is the hash of those.
	used, whole := make([]int, rows), make([]uint64, rows)
	copy(hashes, prefix)
	for at, c := range cols[least:] {
		c.HashInto(hashes)
		for i := range rows {
			if !c.IsNull(i) {
				used[i], whole[i] = least+at+1, hashes[i]
			}
		}
	}
	for width := least; ; width++ {
		for i := range rows {
			if hashes[i] = prefix[i]; used[i] > width {
				hashes[i] = whole[i]
			}
		}
		if visit(hashes, width); width == len(cols) {
			return
		}
		cols[width].HashInto(prefix)
	}
}

func chain(fingerprint, row uint64) uint64 {
	return bits.RotateLeft64((fingerprint^row)*0x9e3779b97f4a7c15, 31)
}

func mark(fingerprint uint64) []byte { return binary.BigEndian.AppendUint64(nil, fingerprint) }
