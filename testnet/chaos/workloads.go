package chaos

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// Kind is what an operation does.
type Kind string

// The kinds of operations.
const (
	Write    Kind = "write"    // sets register Key to Value
	Read     Kind = "read"     // Saw is register Key, read linearizably
	Append   Kind = "append"   // adds event Value to a stream
	Count    Kind = "count"    // Saw is the number of events, from a view; Value is the tally's error
	Transfer Kind = "transfer" // moves Value between accounts, under REPEATABLE READ
	Audit    Kind = "audit"    // Saw is the sum of the accounts, and Value that of a view over them
	// Saw doctors were on call; one leaves if another stays, under SERIALIZABLE
	Shift Kind = "shift"
)

const (
	accounts, money = 10, 1000
	// operationsPerKey keeps the search for a linearization short.
	operationsPerKey = 40
)

var schema = fmt.Sprintf(`
CREATE TABLE registers (id bigint PRIMARY KEY, value bigint);
CREATE STREAM events (id bigint);
CREATE MATERIALIZED VIEW counted AS SELECT count(*) AS n FROM events;
CREATE TABLE accounts (id int PRIMARY KEY, balance int);
CREATE MATERIALIZED VIEW total AS SELECT sum(balance) AS n FROM accounts;
CREATE TABLE doctors (id int PRIMARY KEY, on_call bool);
INSERT INTO accounts SELECT g - 1, %d FROM generate_series(1, %d) g;
INSERT INTO doctors VALUES (0, true), (1, true)`, money/accounts, accounts)

// tallySchema has a row that counts the events which were added together with it.
const tallySchema = `;
CREATE TABLE tally (id int PRIMARY KEY, n bigint);
INSERT INTO tally VALUES (0, 0);
CREATE MATERIALIZED VIEW tallied AS SELECT count(*) AS n FROM events WHERE id % 3 > 0`

const addEvent = `CREATE PROCEDURE add_event(event bigint) LANGUAGE sql AS $$
  INSERT INTO events VALUES (event); UPDATE tally SET n = n + 1 WHERE id = 0 $$`

// workload chooses an operation and performs it. Each has one client at each node.
type workload func(context.Context, *client, *Operation) error

// Only the sessions of one node wait for each other's row locks, so events has two there.
var workloads = []workload{registers, events, events, bank, doctors}

func registers(ctx context.Context, c *client, op *Operation) error {
	serial := c.next(Write)
	if op.Key = serial / operationsPerKey; c.rng.IntN(2) == 0 {
		op.Kind, op.Value = Write, serial
		_, err := c.conn.Exec(ctx, "INSERT INTO registers VALUES ($1, $2) "+
			"ON CONFLICT (id) DO UPDATE SET value = excluded.value"+c.returning(), op.Key, op.Value)
		return err
	}
	op.Kind = Read
	if _, err := c.conn.Exec(ctx, "SET weir.linearizable = on"); err != nil {
		return err
	}
	return c.conn.QueryRow(ctx, "SELECT coalesce(max(value), 0) FROM registers WHERE id = $1",
		op.Key).Scan(&op.Saw)
}

func (c *client) returning() string { return []string{"", " RETURNING id"}[c.rng.IntN(2)] }

// events adds events by a statement, which shares a signature with others; by a call; or by
// a transaction that passes its row lock on before it is decided.
func events(ctx context.Context, c *client, op *Operation) (err error) {
	if op.Kind = Count; c.rng.IntN(3) == 0 {
		return c.conn.QueryRow(ctx, "SELECT c.n, t.n - v.n FROM counted c, tally t, tallied v").
			Scan(&op.Saw, &op.Value)
	}
	const insert = "INSERT INTO events VALUES ($1)"
	switch op.Kind, op.Value = Append, c.next(Append); {
	case op.Value%3 == 0:
		_, err = c.conn.Exec(ctx, insert, op.Value)
	case op.Value%3 == 1 && c.procedures:
		_, err = c.conn.Exec(ctx, "CALL add_event($1)", op.Value)
	default:
		err = pgx.BeginFunc(ctx, c.conn, func(tx pgx.Tx) error {
			if _, err := tx.Exec(ctx, insert, op.Value); err != nil {
				return err
			}
			_, err := tx.Exec(ctx, "UPDATE tally SET n = n + 1 WHERE id = 0")
			return err
		})
	}
	return err
}

// bank computes balances at the client, so a lost update changes their sum.
func bank(ctx context.Context, c *client, op *Operation) error {
	if op.Kind = Audit; c.rng.IntN(2) == 0 {
		op.Kind, op.Value = Transfer, 1+c.rng.Int64N(20)
	}
	return pgx.BeginTxFunc(ctx, c.conn, pgx.TxOptions{IsoLevel: pgx.RepeatableRead},
		func(tx pgx.Tx) error {
			ids := c.rng.Perm(accounts)
			if op.Kind == Transfer {
				ids = ids[:2]
			}
			for i, id := range ids {
				var balance int64
				err := tx.QueryRow(ctx, "SELECT balance FROM accounts WHERE id = $1", id).Scan(&balance)
				if op.Saw += balance; err == nil && op.Kind == Transfer {
					_, err = tx.Exec(ctx, "UPDATE accounts SET balance = $1 WHERE id = $2",
						balance+int64(2*i-1)*op.Value, id)
				}
				if err != nil {
					return err
				}
			}
			if op.Kind == Transfer {
				return nil
			}
			return tx.QueryRow(ctx, "SELECT n FROM total").Scan(&op.Value)
		})
}

// doctors is the textbook example of write skew, which would leave nobody on call.
func doctors(ctx context.Context, c *client, op *Operation) error {
	op.Kind, op.Key = Shift, c.rng.Int64N(2)
	return pgx.BeginTxFunc(ctx, c.conn, pgx.TxOptions{IsoLevel: pgx.Serializable},
		func(tx pgx.Tx) error {
			err := tx.QueryRow(ctx, "SELECT count(*) FROM doctors WHERE on_call").Scan(&op.Saw)
			if err == nil {
				_, err = tx.Exec(ctx, "UPDATE doctors SET on_call = $1 WHERE id = $2", op.Saw < 2, op.Key)
			}
			return err
		})
}

// storedEvents returns the events that each node has.
func (r *run) storedEvents() (stored [][]int64, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), RecoveryLimit)
	defer cancel()
	for i := range r.net.Nodes {
		ids, err := r.newClient(i).readNumbers(ctx, "SELECT id FROM events ORDER BY weir_offset")
		if err != nil {
			return nil, fmt.Errorf("read the events at node %d: %w", i, err)
		}
		stored = append(stored, ids)
	}
	return stored, nil
}

// readNumbers runs a linearizable query in a new session.
func (c *client) readNumbers(ctx context.Context, sql string) ([]int64, error) {
	if err := c.connect(ctx); err != nil {
		return nil, err
	}
	defer c.disconnect()
	if _, err := c.conn.Exec(ctx, "SET weir.linearizable = on"); err != nil {
		return nil, err
	}
	// CollectRows has the error
	rows, _ := c.conn.Query(ctx, sql)
	return pgx.CollectRows(rows, pgx.RowTo[int64])
}
