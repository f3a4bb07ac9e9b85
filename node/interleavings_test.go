package node_test

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/node"
	"weir/node/nodetest"
)

// The concurrency oracle runs an interleaving of transactions on Weir, and records their results
// and the final rows. It removes the transactions that have failed with 40001 or 40P01, or at
// COMMIT. PostgreSQL must then reproduce all that is left, at the same isolation levels and without
// waiting for a lock, in a witness: the observed order, or one that witnessTimes derives from it.
//
// Where Weir does not wait for a lock, the conflict is decided at COMMIT. A transaction that ends
// with ROLLBACK never learns that it has lost. If PostgreSQL would have waited in the observed
// order, a witness may therefore lack those transactions too. It has all that committed.

var searchInterleavings = flag.Uint64("sqldiff.interleavings", 80,
	"the programs of TestSearchInterleavings")

// TestSearchInterleavings runs generated interleavings. For a long search:
//
//	go test ./node -v -timeout 0 -run SearchInterleavings -sqldiff.time 1h
func TestSearchInterleavings(t *testing.T) {
	reference, seed, start := referenceDatabase(t), *searchSeed, time.Now()
	more := func() bool {
		return seed < *searchSeed+*searchInterleavings && *searchTime == 0 ||
			time.Since(start) < *searchTime
	}
	var total, conflicts int
	for ok := true; ok && more(); {
		// The store is in memory and keeps every block, so each network runs only some programs.
		ok = false
		t.Run(fmt.Sprint("from ", seed), func(t *testing.T) {
			o := newConcurrencyOracle(t, reference)
			for last := seed + 500; seed < last && more(); seed++ {
				p := generateInterleaving(seed)
				if err := o.check(p); err != nil {
					t.Errorf("seed %d: %v", seed, err)
				}
				total, conflicts = total+len(p.txns), conflicts+len(p.txns)-len(survivors(p))
			}
			ok = true
		})
	}
	t.Logf("%d interleavings, %d transactions, %d conflicts", seed-*searchSeed, total, conflicts)
	if 3*conflicts > total+10 {
		t.Error("too many transactions have failed")
	}
}

const oracleSessions, oracleNodes = 4, 2

type concurrencyOracle struct {
	t *testing.T
	// The last connection of each list runs no transaction of the interleaving.
	weir     [oracleNodes][]*pgconn.PgConn
	postgres []*pgconn.PgConn
}

func newConcurrencyOracle(t *testing.T, reference string) *concurrencyOracle {
	o, addresses := &concurrencyOracle{t: t}, node.ServeNodes(t, oracleNodes, newestVersion)
	for range oracleSessions + 1 {
		for i, address := range addresses {
			o.weir[i] = append(o.weir[i], nodetest.Connect(t, roleDSN("weir", address)))
		}
		o.postgres = append(o.postgres, nodetest.Connect(t, reference+" lock_timeout=1"))
	}
	runEach(t, o.postgres[oracleSessions], "SET lock_timeout = 0",
		"DROP SCHEMA public CASCADE; CREATE SCHEMA public", interleavingSchema)
	runEach(t, o.weir[0][oracleSessions], interleavingSchema)
	return o
}

// check runs an interleaving, and returns an error unless PostgreSQL has a witness for it.
func (o *concurrencyOracle) check(p interleaving) error {
	rows, sessions := o.observe(p), survivors(p)
	err := o.findWitness(candidateOrders(p, sessions), rows)
	if errors.Is(err, errWouldWait) {
		sessions = slices.DeleteFunc(sessions, func(i int) bool {
			steps := p.txns[i].steps
			return steps[len(steps)-1].sql == "ROLLBACK"
		})
		err = o.findWitness(candidateOrders(p, sessions), rows)
	}
	if err == nil {
		return nil
	}
	var lines []string
	for _, s := range stepsInOrder(p, nil) {
		lines = append(lines, fmt.Sprintf("%d at node %d: %s => %s", s.session,
			p.txns[s.session].node, s.sql, s.result))
	}
	return fmt.Errorf("PostgreSQL has no such outcome:\n%s\nrows: %s\nin that order, %w",
		strings.Join(lines, "\n"), rows, err)
}

var errWouldWait = errors.New("PostgreSQL waits")

// findWitness returns nil if one of the orders is a witness, and otherwise why the first is none.
func (o *concurrencyOracle) findWitness(orders [][]placedStep, rows string) (first error) {
	refuted := map[string]bool{} // the beginnings of orders that are no witnesses
	for _, order := range orders {
		key, skip := "", false
		keys := make([]string, len(order))
		for i, s := range order {
			key += fmt.Sprint(s.session)
			keys[i], skip = key, skip || refuted[key]
		}
		if skip {
			continue
		}
		at, err := o.replay(order, rows)
		if err == nil {
			return nil
		}
		if first = cmp.Or(first, err); len(keys) > 0 {
			refuted[keys[at]] = true
		}
	}
	return first
}

