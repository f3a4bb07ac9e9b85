package blind

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"weir/app/units"
	"weir/ledger/proof"
	"weir/ledger/tree"
	"weir/stream/catalog"
	"weir/stream/state"
	"weir/stream/value"
)

func keyedBy(kind value.Kind) *catalog.Relation {
	return &catalog.Relation{
		ID: 1024, Kind: catalog.Table, Columns: []catalog.Column{{Type: value.Of(kind)}}, Key: []int{0},
		Options: catalog.Options{}.With(catalog.OptionBlinded, "2"),
	}
}

// The example of docs/spec/blinding.md.
func TestVector(t *testing.T) {
	secret := NewSecret(make([]byte, 64), keyedBy(value.Text))
	got := fmt.Sprintf("%x", secret.Fences([]value.Datum{value.NewText("alice")})[0].Key)
	if got != "10757d5e48804aaa08c151bef2afec982f001020616c6963650001" ||
		units.KindSecrets != tree.KindSecrets {
		t.Error(got)
	}
}

func TestGroupOfRange(t *testing.T) {
	for _, d := range []value.Datum{
		value.NewText(""), value.NewText("a\x01"), value.NewInt(value.Int2, 255), value.NewInt4(-1),
		value.NewInt8(1<<63 - 1),
		{Kind: value.UUID, S: "0123456789abcdef"},
	} {
		def, group := keyedBy(d.Kind), Group(d)
		hi := slices.Concat(group, []byte{0xff})
		if !bytes.Equal(GroupOfRange(def, group, hi), group) || GroupOfRange(def, group, nil) != nil ||
			GroupOfRange(def, group[:len(group)-1], hi) != nil ||
			GroupOfRange(def, group, []byte{units.Tag + 1}) != nil {
			t.Errorf("%v", d)
		}
	}
}

// FuzzRange checks that any proof which verifies has exactly the rows of the group. Its seeds also
// check that a proof has no tag of another group.
func FuzzRange(f *testing.F) {
	def, secret, blinded := keyedBy(value.Int4), Secret{1}, tree.New()
	const groups = 12 // group n has n rows
	bounds := func(n int32) (lo, hi []byte) {
		return Group(value.NewInt4(n)), Group(value.NewInt4(n + 1))
	}
	for n := range int32(groups) {
		var rows []state.Change
		for i := range byte(n) {
			rows = append(rows, state.Change{Key: append(Group(value.NewInt4(n)), i), Value: []byte{i}})
		}
		blinded, _ = blinded.Apply(secret.Rows(def, rows))
		blinded, _ = blinded.Apply(secret.Fences([]value.Datum{value.NewInt4(n)}))
	}
	root := blinded.Root()
	for n := range int32(groups + 1) {
		lo, hi := bounds(n)
		b, err := secret.Prove(def, lo, hi, blinded.ProveRange)
		if f.Add(b); (err == nil) != (n < groups) {
			f.Fatal(n, err)
		}
		for other := range int32(groups) {
			if bytes.Contains(b, secret.Tag(Group(value.NewInt4(other)))) != (other == n) {
				f.Errorf("the proof of %d and the tag of %d", n, other)
			}
		}
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		r, err := DecodeRange(def, b)
		for n := int32(0); err == nil && n < groups; n++ {
			lo, hi := bounds(n)
			rows, err := r.Verify(root, lo, hi)
			foreign := func(e proof.Entry) bool { return !bytes.HasPrefix(e.Key, lo) }
			if err == nil && (len(rows) != int(n) || slices.ContainsFunc(rows, foreign)) {
				t.Errorf("group %d: %v", n, rows)
			}
		}
	})
}
