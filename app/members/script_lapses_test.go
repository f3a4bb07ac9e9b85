package members_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"weir/app/execute"
	"weir/app/members"
	"weir/testnet/abcisim"
)

// clearing is a network with the joint role j, which any two of three members can act for.
type clearing struct{ *abcisim.Script }

func newLapseRun(t *testing.T, args ...string) clearing {
	x := clearing{abcisim.NewScript(t, append(args, "orgs=(alpha, beta, gamma)")...)}
	x.KeepOneNode()
	x.Block(nil)
	x.as("alpha", `CREATE TABLE offer (m int, eur int); CREATE STREAM bids (m int, eur int)
		WITH (corrections = true); CREATE SEQUENCE counter; CREATE TABLE private (n int);
		INSERT INTO offer VALUES (1, 39); INSERT INTO bids VALUES (1, 39);
		GRANT SELECT ON offer, bids TO PUBLIC; GRANT ALL ON SEQUENCE counter TO PUBLIC;
		CALL propose($p$CREATE ROLE j JOINT (alpha, beta, gamma) WITH (approvals = 2);
			GRANT SELECT ON alpha.private TO j; CREATE VIEW offers AS TABLE alpha.offer;
			CREATE MATERIALIZED VIEW due AS SELECT m, sum(eur) AS eur FROM alpha.offer GROUP BY m;
			CREATE TABLE prices (eur int); INSERT INTO prices VALUES (39); CREATE TABLE copy (eur int);
			GRANT ALL ON prices TO alpha; CREATE PROCEDURE raise() SECURITY DEFINER LANGUAGE sql
			AS 'UPDATE prices SET eur = eur + 1'; GRANT EXECUTE ON PROCEDURE raise TO alpha$p$)`)
	x.as("beta", "CALL vote(1, true)")
	x.as("gamma", "CALL vote(1, true)")
	return x
}

func (x clearing) as(org, text string) {
	x.T().Helper()
	x.SignAs(org)
	x.MustExec(text)
}

// propose returns the number of a new proposal by beta. With timed, gamma approves it.
func (x clearing) propose(script string, timed bool) string {
	x.T().Helper()
	at := map[bool]string{true: ", at => now() + interval '1 day'"}[timed]
	x.as("beta", "CALL propose($p$"+script+"$p$, role => 'j'"+at+")")
	id := strings.TrimSpace(x.Query("SELECT max(id) FROM weir_proposals"))
	if timed {
		x.as("gamma", "CALL vote("+id+", true)")
	}
	return id
}

func (x clearing) state(id string) string {
	return strings.TrimSpace(x.Query("SELECT state FROM weir_proposals WHERE id = " + id))
}

// finish lets a proposal run.
func (x clearing) finish(id string, timed bool) {
	x.T().Helper()
	if !timed {
		x.as("gamma", "CALL vote("+id+", true)")
		return
	}
	x.Advance(24 * time.Hour)
	x.Block(nil)
}

