package members_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"weir/client/verify"
	"weir/internal/longtest"
	"weir/testnet/abcisim"
)

const minorityObjects = `CREATE TYPE plug AS ENUM ('ac', 'dc');
	CREATE STREAM s (site int, plug plug, kwh int, at timestamptz, WATERMARK FOR at AS at)
		WITH (corrections = true, retention = '1 day');
	CREATE TABLE t (site int PRIMARY KEY, factor int, name text UNIQUE) WITH (history = true);
	CREATE FUNCTION f(n bigint) RETURNS bigint LANGUAGE sql AS 'SELECT 3 * n';
	CREATE VIEW v AS SELECT * FROM s WHERE kwh > 0;
	INSERT INTO t VALUES (1, 2, 'a')`

// What is handed over stays in gamma's schema, which gamma may try to drop.
const agreedRules = `CREATE ROLE clearing JOINT (alpha, beta, gamma) WITH (approvals = 2);
	GRANT SELECT ON alpha.s, gamma.s, gamma.t TO PUBLIC;
	ALTER FUNCTION gamma.f OWNER TO clearing;
	ALTER VIEW gamma.v OWNER TO clearing;
	CREATE TABLE tariff (plug gamma.plug PRIMARY KEY, price int);
	INSERT INTO tariff VALUES ('ac', 5), ('dc', 7);
	CREATE MATERIALIZED VIEW used AS SELECT 'alpha' AS org, plug, sum(kwh) AS kwh
		FROM alpha.s GROUP BY plug
		UNION ALL SELECT 'gamma', plug, sum(kwh * factor)
		FROM gamma.v JOIN gamma.t USING (site) GROUP BY plug;
	CREATE MATERIALIZED VIEW bill AS SELECT org, gamma.f(sum(kwh * price)::bigint) AS due
		FROM used JOIN tariff USING (plug) GROUP BY org;
	GRANT SELECT ON gamma.v, tariff, used, bill TO PUBLIC`

// In these templates, # is a relation and @ a role.
var (
	rowStatements = []string{
		"INSERT INTO # VALUES (1, 'ac', 4, now())", "INSERT INTO # VALUES ('ac', 1)", "DELETE FROM #",
		"UPDATE # SET factor = factor + 1", "UPDATE # SET price = 0", "TRUNCATE # CASCADE",
		"INSERT INTO # VALUES (1, 3, 'b')", "ALTER TABLE # ALTER factor TYPE int USING factor + 1",
	}
	otherStatements = []string{
		"DROP TABLE # CASCADE", "DROP STREAM # CASCADE", "DROP VIEW # CASCADE",
		"DROP MATERIALIZED VIEW # CASCADE", "DROP FUNCTION gamma.f CASCADE",
		"DROP TYPE gamma.plug CASCADE", "DROP SCHEMA @ CASCADE", "DROP ROLE @",
		"CREATE OR REPLACE FUNCTION gamma.f(n bigint) RETURNS bigint LANGUAGE sql AS 'SELECT n'",
		"CREATE FUNCTION gamma.f(n numeric) RETURNS bigint LANGUAGE sql AS 'SELECT 0'",
		"CREATE OR REPLACE VIEW # AS SELECT * FROM gamma.s",
		"CREATE TABLE gamma.tariff (plug text, price int)",
		"CREATE OR REPLACE MATERIALIZED VIEW # AS SELECT 'alpha' AS org, 0::bigint AS due",
		"ALTER MATERIALIZED VIEW # SUSPEND WITHOUT BACKLOG",
		"ALTER MATERIALIZED VIEW # RESUME CASCADE FROM RETAINED", "ALTER TABLE # OWNER TO @",
		"ALTER FUNCTION gamma.f OWNER TO @", "ALTER TYPE gamma.plug OWNER TO @",
		"ALTER TYPE gamma.plug ADD VALUE 'x' BEFORE 'ac'", "ALTER SCHEMA clearing OWNER TO @",
		"ALTER TABLE # ADD COLUMN n int", "ALTER TABLE # DROP COLUMN factor CASCADE",
		"ALTER TABLE # RENAME factor TO g", "ALTER TABLE # ALTER factor TYPE numeric",
		"ALTER TABLE # ALTER factor SET DEFAULT 9", "ALTER TABLE # DROP CONSTRAINT t_pkey",
		"ALTER TABLE # DROP SYSTEM VERSIONING", "CREATE INDEX ON # (site)",
		"ALTER TABLE # ENABLE ROW LEVEL SECURITY", "CREATE POLICY p ON # USING (site > 1)",
		"COMMENT ON TABLE # IS 'x'", "ALTER STREAM # SET WATERMARK FOR at AS at - interval '1 hour'",
		"ALTER STREAM # SET (retention = '1 second')",
		"ALTER STREAM # SET (backlog_retention = '1 second')",
		"ERASE FROM # WHERE weir_offset BETWEEN 0 AND 0", "GRANT ALL ON # TO @",
		"REVOKE SELECT ON # FROM PUBLIC CASCADE; GRANT SELECT ON # TO PUBLIC",
		"ALTER TABLE gamma.t RENAME TO old; CREATE TABLE gamma.t AS SELECT 1 AS site, 9 AS factor; " +
			"DROP TABLE gamma.t; ALTER TABLE gamma.old RENAME TO t",
		"CREATE MATERIALIZED VIEW above AS TABLE #", "ALTER ROLE clearing JOINT (gamma, delta)",
		"ALTER ROLE @ SET may_approve = on", "CALL add_key('@', '<gamma>')",
		"ALTER TABLE # FORCE ROW LEVEL SECURITY", "ALTER VIEW # SET (security_invoker = true)",
		"CREATE POLICY q ON # USING (EXISTS (TABLE gamma.t))",
		"CALL create_closing_view('clearing.bill', 'gamma.t', 'site')",
	}
)

