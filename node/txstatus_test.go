package node_test

import (
	"context"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/internal/longtest"
)

// numberedTxn is a transaction whose ID the client knows, but whose result it may not have
// received.
type numberedTxn struct {
	number, row int64
	answered    bool
}

// writeUntilLost commits rows one by one until the connection fails, each in an explicit
// transaction whose ID it requests. It returns the last transactions.
func writeUntilLost(
	ctx context.Context, c *pgx.Conn, into string, row int64, beforeCommit func(),
) (last []numberedTxn) {
	for ; ; row++ {
		a := numberedTxn{row: row}
		tx, err := c.Begin(ctx)
		if err == nil {
			err = tx.QueryRow(ctx, "SELECT pg_current_xact_id()").Scan(&a.number)
		}
		if err != nil {
			return last
		}
		_, err = tx.Exec(ctx, "INSERT INTO "+into+" VALUES ($1)", row)
		if err == nil {
			beforeCommit()
			err = tx.Commit(ctx)
		}
		a.answered = err == nil
		if last = append(last, a); len(last) > 3 {
			last = last[1:]
		}
		if err != nil {
			return last
		}
	}
}

// outcome polls the status of a transaction until it is decided.
func outcome(t *testing.T, c *pgx.Conn, number int64) string {
	t.Helper()
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); time.Sleep(time.Second / 4) {
		var is *string
		if err := c.QueryRow(t.Context(), "SELECT pg_xact_status($1)", number).Scan(&is); err != nil {
			t.Fatal(err)
		}
		if is == nil {
			return "NULL"
		}
		if *is != "in progress" {
			return *is
		}
	}
	return "in progress"
}

// TestAnswersLostInAKillAreFound kills a validator with SIGKILL while sessions commit. After a
// restart, the validator must report the true status of each transaction whose result was lost. A
// node that submitted none of them must report the same.
func TestAnswersLostInAKillAreFound(t *testing.T) {
	longtest.Require(t, "waits until transactions have expired")
	n := makeNetwork(t, func(p *parameters) { p.CheckpointBlocks = 5 })
	n.history = 10_000 // so that the second node can execute all blocks
	cmd := n.spawn(t)
	c := n.reach(t)
	run(t, c, "CREATE TABLE", "CREATE TABLE booked (id bigint PRIMARY KEY)")
	run(t, c, "CREATE STREAM", "CREATE STREAM seen (id bigint)")
	run(t, c, "SELECT 1", "SELECT pg_advisory_lock(1)")
	const sessions = 12
	lost := make([][]numberedTxn, sessions)
	due := time.Now().Add(3 * time.Second)
	kill := func() { // by a session, since at a random moment all may be between transactions
		if time.Now().After(due) {
			_ = cmd.Process.Signal(syscall.SIGKILL)
		}
	}
	var all sync.WaitGroup
	for i := range lost {
		own := n.reach(t)
		all.Go(func() {
			lost[i] = writeUntilLost(t.Context(), own, tableOf(i), int64(i)*1e6, kill)
		})
	}
	all.Wait()
	_ = cmd.Wait()
	n.spawn(t)
	c = n.reach(t)
	run(t, c, "SET", "SET lock_timeout = '30s'")
	run(t, c, "SELECT 1", "SELECT pg_advisory_lock(1)") // the killed session no longer holds the lock
	other := n.beside(t, nil, n.peer)
	other.spawn(t)
	found, began := map[string]int{}, time.Now()
	for i, list := range lost {
		for _, a := range list {
			is, rows := outcome(t, c, a.number), 0
			err := c.QueryRow(t.Context(), "SELECT count(*) FROM "+tableOf(i)+" WHERE id = $1",
				a.row).Scan(&rows)
			if err != nil || (is == "committed") != (rows == 1) || (is == "aborted") != (rows == 0) ||
				a.answered && rows != 1 {
				t.Errorf("%+v is %q and has %d rows: %v", a, is, rows, err)
			}
			if !a.answered {
				found[is]++
			}
		}
	}
	t.Logf("answers lost: %v, all known after %s", found, time.Since(began).Round(time.Second/10))
	if found["committed"]+found["aborted"] == 0 {
		t.Error("no answer was lost")
	}
	elsewhere := other.reach(t)
	for _, list := range lost {
		for _, a := range list {
			if outcome(t, c, a.number) != "committed" {
				continue
			}
			if is := outcome(t, elsewhere, a.number); is != "committed" {
				t.Errorf("%+v is committed, and another node says %q", a, is)
			}
		}
	}
}

func tableOf(session int) string { return []string{"booked", "seen"}[session%2] }