// liveTxn is a transaction that is running on Weir.
type liveTxn struct {
	*plannedTxn
	conn    *pgconn.PgConn
	next    int
	value   string      // for $v
	running chan string // receives the result of the step in progress
}

// observe runs an interleaving on Weir, and returns the final rows. A session that waits for a lock
// runs its next steps once it has the lock. The steps after a failure are removed.
func (o *concurrencyOracle) observe(p interleaving) string {
	runEach(o.t, o.weir[0][oracleSessions], interleavingReset)
	live := make([]*liveTxn, len(p.txns))
	for i, txn := range p.txns {
		live[i] = &liveTxn{plannedTxn: txn, conn: o.weir[txn.node][i], value: "0"}
	}
	busy := func(l *liveTxn) bool { return l.running != nil }
	deadline := time.Now().Add(time.Minute)
	for todo, now := slices.Clone(p.order), 0; len(todo) > 0 || slices.ContainsFunc(live, busy); {
		if now += 4; time.Now().After(deadline) {
			o.t.Fatal("the sessions wait for each other")
		}
		if at := slices.IndexFunc(todo, func(i int) bool { return !busy(live[i]) }); at >= 0 {
			l := live[todo[at]]
			if todo = slices.Delete(todo, at, at+1); l.next < len(l.steps) {
				l.steps[l.next].sql = strings.ReplaceAll(l.steps[l.next].sql, "$v", l.value)
				step, done := l.steps[l.next], make(chan string, 1)
				l.running = done
				go func() { done <- performStep(o.t.Context(), l.conn, step) }()
				o.settle(l, now)
			}
		}
		for again := true; again; { // a step that ends can wake others
			again = slices.ContainsFunc(live, func(l *liveTxn) bool { return o.settle(l, now+2) })
		}
	}
	return performStep(o.t.Context(), o.weir[1][oracleSessions], txnStep{sql: interleavingRows})
}

// settle waits until a session is idle or waits for a lock. It reports whether a step has ended.
func (o *concurrencyOracle) settle(l *liveTxn, now int) bool {
	blocked := fmt.Sprintf(`SELECT cardinality(pg_blocking_pids(%[1]d)) > 0 OR EXISTS (
		SELECT FROM pg_locks w, pg_locks h
		WHERE w.pid = %[1]d AND NOT w.granted AND h.granted AND h.pid = 0)`, l.conn.PID())
	for l.running != nil {
		select {
		case result := <-l.running:
			step := &l.steps[l.next]
			step.result, step.time, l.running = result, now, nil
			if l.next++; l.conn.TxStatus() == 'I' {
				l.steps = l.steps[:l.next]
			}
			if _, rest, ok := strings.Cut(result, "["); ok && !strings.Contains(step.sql, "SELECT id") {
				value, _, _ := strings.Cut(rest, "]")
				l.value = cmp.Or(value, l.value)
			}
			return true
		case <-time.After(5 * time.Millisecond):
			if nodetest.AnswerOrState(o.t, o.weir[l.node][oracleSessions], blocked) == "t" {
				return false
			}
		}
	}
	return false
}

// performStep sends a message, and returns its results or its SQLSTATE. After an error it rolls
// back, to the step's savepoint if it has one.
func performStep(ctx context.Context, c *pgconn.PgConn, step txnStep) string {
	var reader *pgconn.MultiResultReader
	if step.pipeline {
		var batch pgconn.Batch
		for sql := range strings.SplitSeq(step.sql, "; ") {
			batch.ExecParams(sql, nil, nil, nil, nil)
		}
		reader = c.ExecBatch(ctx, &batch)
	} else {
		reader = c.Exec(ctx, step.sql)
	}
	results, err := reader.ReadAll()
	if err == nil {
		var shown []string
		for _, r := range results {
			if rows := strings.Split(nodetest.Shown(r), ";"); len(r.Rows) > 0 {
				shown = append(shown, fmt.Sprint(slices.Sorted(slices.Values(rows))))
			} else {
				shown = append(shown, r.CommandTag.String())
			}
		}
		return strings.Join(shown, ", ")
	}
	e, ok := errors.AsType[*pgconn.PgError](err)
	if !ok {
		return err.Error()
	}
	undo := "ROLLBACK"
	if strings.HasPrefix(step.sql, "SAVEPOINT") && e.Code[:2] != "40" && e.Code != "55P03" {
		undo = "ROLLBACK TO s"
	}
	if err := c.Exec(ctx, undo).Close(); err != nil {
		return err.Error()
	}
	return "error " + e.Code
}

var statementErrors = []string{"error 23505", "error 23514", "error P0001"}