// One of three members and an outsider send random statements, directly and as proposals for which
// both vote. The joint bill must keep its rules, and change only with the rows of gamma.
func TestMinorityCannotChangeJointView(t *testing.T) {
	for seed := range uint64(longtest.Choose(2, 20)) {
		rng := rand.New(rand.NewPCG(seed, 68))
		x := abcisim.NewScript(t, "orgs=(alpha, beta, gamma, delta)")
		pick := func(list ...string) string { return list[rng.IntN(len(list))] }
		x.KeepOneNode()
		x.Block(nil)
		x.SignAs("gamma")
		x.MustExec(minorityObjects)
		cat := x.Snapshot().Catalog
		inputs := []uint32{cat.Find("gamma.s").ID, cat.Find("gamma.t").ID}
		x.SignAs("alpha")
		x.MustExec("CREATE STREAM s (plug gamma.plug, kwh int) WITH (retention = '1 hour')")
		x.MustExec("CALL propose($$" + agreedRules + "$$)")
		for _, org := range []string{"beta", "gamma"} {
			x.SignAs(org)
			x.MustExec("CALL vote(1, true)")
		}
		x.SignAs("alpha")
		x.MustExec("INSERT INTO s VALUES ('ac', 1), ('dc', 2)")
		demand := verify.Demand{ApprovedBy: []string{"alpha", "beta"}}
		due := map[string]string{"alpha": "57"}
		for range 300 {
			writes := rng.IntN(4) == 0
			text := pick(otherStatements...)
			if writes {
				text = pick(rowStatements...)
			}
			text = strings.NewReplacer(
				"#", pick("gamma.s", "gamma.s", "gamma.t", "gamma.t", "gamma.v", "alpha.s", "clearing.tariff",
					"clearing.used", "clearing.bill"),
				"@", pick("gamma", "delta", "clearing", "network")).Replace(x.ExpandKeys(text))
			if rng.IntN(4) == 0 {
				text = fmt.Sprintf("CALL propose($$%s$$%s)", text, pick("", ", role => 'clearing'"))
			}
			x.SignAs(pick("gamma", "gamma", "gamma", "delta"))
			result := x.Exec(text, false)
			if _, rest, ok := strings.Cut(result, "this is proposal "); ok {
				id, _, _ := strings.Cut(rest, "\n")
				for _, org := range []string{"gamma", "delta"} {
					x.SignAs(org)
					x.Exec("CALL vote("+id+", true)", false)
				}
				x.Advance(15 * 24 * time.Hour) // frees its place, and expires the rows of both streams
			}
			if strings.Contains(result, "is suspended: REVOKED") { // gamma may stop sharing, visibly
				x.SignAs("gamma")
				for _, id := range inputs {
					x.MustExec("GRANT SELECT ON " + x.Snapshot().Catalog.ByID(id).Name + " TO PUBLIC")
				}
			}
			keepTotals(x, result)
			x.Block(nil)
			x.SignAs("alpha")
			v, err := x.Verdict("TABLE clearing.bill", demand)
			if err != nil {
				t.Fatalf("seed %d: %s\n%s%v", seed, text, result, err)
			}
			demand.Hashes = []string{v.Rules.Hash}
			now := map[string]string{}
			for _, row := range v.Answer.Rows {
				now[*row[0]] = *row[1]
			}
			if now["alpha"] != due["alpha"] || !writes && now["gamma"] != due["gamma"] {
				t.Fatalf("seed %d: %s\n%shas changed the bill from %v to %v", seed, text, result, due, now)
			}
			due = now
		}
	}
}

// keepTotals lets the majority resume the views that an ERASE has suspended.
func keepTotals(x *abcisim.Script, result string) {
	if !strings.Contains(result, "may show erased rows") {
		return
	}
	x.SignAs("alpha")
	_, rest, _ := strings.Cut(x.Exec("CALL propose($$ALTER MATERIALIZED VIEW clearing.bill "+
		"RESUME CASCADE$$, role => 'clearing')", false), "this is proposal ")
	id, _, _ := strings.Cut(rest, "\n")
	x.SignAs("beta")
	x.MustExec("CALL vote(" + id + ", true)")
}
