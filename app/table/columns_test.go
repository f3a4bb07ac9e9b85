package table

import (
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"weir/app/replicated"
	"weir/app/tx"
	"weir/ledger/tree"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// randomPart returns rows whose keys mostly ascend. A few are duplicates, NULL or too long.
func randomPart(r *rand.Rand) (rows [][]value.Datum) {
	for i := range 1 + r.Int64N(30) {
		vals := []value.Datum{
			value.NewInt8(i), value.NewText(""), value.NewText(strings.Repeat("v", 1<<r.IntN(13))),
			value.NewDecimal(value.DecimalFromInt64(r.Int64() >> r.IntN(64))),
		}
		switch r.IntN(80) {
		case 0, 1:
			vals[0] = value.NewInt8(r.Int64N(60) - 30)
		case 2:
			vals[1] = value.NewText(strings.Repeat("k", row.MaxKeyBytes))
		case 3, 4:
			vals[r.IntN(len(vals))] = value.NullDatum
		}
		rows = append(rows, vals)
	}
	return rows
}

func insertOneByOne(w *Writer, rows [][]value.Datum) *tx.Reject {
	for i := range rows {
		if rej := w.InsertRows(rows[i:i+1], nil, nil); rej != nil {
			rej.Row = uint32(i + 1)
			return rej
		}
		if i == 0 {
			w.HintAppend(rows[0])
		}
	}
	return nil
}

func TestInsertColumnsEqualsInsertRows(t *testing.T) {
	r, outcomes := rand.New(rand.NewPCG(1, 1)), map[string]int{}
	for range 2000 {
		rel, err := replicated.NewRelation(&catalog.Relation{
			ID: 1024, Name: "t", Kind: catalog.Table, Version: 1 + r.Uint32N(2), Key: []int{1, 0},
			Columns: []catalog.Column{
				{Name: "a", Type: value.Of(value.Int8)},
				{Name: "b", Type: value.Of(value.Text)},
				{Name: "c", Type: value.Of(value.Text), NotNull: r.IntN(2) == 0},
				{Name: "d", Type: value.Of(value.Numeric)},
			},
		})
		if err != nil {
			t.Fatal(err)
		}
		rows := randomPart(r)
		budget := batch.Budget{Left: r.Int64N(1000), Bytes: r.Int64N(200_000), Metered: r.IntN(2) == 0}
		writer := func(budget batch.Budget) *Writer {
			w := NewWriter(rel, replicated.NewOverlay(tree.New()), 1)
			w.NoDeltas, w.Wide = true, &budget
			w.overlay.ChargeTo(&w.Wide)
			w.overlay.ExpectAscending(len(rows))
			return w
		}
		fast, general, cols := writer(budget), writer(budget), batch.FromRows(rel.Types, rows, nil).Cols
		if !fast.TakesColumns(cols) {
			continue
		}
		got, want := fast.InsertColumns(cols), insertOneByOne(general, rows)
		if !reflect.DeepEqual(got, want) || !reflect.DeepEqual(fast.Wide, general.Wide) ||
			fast.rows != general.rows || !reflect.DeepEqual(fast.overlay.Net(), general.overlay.Net()) {
			t.Fatalf("%v with %+v, want %v with %+v", got, fast.Wide, want, general.Wide)
		}
		if got == nil {
			outcomes[""]++
		} else {
			outcomes[got.SQLState+got.Hint]++
		}
	}
	if len(outcomes) != 4 { // success, a duplicate, a long key and an exhausted budget
		t.Errorf("outcomes: %v", outcomes)
	}
}
