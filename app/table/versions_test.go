package table

import (
	"testing"

	"weir/app/replicated"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// noRows is an empty unit.
type noRows struct{}

func (noRows) Scan(_, _ []byte, _ func(key, value []byte) bool) {}

func (noRows) ProbeSorted(keys [][]byte, visit func(i int, value []byte)) {
	for i := range keys {
		visit(i, nil)
	}
}

func TestMaintenanceIsChargedForElements(t *testing.T) {
	w, q := &Writer{rel: &replicated.Relation{}}, &Quota{Rows: 2, Bytes: 1000 * elementBytes}
	nulls := value.NewArray(value.Of(value.Int4), make([]value.Datum, 1000))
	if w.spend(q, nil, nil, []value.Datum{nulls}); q.Left() {
		t.Errorf("the quota still has %+v", *q)
	}
}

// TestEraseReportsVersionsBeyondItsQuota checks that Erase reports more only if the quota stopped
// it, not if the versions fit exactly.
func TestEraseReportsVersionsBeyondItsQuota(t *testing.T) {
	id := value.Of(value.Int4)
	def := &catalog.Relation{
		Name: "t", Kind: catalog.Table, Key: []int{0}, Columns: []catalog.Column{{Name: "id", Type: id}},
	}
	def.SetPerTransaction()
	made, err := catalog.New().Create(def)
	if err != nil {
		t.Fatal(err)
	}
	var rels [2]*replicated.Relation
	for i := range rels {
		if rels[i], err = replicated.NewRelation(made[i]); err != nil {
			t.Fatal(err)
		}
	}
	w, versions := NewWriter(rels[0], replicated.NewOverlay(noRows{}), 0),
		replicated.NewOverlay(noRows{})
	for tx := range int32(12) {
		w.KeepHistory(rels[1], versions, catalog.Stamp{Tx: tx})
		if rej := w.Insert([]value.Datum{value.NewInt4(tx % 2)}, true); rej != nil {
			t.Fatal(rej)
		}
	}
	for key, quota := range []int{5, 6} {
		n, more, rej := w.Erase([]expr.Expr{expr.Const{D: value.NewInt4(int32(key)), T: id}}, nil,
			&Quota{Rows: int64(quota), Bytes: 1 << 20})
		if rej != nil || n != quota || more != (quota < 6) {
			t.Errorf("a quota of %d erases %d of 6 versions, more: %t, %v", quota, n, more, rej)
		}
	}
}
