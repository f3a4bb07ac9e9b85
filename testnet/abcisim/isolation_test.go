package abcisim

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"weir/app"
	"weir/app/auth"
	"weir/app/ddl"
	"weir/app/units"
	"weir/internal/longtest"
	"weir/stream/catalog"
)

// vote lets alpha propose the network's first proposal, and beta agree. It returns its state.
func (x *Script) vote(statement string) string {
	x.SignAs("alpha")
	x.MustExec("CALL propose($$" + statement + "$$)")
	x.SignAs("beta")
	x.MustExec("CALL vote(1, true)")
	return strings.TrimSpace(x.Query("SELECT state FROM weir_proposals"))
}

// Each of b's views has its own plain view over 2,000 shared dependencies. With 32 organisations,
// the limit on checking them is 24,576 units.
func TestForeignViewsPreventGrants(t *testing.T) {
	longtest.Require(t, "creates 120 views")
	const args = "orgs=(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u, v, w, x, " +
		"y, z, aa, ab, ac, ad, ae, af)"
	aroundVersion(t, 4, args, "54000", "yes", func(x *Script) any {
		x.SkipChecks = true
		x.SignAs("a")
		x.MustExec("CREATE TABLE t (n int)")
		x.SignAs("b")
		x.execNumbered(100, "CREATE TYPE e# AS ENUM ('a')")
		condition, union := "true", "TABLE p0"
		for i := range 100 {
			condition += fmt.Sprintf(" AND NULL::e%d IS NULL", i)
		}
		for i := 1; i < 20; i++ {
			union += fmt.Sprint(" UNION ALL TABLE p", i)
		}
		x.execNumbered(20, "CREATE VIEW p# AS SELECT n FROM a.t WHERE "+condition)
		x.MustExec("CREATE VIEW hub AS " + union)
		for i := range 10 {
			x.execNumbered(5, fmt.Sprintf(
				"CREATE VIEW own%d_# AS TABLE hub; CREATE MATERIALIZED VIEW m%[1]d_# AS TABLE own%[1]d_#", i))
		}
		x.SignAs("c")
		x.MustExec("CREATE MATERIALIZED VIEW modest AS TABLE a.t")
		x.SignAs("a")
		x.DeclaredWork = 50_000
		got := outcome(x.Exec("GRANT SELECT ON t TO PUBLIC", false))
		if x.DeclaredWork = 0; got != "yes" {
			return got
		}
		x.MustExec("INSERT INTO t VALUES (4242)")
		x.expect(x.Query("TABLE c.modest"), "4242")
		x.SignAs("b")
		x.expect(x.Query("TABLE b.m0_0"), "4242")
		x.expect(x.Query("TABLE b.m9_4"), "suspended")
		x.MustExec("ALTER MATERIALIZED VIEW m9_4 RESUME")
		x.Block(nil)
		x.expect(x.Query("TABLE b.m9_4"), "4242")
		return got
	})
}

func TestDependentsPreventSuspension(t *testing.T) {
	aroundVersion(t, 4, "orgs=(alpha, beta)", "54000", "yes", func(x *Script) any {
		x.SignAs("alpha")
		x.MustExec("CREATE TABLE t (n int); CREATE MATERIALIZED VIEW v AS TABLE t")
		x.SignAs("beta")
		x.execNumbered(20, "CREATE MATERIALIZED VIEW w# AS SELECT n FROM alpha.v WHERE n::text <> '"+
			strings.Repeat("x", 20_000)+"'")
		x.SignAs("alpha")
		x.DeclaredWork = 2000
		const alter = "ALTER MATERIALIZED VIEW v "
		return outcome(x.Exec(alter+"SUSPEND;"+alter+"RESUME", true))
	})
}

// The policy needs more than half of block_work.
func TestTransactionsStarveProposals(t *testing.T) {
	const args = "orgs=(alpha, beta) block_work=200000"
	aroundVersion(t, 4, args, "failed", "passed", func(x *Script) any {
		return x.vote(`ALTER SYSTEM SET policy = 'SELECT v.validator, count(*)
			FROM weir_validators v, generate_series(1, 12500) GROUP BY 1'`)
	})
}

