package submit

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"weir/app"
	"weir/app/tx"
	"weir/node/writepath"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/stream/value"
)

// enqueue sends statements as if they had arrived together.
func (b *manualChain) enqueue(statements ...string) (writes []*write) {
	c := b.gate.grouper("weir")
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, text := range statements {
		what := Write{Role: "weir", Statements: []string{text}, Autocommit: true}
		writes = append(writes, &write{Request: writepath.NewRequest[app.TxResult](what)})
		c.enqueue(writes[len(writes)-1])
	}
	c.flush()
	return writes
}

// grouped returns the results of statements that arrive together, and the number of transactions
// that were needed.
func (b *manualChain) grouped(statements ...string) (results []app.TxResult, txns int) {
	before := b.bodies
	writes := b.enqueue(statements...)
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

// expectGroup compares the first returned value, or else the row count or the SQLSTATE, of each
// statement, followed by the number of transactions.
func (b *manualChain) expectGroup(want string, statements ...string) {
	b.t.Helper()
	results, txns := b.grouped(statements...)
	got := ""
	for _, r := range results {
		switch {
		case r.Rejected != nil:
			got += r.Rejected.SQLState + " "
		case len(r.Ops[0].Returned) > 0:
			got += value.Format(r.Ops[0].Returned[0][0]) + " "
		default:
			got += fmt.Sprint(r.Ops[0].Rows, " ")
		}
	}
	if got += fmt.Sprint("in ", txns); got != want {
		b.t.Errorf("got %s, want %s", got, want)
	}
}

func TestGroupedInsertsGetTheirOwnResults(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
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
		t.Error(got)
	}
}

func TestOnlyTheFaultyInsertOfAGroupFails(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
	b.run("INSERT INTO t VALUES (2)")
	b.expectGroup("1 23505 1 in 1",
		"INSERT INTO t VALUES (1)", "INSERT INTO t VALUES (3), (2)", "INSERT INTO t VALUES (3)")
}

func TestStatementsOfAGroupAreSeparateTransactions(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
	b.run("CREATE TABLE h (id int PRIMARY KEY, n int) WITH (history = true)",
		"CREATE TABLE child (id int REFERENCES t DEFERRABLE INITIALLY DEFERRED)",
		"CREATE TABLE u (u uuid PRIMARY KEY DEFAULT gen_random_uuid())")
	b.expectGroup("1 2 3 23503 1 1 1 3 in 1",
		"INSERT INTO h VALUES (1, 1)", "UPDATE h SET n = n + 1 WHERE id = 1 RETURNING n",
		"UPDATE h SET n = n + 1 WHERE id = 1 RETURNING n",
		"INSERT INTO child VALUES (7)", "INSERT INTO t VALUES (7)",
		"INSERT INTO u DEFAULT VALUES", "INSERT INTO u DEFAULT VALUES",
		"INSERT INTO t SELECT count(DISTINCT weir_tx) FROM h_history RETURNING id")
}

func TestStatementOfAGroupSeesCurrentViews(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
	b.run("CREATE TABLE spent (id serial, amount int)")
	rej, _ := b.run("CREATE MATERIALIZED VIEW total AS SELECT sum(amount) AS s FROM spent",
		`CREATE PROCEDURE spend(n int, INOUT made int) LANGUAGE plpgsql AS $$ BEGIN
			made := nextval('spent_id_seq');
			IF (SELECT s FROM total) + n > 100 THEN RAISE 'over the limit'; END IF;
			INSERT INTO spent VALUES (made, n);
		END $$`)
	if rej != nil {
		t.Fatal(rej)
	}
	b.expectGroup("1 2 P0001 4 P0001 in 1", "INSERT INTO spent (amount) VALUES (50)",
		"CALL spend(30, 0)", "CALL spend(30, 0)", "CALL spend(20, 0)", "CALL spend(1, 0)")
}

func TestWhatAGroupCannotHoldIsSentAgain(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
	b.run("CREATE PROCEDURE define() LANGUAGE plpgsql AS 'BEGIN CREATE TABLE made (n int); END'")
	results, _ := b.grouped("INSERT INTO t VALUES (1)", "CALL define()", "CREATE TABLE other (n int)")
	if alone := results[1].Hash != results[0].Hash && results[2].Hash != results[0].Hash; !alone {
		t.Error("a group has run DDL")
	}
	b.expectGroup("1 1 in 1", "INSERT INTO made VALUES (1)", "INSERT INTO other VALUES (1)")
	results, _ = b.grouped("INSERT INTO t VALUES (3)",
		"INSERT INTO t SELECT generate_series(100, 5099)", "INSERT INTO t VALUES (4)",
		"INSERT INTO t VALUES (5)")
	for i, want := range []int64{1, 5000, 1, 1} {
		if r := results[i]; r.Rejected != nil || r.Ops[0].Rows != want {
			t.Errorf("beside a statement that uses up the work, statement %d gives %+v", i, r)
		}
	}
}

func TestEachStatementOfAGroupHasItsOwnStatus(t *testing.T) {
	testStatusesOfAGroup(t, protocol.Newest)
	testStatusesOfAGroup(t, 4) // whose nonce is secret
}

func testStatusesOfAGroup(t *testing.T, version uint32) {
	b := newManualChain(t, version)
	writes := b.enqueue(
		"INSERT INTO t VALUES (1)", "INSERT INTO t VALUES (1)", "INSERT INTO t VALUES (2)")
	for b.waiting() == 0 {
		time.Sleep(time.Millisecond)
	}
	stopped := make(chan struct{})
	close(stopped)
	var ids []uint64
	for _, w := range writes {
		_, err := w.Await(t.Context(), stopped)
		u, ok := errors.AsType[*writepath.UndecidedError](err)
		if !ok {
			t.Fatalf("without a block: %v", err)
		}
		ids = append(ids, u.ID)
	}
	b.block()
	other := b.gateway("other")
	for i, want := range []string{writepath.Committed, writepath.Aborted, writepath.Committed} {
		wantStatus(t, other, fmt.Sprint("statement ", i), ids[i], want)
	}
	wantStatus(t, other, "the next ID", ids[2]+1, writepath.InProgress)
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

func TestClientCannotSubmitAGroup(t *testing.T) {
	b := newManualChain(t, protocol.Newest)
	raw, err := writepath.Sign(b.keys["n"], b.domain, &weirv1.Header{
		Role: "weir", ValidUntil: 100, Nonce: 1, Group: true,
		Operations: []*weirv1.Operation{tx.StatementOp("INSERT INTO t VALUES (NULL)")},
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if r, err := b.gate.sub.Submit(t.Context(), raw); err != nil || r.Rejected == nil {
		t.Errorf("got %+v, %v", r, err)
	}
}
