package members_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"weir/app/execute"
	"weir/app/members"
	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/testnet/abcisim"
)

func (x clearing) expect(org, text, want string) string {
	x.T().Helper()
	x.SignAs(org)
	got := x.Exec(text, false)
	if !strings.Contains(got, want) {
		x.T().Fatalf("%.200s gives %.2000s, want %s", text, got, want)
	}
	return got
}

func TestOwnerCannotStopScriptByRenaming(t *testing.T) {
	x := newLapseRun(t)
	x.as("alpha", "CREATE SCHEMA elsewhere; CREATE ROLE clerk")
	refuses := func(id string) {
		t.Helper()
		for _, change := range []string{"RENAME TO o", "SET SCHEMA elsewhere", "OWNER TO clerk"} {
			x.expect("alpha", "ALTER TABLE offer "+change,
				`ERROR 2BP01: cannot change table "alpha.offer", because proposal `+id+" names it")
		}
	}
	const free = "ALTER TABLE offer RENAME TO o; ALTER TABLE o RENAME TO offer"
	for _, timed := range []bool{true, false} {
		id := x.propose(fmt.Sprintf("CREATE VIEW v_%t AS TABLE alpha.offer", timed), timed)
		x.as("alpha", "CALL vote("+id+", false); ALTER TABLE offer ADD CHECK (eur > 0)")
		refuses(id)
		if x.finish(id, timed); x.state(id) != members.Passed {
			t.Fatalf("proposal %s is %s", id, x.state(id))
		}
		x.as("alpha", free)
	}
	// One member alone cannot hold a name.
	id := x.propose("CREATE VIEW w AS TABLE alpha.offer", false)
	x.as("gamma", "CALL vote("+id+", false)")
	x.as("alpha", "CALL vote("+id+", false); "+free)

	// A party has to withdraw its approval first.
	id = x.propose("CREATE VIEW b AS TABLE alpha.bids", true)
	x.expect("alpha", "CALL vote("+id+", true); ALTER STREAM bids ADD n int", "ERROR 2BP01")
	x.as("alpha", "CALL vote("+id+", false); ALTER STREAM bids ADD n int")

	id = x.propose("CALL repeat_every('1 day'); "+
		"DO 'BEGIN INSERT INTO copy SELECT eur FROM alpha.offer; END'", true)
	refuses(id)
	x.as("alpha", "CALL vote("+id+", false)")
	x.as("gamma", "CALL vote("+id+", false)")
	x.as("alpha", free)

	x.finish(x.propose("CREATE PROCEDURE p() LANGUAGE plpgsql AS "+
		"'BEGIN PERFORM FROM alpha.offer; END'", false), false)
	x.expect("alpha", "ALTER TABLE offer RENAME TO o", "ERROR 42501")
	x.expect("alpha", "ALTER TABLE offer SET SCHEMA elsewhere", "ERROR 42501")
}

// crowd lets alpha run a statement for each number below n.
func (x clearing) crowd(n int, statement string) {
	x.SignAs("alpha")
	for from := 0; from < n; from += 10 {
		var text strings.Builder
		for i := from; i < min(n, from+10); i++ {
			text.WriteString(strings.ReplaceAll(statement, "#", strconv.Itoa(i)) + ";")
		}
		if got := x.Exec(text.String(), true); strings.Contains(got, "ERROR") {
			x.T().Fatal(from, got)
		}
	}
}

func TestManyDependentsDoNotExhaustScript(t *testing.T) {
	const (
		view, function = "CREATE VIEW d# AS ", "CREATE FUNCTION d#() RETURNS int RETURN j.vat(1)"
		stored         = "CREATE MATERIALIZED VIEW d# AS "
		replace        = "CREATE OR REPLACE FUNCTION vat(n int) RETURNS int IMMUTABLE RETURN 2"
	)
	for _, c := range []struct{ dependent, script string }{
		{view + "SELECT eur FROM j.copy", "ALTER TABLE copy ADD n int, DROP eur"},
		{stored + "SELECT eur FROM j.copy", "DROP TABLE copy"},
		{stored + "SELECT j.vat(eur) FROM j.copy", replace},
		{stored + "TABLE j.due", "CREATE OR REPLACE MATERIALIZED VIEW due AS SELECT 1 AS m FROM copy"},
		{function, "DROP FUNCTION vat"},
		{
			"CREATE TABLE d# (n int); CREATE POLICY p ON d# USING (EXISTS (TABLE j.copy))",
			"DROP TABLE copy",
		},
	} {
		x := newLapseRun(t, "block_work=131072")
		x.finish(x.propose("CREATE FUNCTION vat(n int) RETURNS int IMMUTABLE RETURN n", false), false)
		x.as("gamma", "CREATE MATERIALIZED VIEW innocent AS TABLE j.prices; "+
			"GRANT SELECT ON innocent TO PUBLIC")
		id := x.propose(c.script, true)
		x.crowd(150, c.dependent)
		if x.finish(id, true); x.state(id) != members.Passed {
			t.Errorf("%+v is %s", c, x.Query("SELECT state, code FROM weir_proposals WHERE id = "+id))
		}
		if got := x.Query("TABLE gamma.innocent"); strings.TrimSpace(got) != "39" {
			t.Errorf("after %+v, another's view gives %s", c, got)
		}
	}
}

