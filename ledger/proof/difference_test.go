package proof_test

import (
	"bytes"
	"fmt"
	"testing"

	"weir/ledger/proof"
	"weir/ledger/tree"
)

// differenceSpecimens returns proofs for a tree in which rows were inserted, deleted and updated.
func differenceSpecimens(tb testing.TB) (out []specimen) {
	old := rowsTree(tb, 200)
	next := mustTree(tb, old, []tree.Change{
		{Key: rowKey(2)},
		{Key: rowKey(21), Value: []byte("added")},
		{Key: rowKey(22), Value: []byte("changed")},
		{Key: rowKey(300)},
	})
	from, to := old.Root(), next.Root()
	for _, c := range [][2]int{{-1, -1}, {10, 40}, {11, 12}, {300, 500}} {
		lo, hi := rowKey(c[0]), rowKey(c[1])
		if c[0] < 0 {
			lo, hi = nil, nil
		}
		raw, err := next.ProveDifference(old, lo, hi)
		if err != nil {
			tb.Fatal(err)
		}
		out = append(out, specimen{fmt.Sprint("difference ", c), raw, func(b []byte) (string, error) {
			d, err := proof.DecodeDifference(b)
			if err != nil {
				return "", err
			}
			changes, err := d.Verify(from, to, lo, hi)
			return fmt.Sprintf("%x", changes), err
		}})
	}
	return out
}

func FuzzDifference(f *testing.F) { fuzz(f, "difference", proof.DecodeDifference) }

// FuzzVerifyDifference verifies decodable proofs against arbitrary roots and bounds. Verification
// must not panic, nor succeed for roots that belong to no tree.
func FuzzVerifyDifference(f *testing.F) {
	for _, s := range differenceSpecimens(f) {
		f.Add(s.raw, []byte("\x10"), []byte("\x11"))
	}
	f.Fuzz(func(t *testing.T, b, lo, hi []byte) {
		d, err := proof.DecodeDifference(b)
		if err != nil {
			return
		}
		if _, err := d.Verify(proof.Hash{}, proof.Hash{1}, lo, hi); err == nil {
			t.Fatal("a preimage of zero")
		}
		if out, _ := d.AppendBinary(nil); !bytes.Equal(out, b) {
			t.Fatal("not canonical")
		}
	})
}