func TestScriptsWatchWhatTheyScan(t *testing.T) {
	const (
		update, bid = "UPDATE offer SET eur = eur + 1", "INSERT INTO bids VALUES (1, 999)"
		into        = "INSERT INTO copy SELECT eur FROM "
		hidden      = "INSERT INTO copy TABLE alpha.private; "
	)
	x := newLapseRun(t)
	x.finish(x.propose("CALL create_closing_view('bills', 'due', 'm')", false), false)
	x.as("alpha", "INSERT INTO offer VALUES (2, 1), (3, 1)")
	for _, c := range []struct {
		script, change string
		timed, lapses  bool
	}{
		{"CREATE VIEW v AS TABLE alpha.offer; " + into + "v; DROP VIEW v", update, true, true},
		{"CREATE MATERIALIZED VIEW v AS TABLE alpha.offer; " + into + "v", update, true, true},
		{"CREATE FUNCTION f() RETURNS TABLE (eur int) LANGUAGE sql AS 'SELECT eur FROM alpha.offer';" +
			into + "f()", update, false, true},
		{into + "offers", update, true, true},
		{"DO 'BEGIN " + into + "offers; END'", update, true, true},
		{into + "due", update, false, true},
		{into + "due", update, true, false},
		{into + "alpha.bids", bid, true, true},
		{into + "alpha.bids", "DELETE FROM bids WHERE eur = 39", true, true},
		{into + "alpha.bids", "ERASE FROM bids WHERE weir_offset = 1", true, true},
		{"INSERT INTO copy VALUES (nextval('alpha.counter'))", "SELECT setval('counter', 9)", true, true},
		{into + "prices", "UPDATE j.prices SET eur = 999", true, true},
		{into + "prices", "CALL j.raise()", false, true},
		{"UPDATE prices SET eur = 2 * eur", "CALL j.raise()", false, true},
		{"UPDATE prices SET eur = 2 * eur", "CALL j.raise()", true, false},
		{"INSERT INTO prices VALUES (1)", "CALL j.raise()", false, false},
		{hidden + "INSERT INTO prices VALUES (1)", "CALL j.raise()", false, false},
		{
			"DO 'BEGIN IF EXISTS (TABLE alpha.private) THEN " + into + "prices; END IF; END'",
			"CALL j.raise()", true, true,
		},
		{"CALL close_period('bills', '1')", update + "; ALTER TABLE offer ALTER eur SET DEFAULT 1;" +
			"ALTER TABLE offer RENAME TO o; ALTER TABLE o ADD CHECK (eur > 0); " +
			"ALTER TABLE o RENAME TO offer", true, false},
		{
			"CREATE VIEW w AS TABLE alpha.offer", update + "; ALTER TABLE offer ALTER eur SET DEFAULT 2",
			true, false,
		},
	} {
		id := x.propose(c.script, c.timed)
		x.as("alpha", c.change)
		if got := x.state(id); (got == members.Lapsed) != c.lapses {
			t.Fatalf("%+v is %s", c, got)
		}
		if !c.lapses {
			if x.finish(id, c.timed); x.state(id) != members.Passed {
				t.Fatalf("%+v ends as %s", c, x.state(id))
			}
		}
	}
	// What a script writes to a joint table is agreed.
	id := x.propose(into+"prices", true)
	x.finish(x.propose("UPDATE prices SET eur = 5", false), false)
	if x.finish(id, true); x.state(id) != members.Passed {
		t.Errorf("a script has made another %s", x.state(id))
	}
}

// What a script writes is no change of the views that receive it, whatever the order of their ids.
func TestAgreedRowsPassThroughViews(t *testing.T) {
	x := newLapseRun(t)
	run := func(script string) {
		x.finish(x.propose(script, false), false)
		for range 10 {
			x.Block(nil)
		}
	}
	for _, script := range []string{
		"CREATE MATERIALIZED VIEW top AS SELECT eur FROM prices",
		"CREATE MATERIALIZED VIEW low AS SELECT eur FROM prices; " +
			"CREATE MATERIALIZED VIEW middle AS SELECT eur FROM low",
		"CREATE OR REPLACE MATERIALIZED VIEW top AS SELECT eur FROM middle",
	} {
		run(script)
	}
	for _, c := range []struct{ change, want string }{
		{"UPDATE prices SET eur = 5", members.Passed},
		{"ALTER MATERIALIZED VIEW low SUSPEND; UPDATE prices SET eur = 6; " +
			"ALTER MATERIALIZED VIEW low RESUME FROM RETAINED", members.Lapsed},
	} {
		id := x.propose("INSERT INTO copy TABLE top", false)
		if run(c.change); x.state(id) != members.Lapsed {
			x.finish(id, false)
		}
		if x.state(id) != c.want {
			t.Errorf("after %s, the script is %s", c.change, x.state(id))
		}
	}
}