// The results are the numbers of blocks that delete producers, and keys and grants.
func TestUnboundedCleanup(t *testing.T) {
	longtest.Require(t, "opens 5,000 producers")
	const roles, writers = 20, 250 // a key counts as 60 entries, and so does a grant
	aroundVersion(t, 4, "orgs=(alpha, beta, gamma)", "[1 1]", "[2 2]", func(x *Script) any {
		x.SkipChecks = true
		entries := func(kind byte) (n int) {
			x.Snapshot().Reader(kind).Scan([]byte{1}, []byte{0xff}, func(_, _ []byte) bool {
				n++
				return true
			})
			return n
		}
		blocks := func(kind byte) (n int) {
			for last := -1; last != entries(kind); n++ {
				last = entries(kind)
				x.Block(nil)
			}
			return n
		}
		var names []string
		for i := range writers {
			names = append(names, fmt.Sprintf("w%059d", i))
		}
		list := strings.Join(names, ",")
		x.SignAs("gamma")
		x.MustExec("CREATE STREAM s (ts timestamptz, WATERMARK FOR ts AS ts)")
		x.execNumbered(roles, "CREATE ROLE r#")
		x.execNumbered(roles, "GRANT INSERT ON s TO r# WRITERS ("+list+")")
		x.MustExec("CREATE TABLE t (n int); DROP STREAM s")
		got := [2]int{blocks(units.KindProducers)}
		if n := entries(units.KindProducers); n != 0 {
			t.Errorf("%d entries of producers are left", n)
		}
		x.execNumbered(roles, "GRANT INSERT ON t TO r#")
		x.MustExec("GRANT INSERT ON t TO beta, PUBLIC")
		for i := range 4 { // more grants than one block examines
			x.MustExec(fmt.Sprintf("CREATE STREAM u%d (n int)", i))
			x.execNumbered(roles, fmt.Sprintf("GRANT INSERT ON u%d TO r# WRITERS (%s)", i, list))
		}
		for i := range 4 * roles {
			x.MustExec(x.ExpandKeys(fmt.Sprintf("CALL add_key('r%d', '<admin k%d>', '%s')", i/4, i, list)))
		}
		x.expect(x.vote("DROP ROLE gamma"), "passed")
		for _, g := range app.Grants(x.Snapshot()) {
			if strings.HasPrefix(g.Role, "r") {
				t.Fatalf("a grant to the dropped role %s is listed", g.Role)
			}
		}
		got[1] = blocks(units.KindAuth)
		x.expect(x.Query("SELECT string_agg(role, ' ') || '.' FROM weir_keys"), " alpha beta.")
		table, granted := x.Snapshot().Catalog.Along([]string{"gamma"}).Lookup("t").ID, ""
		auth.EachGrant(x.Snapshot().Reader(units.KindAuth), func(id uint32, role string, _ auth.Grant) {
			if id >= table {
				granted += role + ","
			}
		})
		if granted != auth.Everybody+",beta," {
			t.Errorf("the grants are to %q", granted)
		}
		return got
	})
}

// Filling the quotas would take minutes, since each statement copies the catalog. All charges are
// linear, so b fills a fraction of each, and the test scales what that adds to a's statements.
func TestMemberAtItsQuotasLeavesDDLAffordable(t *testing.T) {
	longtest.Require(t, "creates 500 relations")
	const scale = 48
	x := SingleNode(t, "orgs=(a, b)")
	measure := func(round string) (work []int) {
		x.SignAs("a")
		for text := range strings.SplitSeq(strings.ReplaceAll(
			`CREATE TYPE e# AS ENUM ('a');CREATE FUNCTION f#() RETURNS int RETURN 1;`+
				`CREATE TABLE t# (id serial PRIMARY KEY, n int UNIQUE);CREATE INDEX ON t# (n, id);`+
				`CREATE MATERIALIZED VIEW v# AS TABLE t#;GRANT SELECT ON t# TO b;ALTER TABLE t# ADD m int;`+
				`DROP TABLE t# CASCADE;DROP FUNCTION f#;DROP TYPE e#;CREATE SCHEMA s#;DROP SCHEMA s#;`+
				`CALL propose($$CREATE ROLE c# ADMIN '<admin c>'$$)`, "#", round), ";") {
			x.MustExec(x.ExpandKeys(text))
			work = append(work, int(x.LastBlock.TxWork))
		}
		x.SignAs("b")
		x.MustExec("CALL vote(" + round + ", true)")
		return append(work, int(x.LastBlock.TxWork))
	}
	before := measure("1")

	// Of two organisations, one can have three quarters of each limit, and half of the dependencies.
	views := x.Snapshot().Params().Views
	relations, indexes := ddl.MaxRelations(views)*3/4/scale, ddl.MaxIndexes(views)*3/4/scale
	var columns []string
	for i := range 256 {
		columns = append(columns, fmt.Sprintf("c%062d int", i))
	}
	x.MustExec("CREATE TABLE wide (" + strings.Join(columns, ", ") + ")")
	x.execNumbered(ddl.MaxFunctions*3/4/scale*2, // half of the greatest size
		"CREATE FUNCTION g#() RETURNS SETOF int LANGUAGE sql AS 'SELECT 1 FROM wide'")
	union := "TABLE b.t0_0"
	for i := range relations / 32 {
		x.execNumbered(32, fmt.Sprintf("CREATE TABLE t%d_# (n int CHECK (n NOT IN (%s0)))",
			i, strings.Repeat("n + 1, ", 12)))
		if i < indexes/32 {
			x.execNumbered(32, fmt.Sprintf("CREATE INDEX ON t%d_# (n)", i))
		}
		union += fmt.Sprintf(" UNION ALL TABLE b.t%d_1", i)
	}
	x.execNumbered(16*int(views)/scale/(relations/32), "CREATE VIEW p# AS "+union)
	cat, size := x.Snapshot().Catalog, 0
	for _, r := range cat.All() {
		size += ddl.DefinitionBytes(r)
	}
	if want := ddl.MaxDefinitionBytes(views) * 3 / 4 / scale; size < want {
		t.Fatalf("the definitions have %d bytes, want %d", size, want)
	}

	overHalf := scale * (cat.Entries() + cat.DependencyCost()) // one more search for the quotas
	for i, after := range measure("2") {
		work := before[i] + scale*(after-before[i]) + overHalf
		if work > int(x.Snapshot().Params().BlockWork) {
			t.Errorf("statement %d would need %d units", i, work)
		}
	}
}

