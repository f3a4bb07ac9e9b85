package abcisim

import (
	"fmt"
	"strings"
	"testing"

	"weir/client"
	"weir/protocol"
)

// TestUpgradeClosesPublicObjects checks who reads what after the upgrade to version 5, and that
// existing views keep running.
func TestUpgradeClosesPublicObjects(t *testing.T) {
	x := NewScript(t, "version=4 orgs=(alpha, beta, gamma, delta)")
	x.Block(nil)
	hash, upload := client.UploadStatements(weightedSum(t, 1, 0))
	for _, step := range [][2]string{
		{"alpha", `CREATE TABLE t (id serial PRIMARY KEY); INSERT INTO t DEFAULT VALUES;
			CREATE VIEW plain AS TABLE t; CREATE TABLE open (n int); GRANT SELECT ON open TO PUBLIC;
			CREATE TABLE shared (n int); GRANT SELECT ON shared TO beta;
			CREATE VIEW inherits AS TABLE shared;` + upload[0] + "; CREATE MODEL m FROM '" + hash + "'"},
		{"beta", `CREATE MATERIALIZED VIEW total AS SELECT count(predict(alpha.m, id)) FROM alpha.t;
			CREATE VIEW above AS TABLE alpha.inherits`},
		{"gamma", "CREATE MATERIALIZED VIEW total AS SELECT count(*) FROM alpha.plain"},
		{"alpha", `CALL propose($$CREATE ROLE clearing JOINT (alpha, beta); CREATE TABLE tariff (n int);
			CREATE TABLE bids (n int); REVOKE SELECT ON bids FROM PUBLIC$$)`},
		{"beta", "CALL vote(1, true)"},
	} {
		x.SignAs(step[0])
		x.MustExec(step[1])
	}
	height := len(x.history) + 12
	x.MustExec(fmt.Sprintf("CALL propose($$CALL upgrade(5, %d, '%s')$$)", height,
		protocol.UpgradeName("", 5)))
	x.execAs("alpha", "CALL vote(2, true)", "ok 0\n")
	x.execAs("gamma", "CALL vote(2, true)", "ok 0\n")
	for _, org := range fourOrgs {
		x.supports(org)
	}
	for len(x.history) < height {
		x.Block(nil)
	}
	// A GRANT makes validators check the views again.
	x.execAs("alpha", "INSERT INTO t DEFAULT VALUES; GRANT SELECT ON t TO alpha", "ok 1\nok 0\n")
	const denied = "ERROR 42501"
	for _, c := range [][3]string{
		{"beta", "TABLE total", "2"},
		{"gamma", "TABLE total", "2"},
		{"beta", "SELECT count(*) FROM above", "0"},
		{"beta", "SELECT count(*) FROM clearing.tariff", "0"},
		{"delta", "SELECT count(*) FROM alpha.open", "0"},
		{"delta", "SELECT count(*) FROM weir_orgs", "4"},
		{"beta", "TABLE clearing.bids", denied},
		{"gamma", "TABLE clearing.tariff", denied},
		{"gamma", "TABLE alpha.t", denied},
		{"delta", "TABLE alpha.plain", denied},
		{"delta", "TABLE beta.total", denied},
	} {
		x.SignAs(c[0])
		x.expect(x.Query(c[1]), c[2])
	}
	for _, c := range [][3]string{
		{"beta", "CREATE TABLE a AS SELECT predict(alpha.m, 1)", "ok"},
		{"gamma", "CREATE TABLE a AS SELECT predict(alpha.m, 1)", denied},
		{"beta", "CREATE TABLE b AS SELECT last_value FROM alpha.t_id_seq", denied},
	} {
		x.SignAs(c[0])
		x.expect(x.Exec(c[1], false), c[2])
	}
}

// A foreign key of an organisation would keep a joint row from being deleted.
func TestUpgradeDropsForeignKeysToJointTables(t *testing.T) {
	x := NewScript(t, "version=4 orgs=(alpha, beta, gamma, delta)")
	x.Block(nil)
	x.SignAs("alpha")
	x.MustExec(`CALL propose($$CREATE ROLE clearing JOINT (alpha, beta);
		CREATE TABLE debts (id int PRIMARY KEY); INSERT INTO debts VALUES (1), (2);
		GRANT REFERENCES, DELETE ON debts TO alpha$$)`)
	x.SignAs("beta")
	x.MustExec("CALL vote(1, true)")
	x.SignAs("alpha")
	x.MustExec("CREATE TABLE hold (id int REFERENCES clearing.debts); INSERT INTO hold VALUES (1)")
	const remove = "DELETE FROM clearing.debts WHERE id = 1"
	if got := x.Exec(remove, false); !strings.HasPrefix(got, "ERROR 23503") {
		t.Fatalf("version 4: %s", got)
	}
	height := len(x.history) + 12
	x.MustExec(fmt.Sprintf("CALL propose($$CALL upgrade(5, %d, '%s')$$)", height,
		protocol.UpgradeName("", 5)))
	for _, org := range []string{"beta", "gamma"} {
		x.execAs(org, "CALL vote(2, true)", "ok 0\n")
	}
	for _, org := range fourOrgs {
		x.supports(org)
	}
	for len(x.history) < height {
		x.Block(nil)
	}
	x.execAs("alpha", remove+"; INSERT INTO hold VALUES (3)", "ok 1\nok 1\n")
}
