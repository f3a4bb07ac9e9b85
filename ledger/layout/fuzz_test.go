package layout

import (
	"bytes"
	"crypto/sha256"
	"reflect"
	"slices"
	"testing"

	"weir/internal/fuzztest"
	"weir/ledger/tree"
)

// FuzzBatches checks that the changes of a block survive encoding them again. The bytes are not
// hashed, so a varint may have several forms.
func FuzzBatches(f *testing.F) {
	f.Add(AppendBatch(AppendBatch(nil, nil), []tree.Change{
		{Key: []byte("k"), Value: []byte("v")}, {Key: []byte("l")},
	}))
	f.Fuzz(func(t *testing.T, b []byte) {
		fuzztest.Bounded(t, len(b), func() {
			batches, err := DecodeBatches(b)
			if err != nil {
				return
			}
			var encoded []byte
			for _, changes := range batches {
				encoded = AppendBatch(encoded, changes)
			}
			if again, err := DecodeBatches(encoded); err != nil || !reflect.DeepEqual(again, batches) {
				t.Errorf("%v becomes %v, %v", batches, again, err)
			}
		})
	})
}

// FuzzHeader supplies the checksum, without which nothing would be decoded.
func FuzzHeader(f *testing.F) {
	body := func(b []byte) []byte { return b[:len(b)-headerSum] }
	fuzztest.Canonical(f, func(b []byte) ([]byte, bool) {
		sum := sha256.Sum256(b)
		appHash, at, set, err := DecodeHeader(slices.Concat(b, sum[:headerSum]))
		return body(AppendHeader(appHash, at, set)), err == nil
	}, body(AppendHeader(Hash{1}, 2, []tree.TopChange{{Root: &Hash{3}}, {}})))
}

// FuzzDeletions also covers the records of fixed size.
func FuzzDeletions(f *testing.F) {
	f.Add((&Deletions{Keys: [][]byte{{1}}, Ranges: [][2][]byte{{{2}, {3, 4}}}}).encode())
	f.Add(Floor{At: 2, Done: 1}.Encode(Unit{}))
	f.Add(make([]byte, 32))
	f.Fuzz(func(t *testing.T, b []byte) {
		if d, err := DecodeDeletions(b); err == nil {
			if again, err := DecodeDeletions(d.encode()); err != nil || !reflect.DeepEqual(again, d) {
				t.Errorf("%v becomes %v, %v", d, again, err)
			}
		}
		if floor, err := decodeFloor(Unit{}, b); err == nil && !bytes.Equal(floor.Encode(Unit{}), b) {
			t.Errorf("%+v encodes to other bytes", floor)
		}
		if _, err := DecodeLogState(b); (err == nil) != (len(b) == 32) {
			t.Errorf("a log state of %d bytes: %v", len(b), err)
		}
	})
}
