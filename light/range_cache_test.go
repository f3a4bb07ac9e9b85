package light

import (
	"fmt"
	"testing"

	"weir/app/blind"
	"weir/app/units"
	"weir/client/ranges"
	"weir/ledger/proof"
	"weir/ledger/tree"
	"weir/stream/catalog"
	"weir/stream/value"
)

func TestDeletedRowOfABlindedRelationDoesNotStayCached(t *testing.T) {
	def := &catalog.Relation{
		ID: 1024, Kind: catalog.Table, Columns: []catalog.Column{{Type: value.Of(value.Int4)}},
		Key: []int{0}, Options: catalog.Options{}.With(catalog.OptionBlinded, "2"),
	}
	secret, key := blind.Secret{1}, value.NewInt4(1)
	lo, hi := blind.Group(key), blind.Group(value.NewInt4(2))
	w := &rangeFetch{def: def, id: rangeID{unit: units.RowsOf(def), lo: string(lo), hi: string(hi)}}
	accept := func(unit proof.Unit, of *tree.Tree, p ranges.Part) error {
		top, _ := tree.NewTop().Apply([]tree.TopChange{{Unit: unit, Root: new(of.Root())}})
		encoded, _ := top.ProveUnits(unit)
		roots, _ := proof.DecodeUnits(encoded)
		return w.accept(&p, roots, top.Root())
	}

	blinded, _ := tree.New().Apply(secret.Rows(def, []tree.Change{{Key: lo, Value: []byte{1}}}))
	blinded, _ = blinded.Apply(secret.Fences([]value.Datum{key}))
	blinded.Root() // a proof needs the hashes
	rows, _ := secret.Prove(def, lo, hi, blinded.ProveRange)
	err := accept(units.Blinded(def), blinded, ranges.Part{Kind: ranges.Blinded, Proof: rows, End: hi})
	if err != nil || len(w.got.rows) != 1 {
		t.Fatal(w.got.rows, err)
	}

	emptied := tree.New()
	emptied.Root()
	difference, err := emptied.ProveDifference(blinded, lo, hi)
	if err != nil {
		t.Fatal(err)
	}
	if accept(w.id.unit, emptied, ranges.Part{Kind: ranges.Changes, Proof: difference}) == nil {
		t.Errorf("an empty table has %d verified rows", len(w.got.rows))
	}
}

func TestCachedOffsetsStayReadableWithoutTheFirstBatch(t *testing.T) {
	w := newWorld(t)
	w.run(t, "CREATE STREAM s (n int)", "INSERT INTO s VALUES (0)", "INSERT INTO s VALUES (1)",
		"ERASE FROM s WHERE weir_offset = 0")
	n := w.light(t, w.root, w.url)
	for i := range 2 {
		w.run(t, fmt.Sprintf("INSERT INTO s VALUES (%d)", 2+i))
		n.reach(t, w)
		if got, err := n.ask(t, "SELECT n FROM s WHERE weir_offset <= 1"); got != "1 ; " {
			t.Errorf("query %d: %q, %v", i+1, got, err)
		}
	}
}
