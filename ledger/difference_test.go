package ledger

import (
	"errors"
	"testing"

	"weir/ledger/layout"
	"weir/ledger/proof"
)

// TestProveDifference proves the changes to a relation between every pair of heights, including
// heights that must be reconstructed from the store.
func TestProveDifference(t *testing.T) {
	l := openWith(t, fsckWorld(t), Options{ReadOnly: true})
	oldest, err := l.Oldest()
	if err != nil {
		t.Fatal(err)
	}
	u, changes := NewUnit(1, 1, 0), 0
	last := l.Latest()
	for h := oldest; h < last.Height(); h++ {
		old, err := l.At(h)
		if err != nil {
			t.Fatal(err)
		}
		raw, err := last.ProveDifference(old, u, nil, nil)
		if errors.Is(err, layout.ErrNoUnit) {
			continue // the relation was created later
		}
		if err != nil {
			t.Fatal(err)
		}
		d, err := proof.DecodeDifference(raw)
		if err != nil {
			t.Fatal(err)
		}
		from, _ := old.top.Get(u)
		to, _ := last.top.Get(u)
		got, err := d.Verify(from, to, nil, nil)
		if err != nil {
			t.Fatalf("height %d: %v", h, err)
		}
		changes += len(got)
	}
	if changes == 0 {
		t.Error("nothing has changed")
	}
	_, err = last.ProveDifference(last, NewUnit(1, 99, 0), nil, nil)
	if !errors.Is(err, layout.ErrNoUnit) {
		t.Errorf("no such unit: %v", err)
	}
	raw, err := last.ProveRange(u, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	if n, err := last.RangeSize(u, nil, nil, len(raw)); n != len(raw) || err != nil {
		t.Errorf("%d bytes, %v, the proof has %d", n, err, len(raw))
	}
}
