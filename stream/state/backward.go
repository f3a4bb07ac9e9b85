package state

import (
	"bytes"
	"slices"
)

// BackwardScanner is a Reader that can scan in descending order.
type BackwardScanner interface {
	// ScanBackward is like Scan, but begins with the greatest key.
	ScanBackward(lo, hi []byte, visit func(key, value []byte) bool)
}

// ScanBackward visits the entries of r with lo <= key < hi in descending order, until visit returns
// false. Unless r is a BackwardScanner, it first copies all of them.
func ScanBackward(r Reader, lo, hi []byte, visit func(key, value []byte) bool) {
	if b, ok := r.(BackwardScanner); ok {
		b.ScanBackward(lo, hi, visit)
		return
	}
	var entries [][2][]byte
	r.Scan(lo, hi, func(key, value []byte) bool {
		entries = append(entries, [2][]byte{bytes.Clone(key), bytes.Clone(value)})
		return true
	})
	for _, e := range slices.Backward(entries) {
		if !visit(e[0], e[1]) {
			return
		}
	}
}
