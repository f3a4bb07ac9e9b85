package access_test

import (
	"bytes"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"weir/stream/access"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// TestKeyPrefixIsSound checks that, when a plan reads only part of a key, the narrowed range still
// contains the key of every row that passes the filters.
func TestKeyPrefixIsSound(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		// column 3 is not read
		key := rapid.SampledFrom([][]int{{0, 1, 3}, {3, 0}, {2, 1, 0, 3}}).Draw(t, "key")
		pred := &expr.And{Args: rapid.SliceOfN(rapid.Custom(drawConjunct), 1, 4).Draw(t, "and")}
		all := access.Of(&plan.Filter{Input: scan(), Pred: pred})
		whole := all[0]
		narrower := access.Keyed(all, func(uint32) []int { return key })
		if narrower == (bytes.Equal(all[0].Lo, whole.Lo) && bytes.Equal(all[0].Hi, whole.Hi)) {
			t.Fatalf("narrower: %v, but %x..%x", narrower, all[0].Lo, all[0].Hi)
		}
		for range 20 {
			r := make([]value.Datum, 4)
			for i := range r {
				r[i] = drawDatum(t, slices.Concat(types, types)[i].Kind)
			}
			if !holds(pred, r) {
				continue
			}
			var parts []value.Datum
			for _, k := range key {
				parts = append(parts, r[k])
			}
			k := row.AppendKeyDatums(nil, parts)
			if bytes.Compare(k, all[0].Lo) < 0 || bytes.Compare(k, all[0].Hi) >= 0 {
				t.Fatalf("row %v passes, its key %x lies outside %x..%x", r, k, all[0].Lo, all[0].Hi)
			}
		}
	})
}

func TestKeyed(t *testing.T) {
	five := value.Datum{Kind: value.Int4, I: 5}
	pred := &expr.Call{Fn: "eq(int4,int4)", Args: []expr.Expr{
		expr.Column{Index: 0, T: int4}, expr.Const{D: five, T: int4},
	}, T: value.Of(value.Bool)}
	lo := row.AppendKeyDatums(nil, []value.Datum{five})
	for name, c := range map[string]struct {
		own, key []int
		want     []byte
	}{
		"the first column is read":     {nil, []int{0, 7}, lo},
		"the first column is not read": {nil, []int{7, 0}, []byte{0x10}},
		"the plan has the key":         {[]int{2}, []int{0, 7}, []byte{0x10}},
	} {
		all := access.Of(&plan.Filter{Input: scan(c.own...), Pred: pred})
		access.Keyed(all, func(uint32) []int { return c.key })
		if !bytes.Equal(all[0].Lo, c.want) {
			t.Errorf("%s: from %x, want %x", name, all[0].Lo, c.want)
		}
	}
}
