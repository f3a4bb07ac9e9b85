package client_test

import (
	"strings"
	"testing"

	"weir/client"
	"weir/client/api"
	"weir/stream/value"
)

// TestSmallNumbersInDocuments checks that a loaded JSON document keeps its numbers exactly, like an
// inserted one.
func TestSmallNumbersInDocuments(t *testing.T) {
	const want = "1e-40"
	schema, err := client.NewSchema(&api.Relation{
		Name: "t", Columns: []api.RelationColumn{{Name: "j", Type: "jsonb"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	table, err := client.NewCSV(strings.NewReader("j\n1e-40\n"), schema)
	if err != nil {
		t.Fatal(err)
	}
	for name, source := range map[string]client.Source{
		"CSV":    table,
		"NDJSON": client.NewNDJSON(strings.NewReader("{\"j\": 1e-40}\n"), schema),
	} {
		cols := []*value.Vec{value.NewVec(schema.Types[0], 0)}
		if n, err := source.Fill(cols, 10); n != 1 || err != nil {
			t.Fatalf("%s: %d rows, %v", name, n, err)
		}
		is, bad := value.ParseWide(want, value.Of(value.JSONB))
		if got := cols[0].Datum(0); bad != nil || value.Format(got) != value.Format(is) {
			t.Errorf("%s: %s, want %s", name, value.Format(got), want)
		}
	}
}
