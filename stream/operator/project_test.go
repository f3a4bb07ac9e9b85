package operator

import (
	"strconv"
	"testing"

	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/value"
)

// TestProjectInPieces computes texts for more than expr.Piece rows. Passed-through columns,
// computed columns and weights must stay aligned, even if a row fails.
func TestProjectInPieces(t *testing.T) {
	big, text := value.Of(value.Int8), value.Of(value.Text)
	cast := func(e expr.Expr, to value.Type) expr.Expr {
		return &expr.Call{Fn: fn.CastID(e.Type().Kind, to.Kind), Args: []expr.Expr{e}, T: to}
	}
	x := expr.Column{Index: 0, T: big}
	p, err := NewProject(1, []expr.Expr{x, cast(cast(x, value.Of(value.Int2)), text)},
		[]string{"x", "text"}, []int{-1, -1}, 1)
	if err != nil {
		t.Fatal(err)
	}
	const rows = 2*expr.Piece + 1
	for first, want := range map[int64]int{0: rows, 1<<15 - rows + 1: rows - 1} {
		in := batch.NewBuilder([]value.Type{big}, rows)
		for i := first; i < first+rows; i++ {
			in.Add([]value.Datum{value.NewInt8(i)}, 1+i%3)
		}
		out := p.Step(&Context{Errors: NewErrors()}, []Delta{{Rows: in.Batch()}}).Rows
		if out.Len != want {
			t.Fatalf("%d rows, want %d", out.Len, want)
		}
		for i := range out.Len {
			n := first + int64(i)
			if out.Cols[0].Ints[i] != n || out.Cols[1].Datum(i).S != strconv.FormatInt(n, 10) ||
				out.Weight(i) != 1+n%3 {
				t.Fatalf("row %d is not that of %d", i, n)
			}
		}
	}
}
