package load

import (
	"testing"

	"weir/client/api"
	"weir/client/rows"
	"weir/stream/value"
)

// TestKeySetLimit checks that the nth key is remembered and the next one is left to the network.
func TestKeySetLimit(t *testing.T) {
	schema, err := rows.NewSchema(&api.Relation{
		Kind: "table", Key: []int{0}, Columns: []api.RelationColumn{{Name: "id", Type: "numeric"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	keys, cols := newKeySet(schema, 2, "line"), schema.NewColumns(5)
	for row, text := range []string{"1", "2", "3", "3", "2.0"} {
		d, _ := value.Parse(text, schema.Types[0])
		cols[0].AppendDatum(d)
		if got := keys.add(cols, row, row+1); (got != "") != (text == "2.0") {
			t.Errorf("row %d: %q", row, got)
		}
	}
}