func TestIncompleteTrialWatchesOnlyWhatItCouldRead(t *testing.T) {
	const (
		hidden, add = "INSERT INTO copy TABLE alpha.private; ", "INSERT INTO j.prices VALUES (1)"
		branch      = "DO 'DECLARE n int; BEGIN IF EXISTS (TABLE alpha.private) THEN %s; END IF; END'"
		routine     = "CREATE PROCEDURE %s() LANGUAGE sql AS 'INSERT INTO copy TABLE prices'; "
	)
	x := newLapseRun(t)
	x.finish(x.propose("CREATE PROCEDURE add() LANGUAGE sql AS '"+add+"'", false), false)
	x.as("alpha", "INSERT INTO private VALUES (1)")
	for _, c := range []struct{ script, want string }{
		{fmt.Sprintf(branch, add), members.Passed},
		{fmt.Sprintf(branch, "CALL add()"), members.Passed},
		{"INSERT INTO prices SELECT 1 / count(*) FROM alpha.private", members.Passed},
		{hidden + fmt.Sprintf(routine, "later"), members.Passed},
		{fmt.Sprintf(branch, "CALL later()"), members.Lapsed},
		{fmt.Sprintf(routine, "soon") + fmt.Sprintf(branch, "CALL soon()"), members.Lapsed},
		{fmt.Sprintf(branch, add+" RETURNING eur INTO n"), members.Lapsed},
		{"INSERT INTO prices SELECT 1 / count(*) FROM alpha.private, prices", members.Lapsed},
	} {
		id := x.propose(c.script, true)
		x.as("alpha", "CALL j.raise()")
		if x.finish(id, true); x.state(id) != c.want {
			t.Errorf("%s is %s", c.script, x.state(id))
		}
	}
}

func TestLapsedScriptsAreClosed(t *testing.T) {
	x := newLapseRun(t)
	var ids []string
	for range members.MaxOpenScripts - 1 {
		ids = append(ids, x.propose("INSERT INTO copy SELECT eur FROM due", len(ids) == 0))
	}
	change := x.propose("CREATE OR REPLACE MATERIALIZED VIEW due AS "+
		"SELECT m, 2 * sum(eur) AS eur FROM alpha.offer GROUP BY m", false)
	const cause = `materialized view "j.due" has been changed`
	x.SignAs("gamma")
	told := x.Exec("CALL vote("+change+", true)", false)
	for _, id := range ids {
		if !strings.Contains(told, "proposal "+id+" lapses when this one runs: "+cause) ||
			x.state(id) != members.Lapsed {
			t.Fatalf("proposal %s is %s after %s", id, x.state(id), told)
		}
	}
	for _, yes := range []bool{true, false} {
		got := x.Exec(fmt.Sprintf("CALL vote(%s, %t)", ids[0], yes), false)
		if !strings.HasPrefix(got, "ERROR 55000: proposal "+ids[0]+" has lapsed: "+cause) {
			t.Error(got)
		}
	}
	for range members.MaxOpenScripts {
		x.propose("DELETE FROM copy", false)
	}
}

func TestSearchForLapsesIsBounded(t *testing.T) {
	const blockWork, tables = 1 << 17, 200
	x := newLapseRun(t, fmt.Sprint("block_work=", blockWork))
	var names []string
	for i := range tables {
		names = append(names, fmt.Sprint("alpha.t", i))
		x.as("alpha", "CREATE TABLE "+names[i]+" (n int)")
	}
	x.MustExec("GRANT SELECT ON " + strings.Join(names, ", ") + " TO PUBLIC")
	script := "DO 'BEGIN PERFORM FROM " + strings.Join(names, "; PERFORM FROM ") + "; END'"
	for range members.MaxOpenScripts {
		x.propose(script, false)
	}
	x.Block(nil)
	x.Block(nil)
	x.as("alpha", fmt.Sprintf("DROP TABLE t%d", tables-1))
	const lapsed = "SELECT count(*) FROM weir_proposals WHERE state = 'lapsed'"
	var n int
	// Checking a dependency costs at least two units.
	if fmt.Sscan(x.Query(lapsed), &n); n < 1 || n > 1+blockWork/execute.LapseShare/(2*tables) ||
		n == members.MaxOpenScripts {
		t.Errorf("one block has closed %d scripts", n)
	}
	for range members.MaxOpenScripts {
		x.Block(nil)
	}
	if fmt.Sscan(x.Query(lapsed), &n); n != members.MaxOpenScripts {
		t.Errorf("%d scripts are closed in the end", n)
	}
}
