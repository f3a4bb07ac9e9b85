package node_test

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

const interleavingSchema = `CREATE TABLE customer (id int PRIMARY KEY, n int);
	CREATE TABLE account (id int PRIMARY KEY, n int CHECK (n >= 0));
	CREATE TABLE item (id int PRIMARY KEY, customer int REFERENCES customer);
	CREATE TABLE payment (id int PRIMARY KEY, customer int);
	CREATE TABLE log (n int);
	CREATE FUNCTION lock_customer(k int) RETURNS int LANGUAGE plpgsql AS
		'BEGIN PERFORM FROM customer WHERE id = k FOR UPDATE; RETURN k; END';
	CREATE PROCEDURE touch(k int, d int) LANGUAGE sql AS
		'UPDATE customer SET n = n + d WHERE id = k';
	CREATE PROCEDURE store(k int, v int) LANGUAGE sql AS 'UPDATE account SET n = v WHERE id = k';
	CREATE PROCEDURE withdraw(k int, d int) LANGUAGE plpgsql AS $$ DECLARE v int; BEGIN
		PERFORM FROM customer WHERE id = k FOR UPDATE;
		SELECT n INTO v FROM account WHERE id = k;
		IF v < d THEN RAISE 'insufficient funds'; END IF;
		UPDATE account SET n = v - d WHERE id = k; END $$;
	CREATE FUNCTION paying() RETURNS trigger LANGUAGE plpgsql AS
		'BEGIN PERFORM FROM customer WHERE id = new.customer FOR UPDATE; RETURN new; END';
	CREATE TRIGGER paying BEFORE INSERT ON payment FOR EACH ROW EXECUTE FUNCTION paying()`

const interleavingReset = `DELETE FROM item; DELETE FROM payment; DELETE FROM log;
	DELETE FROM account; DELETE FROM customer;
	INSERT INTO customer VALUES (1, 0), (2, 0); INSERT INTO account VALUES (1, 1000), (2, 1000)`

const interleavingRows = `TABLE customer; TABLE account; TABLE item; TABLE payment; TABLE log`

// In these statements, $k is a key, $u a number that no other statement has, and $v is $u plus the
// last value that the transaction has read.
var (
	lockingStatements = []string{
		"SELECT id FROM customer WHERE id = $k FOR UPDATE",
		"SELECT n FROM customer WHERE id = $k FOR NO KEY UPDATE",
		"SELECT id FROM customer WHERE id = $k FOR SHARE",
		"SELECT id FROM customer WHERE id = $k FOR KEY SHARE",
		"SELECT n FROM account WHERE id = $k FOR UPDATE",
		"SELECT id FROM (SELECT * FROM customer WHERE id = $k FOR UPDATE) c",
		"SELECT lock_customer($k)",
		"SELECT pg_advisory_xact_lock(1)",
		"LOCK TABLE customer IN EXCLUSIVE MODE",
		"UPDATE customer SET n = n + $u WHERE id = $k",
		"UPDATE customer SET n = n + $u WHERE id = $k RETURNING n",
		"UPDATE customer SET n = n WHERE id = $k",
		"UPDATE customer SET n = 0 WHERE id = $k", // often keeps or restores the value
		"DELETE FROM item WHERE id = $k",
		"INSERT INTO customer VALUES ($k + 1, $u) ON CONFLICT (id) DO UPDATE SET n = customer.n + $u",
		"INSERT INTO item VALUES ($k, $k)",
		"INSERT INTO payment VALUES ($u, $k)",
		"CALL touch($k, $u)",
	}
	readingStatements = []string{
		"SELECT n FROM account WHERE id = $k",
		"SELECT n FROM account WHERE id = $k",
		"SELECT n FROM customer WHERE id = $k",
		"SELECT sum(n) FROM account",
		"SELECT count(*) FROM item",
		"SELECT count(*) FROM log",
		"DECLARE c CURSOR FOR SELECT n FROM account WHERE id = $k; FETCH c; CLOSE c",
	}
	writingStatements = []string{
		"UPDATE account SET n = $v WHERE id = $k",
		"UPDATE account SET n = $v WHERE id = $k",
		"UPDATE account SET n = n - 600 WHERE id = $k",
		"CALL store($k, $v)",
		"CALL withdraw($k, 600)",
		"INSERT INTO log VALUES ($v)",
		"INSERT INTO log SELECT n FROM account WHERE id = $k",
	}
	isolationLevels = []string{"READ COMMITTED", "READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"}
)

