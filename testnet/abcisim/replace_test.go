package abcisim

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"weir/internal/longtest"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/value"
)

func TestReplacementKeepsOptions(t *testing.T) {
	x := SingleNode(t)
	const query = " AS SELECT k, at::date AS day, count(*) FROM s GROUP BY 1, 2"
	x.MustExec(`CREATE STREAM s (k int, at timestamptz, WATERMARK FOR at AS at);
		CREATE MATERIALIZED VIEW v WITH (timezone = 'Asia/Tokyo', on_error = 'fail', key = (day, k),
			state_entries = 99, allowed_lateness = INTERVAL '1' HOUR, backlog_retention = '1 day')` + query)
	view := func() *catalog.Relation { return x.Snapshot().Catalog.Lookup("v") }
	was := view()
	for range 2 { // the second time, they come from a statement that did not have them
		x.MustExec("CREATE OR REPLACE MATERIALIZED VIEW v FROM RETAINED" + query)
		if v := view(); v.PlanHash != was.PlanHash || !slices.Equal(v.Options, was.Options) ||
			!slices.Equal(v.Key, was.Key) || v.StateEntries != 99 {
			t.Fatalf("%s has options %q and key %v", v.SQL, v.Options, v.Key)
		}
	}
	x.MustExec(`CREATE OR REPLACE MATERIALIZED VIEW v WITH (timezone = DEFAULT, on_error = DEFAULT,
		key = (k, day), state_entries = DEFAULT, allowed_lateness = DEFAULT,
		backlog_retention = DEFAULT)` + query + "; CREATE MATERIALIZED VIEW plain" + query)
	plain := x.Snapshot().Catalog.Lookup("plain")
	if v := view(); v.PlanHash != plain.PlanHash || !slices.Equal(v.Options, plain.Options) ||
		!slices.Equal(v.Key, plain.Key) || v.StateEntries != 0 {
		t.Fatalf("%s has options %q and key %v", v.SQL, v.Options, v.Key)
	}
	var tokyo value.Settings
	if _, err := tokyo.Set(value.TimeZone, "Asia/Tokyo"); err != nil {
		t.Fatal(err)
	}
	x.MustExec(sql.WithSettings("CREATE OR REPLACE MATERIALIZED VIEW plain"+query, tokyo))
	if x.Snapshot().Catalog.Lookup("plain").PlanHash != plain.PlanHash {
		t.Error("a view in UTC has taken the time zone of the session")
	}
}

func TestReplacedPlainViewKeepsAlteredOptions(t *testing.T) {
	x := SingleNode(t)
	x.MustExec(`CREATE TABLE t (n int); CREATE VIEW p AS TABLE t;
		CREATE MATERIALIZED VIEW v WITH (state_entries = 5, backlog_retention = '1 s') AS TABLE p;
		ALTER MATERIALIZED VIEW v SET (state_entries = 50, backlog_retention = '1 minute');
		CREATE OR REPLACE VIEW p AS SELECT n + 1 AS n FROM t`)
	v := x.Snapshot().Catalog.Lookup("v")
	if micros, _ := v.BacklogRetention(); micros != 60e6 || v.StateEntries != 50 {
		t.Errorf("backlog_retention %d, state_entries %d", micros, v.StateEntries)
	}
}

// TestReplacementOfAViewFromVersion3 replaces views that a network created before its upgrade.
func TestReplacementOfAViewFromVersion3(t *testing.T) {
	x := Restarting(t, 3, "orgs=(alpha)", "segment_leaves=1")
	x.SignAs("alpha")
	x.MustExec(`CREATE STREAM s (k int, n int) WITH (retention = '1 second');
		CREATE MATERIALIZED VIEW v AS SELECT k, 2 * sum(n) AS eur FROM s GROUP BY k;
		CREATE MATERIALIZED VIEW w AS SELECT sum(eur * n) FROM v JOIN s USING (k);
		INSERT INTO s VALUES (1, 1), (2, 2)`)
	x.MustExec(fmt.Sprintf("CALL propose($$CALL upgrade(4, %d, '%s')$$)", x.Height()+12,
		protocol.UpgradeName("", 4)))
	x.supports("alpha")
	x.Command("blocks n=12", "")
	x.ExecAndRestart(
		"CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT k, 3 * sum(n) AS eur FROM s GROUP BY k", "ok")
	x.RequireViewsLive()
	for name, want := range map[string]uint32{"v": 4, "w": 3} {
		if got := totalsView(x, "alpha", name).DefinedUnder(); got != want {
			t.Errorf("%s is defined under version %d, want %d", name, got, want)
		}
	}
	if got := x.Query("SELECT * FROM w"); strings.TrimSpace(got) != "15" {
		t.Error(got)
	}
}

