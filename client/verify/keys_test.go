package verify_test

import (
	"fmt"
	"testing"

	names "weir/app/units"
	"weir/client/verify"
	"weir/client/verify/refusal"
	"weir/ledger/tree"
	"weir/stream/access"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// TestPartOfKey proves SELECT k FROM pairs WHERE k = 7, where the key of pairs is (k, v). The proof
// covers either the range of k = 7 or, as in older releases, all rows. The format specifies which,
// and no other range verifies.
func TestPartOfKey(t *testing.T) {
	w := newWorld(t, 1)
	def := relation(1024, "pairs")
	def.Key = []int{0, 1}
	w.put(t, verify.CatalogUnit(), []tree.Change{
		{Key: names.CatalogKey(1024, 1), Value: catalog.AppendDefinition(nil, def)},
	})
	var entries []tree.Change
	for i := range int64(200) {
		ds := []value.Datum{value.NewInt8(i / 2), value.NewText(fmt.Sprint("v", i%2))}
		entries = append(entries, tree.Change{
			Key: row.AppendKeyDatums(nil, ds), Value: row.AppendEntryDatums(nil, 1, ds),
		})
	}
	first := row.AppendKeyDatums(nil, []value.Datum{value.NewInt8(0)}) // of newWorld
	w.put(t, names.Rows(1024), append([]tree.Change{{Key: first}}, entries...))

	n := &plan.Filter{Input: &plan.Scan{
		Relation: 1024, Version: 1, Columns: []int{0}, Stored: true,
		Fields: []plan.Field{{Name: "k", Type: int8Type}},
	}, Pred: &expr.Call{Fn: "eq(int8,int8)", Args: []expr.Expr{
		expr.Column{Index: 0, T: int8Type}, expr.Const{D: value.NewInt8(7), T: int8Type},
	}, T: value.Type{Kind: value.Bool}}}
	whole, part := access.Of(n), access.Of(n)
	if !access.Keyed(part, func(uint32) []int { return def.Key }) {
		t.Fatal("the range is not narrower")
	}
	size := map[bool]int{}
	for _, c := range []struct {
		keys bool
		rows access.Access
		want refusal.Code
	}{
		{false, whole[0], 0},
		{true, part[0], 0},
		{false, part[0], refusal.Incomplete},
		{true, whole[0], refusal.Incomplete},
	} {
		e := w.evidence(t, 1024, -1)
		proof, err := w.units[names.Rows(1024)].ProveRange(c.rows.Lo, c.rows.Hi)
		if err != nil {
			t.Fatal(err)
		}
		e.Plan, e.Keys, e.Ranges = plan.Encode(n), c.keys, [][]byte{proof}
		file := build(t, e)
		rep, err := verify.Verify(file, w.root, opts)
		wantCode(t, err, c.want)
		if err == nil && len(rep.Answer.Rows) != 2 {
			t.Errorf("keys %v: %v", c.keys, rep.Answer.Rows)
		}
		if c.want == 0 {
			size[c.keys] = len(file)
		}
	}
	if size[true]*3 > size[false] {
		t.Errorf("%d bytes by a part of the key, %d without", size[true], size[false])
	}

	e := w.evidence(t, 1024, -1) // reads all rows
	e.Keys = true
	_, err := verify.Verify(build(t, e), w.root, opts)
	wantCode(t, err, refusal.Malformed)
}
