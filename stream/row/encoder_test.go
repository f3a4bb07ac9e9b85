package row_test

import (
	"bytes"
	"strings"
	"testing"

	"pgregory.net/rapid"

	_ "weir/internal/fixedseed"
	"weir/stream/row"
	"weir/stream/value"
	"weir/stream/value/valuetest"
)

// TestEncoderEqualsAppendRow checks that rows and keys are encoded identically regardless of the
// size and contents of the destination's spare capacity.
func TestEncoderEqualsAppendRow(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		types := append(valuetest.Types(t, 10), value.Of(value.Text), value.Of(value.Int8))
		for range rapid.SampledFrom([]int{0, 0, 64 - len(types), 65 - len(types)}).Draw(t, "more") {
			types = append(types, value.Of(value.Int2))
		}
		var rows [][]value.Datum
		for range 4 {
			r := valuetest.Row(t, types, "row")
			for j, d := range r {
				if d.Kind == value.Text && types[j] == value.Of(value.Text) && len(d.S)%2 == 0 {
					r[j].S = strings.Repeat("x", rapid.SampledFrom([]int{31, 32, 33, 128}).Draw(t, "long"))
				}
			}
			rows = append(rows, r)
		}
		cols := valuetest.Columns(types, rows)
		e := row.NewEncoder(cols)
		for i := range rows {
			want, key := row.AppendRow([]byte{0xFF}, cols, i), row.AppendKey(nil, cols, i)
			for room := 0; room < len(want)+50; room += 1 + room/50 {
				used := func() []byte { return bytes.Repeat([]byte{0xFF}, 1+room)[: 1 : 1+room] }
				if got := e.Append(used(), i); !bytes.Equal(got, want) {
					t.Fatalf("with room for %d: %x, want %x", room, got, want)
				}
				if got := e.AppendKey(used(), i); !bytes.Equal(got[1:], key[1:]) {
					t.Fatalf("key with room for %d: %x, want %x", room, got, key)
				}
			}
		}
	})
}

func TestEncoderOfEveryLengthOfVarint(t *testing.T) {
	var ints []int64
	for bit := range 64 {
		ints = append(ints, 1<<bit-1, 1<<bit, -1<<bit, -1<<bit-1)
	}
	cols := []*value.Vec{value.NewVecInts(value.Of(value.Int8), ints, nil)}
	for i, v := range ints {
		got, want := row.NewEncoder(cols).Append(make([]byte, 0, 64), i), row.AppendRow(nil, cols, i)
		if !bytes.Equal(got, want) {
			t.Errorf("%d: %x, want %x", v, got, want)
		}
	}
}