var totalsSeeds = flag.Int("totals.seeds", 0, "seeds of TestNoRoleDiscardsTheTotalsOfAnother")

type totalsDef struct {
	owner, name string
	queries     []string
}

// totalsViews are the views of that test, inputs first. # stands for a random number. Each has
// several queries, of which the first is the initial one.
var totalsViews = []totalsDef{
	{"alpha", "prices", []string{
		"SELECT k, net FROM base", "SELECT k, net + # AS net FROM rates",
		"SELECT k, net FROM base WHERE k <> #", "SELECT k, net / (# - k) AS net FROM rates",
		"SELECT k, net FROM brief", // it then loses its backlog as soon as it is suspended
	}},
	{"alpha", "usage", []string{
		"SELECT k, sum(n) AS n FROM s GROUP BY k", "SELECT k, # * sum(n) AS n FROM s GROUP BY k",
		"SELECT k, sum(n + #) AS n FROM s GROUP BY k",
		"SELECT k, sum(n) AS n FROM s GROUP BY k HAVING sum(n) > #",
	}},
	{"alpha", "seen", []string{"SELECT DISTINCT k FROM s", "SELECT DISTINCT k FROM s WHERE n > #"}},
	{"beta", "bill", []string{
		"SELECT k, sum(n * net) AS eur FROM s JOIN alpha.prices USING (k) GROUP BY k",
		"SELECT k, sum(n * net) + # AS eur FROM s JOIN alpha.prices USING (k) GROUP BY k",
	}},
	{"beta", "both", []string{
		"SELECT k, eur + n AS x FROM bill JOIN alpha.usage USING (k)",
		"SELECT k, eur * # AS x FROM bill JOIN alpha.usage USING (k)",
	}},
	{"gamma", "share", []string{
		"SELECT count(*) AS n, sum(x) AS x FROM s JOIN beta.both USING (k)",
		"SELECT count(*) + # AS n, sum(x) AS x FROM s JOIN beta.both USING (k)",
	}},
	{"gamma", "known", []string{"SELECT max(n) FROM s JOIN alpha.seen USING (k)"}},
}

// totalsStatement returns a random statement, and the role that signs it.
func totalsStatement(rng *rand.Rand) (role, text string) {
	pick := func(list ...string) string { return list[rng.IntN(len(list))] }
	v := totalsViews[rng.IntN(len(totalsViews))]
	role, retained := v.owner, pick("", "", " FROM RETAINED")
	alter := "ALTER MATERIALIZED VIEW \"" + v.name + "\" "
	input := pick("s", "\""+v.name+"\"")
	switch rng.IntN(20) {
	case 0, 1, 2, 3:
		text = "CREATE OR REPLACE MATERIALIZED VIEW \"" + v.name + "\"" +
			pick("", "", "", " WITH (backlog_retention = 0)") + retained + " AS " + pick(v.queries...)
	case 4:
		text = alter + pick("SUSPEND", "SUSPEND", "SUSPEND WITHOUT BACKLOG", "CANCEL REPLACEMENT")
	case 5, 6, 7:
		text = alter + "RESUME" + retained
	case 8:
		on := "SELECT ON " + input
		text = pick("REVOKE "+on+" FROM PUBLIC", "GRANT "+on+" TO PUBLIC", "GRANT "+on+" TO PUBLIC")
	case 9:
		role, text = "alpha", pick("CREATE OR REPLACE VIEW base AS SELECT k, net + # AS net FROM rates",
			"TRUNCATE rates", "ALTER TABLE rates ADD COLUMN c# int", "ALTER STREAM s ADD COLUMN c# int",
			"DROP TABLE rates CASCADE", "DROP MATERIALIZED VIEW prices CASCADE")
	case 10, 11:
		role, text = "alpha", "INSERT INTO rates (k, net) VALUES (#, #), (5, #) "+
			"ON CONFLICT (k) DO UPDATE SET net = excluded.net"
	case 12:
		table := "ALTER TABLE " + input
		text = pick(table+" ENABLE ROW LEVEL SECURITY", table+" DISABLE ROW LEVEL SECURITY",
			table+" DISABLE ROW LEVEL SECURITY", "CREATE POLICY p# ON "+input+" USING (true)")
	case 13:
		text = "ALTER TABLE " + input + " OWNER TO " + pick(role, role+"_clerk")
	case 14, 15:
		text = pick("ALTER STREAM s ", alter)
		if role == "gamma" { // only its own views read its stream, and would get a lower bound at once
			text = alter
		}
		text += pick("SET (backlog_retention = '# s')", "RESET (backlog_retention)")
		text = pick(text, text, alter+"SET (state_entries = "+pick("10#0", "1#")+", on_error = 'warn')",
			"ALTER STREAM s SET (retention = '1# s')")
	default:
		text = "INSERT INTO s (k, n) VALUES (#, #), (#, #)"
	}
	for strings.Contains(text, "#") {
		text = strings.Replace(text, "#", fmt.Sprint(rng.IntN(5)), 1)
	}
	return role, text
}

