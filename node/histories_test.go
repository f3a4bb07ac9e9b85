package node_test

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"weir/client/verdict"
	"weir/client/verify"
	"weir/node"
	"weir/node/nodetest"
	"weir/protocol"
)

// Regression test: if several transactions in one block changed a row, the history recorded only
// the last.
func TestHistoryKeepsEveryCommit(t *testing.T) {
	n := makeNetworkOf(t, protocol.Newest, func(*parameters) {})
	n.start(t)
	c := n.connect(t)
	execAll(t, c, "CREATE TABLE account (id int PRIMARY KEY, balance int) WITH (history = true)",
		"INSERT INTO account VALUES (1, 0)")
	var first time.Time
	row := c.QueryRow(t.Context(), "SELECT weir_valid_from FROM account_history")
	if err := row.Scan(&first); err != nil {
		t.Fatal(err)
	}
	var sessions sync.WaitGroup
	for range 8 {
		c := n.connect(t)
		sessions.Go(func() {
			for range 10 {
				if _, err := c.Exec(t.Context(), "UPDATE account SET balance = balance + 1"); err != nil {
					t.Error(err)
				}
			}
		})
	}
	sessions.Wait()
	const inOrder = `SELECT count(*) FROM (SELECT balance, weir_role, weir_key,
		row_number() OVER (ORDER BY weir_height, weir_tx) AS n FROM account_history) v
		WHERE balance = n - 1 AND weir_role = current_user AND length(weir_key) = 64`
	if got := queryInt(t, n.connect(t), inOrder); got != 81 {
		t.Errorf("%d versions are in their place, want 81", got)
	}
	var balance int
	err := c.QueryRow(t.Context(), "SELECT balance FROM account FOR SYSTEM_TIME AS OF $1", first).
		Scan(&balance)
	if err != nil || balance != 0 {
		t.Errorf("the first balance is %d, %v", balance, err)
	}
	if got := queryInt(t, c, "SELECT count(*) FROM weir_histories WHERE since <= now()"); got != 1 {
		t.Errorf("weir_histories has %d rows", got)
	}
	file, root := n.prove(t, fmt.Sprintf("SELECT balance FROM account FOR SYSTEM_TIME AS OF '%s'",
		first.Format(time.RFC3339Nano)))
	if rep, err := verdict.VerifyWithRoot(file, root, verify.Options{}); err != nil ||
		len(rep.Answer.Rows) != 1 || *rep.Answer.Rows[0][0] != "0" {
		t.Errorf("the proof gives %+v, %v", rep, err)
	}
	wantState(t, c, "72000", "SELECT * FROM account FOR SYSTEM_TIME AS OF '2000-01-01'")
	wantState(t, c, "72000", "SELECT * FROM account FOR SYSTEM_TIME AS OF now() + interval '1 hour'")
}

func TestErasedKeyIsUnreadableAtEveryHeight(t *testing.T) {
	n := makeNetworkOf(t, protocol.Newest, func(*parameters) {})
	n.history = 1000
	n.start(t)
	c, open := n.connect(t), n.connect(t)
	execAll(t, c, "CREATE TABLE person (id int PRIMARY KEY, name text) WITH (history = true)",
		"INSERT INTO person VALUES (1, 'Ada'), (2, 'Bob')")
	height := queryInt(t, c, "SELECT max(weir_height) FROM person_history")
	past := func(relation string) string {
		return fmt.Sprintf("SELECT name FROM %s WHERE id = 1 AS OF HEIGHT %d", relation, height)
	}
	execAll(t, c, past("person"))
	execAll(t, open, "BEGIN ISOLATION LEVEL REPEATABLE READ", "SELECT * FROM person")
	if _, err := c.Exec(t.Context(), "ERASE FROM person WHERE id = $1", 1); err != nil {
		t.Fatal(err)
	}
	if got := queryInt(t, c, "SELECT count(*) FROM person_history"); got != 1 {
		t.Errorf("%d versions are left, want Bob's", got)
	}
	wantState(t, open, "55000", "SELECT * FROM person")
	check := func() {
		t.Helper()
		wantState(t, c, "55000", past("person"))
		wantState(t, c, "55000", past("person_history"))
	}
	check()
	execAll(t, c, "DROP TABLE person")
	check()
	if err := n.stop(); err != nil {
		t.Fatal(err)
	}
	n.start(t)
	c = n.connect(t)
	check()
}

func TestTableAsOfNowIsTheSameBeforeAndAfterCommit(t *testing.T) {
	c := nodetest.Connect(t, "postgres://weir@"+node.ServeWithoutConsensus(t, newestVersion)+"/weir")
	runEach(t, c, "CREATE TABLE t (v int) WITH (history = true)", "INSERT INTO t VALUES (1)", "BEGIN",
		"UPDATE t SET v = 2", "CREATE TABLE c AS SELECT v FROM t FOR SYSTEM_TIME AS OF now()")
	nodetest.ExpectAll(t, c, "TABLE c", "1", "COMMIT", "", "TABLE c", "1")
}
