package monitor

import (
	"fmt"
	"testing"

	"weir/app/tx"
)

// TestMaxRelations checks the last relation that gets its own label value, and the first that does
// not.
func TestMaxRelations(t *testing.T) {
	m := NewMetrics(func() MetricsState { return MetricsState{} })
	var did tx.Committed
	for id := range uint32(maxRelations + 2) {
		one := tx.OpResult{Relation: id + 1, Rows: 3, Late: 1}
		did.Txs = append(did.Txs, tx.Result{Ops: []tx.OpResult{one}})
	}
	m.Committed(&did, func(id uint32) string { return fmt.Sprint("r", id) })
	families, err := m.registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	late := map[string]float64{}
	for _, f := range families {
		for _, s := range f.GetMetric() {
			if f.GetName() == "weir_rows_total" && s.GetLabel()[0].GetValue() == "late" {
				late[s.GetLabel()[1].GetValue()] = s.GetCounter().GetValue()
			}
		}
	}
	if last := fmt.Sprint("r", maxRelations); len(late) != maxRelations+1 || late[last] != 1 ||
		late[other] != 2 {
		t.Errorf("%d names, %s has %v, the others %v", len(late), last, late[last], late[other])
	}
}
