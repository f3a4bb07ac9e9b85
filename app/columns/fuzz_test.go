package columns

import (
	"bytes"
	"reflect"
	"slices"
	"testing"

	"weir/stream/batch"
	"weir/stream/value"
)

// FuzzFile checks that a file returns the rows that were written, and that a damaged one returns
// either those or an error.
func FuzzFile(f *testing.F) {
	for seed := range uint16(6) {
		f.Add(seed, 100*seed, uint16(0), []byte{})
		f.Add(seed, seed, 40*seed, []byte{1})
	}
	f.Fuzz(func(t *testing.T, seed, rows, at uint16, damage []byte) {
		want := randomRows(int64(seed), 1+int(rows)%(2*blockLen)).rows
		intact := encodeFile(nil, "name", want)
		file := bytes.Clone(intact)
		copy(file[int(at)%len(file):], damage)
		got := &batch.Batch{Cols: make([]*value.Vec, len(want.Cols))}
		h, err := readHeader(bytes.NewReader(file), "name", len(want.Cols))
		if err == nil {
			err = h.fill(bytes.NewReader(file), got, want.Types(), []int{0, 1, 2, 3, 4})
		}
		if err != nil {
			if bytes.Equal(file, intact) {
				t.Fatal(err)
			}
			return
		}
		gotRows, gotWeights := got.Rows()
		wantRows, wantWeights := want.Rows()
		if !reflect.DeepEqual(gotRows, wantRows) || !slices.Equal(gotWeights, wantWeights) {
			t.Error("the file returns other rows")
		}
	})
}
