package blockfuzz

import (
	"fmt"
	"testing"
)

func TestDDLPaysForTheDependenciesOfViews(t *testing.T) {
	const views, inputs = 50, 64
	r := newRun(t, 1)
	r.addTenants(t, inputs)
	r.addDenseViews(t, views, inputs)
	dense := r.must(t, "CREATE TABLE a (n int)").TxWork
	idle := r.must(t, "GRANT SELECT ON a TO zr1").TxWork
	if read := r.must(t, "GRANT SELECT ON zs0 TO zr1").TxWork; read < idle+views*inputs {
		t.Errorf("a GRANT costs %d with dependent views, and %d without", read, idle)
	}
	for i := range views {
		r.must(t, fmt.Sprint("DROP MATERIALIZED VIEW zd", i))
	}
	r.addDenseViews(t, views, 1)
	if sparse := r.must(t, "CREATE TABLE b (n int)").TxWork; dense < sparse+views*inputs/2 {
		t.Errorf("a table costs %d beside views with many inputs, and %d beside others", dense, sparse)
	}
}
