package export

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"path"
	"slices"
	"testing"

	"weir/lake/iceberg"
	"weir/protocol"
	"weir/stream/value"
)

// bag counts the copies of each row.
type bag map[string]int

func (b bag) without(other bag) bag {
	rest := bag{}
	for row, copies := range b {
		if copies > other[row] {
			rest[row] = copies - other[row]
		}
	}
	return rest
}

// rowsOf reads a snapshot as an engine does, without its proof.
func (n *network) rowsOf(s *Snapshot, listed *iceberg.Snapshot) bag {
	rows := bag{}
	for _, e := range must(s.table.Entries(n.Context(), listed)) {
		if !e.Live() {
			continue
		}
		file := must(s.table.Get(n.Context(), "data/"+path.Base(e.File.Path)))
		cols := must(s.schema.Decode(file, int(e.File.Rows)))
		for r := range cols[0].Len() {
			var row []string
			for _, col := range cols {
				row = append(row, value.Format(col.Datum(r)))
			}
			rows[fmt.Sprint(row)]++
		}
	}
	return rows
}

// syncInSteps exports, and checks that the commit deletes rows first and then appends the new ones.
func (n *network) syncInSteps(e *Exporter) {
	from := must(n.verify(e.Store, Whole)).Height
	n.sync(e)
	s := must(n.verify(e.Store, Whole))
	all := s.table.Snapshots
	all = all[slices.IndexFunc(all, func(s iceberg.Snapshot) bool { return s.ID == from }):]
	first, appended := n.rowsOf(s, &all[0]), bag{}
	rows := first
	for _, listed := range all[1:] {
		before, operation := rows, listed.Summary["operation"]
		rows = n.rowsOf(s, &listed)
		added, deleted := rows.without(before), before.without(rows)
		if len(added) > 0 && operation != "append" ||
			len(deleted) > 0 && (operation != "overwrite" || len(appended) > 0) {
			n.Fatalf("%s: a snapshot of the kind %s adds %v and deletes %v, after the append of %v",
				e.Relation, operation, added, deleted, appended)
		}
		maps.Copy(appended, added)
	}
	if want := rows.without(first); !maps.Equal(appended, want) {
		n.Fatalf("%s: the appends have %v, want %v", e.Relation, appended, want)
	}
}

func TestAppendsHaveExactlyTheNewRows(t *testing.T) {
	t.Parallel()
	n := start(t, protocol.Newest)
	n.sql("CREATE TABLE t (id int PRIMARY KEY, v int)",
		"CREATE MATERIALIZED VIEW copies AS SELECT v FROM t",
		"INSERT INTO t SELECT 10 * i, i % 7 FROM generate_series(1, 600) i")
	exporters := []*Exporter{n.exporter("t"), n.exporter("copies")}
	for _, e := range exporters {
		n.sync(e)
	}
	statements := []string{
		"UPDATE t SET v = 9 WHERE id = 3000; INSERT INTO t VALUES (3001, 1)",
		"UPDATE t SET v = v + 10",
		"DELETE FROM t WHERE id % 70 = 0",
		"INSERT INTO t VALUES (1, 1), (7000, 2)",
	}
	random := rand.New(rand.NewPCG(3, 4))
	for range 5 {
		statements = append(statements, fmt.Sprintf("DELETE FROM t WHERE id - %d BETWEEN 0 AND 1500; "+
			"INSERT INTO t SELECT %d + i, i %% 20 FROM generate_series(1, 300) i ON CONFLICT DO NOTHING",
			random.IntN(6000), random.IntN(6000)))
	}
	for _, s := range append(statements, "DELETE FROM t; INSERT INTO t VALUES (5, 5)") {
		n.sql(s)
		for _, e := range exporters {
			n.syncInSteps(e)
		}
	}
}