// TestNoRoleDiscardsTheTotalsOfAnother runs random statements of three roles whose views read one
// another's, and streams whose rows expire at once. A view may lose its state, or its record of
// having seen all rows, only through a statement of its owner. While it is live, the simulator
// compares it with the oracle's result over all those rows.
func TestNoRoleDiscardsTheTotalsOfAnother(t *testing.T) {
	for seed := range max(*totalsSeeds, longtest.Choose(1, 8)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			rng := rand.New(rand.NewPCG(uint64(seed), 0))
			rowsOfBlock := []int{9, 54, 99, 2}[seed%4] // with few, views wait for their turns
			x := NewScript(t, fmt.Sprint("version=", protocol.Newest), "orgs=(alpha, beta, gamma)",
				"segment_leaves=1", "checkpoint_blocks=3", fmt.Sprint("backfill_rows=", rowsOfBlock))
			defineTotals(x)
			for step := range 100 {
				role, text := totalsStatement(rng)
				before := keptTotals(x)
				maps.DeleteFunc(before, func(name string, _ uint64) bool { return isRetired(x, name) })
				x.SignAs(role)
				out := x.Exec(text, false)
				if t.Logf("%s: %s\n%s", role, text, out); strings.Contains(out, "drop cascades") {
					_, hadBill := before["bill"]
					if _, hadShare := before["share"]; !hadBill && !hadShare {
						return // their owners had given up all that it has dropped
					}
				}
				after := keptTotals(x)
				for _, v := range totalsViews {
					was, kept := before[v.name]
					if is, keeps := after[v.name]; v.owner != role && kept && (!keeps || is > was) {
						t.Fatalf("%s.%s has lost its totals\n%s", v.owner, v.name, x.status())
					}
				}
				if step%16 == 15 {
					x.Restart()
				}
			}
			reviveTotals(x, 20+300/rowsOfBlock)
		})
	}
}

func defineTotals(x *Script) {
	x.SignAs("alpha")
	x.MustExec(`CREATE TABLE rates (k int PRIMARY KEY, net int);
		INSERT INTO rates SELECT i, i FROM generate_series(0, 4) i;
		CREATE TABLE brief (k int PRIMARY KEY, net int);
		INSERT INTO brief SELECT k, 9 FROM rates;
		CREATE VIEW base AS SELECT k, net FROM rates`)
	if x.Snapshot().Rules().Supports(feature.BacklogOptions) {
		x.MustExec("ALTER TABLE brief SET (backlog_retention = 0)")
	}
	for _, v := range totalsViews {
		x.SignAs(v.owner)
		x.MustExec(`CREATE STREAM IF NOT EXISTS s (k int, n int) WITH (retention = '1 second');
			CREATE MATERIALIZED VIEW "` + v.name + `" AS ` + v.queries[0] +
			`; GRANT SELECT ON s, "` + v.name + `" TO PUBLIC`)
	}
	for _, role := range []string{"alpha", "beta", "gamma"} {
		x.SignAs(role)
		x.MustExec("INSERT INTO s VALUES (0, 1), (1, 2), (2, 3), (3, 4), (4, 5); " +
			"CREATE ROLE " + role + "_clerk")
	}
}

