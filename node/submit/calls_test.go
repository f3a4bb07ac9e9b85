package submit

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"testing"
	"time"

	"weir/internal/cputime"
	"weir/protocol"
)

// newBank returns a chain with the tables of pgbench, and its transaction as a procedure.
func newBank(t testing.TB, accounts int) *manualChain {
	b := newManualChain(t, protocol.Newest)
	statements := []string{
		"CREATE TABLE accounts (aid int PRIMARY KEY, bid int, balance int, filler char(84))",
		"CREATE TABLE tellers (tid int PRIMARY KEY, bid int, balance int, filler char(84))",
		"CREATE TABLE branches (bid int PRIMARY KEY, balance int, filler char(88))",
		"CREATE TABLE history (tid int, bid int, aid int, delta int, mtime timestamp, filler char(22))",
		"CREATE TABLE notes (id bigint PRIMARY KEY, account int, note text)",
		"INSERT INTO tellers SELECT g, 1, 0 FROM generate_series(0, 19) g",
		"INSERT INTO branches VALUES (0, 0), (1, 0)",
		`CREATE PROCEDURE transfer(a int, t int, b int, d int) LANGUAGE plpgsql AS $$
		DECLARE now int;
		BEGIN
			UPDATE accounts SET balance = balance + d WHERE aid = a;
			SELECT balance INTO now FROM accounts WHERE aid = a;
			UPDATE tellers SET balance = balance + d WHERE tid = t;
			UPDATE branches SET balance = balance + d WHERE bid = b;
			INSERT INTO history (tid, bid, aid, delta, mtime) VALUES (t, b, a, d, CURRENT_TIMESTAMP);
		END $$`,
	}
	for from := 0; from < accounts; from += 10_000 {
		statements = append(statements, fmt.Sprintf(
			"INSERT INTO accounts SELECT g, 1, 0, '' FROM generate_series(%d, %d) g", from, from+9999))
	}
	for _, text := range statements {
		if rej, _ := b.run(text); rej != nil {
			t.Fatal(text, rej)
		}
	}
	return b
}

// pointWrites are the statements of scripts/compare-transactions, for an account.
var pointWrites = map[string]func(r *rand.Rand, account int) string{
	"call": func(r *rand.Rand, account int) string {
		return fmt.Sprintf("CALL transfer(%d, %d, %d, %d)", account, r.IntN(20), r.IntN(2), r.IntN(99))
	},
	"update": func(_ *rand.Rand, account int) string {
		return fmt.Sprintf("UPDATE accounts SET balance = balance + 1 WHERE aid = %d", account)
	},
	"insert": func(r *rand.Rand, account int) string {
		return fmt.Sprintf("INSERT INTO notes VALUES (%d, %d, 'a short note')", r.Int64N(1e15), account)
	},
}

// blockCost is what a validator has used for each statement of a block.
type blockCost struct{ allocations, bytes, micros float64 }

// costOfGroup commits a full group of statements.
func (b *manualChain) costOfGroup(next func() string) blockCost {
	statements := make([]string, maxGroupStatements)
	for i := range statements {
		statements[i] = next()
	}
	writes := b.enqueue(statements...)
	for sent := false; !sent; time.Sleep(100 * time.Microsecond) {
		b.mu.Lock()
		sent = len(b.pool) > 0
		b.mu.Unlock()
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	began := cputime.Now()
	b.block()
	used := cputime.Now() - began
	runtime.ReadMemStats(&after)
	b.blocksUntil(func() {
		for _, w := range writes {
			if _, err := w.Await(b.t.Context(), nil); err != nil {
				b.t.Error(err)
			}
		}
	})
	return blockCost{
		float64(after.Mallocs-before.Mallocs) / maxGroupStatements,
		float64(after.TotalAlloc-before.TotalAlloc) / maxGroupStatements,
		used.Seconds() * 1e6 / maxGroupStatements,
	}
}

func TestPointWritesAllocateLittle(t *testing.T) {
	const accounts = 10_000
	bank, r := newBank(t, accounts), rand.New(rand.NewPCG(1, 2))
	for name, most := range map[string]float64{"call": 175, "update": 80, "insert": 55} {
		next := func() string { return pointWrites[name](r, r.IntN(accounts)) }
		bank.costOfGroup(next) // binds the statements
		least := bank.costOfGroup(next).allocations
		for range 3 { // other goroutines allocate too
			least = min(least, bank.costOfGroup(next).allocations)
		}
		if least > most {
			t.Errorf("%s: %.0f allocations for each statement, but at most %.0f are due", name, least, most)
		}
	}
}

// BenchmarkPointWrites measures what a statement of a group costs each validator.
func BenchmarkPointWrites(b *testing.B) {
	const accounts = 200_000
	bank, r := newBank(b, accounts), rand.New(rand.NewPCG(1, 2))
	for _, name := range []string{"call", "update", "insert"} {
		b.Run(name, func(b *testing.B) {
			var sum blockCost
			for b.Loop() {
				c := bank.costOfGroup(func() string { return pointWrites[name](r, r.IntN(accounts)) })
				sum = blockCost{sum.allocations + c.allocations, sum.bytes + c.bytes, sum.micros + c.micros}
			}
			b.ReportMetric(sum.allocations/float64(b.N), "allocs/statement")
			b.ReportMetric(sum.bytes/float64(b.N), "B/statement")
			b.ReportMetric(sum.micros/float64(b.N), "cpu-us/statement")
		})
	}
}
