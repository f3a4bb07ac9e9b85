package abcisim

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/tx"
	"weir/internal/longtest"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/protocol/legacy"
)

// doubling returns a condition on the column b whose expression tree doubles with each level.
func doubling(levels int) string {
	return strings.Repeat("b BETWEEN SYMMETRIC (", levels) + "b" + strings.Repeat(") AND b", levels)
}

func (x *Script) statements(texts ...string) []byte {
	var ops []*weirv1.Operation
	for _, text := range texts {
		ops = append(ops, tx.StatementOp(text))
	}
	return x.Sign(ops, nil)
}

// TestExpensivePlanning checks that a block rejects a statement that is very expensive to plan.
func TestExpensivePlanning(t *testing.T) {
	longtest.Require(t, "plans up to the limit of work")
	for version := legacy.UnmeteredPlanning.FixedIn(); version <= protocol.Newest; version++ {
		x := NewScript(t, fmt.Sprint("version=", version))
		x.Block(nil)
		raw := x.statements("CREATE TABLE t (id int PRIMARY KEY, b boolean)",
			"CREATE MATERIALIZED VIEW v AS SELECT id FROM t WHERE "+doubling(25))
		if code := x.Submit(raw); code != tx.CodeBlockWork {
			t.Errorf("version %d: the code is %d", version, code)
		}
	}
}

// TestIndirectPlanningIsMetered checks that a statement is charged for planning the views that it
// reads before their backfill is complete, or that it restarts.
func TestIndirectPlanningIsMetered(t *testing.T) {
	x := NewScript(t, "")
	x.Block(nil)
	x.Exec("CREATE TABLE t (id int PRIMARY KEY, b boolean);"+
		"CREATE MATERIALIZED VIEW v0 AS SELECT id FROM t WHERE "+doubling(10), false)
	chain := []string{"CREATE MATERIALIZED VIEW v1 AS SELECT id FROM t"}
	for i := 1; i < 30; i++ {
		chain = append(chain,
			fmt.Sprintf("CREATE MATERIALIZED VIEW v%d AS TABLE v%d UNION ALL TABLE v%[2]d", i+1, i))
	}
	for _, c := range []struct {
		work  int
		texts []string
	}{
		{100_000, append(chain, "INSERT INTO t SELECT id FROM v30")},
		{1000, []string{
			"ALTER MATERIALIZED VIEW v0 SUSPEND WITHOUT BACKLOG", "ALTER MATERIALIZED VIEW v0 RESUME",
		}},
	} {
		x.DeclaredWork = c.work
		x.Block([][]byte{x.statements(c.texts...)})
		if rej := x.LastBlock.Txs[0].Rejected; rej == nil || rej.Code != tx.CodeBlockWork {
			t.Errorf("%s: %v", c.texts[len(c.texts)-1], rej)
		}
	}
}

// TestSearchForComputedColumnsIsMetered copies a column that each of 40 subqueries reads twice.
func TestSearchForComputedColumnsIsMetered(t *testing.T) {
	x := NewScript(t, "")
	x.Block(nil)
	x.Exec("CREATE TABLE t (id int PRIMARY KEY, n numeric(4, 1))", false)
	query := strings.Repeat("SELECT coalesce(n, n) AS n FROM (", 40) + "SELECT n FROM t" +
		strings.Repeat(" LIMIT 1) s", 40)
	x.DeclaredWork = 100_000
	x.Block([][]byte{
		x.statements("INSERT INTO t SELECT 1, n FROM (" + query + ") s"),
		x.statements("CREATE TABLE u AS " + query),
	})
	insert, create := x.LastBlock.Txs[0].Rejected, x.LastBlock.Txs[1].Rejected
	if insert != nil || create == nil || create.Code != tx.CodeBlockWork {
		t.Errorf("INSERT: %v; CREATE TABLE AS: %v", insert, create)
	}
}

// A join stops before it is charged for pairs that would exceed the budget. It has formed them,
// though, so they must not be left to later transactions of the block.
func TestAbortedStatementConsumesItsBudget(t *testing.T) {
	x := NewScript(t, "")
	x.Block(nil)
	x.Exec("CREATE TABLE t (a int); INSERT INTO t SELECT generate_series(1, 400)", false)
	x.DeclaredWork = 80_000
	x.Block([][]byte{x.statements("INSERT INTO t SELECT max(l.a + r.a) FROM t l, t r")})
	if b := x.LastBlock; b.Txs[0].Rejected == nil || b.TxWork < 80_000 {
		t.Errorf("%d units were consumed: %v", b.TxWork, b.Txs[0].Rejected)
	}
}
