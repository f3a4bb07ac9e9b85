package execute_test

import (
	"testing"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/batch"
	"weir/stream/row"
	"weir/stream/value"
	"weir/testnet/abcisim"
)

func TestPolicyQueriesNeedVersion4(t *testing.T) {
	x := abcisim.SingleNode(t, "version=3")
	x.MustExec(`CREATE TABLE t (id int); CREATE VIEW v AS TABLE t;
		CREATE FUNCTION f() RETURNS boolean RETURN true`)
	for text, want := range map[string]string{
		"CREATE POLICY p ON t USING (id IN (SELECT 1))":    "0A000",
		"CREATE POLICY p ON t USING (f())":                 "0A000",
		"CREATE POLICY p ON t USING (now() IS NULL)":       "0A000",
		"ALTER TABLE t FORCE ROW LEVEL SECURITY":           "0A000",
		"CREATE VIEW w WITH (security_invoker) AS TABLE t": "0A000",
		"ALTER VIEW v SET (security_invoker)":              "42809",
	} {
		expectText(t, x.Exec(text, false), want)
	}
}

func TestSignedBatchCannotSkipPolicyQuery(t *testing.T) {
	x := abcisim.SingleNode(t)
	x.MustExec(`CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1); GRANT ALL ON t TO fleet;
		CREATE POLICY p ON t USING (id IN (SELECT 2)); ALTER TABLE t ENABLE ROW LEVEL SECURITY`)
	x.AsFleet = true
	types := []value.Type{value.Of(value.Int4)}
	rows := batch.FromRows(types, [][]value.Datum{{value.NewInt4(1)}}, nil)
	for _, op := range []row.Op{row.OpInsert, row.OpUpsert, row.OpDelete} {
		spec := tx.Spec{
			Relation: x.RelationID("t"), SchemaVersion: 1, Writer: "w0", FirstSeq: 1, Rows: 1,
			Payload: row.EncodeChanges([]row.Op{op}, rows.Cols, 1),
		}
		expectText(t, x.Send([]*weirv1.Operation{tx.ChangeOp(spec)}, spec.Payload), "a signed batch")
	}
}

// runSteps runs statements as organisations. Each step ends with a part of its expected result.
func runSteps(t *testing.T, steps [][3]string) {
	x := abcisim.NewScript(t, "orgs=(alpha, beta)")
	x.Block(nil)
	for _, s := range steps {
		x.SignAs(s[0])
		t.Log(s[1])
		expectText(t, x.Exec(s[1], false), s[2])
	}
}

func TestPolicyOfAnotherOrganisationCannotPreventDrop(t *testing.T) {
	runSteps(t, [][3]string{
		{"alpha", "CREATE TABLE staff (n int); REVOKE SELECT ON staff FROM PUBLIC", "ok"},
		{"beta", "CREATE TABLE t AS SELECT 7 AS n; CREATE POLICY a ON t USING (true)", "ok"},
		{"beta", "ALTER TABLE t ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY", "ok"},
		{"beta", "CREATE POLICY p ON t AS RESTRICTIVE USING (n IN (TABLE alpha.staff))", "42501"},
		{"alpha", "GRANT SELECT ON staff TO beta", "ok"},
		{"beta", "CREATE POLICY p ON t AS RESTRICTIVE USING (n IN (TABLE alpha.staff))", "ok"},
		{"alpha", "DROP TABLE staff CASCADE", "42501"},
		{"alpha", "REVOKE SELECT ON staff FROM beta", "ok"},
		{"alpha", "DROP TABLE staff", "2BP01"},
		{"alpha", "DROP TABLE staff CASCADE", "now allows no rows"},
		{"beta", "DELETE FROM t", "ok 0"},
		{"alpha", "CREATE FUNCTION f() RETURNS boolean RETURN true", "ok"},
		{"beta", "ALTER POLICY p ON t USING (alpha.f())", "ok"},
		{"alpha", "DROP FUNCTION f CASCADE", "42501"},
		{"alpha", "ALTER FUNCTION f OWNER TO network", "now belongs to the network"},
		{"beta", "DELETE FROM t", "ok 1"},
	})
}

func TestOnePartyCannotChangeJointPolicy(t *testing.T) {
	propose := func(script string) string { return "CALL propose($$" + script + "$$, role => 'both')" }
	const alone = "alone controls"
	runSteps(t, [][3]string{
		{"alpha", `CREATE TABLE staff (n int); CREATE FUNCTION f(n int) RETURNS boolean RETURN n > 0;
			CREATE TABLE input (n int); CREATE POLICY p ON input USING (f(n));
			ALTER TABLE input ENABLE ROW LEVEL SECURITY; GRANT SELECT ON staff, input TO PUBLIC`, "ok"},
		{"alpha", `CALL propose($$CREATE ROLE "both" JOINT (alpha, beta) WITH (approvals = 2);
			CREATE TABLE t (n int); CREATE TABLE members (n int);
			CREATE POLICY p ON t USING (n IN (TABLE members))$$)`, "proposal 1"},
		{"beta", "CALL vote(1, true)", "ok"},
		{"alpha", propose("CREATE POLICY q ON t USING (alpha.f(n))"), alone},
		{"alpha", propose("CREATE POLICY q ON t USING (n IN (TABLE alpha.staff))"), alone},
		{"alpha", propose("CREATE VIEW v AS TABLE alpha.input"), alone},
		{"alpha", `INSERT INTO "both".members VALUES (1)`, "42501"},
		{"alpha", `ALTER TABLE "both".t FORCE ROW LEVEL SECURITY`, "42501"},
	})
}