// An interleaving has one transaction for each session.
type interleaving struct {
	txns  []*plannedTxn
	order []int // for each step, the index of its transaction
}

// plannedTxn is a list of messages. A single one is an implicit transaction.
type plannedTxn struct {
	node  int
	steps []txnStep
}

// txnStep is one message. The fields after pipeline are set by running it on Weir.
type txnStep struct {
	sql      string
	pipeline bool

	result string
	time   int
}

func generateInterleaving(seed uint64) (p interleaving) {
	g := &txnGenerator{Rand: rand.New(rand.NewPCG(seed, 0))}
	nodes, level := 1+g.IntN(2), g.pick(isolationLevels)
	for i := range 2 + g.IntN(3) {
		if g.IntN(6) == 0 {
			level = g.pick(isolationLevels)
		}
		txn := &plannedTxn{node: i % nodes}
		for _, sql := range g.messages(level) {
			txn.steps = append(txn.steps, txnStep{sql: sql, pipeline: g.IntN(3) == 0})
			p.order = append(p.order, i)
		}
		p.txns = append(p.txns, txn)
	}
	// Swapping only some steps leaves long runs of one session too.
	for range g.IntN(len(p.order)) + 1 {
		i, k := g.IntN(len(p.order)), g.IntN(len(p.order))
		p.order[i], p.order[k] = p.order[k], p.order[i]
	}
	return p
}

type txnGenerator struct {
	*rand.Rand
	numbers int
}

func (g *txnGenerator) pick(list []string) string { return list[g.IntN(len(list))] }

func (g *txnGenerator) statement(lists ...[]string) string {
	g.numbers++
	u := strconv.Itoa(g.numbers)
	return strings.NewReplacer("$k", strconv.Itoa(1+g.IntN(5)/4), "$u", u, "$v", "$v + "+u).
		Replace(g.pick(lists[g.IntN(len(lists))]))
}

// messages returns a transaction, most often of the form: lock, read, write.
func (g *txnGenerator) messages(level string) (out []string) {
	anything := func() string {
		return g.statement(lockingStatements, readingStatements, writingStatements)
	}
	if g.IntN(6) == 0 {
		return []string{g.implicit()}
	}
	if g.IntN(3) == 0 {
		out = append(out, g.statement([]string{"INSERT INTO log VALUES ($u)"}))
	}
	if g.IntN(3) == 0 {
		out = append(out, anything())
	}
	for _, list := range [][]string{lockingStatements, readingStatements, writingStatements} {
		switch n := g.IntN(10); {
		case n == 0:
			out = append(out, anything())
		case n == 1:
			out = append(out, "SAVEPOINT s; "+g.statement(list)+g.pick([]string{"; ROLLBACK TO s", ""}))
		case n > 2:
			out = append(out, g.statement(list))
		}
	}
	if g.IntN(3) == 0 {
		out = append(out, anything())
	}
	end := "COMMIT"
	if g.IntN(10) == 0 {
		end = "ROLLBACK"
	}
	// The query takes the snapshot, which a first statement that waits would take at another time.
	return slices.Concat([]string{"BEGIN ISOLATION LEVEL " + level + "; SELECT 0"}, out, []string{end})
}

// implicit returns a message that is a transaction by itself.
func (g *txnGenerator) implicit() string {
	sql := g.statement(writingStatements)
	if lock := g.statement(lockingStatements); g.IntN(2) == 0 && !strings.HasPrefix(lock, "LOCK") {
		sql = lock + "; " + sql
	}
	return sql
}
