package abcisim

import (
	"testing"

	"weir/app/tx"
)

// TestFeedStatementsInTransactions checks the rejection code of a transaction that contains
// SUBSCRIBE or a cursor statement, which only nodes execute. The code must never change, since
// validators of different releases have to agree on it.
func TestFeedStatementsInTransactions(t *testing.T) {
	x := newStatementRunner(t)
	for _, c := range []struct{ text, state string }{ // all get the code of a failed statement
		{"SUBSCRIBE t", "42601"},
		{"SUBSCRIBE TO t AS OF HEIGHT 1 WITH (PROGRESS)", "42601"},
		{"SUBSCRIBE (SELECT * FROM t)", "42601"},
		{"COPY (SUBSCRIBE t) TO STDOUT", "42601"},
		{"COPY (SELECT * FROM t) TO STDOUT", "0A000"},
		{"DECLARE c CURSOR FOR SUBSCRIBE t", "42601"},
		{"DECLARE c CURSOR FOR SELECT * FROM t", "0A000"},
		{"FETCH 10 c", "0A000"},
		{"FETCH 10 FROM c WITH (timeout = '1s')", "42601"},
		{"FETCH ALL FROM c", "0A000"},
		{"CLOSE c", "34000"},
		{"CLOSE ALL", "0A000"},
		{"MOVE 1 FROM c", "0A000"},
		{"CREATE SUBSCRIPTION s CONNECTION 'x' PUBLICATION p", "0A000"},
		{"CREATE SUBSCRIPTION s FROM t", "42601"},
		{"DROP SUBSCRIPTION s", "0A000"},
	} {
		code, state := x.run(c.text), ""
		if rej := x.LastBlock.Txs[0].Rejected; rej != nil {
			state = rej.SQLState
		}
		if code != tx.CodeSQL || state != c.state {
			t.Errorf("%s: code %d, SQLSTATE %s, want %d, %s", c.text, code, state, tx.CodeSQL, c.state)
		}
	}
}
