package abcisim

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"weir/app/units"
)

func TestStatementsDelayCheckpoints(t *testing.T) {
	const args = "checkpoint_work=100000 checkpoint_blocks=500"
	aroundVersion(t, 4, args, "false", "true", func(x *Script) any {
		headers := func() []byte { return x.Snapshot().Reader(units.KindMeta).Get(units.MetaHeaders) }
		x.MustExec("CREATE TABLE t (n bigint)")
		before := bytes.Clone(headers())
		x.MustExec("INSERT INTO t SELECT count(*) FROM generate_series(1, 20000)")
		return !bytes.Equal(before, headers()) // only a checkpoint writes them
	})
}

// The result is the greatest number of large definitions that one block rewrites.
func TestPruningRewritesForFree(t *testing.T) {
	const tables = 12
	aroundVersion(t, 4, "backfill_rows=100000", fmt.Sprint(tables), "9", func(x *Script) any {
		var writes string
		for i := range tables {
			x.MustExec(fmt.Sprintf(`CREATE TABLE t%d (id int PRIMARY KEY, s text CHECK (s <> '%s'))
				WITH (history = true, history_retention = '1 hour')`, i, strings.Repeat("x", 250_000)))
			writes += fmt.Sprintf("INSERT INTO t%d VALUES (1);", i)
		}
		x.MustExec(writes)
		x.MustExec(strings.NewReplacer("INSERT INTO", "DELETE FROM", "VALUES (1)", "").Replace(writes))
		x.now = x.now.Add(2 * time.Hour)
		most := 0
		for range 4 {
			before, rewritten := x.Snapshot().Catalog, 0
			x.Block(nil)
			for i := range tables {
				if name := fmt.Sprint("t", i); before.Lookup(name) != x.Snapshot().Catalog.Lookup(name) {
					rewritten++
				}
			}
			most = max(most, rewritten)
		}
		return most
	})
}

// Of 64 blinded relations, 16 are reserved for each of two organisations.
func TestMemberUsesUpLimits(t *testing.T) {
	aroundVersion(t, 4, "orgs=(alpha, beta)", "[64 0]", "[48 16]", func(x *Script) any {
		var blinded [2]int
		for i, org := range []string{"alpha", "beta"} {
			x.SignAs(org)
			for !strings.Contains(x.Exec(fmt.Sprintf(
				"CREATE TABLE %s.t%d (id int PRIMARY KEY); ALTER TABLE %[1]s.t%[2]d SET (blinded = true)",
				org, blinded[i]), false), "ERROR") {
				blinded[i]++
			}
		}
		return blinded
	})
}

func TestBlocksExposeHiddenRows(t *testing.T) {
	aroundVersion(t, 4, "orgs=(alpha, beta)", "22008", "42501", func(x *Script) any {
		x.SignAs("alpha")
		x.MustExec(`CREATE TABLE alpha.t (id int PRIMARY KEY, who text, salary int);
			INSERT INTO alpha.t VALUES (2, NULL, 41234); GRANT SELECT ON alpha.t TO beta;
			ALTER TABLE alpha.t ENABLE ROW LEVEL SECURITY;
			CREATE POLICY own ON alpha.t USING (who = current_user)`)
		x.SignAs("beta")
		x.MustExec("CREATE TABLE beta.mine (id int)")
		x.Block([][]byte{x.SignSQL(`INSERT INTO beta.mine SELECT id FROM alpha.t WHERE
			(CASE WHEN salary > 40000 THEN date 'infinity' END - date '2020-01-01') IS NOT NULL`)})
		return x.LastBlock.Txs[0].Rejected.SQLState
	})
}
