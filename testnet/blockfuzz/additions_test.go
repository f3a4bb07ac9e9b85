package blockfuzz

import "testing"

// The results of a frame are formatted even if no row keeps them.
func TestRangeAggregatesPayForTheirResults(t *testing.T) {
	const rows, rangeWork = 50, 16 // for each range of a frame; 14 if only reading it is charged
	r := newRun(t, 1)
	r.must(t, "CREATE TABLE t (id int PRIMARY KEY); CREATE MATERIALIZED VIEW v AS "+
		"SELECT id, isempty(range_agg(int4range(id, id + 1)) OVER (ORDER BY id)) FROM t")
	if b := r.must(t, insertEvery(100, 2, rows)); b.Work < rows*(rows+1)/2*rangeWork {
		t.Errorf("%v", b)
	}
}