func TestOverheadOfScriptsIsBounded(t *testing.T) {
	for _, harmless := range []int{execute.MaxCrowd, execute.MaxCrowd + 1} {
		x := newLapseRun(t, "block_work=131072")
		var create, drop string
		for i := range 40 {
			create += fmt.Sprintf("CREATE TABLE t%d (n int);", i)
			drop += fmt.Sprintf("DROP TABLE t%d;", i)
		}
		x.finish(x.propose(create, false), false)
		for i := range 40 {
			x.as("gamma", fmt.Sprintf("CREATE VIEW culprit%d AS TABLE j.t%[1]d", i))
		}
		x.crowd(harmless, "CREATE VIEW d# AS TABLE j.prices")
		x.SignAs("beta")
		trial := []*weirv1.Operation{tx.StatementOp("CALL propose('" + drop + "', role => 'j')")}
		x.ExpectResults("ok 53400", x.Sign(trial, nil), x.Sign(trial, nil))
		x.as("gamma", "CALL vote(3, true)")
		got := x.Query("TABLE alpha.d0")
		if dropped := strings.Contains(got, "42P01"); dropped != (harmless > execute.MaxCrowd) {
			t.Errorf("one of %d views gives %s", harmless, got)
		}
	}
}

func TestJointRoleGetsPastTablesOfVersion4(t *testing.T) {
	x := clearing{abcisim.NewScript(t, "orgs=(alpha, beta, gamma) version=4")}
	x.Block(nil)
	x.as("alpha", `CALL propose($p$CREATE ROLE j JOINT (alpha, beta, gamma) WITH (approvals = 2);
		CREATE TYPE plug AS ENUM ('ac'); CREATE DOMAIN cents AS int CHECK (VALUE < 100);
		CREATE TYPE pair AS (a int); CREATE FUNCTION vat(n int) RETURNS int IMMUTABLE RETURN n;
		CREATE TABLE tariff (id int PRIMARY KEY, plug plug, eur cents);
		INSERT INTO tariff VALUES (1, 'ac', 5), (2, 'ac', 6); GRANT REFERENCES ON tariff TO alpha;
		CREATE MATERIALIZED VIEW gross AS SELECT id, vat(id) AS eur FROM tariff;
		CREATE PROCEDURE forget(n int) SECURITY DEFINER LANGUAGE sql
		AS 'DELETE FROM tariff WHERE id = n'; GRANT EXECUTE ON PROCEDURE forget TO beta$p$)`)
	x.as("beta", "CALL vote(1, true)")
	x.as("gamma", "CALL vote(1, true)")
	x.as("alpha", `CREATE TABLE hold (id int REFERENCES j.tariff CHECK (j.vat(id) > 0), plug j.plug,
		eur j.cents, pair j.pair); INSERT INTO hold VALUES (1, 'ac', 7, ROW(8));
		GRANT SELECT ON hold TO PUBLIC`)
	x.expect("beta", "CALL j.forget(1)", "ERROR 23503")
	x.as("alpha", fmt.Sprintf("CALL propose($$CALL upgrade(5, %d, '%s')$$)", x.Height()+30,
		protocol.UpgradeName("", 5)))
	for _, org := range []string{"beta", "gamma"} {
		x.Command("exec as="+org, "CALL vote(2, true)")
	}
	for _, org := range []string{"alpha", "beta", "gamma"} {
		x.Command("exec as="+org+" gateway", "CALL supports(5)")
	}
	x.Command("blocks n=30", "")
	x.as("beta", "CALL j.forget(1)")
	x.expect("alpha", "ALTER TABLE hold ADD n int REFERENCES j.tariff", "ERROR 42P17")

	x.expect("beta", "CALL propose('DROP TYPE pair', role => 'j')", "OWNER TO network")
	id := x.propose(`ALTER TYPE plug OWNER TO network; ALTER DOMAIN cents OWNER TO network;
		ALTER TYPE pair OWNER TO network; ALTER FUNCTION vat OWNER TO network;
		CREATE TYPE plug AS ENUM ('slow'); CREATE DOMAIN cents AS int; CREATE TYPE pair AS (b text);
		CREATE FUNCTION vat(n int) RETURNS int IMMUTABLE RETURN 2 * n;
		ALTER TABLE tariff ALTER plug TYPE plug USING 'slow', ALTER eur TYPE cents;
		CREATE OR REPLACE MATERIALIZED VIEW gross AS SELECT id, vat(id) AS eur FROM tariff`, false)
	x.expect("gamma", "CALL vote("+id+", true)", "has run")
	x.as("alpha", "INSERT INTO hold VALUES (9, 'ac', 7, ROW(8))")
	x.Restart()
	got := x.Query("SELECT concat_ws(' ', h, t, g) FROM alpha.hold h, j.tariff t, j.gross g " +
		"WHERE h.id = 1")
	if want := "(1,ac,7,\"(8)\") (2,slow,6) (2,4)"; strings.TrimSpace(got) != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
