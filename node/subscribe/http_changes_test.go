package subscribe

import (
	"bytes"
	"encoding/json"
	"testing"

	"pgregory.net/rapid"

	"weir/client/api"
	_ "weir/internal/fixedseed"
	"weir/stream/batch"
	"weir/stream/value"
	"weir/stream/value/valuetest"
)

// TestChanges checks that events are encoded exactly as by encoding/json.
func TestChanges(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		types := valuetest.Types(t, 4)
		e := api.Changes{
			Height: rapid.Int64Range(1, 1e9).Draw(t, "height"), Whole: rapid.Bool().Draw(t, "whole"),
			Snapshot: rapid.Bool().Draw(t, "snapshot"),
		}
		var rows [][]value.Datum
		var weights []int64
		var shown []int
		for c := range types {
			shown = append(shown, c)
		}
		for range rapid.IntRange(1, 5).Draw(t, "rows") {
			row := valuetest.Row(t, types, "row")
			for i := range row {
				if row[i].Kind == value.Text && rapid.Bool().Draw(t, "odd") {
					row[i] = value.NewText("<é\u2028&\"\\\x7f\n€>")
				}
			}
			rows, weights = append(rows, row), append(weights, 1-2*int64(len(rows)%2))
			texts := make([]*string, len(row))
			for i, d := range row {
				if !d.IsNull() {
					text := value.Format(d)
					texts[i] = &text
				}
			}
			e.Changes = append(e.Changes, api.RowChange{Diff: weights[len(weights)-1], Row: texts})
		}
		var want bytes.Buffer
		enc := json.NewEncoder(&want)
		enc.SetEscapeHTML(false)
		if err := enc.Encode(e); err != nil {
			t.Fatal(err)
		}
		got := httpChanges{rows: batch.FromRows(types, rows, weights), visible: shown}.appendTo(nil, &e)
		if string(got) != want.String() {
			t.Errorf("%s\nwant\n%s", got, want.String())
		}
	})
}