func totalsView(x *Script, owner, name string) *catalog.Relation {
	all := x.Snapshot().Catalog.All()
	at := slices.IndexFunc(all, func(r *catalog.Relation) bool { return r.Name == name })
	if at < 0 {
		x.t.Fatalf("%s.%s has been dropped", owner, name)
	}
	return all[at]
}

// isRetired reports whether a view has no state, because its owner has replaced it while it was not
// live. Its new query has no totals until it is readable.
func isRetired(x *Script, name string) bool {
	cat, id := x.Snapshot().Catalog, totalsView(x, "", name).ID
	st, _ := x.Snapshot().Status(id)
	group := cat.ReplacementOf(id)
	return st.State == catalog.Backfilling && st.Reason == "" && st.Watermark == nil &&
		group != nil && !catalog.Switches(group)
}

// keptTotals returns, for each view over a stream that is running or can catch up, the offset from
// which it has seen the stream, or from which its successor has if that is greater.
func keptTotals(x *Script) map[string]uint64 {
	snap, out := x.Snapshot(), map[string]uint64{}
	isLog := func(id uint32) bool { return snap.Catalog.ByID(id).Log() }
	for _, v := range totalsViews {
		view := totalsView(x, v.owner, v.name)
		if st, _ := snap.Status(view.ID); !slices.ContainsFunc(view.Inputs, isLog) ||
			st.State == catalog.Suspended && !st.CanCatchUp() {
			continue
		}
		out[v.name] = 0
		for _, id := range []uint32{view.ID, catalog.SuccessorOf(view.ID)} {
			if st, _ := snap.Status(id); st.CompleteFrom != nil {
				at := slices.IndexFunc(snap.Catalog.ByID(id).Inputs, isLog)
				out[v.name] = max(out[v.name], st.CompleteFrom[at])
			}
		}
	}
	return out
}

// reviveTotals restores all privileges and resumes all views, with a rebuild only where their
// owners have given up their state. All must become live without a loss, and are then compared with
// the oracle. That can take several rounds, since a view that is being replaced cannot be altered.
func reviveTotals(x *Script, blocks int) {
	stopped := func(v totalsDef) bool {
		st, _ := x.Snapshot().Status(totalsView(x, v.owner, v.name).ID)
		return st.State != catalog.Live
	}
	before := keptTotals(x)
	maps.DeleteFunc(before, func(name string, _ uint64) bool { return isRetired(x, name) })
	for round := 0; round == 0 || slices.ContainsFunc(totalsViews, stopped) ||
		len(x.Snapshot().Catalog.Successors()) > 0; round++ {
		if round == 4 {
			x.t.Fatalf("a view is not live, or is still being replaced\n%s", x.status())
		}
		resumeTotals(x)
		for range blocks {
			x.Block(nil)
		}
	}
	for name, from := range keptTotals(x) {
		if was, kept := before[name]; kept && from > was {
			x.t.Fatalf("%s has lost its totals\n%s", name, x.status())
		}
	}
}

// resumeTotals is one round of reviveTotals.
func resumeTotals(x *Script) {
	x.SignAs("alpha")
	for _, input := range []string{"rates", "brief", "base"} {
		x.Exec("GRANT SELECT ON "+input+" TO alpha_clerk", false) // it may own a view by now
	}
	for _, v := range totalsViews {
		x.SignAs(v.owner)
		x.t.Log(v.name, x.Exec(`ALTER MATERIALIZED VIEW "`+v.name+`" CANCEL REPLACEMENT`, false))
	}
	for _, v := range totalsViews {
		x.SignAs(v.owner)
		alter := `ALTER MATERIALIZED VIEW "` + v.name + `"`
		x.MustExec(`GRANT SELECT ON s, "` + v.name + `" TO PUBLIC`)
		for _, input := range []string{"s", `"` + v.name + `"`} {
			x.Exec("ALTER TABLE "+input+" DISABLE ROW LEVEL SECURITY", false)
		}
		x.Exec(alter+" SET (state_entries = 1000)", false)
		out := x.Exec(alter+" RESUME", false)
		if _, kept := keptTotals(x)[v.name]; !kept && strings.Contains(out, "FROM RETAINED") {
			out += x.Exec(alter+" RESUME FROM RETAINED", false)
		}
		x.t.Log(v.name, out)
	}
}
