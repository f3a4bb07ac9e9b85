package blockfuzz

import (
	"slices"
	"testing"
)

// TestCachedRoutinesCostTheSame runs each routine in two transactions that are rolled back. The
// first fills the node's cache of plans, and the second finds them there.
func TestCachedRoutinesCostTheSame(t *testing.T) {
	for _, k := range routines {
		n, err := newNetwork(10)
		if err != nil {
			t.Fatal(err)
		}
		r := &run{network: n, Generator: NewGenerator()}
		step := Step{Other: other, Rows: 3, Width: 2, Count: 2}
		var calls []string
		r.add(schema, true)
		for _, text := range r.expand(k, step) {
			if definition.MatchString(text) {
				r.add([]string{text}, true)
			} else {
				calls = append(calls, text)
			}
		}
		calls = slices.Concat(calls, []string{
			"INSERT INTO t (id, a) VALUES (-1, 1), (-2, 1)", "UPDATE t SET a = 2",
			"SET CONSTRAINTS ALL IMMEDIATE", do("BEGIN RAISE 'end'; END"),
		})
		for i := 0; i < 3 && err == nil; i++ {
			err = r.flush()
			r.add(calls, false)
		}
		if err != nil {
			t.Fatal(err)
		}
		cold, warm := r.blocks[1], r.blocks[2]
		if rej := warm.Txs[0].Rejected; rej == nil || rej.Message != "end" {
			t.Errorf("%s: %v", k.name, rej)
		} else if cold.TxWork != warm.TxWork {
			t.Errorf("%s costs %d at first, and then %d", k.name, cold.TxWork, warm.TxWork)
		}
		if err := r.app.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
