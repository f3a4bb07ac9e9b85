package node_test

import (
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"weir/node"
)

// jobSessions returns two sessions of a network that has a table with the jobs 1, 2 and 3.
func jobSessions(t *testing.T) (both [2]*pgconn.PgConn) {
	address := node.ServeWithoutConsensus(t, newestVersion)
	for i := range both {
		c, err := pgconn.Connect(t.Context(), "postgres://weir@"+address+"/weir")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close(t.Context()) })
		both[i] = c
	}
	lastRows(t, both[0], "CREATE TABLE jobs (id int PRIMARY KEY, n int)")
	lastRows(t, both[0], "INSERT INTO jobs VALUES (1, 0), (2, 0), (3, 0)")
	return both
}

// lastRows runs statements, and returns the rows of the last.
func lastRows(t *testing.T, c *pgconn.PgConn, sql string) string {
	t.Helper()
	results, err := c.Exec(t.Context(), sql).ReadAll()
	if err != nil {
		t.Fatal(sql, ": ", err)
	}
	return fmt.Sprintf("%s", results[len(results)-1].Rows)
}

func TestCursorSkipsLockedRows(t *testing.T) {
	c := jobSessions(t)
	const take = "BEGIN; DECLARE c CURSOR FOR " +
		"SELECT id FROM jobs ORDER BY id LIMIT 2 FOR UPDATE SKIP LOCKED; FETCH ALL c"
	for i, want := range []string{"[[1] [2]]", "[[3]]"} {
		if got := lastRows(t, c[i], take); got != want {
			t.Errorf("session %d has taken the jobs %s, not %s", i, got, want)
		}
	}
}

func TestLockingPortalRefusesChangedRow(t *testing.T) {
	c := jobSessions(t)[0]
	exchange := func(messages ...pgproto3.FrontendMessage) (got string) {
		for _, m := range append(messages, &pgproto3.Sync{}) {
			c.Frontend().Send(m)
		}
		if err := c.Frontend().Flush(); err != nil {
			t.Fatal(err)
		}
		for {
			reply, err := c.Frontend().Receive()
			if err != nil {
				t.Fatal(err)
			}
			switch m := reply.(type) {
			case *pgproto3.DataRow:
				got += string(m.Values[0])
			case *pgproto3.ErrorResponse:
				got += m.Code
			case *pgproto3.ReadyForQuery:
				return got
			}
		}
	}
	fetch := &pgproto3.Execute{Portal: "p", MaxRows: 1}
	lastRows(t, c, "BEGIN")
	got := exchange(&pgproto3.Parse{Query: "SELECT id FROM jobs ORDER BY id FOR UPDATE"},
		&pgproto3.Bind{DestinationPortal: "p"}, fetch)
	lastRows(t, c, "UPDATE jobs SET n = 1 WHERE id <> 2")
	if got += " " + exchange(fetch) + " " + exchange(fetch); got != "1 2 0A000" {
		t.Errorf("the portal has returned %s", got)
	}
}
