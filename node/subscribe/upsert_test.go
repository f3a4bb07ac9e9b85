package subscribe

import (
	"testing"

	"weir/stream/batch"
	"weir/stream/value"
)

// TestUpsertWithoutRows checks chunks that only report progress.
func TestUpsertWithoutRows(t *testing.T) {
	types := []value.Type{value.Of(value.Text), value.Of(value.Int8)}
	u := upserts{resultFormat: &resultFormat{types: types, visible: []int{0, 1}, key: 1}}
	for _, rows := range []*batch.Batch{nil, {}} {
		if got := u.rows(&Chunk{Height: 3, Rows: rows, Complete: true}); got != nil {
			t.Errorf("%d rows come of none", got.Len)
		}
	}
	nail := []value.Datum{value.NewText("nail"), value.NewInt8(1)}
	gone := batch.FromRows(types, [][]value.Datum{nail}, []int64{-1})
	if got := u.rows(&Chunk{Height: 4, Rows: gone}); got != nil && got.Len > 0 {
		t.Errorf("%d rows come before the new one may have", got.Len)
	}
	end := &Chunk{Height: 4, Rows: &batch.Batch{}, Complete: true}
	if got := u.rows(end); got == nil || got.Len != 1 {
		t.Error("the old row alone is no deletion")
	}
}
