package blockfuzz

import (
	"fmt"
	"testing"
)

// BenchmarkInsertBesideIdleViews executes and commits blocks with one insert that affects only one
// of many views.
func BenchmarkInsertBesideIdleViews(b *testing.B) {
	for _, views := range []int{1, 1000} {
		b.Run(fmt.Sprint(views), func(b *testing.B) {
			n, err := newNetwork(1)
			if err != nil {
				b.Fatal(err)
			}
			r := &run{network: n}
			send := func(statements ...string) {
				r.add(statements, false)
				raw, err := r.sign(r.pending[0], 1_000_000)
				if r.pending = nil; err == nil {
					err = r.finalize([][]byte{raw})
				}
				if err != nil || r.commit() != nil || r.last.Txs[0].Rejected != nil {
					b.Fatal(err, r.last.Txs[0].Rejected)
				}
			}
			send(schema...)
			for i := range views {
				send(fmt.Sprintf("CREATE MATERIALIZED VIEW v%d AS SELECT count(*) FROM t WHERE a = %[1]d", i),
					fmt.Sprintf("INSERT INTO t (id, a) VALUES (-%d, %[1]d)", i))
			}
			for i := 1; b.Loop(); i++ {
				send(fmt.Sprintf("INSERT INTO t (id, a) VALUES (%d, 0)", i))
			}
		})
	}
}
