package submit

import (
	"fmt"
	"testing"

	"weir/app"
	"weir/app/tx"
	"weir/node/writepath"
	"weir/protocol"
)

// grouped flushes statements as if they had arrived together, and returns their results and the
// number of transactions that were needed.
func (b *manualChain) grouped(statements ...string) (results []app.TxResult, txns int) {
	before, c := b.bodies, b.gate.grouper("weir")
	for _, text := range statements {
		what := Write{Role: "weir", Statements: []string{text}, Independent: true}
		c.queue = append(c.queue, &write{Request: writepath.NewRequest[app.TxResult](what)})
	}
	writes := c.queue
	c.flush()
	b.blocksUntil(func() {
		for _, w := range writes {
			r, err := w.Await(b.t.Context(), nil)
			if err != nil && tx.AsReject(err) == nil {
				b.t.Error(err)
			}
			results = append(results, r)
		}
	})
	return results, b.bodies - before
}

func TestGroupedInsertsGetTheirOwnResults(t *testing.T) {
	for _, version := range []uint32{2, protocol.Newest} {
		b := newManualChain(t, version)
		b.run("CREATE TABLE x (id serial, u uuid UNIQUE DEFAULT gen_random_uuid())",
			"CREATE TABLE y (id serial)")
		results, txns := b.grouped(
			"INSERT INTO x VALUES (DEFAULT), (DEFAULT)", "INSERT INTO t VALUES (1)",
			"INSERT INTO y VALUES (DEFAULT)", "INSERT INTO x VALUES (DEFAULT) RETURNING id")
		got := fmt.Sprint(txns, " transaction")
		for _, r := range results {
			got += fmt.Sprintf("; %d rows, %d returned", r.Ops[0].Rows, len(r.Ops[0].Returned))
			for _, d := range r.Ops[0].Drawn {
				got += fmt.Sprint(", currval ", d.Last)
			}
		}
		if got != "1 transaction; 2 rows, 0 returned, currval 2; 1 rows, 0 returned; "+
			"1 rows, 0 returned, currval 1; 1 rows, 1 returned, currval 3" {
			t.Errorf("version %d: %s", version, got)
		}
	}
}

func TestOnlyTheFaultyInsertOfAGroupFails(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
	b.run("INSERT INTO t VALUES (2)")
	results, _ := b.grouped(
		"INSERT INTO t VALUES (1)", "INSERT INTO t VALUES (2)", "INSERT INTO t VALUES (3)")
	for i, r := range results {
		if failed := r.Rejected != nil; failed != (i == 1) || failed && r.Rejected.SQLState != "23505" {
			t.Errorf("insert %d: %v", i, r.Rejected)
		}
	}
}

func TestSizeOfAGroup(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
	for extra := range 2 {
		var statements []string
		for i := range maxGroupStatements + extra {
			statements = append(statements, fmt.Sprintf("INSERT INTO t VALUES (%d)", 1000*extra+i))
		}
		if _, txns := b.grouped(statements...); txns != 1+extra {
			t.Errorf("%d statements took %d transactions", len(statements), txns)
		}
	}
}