// The result is the number of alpha's index, blinded tree and model that are complete, while beta
// keeps building indexes.
func TestIndexesStarveOtherMembers(t *testing.T) {
	aroundVersion(t, 4, "orgs=(alpha, beta) backfill_rows=200", "0", "3", func(x *Script) any {
		x.SignAs("beta")
		x.MustExec("CREATE TABLE big (n int); INSERT INTO big SELECT generate_series(1, 2000)")
		x.execNumbered(8, "CREATE INDEX ON big (n)")
		x.SignAs("alpha")
		x.MustExec(`CREATE TABLE alpha.t (id int PRIMARY KEY, y float8);
			INSERT INTO t VALUES (1, 2), (2, 4), (3, 7); CREATE INDEX i ON t (y);
			ALTER TABLE t SET (blinded = true);
			CREATE MODEL m WITH (kind = linear, label = y) AS TABLE t`)
		for range 20 {
			x.Block(nil)
		}
		s, complete := x.Snapshot(), 0
		table := s.Catalog.Along([]string{"alpha"}).Lookup("t")
		filling := s.Reader(units.KindCatalog).Get(
			units.CatalogKey(s.Catalog.Indexes(table.ID)[0].ID, catalog.LeafIndexFill))
		entries := 0
		s.Version.Reader(units.Blinded(table)).Scan(nil, nil, func(_, _ []byte) bool {
			entries++
			return true
		})
		for _, done := range []bool{filling == nil, entries > 3, x.keysIn(units.KindTraining) == 0} {
			if done {
				complete++
			}
		}
		return complete
	})
}

// beta's views cost more than one statement can pay for. alpha follows the hints.
func TestOwnerGetsPastManyViews(t *testing.T) {
	longtest.Require(t, "creates 150 views")
	x := SingleNode(t, "orgs=(alpha, beta) block_work=65536 batch_rows=512")
	x.SignAs("alpha")
	x.MustExec("CREATE TABLE t (n int); INSERT INTO t VALUES (7); CREATE VIEW v AS TABLE t")
	x.MustExec("GRANT SELECT ON t, v TO PUBLIC")
	x.SignAs("beta")
	const views = 150
	for i := range views {
		x.MustExec(fmt.Sprintf("CREATE MATERIALIZED VIEW w%d AS TABLE alpha.v", i))
	}
	x.MustExec("GRANT SELECT ON w0 TO alpha")
	x.SignAs("alpha")
	const query = " AS SELECT n + 1 AS n FROM t"
	x.expect(x.Exec("CREATE OR REPLACE VIEW v"+query, false), "RENAME can then swap")
	x.MustExec("CREATE VIEW new" + query + "; ALTER VIEW v RENAME TO old; ALTER VIEW new RENAME TO v")
	x.MustExec("TRUNCATE t; INSERT INTO t VALUES (8)")
	x.expect(x.Query("SELECT * FROM alpha.v, beta.w0"), "9 | 8")

	x.expect(x.Exec("DROP TABLE t CASCADE", false), "REVOKE SELECT ... CASCADE")
	x.MustExec("REVOKE SELECT ON t, old FROM PUBLIC CASCADE")
	x.expect(x.Exec("DROP MATERIALIZED VIEW beta.w0", false), "42501")
	x.Advance(7*24*time.Hour + time.Minute)
	x.Block(nil)
	x.Block(nil)
	for i := range views {
		x.MustExec(fmt.Sprint("DROP MATERIALIZED VIEW beta.w", i))
	}
	x.MustExec("DROP TABLE t CASCADE")
}
