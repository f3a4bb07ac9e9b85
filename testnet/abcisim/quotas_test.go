package abcisim

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/ddl"
	"weir/protocol"
	"weir/stream/catalog"
)

func TestNoLongPartOfADefinitionEscapesItsQuota(t *testing.T) {
	x := SingleNode(t)
	long, fields := strings.Repeat("x", 1000), make([]string, 64)
	for i := range fields {
		fields[i] = fmt.Sprintf("f%062d int", i)
	}
	x.MustExec("CREATE TYPE wide AS (" + strings.Join(fields, ", ") + ")")
	for i, text := range []string{
		"CREATE TABLE # (n int); COMMENT ON COLUMN #.n IS '" + long + "'",
		"CREATE TABLE # (n int); ALTER TABLE # ADD CHECK (n < length('" + long + "'))",
		"CREATE TABLE # (n int, w wide)",
		"CREATE STREAM # (n int); ALTER STREAM # ADD s text DEFAULT '" + long + "';" +
			"ALTER STREAM # ALTER s DROP DEFAULT",
	} {
		name := fmt.Sprint("r", i)
		x.MustExec(strings.ReplaceAll(text, "#", name))
		def := x.Snapshot().Catalog.Lookup(name)
		counted, stored := ddl.DefinitionBytes(def), len(catalog.AppendDefinition(nil, def))
		if counted < stored/2 {
			t.Errorf("%.60s: %d of %d bytes count", text, counted, stored)
		}
	}
}

func TestMemberOverItsQuotaAfterUpgradeCanGetBelowIt(t *testing.T) {
	x := SingleNode(t, "version=3 orgs=(alpha, beta)")
	x.SignAs("beta")
	x.MustExec(`CREATE TABLE beta.t (n int); CREATE MATERIALIZED VIEW beta.v AS TABLE beta.t;
		CREATE FUNCTION beta.f(n int) RETURNS text RETURN n || '` + strings.Repeat("x", 30_000) + "'")
	columns := make([]string, 30)
	for i := range columns {
		columns[i] = fmt.Sprintf("beta.f(n + %d) AS c%[1]d", i)
	}
	for i := range 30 { // 27 MB, and one of two organisations can have 24 MiB
		x.MustExec(fmt.Sprintf("CREATE VIEW beta.p%d AS SELECT %s FROM beta.t", i,
			strings.Join(columns, ", ")))
	}
	x.vote(fmt.Sprintf("CALL upgrade(4, %d, '%s')", x.Height()+12, protocol.UpgradeName("", 4)))
	x.supports("alpha")
	x.supports("beta")
	for range 12 {
		x.Block(nil)
	}

	x.SignAs("alpha")
	x.MustExec("CREATE TABLE alpha.t (n int)")
	x.SignAs("beta")
	if got := x.Exec("CREATE TABLE beta.u (n int)", false); !strings.Contains(got, "53400") {
		t.Fatalf("beyond the quota: %s", got)
	}
	x.MustExec(`INSERT INTO beta.t VALUES (1); TRUNCATE beta.t; GRANT SELECT ON beta.t TO alpha;
		ALTER MATERIALIZED VIEW beta.v SUSPEND; ALTER MATERIALIZED VIEW beta.v RESUME;
		DROP VIEW beta.p0; DROP VIEW beta.p1, beta.p2; CREATE TABLE beta.u (n int)`)
}
