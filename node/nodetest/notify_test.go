package nodetest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/tx"
	"weir/client"
	weirv1 "weir/proto/weir/v1"
)

// TestSessions tests how sessions on one validator interact through notifications, locks, timeouts
// and signals.
func TestSessions(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	n := Start(t)
	open := func(t *testing.T) *pgx.Conn {
		t.Helper()
		c, err := pgx.Connect(t.Context(), n.DSN("weir"))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close(context.WithoutCancel(t.Context())) })
		return c
	}
	do(t, open(t), "CREATE TABLE jobs (id bigint PRIMARY KEY)")
	for name, test := range map[string]func(*testing.T, func(*testing.T) *pgx.Conn){
		"notify": testNotify, "locks": testLocks, "locks of blocks": testTransactionLocks,
		"circle": testDeadlock, "rows": testLockedRows, "time-outs": testTimeouts, "signals": testSignals,
	} {
		t.Run(name, func(t *testing.T) { test(t, open) })
	}
	t.Run("lapse", func(t *testing.T) { testLapse(t, n, open(t)) })
}

// testLapse checks that a session that has lost an advisory lock can no longer write. The test
// releases the lock on the session's behalf, to imitate the expiry that follows when a node cannot
// reach the network.
func testLapse(t *testing.T, n *Network, c *pgx.Conn) {
	do(t, c, "SELECT pg_advisory_lock(3)")
	do(t, c, "INSERT INTO jobs VALUES (30)")
	cl, err := client.New(n.URL())
	if err != nil {
		t.Fatal(err)
	}
	st, err := cl.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	domain := tx.Domain{ChainID: st.ChainID, GenesisHash: [32]byte(st.GenesisHash)}
	steps := tx.Beside{Locks: []tx.LockStep{{
		Lock: tx.Lock{Key: 3}, Session: c.PgConn().PID(),
		Action: weirv1.LockAction_LOCK_ACTION_RELEASE,
	}}}
	raw, err := tx.Sign(n.Gateway, domain, &weirv1.Header{
		Role: "weir", ValidUntil: uint64(st.Height + 100), Nonce: 1, Operations: steps.Ops(),
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := cl.Submit(t.Context(), raw); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Exec(t.Context(), "INSERT INTO jobs VALUES (31)"); stateOf(err) != "57P01" {
		t.Errorf("it writes without the lock: %v", err)
	}
	if !c.IsClosed() {
		t.Error("its connection goes on")
	}
}

func do(t *testing.T, c *pgx.Conn, text string, args ...any) {
	t.Helper()
	if _, err := c.Exec(t.Context(), text, args...); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
}

// one returns the single value of a query.
func one[T any](t *testing.T, c *pgx.Conn, text string, args ...any) (v T) {
	t.Helper()
	if err := c.QueryRow(t.Context(), text, args...).Scan(&v); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return v
}

func stateOf(err error) string {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e.Code
	}
	return fmt.Sprint(err)
}

// nextNotification waits for a notification on an idle connection.
func nextNotification(t *testing.T, c *pgx.Conn) *pgconn.Notification {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	n, err := c.WaitForNotification(ctx)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func testNotify(t *testing.T, open func(*testing.T) *pgx.Conn) {
	a, b := open(t), open(t)
	pid := a.PgConn().PID()
	do(t, b, "LISTEN jobs")
	do(t, b, "LISTEN \"Other\"")
	do(t, a, "NOTIFY jobs")
	if n := nextNotification(t, b); n.Channel != "jobs" || n.Payload != "" || n.PID != pid {
		t.Errorf("got %+v, want one of %d", n, pid)
	}
	// A transaction's notifications arrive once its rows are visible. Duplicates are delivered once,
	// and those that were rolled back are not delivered.
	do(t, a, "BEGIN")
	do(t, a, "SELECT pg_notify('jobs', i::text) FROM generate_series(1, 2) i")
	do(t, a, "INSERT INTO jobs VALUES (1)")
	do(t, a, "SAVEPOINT s")
	do(t, a, "NOTIFY jobs, 'taken back'")
	do(t, a, "ROLLBACK TO s")
	do(t, a, "NOTIFY jobs, '2'")
	do(t, a, "NOTIFY \"Other\", 'it''s'")
	do(t, a, "COMMIT")
	for _, want := range []string{"jobs 1", "jobs 2", "Other it's"} {
		if n := nextNotification(t, b); n.Channel+" "+n.Payload != want {
			t.Errorf("got %+v, want %s", n, want)
		}
		if rows := one[int](t, b, "SELECT count(*) FROM jobs WHERE id = 1"); rows != 1 {
			t.Errorf("%d rows", rows)
		}
	}
	do(t, a, "BEGIN")
	do(t, a, "NOTIFY jobs, 'rolled back'")
	do(t, a, "ROLLBACK")
	// A session that listens itself receives its notification with the statement's result. A session
	// in a transaction receives notifications when the transaction ends.
	do(t, b, "UNLISTEN \"Other\"")
	do(t, b, "BEGIN")
	do(t, a, "NOTIFY \"Other\"")
	do(t, a, "NOTIFY jobs, 'early'")
	do(t, b, "SELECT 1")
	do(t, b, "COMMIT")
	do(t, b, "NOTIFY jobs, 'own'")
	for _, want := range []string{"early", "own"} {
		if n := nextNotification(t, b); n.Payload != want {
			t.Errorf("got %+v, want %s", n, want)
		}
	}
	for text, want := range map[string]string{
		"SELECT pg_notify('', 'x')":                            "22023",
		"SELECT pg_notify(repeat('c', 64), 'x')":               "22023",
		"SELECT pg_notify('jobs', repeat('x', 8000))":          "22023",
		"SELECT pg_notify(repeat('c', 63), repeat('x', 7999))": "<nil>",
		"NOTIFY jobs, 7":                                                "42601",
		"NOTIFY " + strings.Repeat("c", 64):                             "<nil>",
		"SELECT pg_notify('jobs', NULL), 'jobs' WHERE false":            "<nil>",
		"INSERT INTO jobs SELECT 9 WHERE pg_notify('jobs', 'x') = 'no'": "42883",
	} {
		if _, err := a.Exec(t.Context(), text); stateOf(err) != want {
			t.Errorf("%.60s: %v, want %s", text, err, want)
		}
	}
	const channels = "SELECT string_agg(c, ' ') FROM pg_listening_channels() c"
	if on := one[string](t, b, channels); on != "jobs" {
		t.Errorf("it listens on %s", on)
	}
	do(t, b, "UNLISTEN *")
	do(t, b, "DISCARD ALL")
}

// waits returns once a session is waiting for another one.
func waits(t *testing.T, by, c *pgx.Conn) {
	t.Helper()
	for one[int](t, by, "SELECT cardinality(pg_blocking_pids($1))", int(c.PgConn().PID())) == 0 {
		time.Sleep(time.Millisecond)
	}
}

func testLocks(t *testing.T, open func(*testing.T) *pgx.Conn) {
	a, b := open(t), open(t)
	do(t, a, "SELECT pg_advisory_lock(-7)")
	do(t, a, "SELECT pg_advisory_lock($1)", int64(-7))
	if one[bool](t, b, "SELECT pg_try_advisory_lock(-7)") {
		t.Fatal("two have it")
	}
	if !one[bool](t, b, "SELECT pg_try_advisory_lock(-7, 0)") {
		t.Error("two numbers are another lock")
	}
	got := one[string](t, b, `SELECT string_agg(mode || ' ' || classid || ' ' || objid || ' ' ||
		objsubid || ' ' || (pid = pg_backend_pid()), ', ' ORDER BY objsubid) FROM pg_locks
		WHERE locktype = 'advisory' AND granted`)
	if got != "ExclusiveLock 4294967295 4294967289 1 false, ExclusiveLock 4294967289 0 2 true" {
		t.Error(got)
	}
	done := make(chan error)
	go func() {
		_, err := b.Exec(t.Context(), "SELECT pg_advisory_lock(-7)")
		done <- err
	}()
	waits(t, a, b)
	do(t, a, "INSERT INTO jobs VALUES (70)")
	if !one[bool](t, a, "SELECT pg_advisory_unlock(-7)") || !one[bool](t, a,
		"SELECT CASE WHEN true THEN pg_advisory_unlock(-7) END") {
		t.Error("it had not the lock")
	}
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	if n := one[int](t, b, "SELECT count(*) FROM jobs WHERE id = 70"); n != 1 {
		t.Error("what the last holder has written is not visible")
	}
	if one[bool](t, a, "SELECT pg_advisory_unlock(-7)") {
		t.Error("it has the lock no more")
	}
	do(t, a, "SET lock_timeout = 50")
	if _, err := a.Exec(t.Context(), "SELECT pg_advisory_lock(-7)"); stateOf(err) != "55P03" {
		t.Errorf("lock_timeout: %v", err)
	}
	do(t, a, "RESET lock_timeout")
	b.Close(t.Context()) // releases the lock
	do(t, a, "SELECT pg_advisory_lock(-7)")
	do(t, a, "SELECT pg_advisory_unlock_all()")
}

// testTransactionLocks checks that transaction-level locks end with the transaction, whether or not
// it has written.
func testTransactionLocks(t *testing.T, open func(*testing.T) *pgx.Conn) {
	a, b := open(t), open(t)
	for _, end := range []string{"COMMIT", "ROLLBACK"} {
		for _, text := range []string{"SELECT 1", "DELETE FROM jobs"} {
			do(t, a, "BEGIN")
			do(t, a, "SELECT pg_advisory_xact_lock(1), pg_advisory_xact_lock_shared(2)")
			do(t, a, text)
			if !one[bool](t, b, "SELECT pg_try_advisory_xact_lock_shared(2)") ||
				one[bool](t, b, "SELECT pg_try_advisory_xact_lock(1)") {
				t.Error("a lock of a block does not hold")
			}
			do(t, a, end)
			do(t, b, "SELECT pg_advisory_xact_lock(1), pg_advisory_xact_lock(2)")
		}
	}
}

// testDeadlock checks that a cycle of waits is detected, also if it includes row locks.
func testDeadlock(t *testing.T, open func(*testing.T) *pgx.Conn) {
	a, b, done := open(t), open(t), make(chan error)
	do(t, a, "SELECT pg_advisory_lock(1)")
	do(t, b, "INSERT INTO jobs VALUES (80)")
	do(t, b, "BEGIN")
	do(t, b, "DELETE FROM jobs WHERE id = 80")
	go func() {
		_, err := b.Exec(t.Context(), "SELECT pg_advisory_lock(1)")
		done <- err
	}()
	waits(t, a, b)
	do(t, a, "BEGIN")
	if _, err := a.Exec(t.Context(), "DELETE FROM jobs WHERE id = 80"); stateOf(err) != "40P01" {
		t.Errorf("the circle gives %v", err)
	}
	do(t, a, "ROLLBACK")
	do(t, a, "DISCARD ALL")
	if err := <-done; err != nil {
		t.Error(err)
	}
}

// testLockedRows checks that FOR UPDATE outside an explicit transaction respects the row locks of
// others, but retains none.
func testLockedRows(t *testing.T, open func(*testing.T) *pgx.Conn) {
	a, b, done := open(t), open(t), make(chan int)
	do(t, a, "CREATE TABLE work (id int PRIMARY KEY, n int)")
	do(t, a, "INSERT INTO work VALUES (1, 0), (2, 0)")
	do(t, a, "BEGIN")
	do(t, a, "UPDATE work SET n = 1 WHERE id = 1")
	const first = "SELECT n FROM work WHERE id = 1 FOR "
	for _, how := range []string{"UPDATE", "SHARE"} {
		if _, err := b.Exec(t.Context(), first+how+" NOWAIT"); stateOf(err) != "55P03" {
			t.Errorf("NOWAIT: %v", err)
		}
	}
	if n := one[int](t, b, first+"KEY SHARE NOWAIT"); n != 0 {
		t.Errorf("it reads %d before the other one commits", n)
	}
	const next = "SELECT id FROM work ORDER BY id FOR UPDATE SKIP LOCKED LIMIT 1"
	if id := one[int](t, b, next); id != 2 {
		t.Errorf("it skips to %d", id)
	}
	const take = `UPDATE work SET n = n + 5 WHERE id = (
		SELECT id FROM work WHERE n < $1 ORDER BY id FOR UPDATE SKIP LOCKED LIMIT 1) RETURNING id`
	if id := one[int](t, b, take, 5); id != 2 {
		t.Errorf("it takes %d, which somebody has", id)
	}
	if tag, err := b.Exec(t.Context(), take, 5); err != nil || tag.RowsAffected() != 0 {
		t.Errorf("nothing is left to take, but %s: %v", tag, err)
	}
	go func() { done <- one[int](t, b, first+"UPDATE") }()
	waits(t, a, b)
	do(t, a, "COMMIT")
	if n := <-done; n != 1 {
		t.Errorf("it gives %d of before the other one committed", n)
	}
	do(t, a, "BEGIN")
	do(t, a, first+"SHARE NOWAIT") // b has released its lock
	if n := one[int](t, b, first+"SHARE NOWAIT"); n != 1 {
		t.Error(n)
	}
	do(t, a, "ROLLBACK")
}

func testTimeouts(t *testing.T, open func(*testing.T) *pgx.Conn) {
	a, b := open(t), open(t)
	if is := one[string](t, a, "SHOW idle_in_transaction_session_timeout"); is != "10min" {
		t.Errorf("the default is %s", is)
	}
	do(t, b, "INSERT INTO jobs VALUES (5)")
	do(t, a, "SET idle_in_transaction_session_timeout = 100")
	do(t, a, "BEGIN")
	do(t, a, "DELETE FROM jobs WHERE id = 5")
	do(t, b, "DELETE FROM jobs WHERE id = 5") // proceeds once the other session has ended
	if _, err := a.Exec(t.Context(), "COMMIT"); stateOf(err) != "25P03" {
		t.Errorf("a forgotten block: %v", err)
	}
	a = open(t)
	do(t, a, "SET idle_session_timeout = 20")
	a.PgConn().Conn().SetReadDeadline(time.Now().Add(time.Minute))
	if _, err := a.WaitForNotification(t.Context()); stateOf(err) != "57P05" {
		t.Errorf("an idle session: %v", err)
	}
	do(t, b, "SELECT pg_sleep(0.001), pg_sleep_for('1 ms'), pg_sleep_until(now() - interval '1 h')")
	do(t, b, "SET statement_timeout = 50")
	if _, err := b.Exec(t.Context(), "SELECT pg_sleep(60)"); stateOf(err) != "57014" {
		t.Errorf("pg_sleep: %v", err)
	}
}

func testSignals(t *testing.T, open func(*testing.T) *pgx.Conn) {
	a, b := open(t), open(t)
	done := make(chan error)
	sleep := func() {
		_, err := b.Exec(t.Context(), "SELECT pg_sleep(60)")
		done <- err
	}
	const sleeping = " FROM pg_stat_activity WHERE query = 'SELECT pg_sleep(60)' AND state = 'active'"
	for _, c := range []struct{ signal, want string }{
		{"pg_cancel_backend", "57014"}, {"pg_terminate_backend", "57P01"},
	} {
		go sleep()
		for one[int](t, a, "SELECT count(*)"+sleeping) == 0 {
			time.Sleep(time.Millisecond)
		}
		if !one[bool](t, a, "SELECT "+c.signal+"(pid)"+sleeping) {
			t.Error("there is no such session")
		}
		if err := <-done; stateOf(err) != c.want {
			t.Errorf("%s: %v", c.signal, err)
		}
	}
	b = open(t) // an idle session
	do(t, a, "SELECT pg_terminate_backend($1)", int(b.PgConn().PID()))
	if _, err := b.Exec(t.Context(), "SELECT 1"); stateOf(err) != "57P01" {
		t.Errorf("a silent session: %v", err)
	}
	if one[bool](t, a, "SELECT pg_terminate_backend(0)") {
		t.Error("there is no such session")
	}
}