// survivors returns the transactions that a witness must contain.
func survivors(p interleaving) (sessions []int) {
	for i, txn := range p.txns {
		last := txn.steps[len(txn.steps)-1]
		// COMMIT can report an error that a statement would have had after waiting. After one that a
		// savepoint has caught, it must be a new one, so another transaction must have ended first.
		caught := slices.ContainsFunc(txn.steps[:len(txn.steps)-1],
			func(s txnStep) bool { return s.result == last.result })
		overtaken := slices.ContainsFunc(p.txns, func(other *plannedTxn) bool {
			end := other.steps[len(other.steps)-1].time
			return end > txn.steps[0].time && end < last.time
		})
		late := last.sql == "COMMIT" && (!caught || overtaken) &&
			slices.Contains(statementErrors, last.result)
		if !late && !strings.HasPrefix(last.result, "error 40") {
			sessions = append(sessions, i)
		}
	}
	return sessions
}

// witnessTimes returns the ways to place the steps of a transaction in a witness, the observed one
// first. No way lets a step see an older state than PostgreSQL would have shown it.
func witnessTimes(steps []txnStep) (ways [][]int) {
	add := func(from, time int) {
		times := make([]int, len(steps))
		for i, s := range steps {
			if times[i] = s.time; i >= from {
				times[i] = time
			}
		}
		ways = append(ways, times)
	}
	add(len(steps), 0)
	last := steps[len(steps)-1]
	if len(steps) == 1 { // it may have been woken together with another
		add(0, last.time-1)
		add(0, last.time+1)
		return ways
	}
	// Weir may postpone the rest of a transaction where PostgreSQL makes it wait.
	for from := range len(steps) - 1 {
		add(from, last.time)
	}
	// It may also take effect when it reads: at its snapshot, or at its last statement that reads.
	if !strings.Contains(steps[0].sql, "READ COMMITTED") {
		add(0, steps[0].time)
		add(len(steps)-1, steps[len(steps)-2].time)
	} else if last.result != "COMMIT" || !slices.ContainsFunc(steps, mayStoreRows) {
		lastRead := len(steps) - 2
		for lastRead > 0 && strings.Contains(steps[lastRead].sql, "INSERT INTO log VALUES") {
			lastRead--
		}
		for from := range lastRead + 1 {
			add(from, steps[lastRead].time)
		}
	}
	return ways
}

func mayStoreRows(s txnStep) bool {
	sql := strings.TrimPrefix(s.sql, "SAVEPOINT s; ")
	verb, _, _ := strings.Cut(sql, " ")
	return slices.Contains([]string{"INSERT", "UPDATE", "DELETE", "CALL"}, verb) &&
		!strings.HasSuffix(sql, "ROLLBACK TO s") && !strings.HasPrefix(s.result, "error")
}

// placedStep is a step in an order.
type placedStep struct {
	txnStep
	session int
}

// stepsInOrder sorts the steps of the sessions in times, or else of all as they were observed.
func stepsInOrder(p interleaving, times map[int][]int) (order []placedStep) {
	for session, txn := range p.txns {
		for i, step := range txn.steps {
			if times[session] != nil {
				step.time = times[session][i]
			} else if times != nil {
				continue
			}
			order = append(order, placedStep{step, session})
		}
	}
	slices.SortStableFunc(order, func(a, b placedStep) int { return a.time - b.time })
	return order
}

// candidateOrders returns the orders that may be witnesses, beginning with the observed one.
func candidateOrders(p interleaving, sessions []int) (orders [][]placedStep) {
	times := map[int][]int{}
	var place func(sessions []int)
	place = func(sessions []int) {
		if len(sessions) == 0 {
			orders = append(orders, stepsInOrder(p, times))
			return
		}
		for _, way := range witnessTimes(p.txns[sessions[0]].steps) {
			times[sessions[0]] = way
			place(sessions[1:])
		}
	}
	place(sessions)
	return orders
}

// replay runs an order on PostgreSQL. If it differs from Weir, it returns the index of the step.
func (o *concurrencyOracle) replay(order []placedStep, rows string) (int, error) {
	ctx, control := o.t.Context(), o.postgres[oracleSessions]
	runEach(o.t, control, interleavingReset)
	defer func() {
		for _, c := range o.postgres {
			if c.TxStatus() != 'I' {
				runEach(o.t, c, "ROLLBACK")
			}
		}
	}()
	for i, s := range order {
		if got := performStep(ctx, o.postgres[s.session], s.txnStep); got == "error 55P03" {
			return i, fmt.Errorf("%w in %d: %s", errWouldWait, s.session, s.sql)
		} else if got != s.result {
			return i, fmt.Errorf("PostgreSQL has %d: %s => %s", s.session, s.sql, got)
		}
	}
	if got := performStep(ctx, control, txnStep{sql: interleavingRows}); got != rows {
		return len(order) - 1, fmt.Errorf("PostgreSQL has the rows %s", got)
	}
	return 0, nil
}
