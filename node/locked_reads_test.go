package node_test

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/node"
	"weir/node/nodetest"
)

// lockingSessions returns two sessions of one node and one of another, over interleavingSchema.
func lockingSessions(t *testing.T, found func(*auth.Genesis)) (a, near, far *pgconn.PgConn) {
	nodes := node.ServeNodes(t, 2, found)
	connect := func(i int) *pgconn.PgConn { return nodetest.Connect(t, roleDSN("weir", nodes[i])) }
	a, near, far = connect(0), connect(0), connect(1)
	runEach(t, a, interleavingSchema, interleavingReset)
	return a, near, far
}

const (
	readBalance = "SELECT n FROM account WHERE id = 1"
	deposit     = "SELECT FROM customer WHERE id = 1 FOR UPDATE; UPDATE account SET n = n + 10"
)

func TestReadAfterLockSeesThePreviousHolder(t *testing.T) {
	a, near, far := lockingSessions(t, newestVersion)
	for _, lock := range lockingStatements {
		lock = strings.NewReplacer("$k", "1", "$u", "1").Replace(lock)
		for _, first := range []string{"SELECT 1", "INSERT INTO log VALUES (1)"} {
			t.Run(first+"; "+lock, func(t *testing.T) {
				runEach(t, a, interleavingReset, "BEGIN", first)
				runEach(t, near, deposit)
				nodetest.ExpectAll(t, a, lock, "", readBalance, "1010", "COMMIT", "COMMIT")
				if strings.Contains(lock, "advisory") { // it excludes the sessions of all nodes
					return
				}
				runEach(t, a, interleavingReset, "BEGIN", first, lock, "INSERT INTO log VALUES (2)",
					"SAVEPOINT s", readBalance, "ROLLBACK TO s", "ROLLBACK TO s")
				runEach(t, far, deposit)
				nodetest.ExpectAll(t, a, "COMMIT", "40001", "SELECT count(*) FROM log", "0")
			})
		}
	}
}

func TestReadsWithoutLockAreNotValidated(t *testing.T) {
	a, near, _ := lockingSessions(t, newestVersion)
	runEach(t, a, "BEGIN", "INSERT INTO log VALUES (1)", "SAVEPOINT s",
		"SELECT FROM customer FOR UPDATE", "ROLLBACK TO s", readBalance)
	runEach(t, near, deposit)
	nodetest.ExpectAll(t, a, readBalance, "1010", "COMMIT", "COMMIT")
}

func TestErrorThatIsCaughtUnderALockDoesNotFailCommit(t *testing.T) {
	a, _, _ := lockingSessions(t, newestVersion)
	for _, level := range isolationLevels {
		nodetest.ExpectAll(t, a, "BEGIN ISOLATION LEVEL "+level, "", "CALL touch(1, 1)", "",
			"SAVEPOINT s", "", readBalance, "1000", "CALL withdraw(1, 5000)", "P0001",
			"ROLLBACK TO s", "", "COMMIT", "COMMIT")
	}
}

func TestRepeatableReadLosesNoUpdate(t *testing.T) {
	a, _, far := lockingSessions(t, newestVersion)
	for _, write := range []string{
		"CALL store(1, 1010)", "UPDATE customer SET n = n", "INSERT INTO log SELECT n FROM account",
		"UPDATE customer SET n = (SELECT sum(n) FROM account)",
	} {
		runEach(t, a, "BEGIN ISOLATION LEVEL REPEATABLE READ", readBalance, write, "COMMIT",
			"BEGIN ISOLATION LEVEL REPEATABLE READ", readBalance, write)
		runEach(t, far, deposit)
		nodetest.ExpectAll(t, a, "COMMIT", "40001")
	}
}

const (
	beginRepeatable = "BEGIN ISOLATION LEVEL REPEATABLE READ"
	tooLargeQuery   = "SELECT count(*) FROM account, generate_series(1, 2000) a, " +
		"generate_series(1, 2000) b WHERE a + b = n"
)

func TestRepeatableReadDetectsChangesThatKeepValues(t *testing.T) {
	a, _, far := lockingSessions(t, newestVersion)
	for _, touch := range [][]string{
		{"UPDATE customer SET n = n WHERE id = 1"},
		{"CALL touch(1, 1)", "CALL touch(1, -1)"},
		{"DELETE FROM customer WHERE id = 1", "INSERT INTO customer VALUES (1, 0)"},
		{"INSERT INTO customer VALUES (1, 0) ON CONFLICT (id) DO UPDATE SET n = excluded.n"},
	} {
		for _, read := range []string{readBalance, "INSERT INTO log VALUES (1); " + readBalance} {
			runEach(t, a, interleavingReset, beginRepeatable, read)
			runEach(t, far, append(touch, "UPDATE account SET n = 0")...)
			nodetest.ExpectAll(t, a, "UPDATE customer SET n = 5 WHERE id = 1", "", "COMMIT", "40001",
				"SELECT sum(n) FROM customer", "0")
		}
	}
}

func TestRepeatableReadNeedsOnlyItsQueriesOrItsTablesUnchanged(t *testing.T) {
	a, _, far := lockingSessions(t, newestVersion)
	const otherRow, readRow = "CALL touch(2, 1)", "UPDATE account SET n = n + 1"
	for _, c := range []struct {
		read   string
		others []string
		want   string
	}{
		{readBalance, []string{otherRow}, "COMMIT"},
		{readBalance, []string{readRow, "INSERT INTO customer VALUES (3, 0)"}, "COMMIT"},
		{readBalance, []string{readRow, otherRow}, "40001"},
		{tooLargeQuery, []string{readRow}, "COMMIT"},
		{tooLargeQuery, []string{otherRow}, "40001"},
		{"SELECT 0", []string{readRow, otherRow}, "COMMIT"},
	} {
		runEach(t, a, interleavingReset, beginRepeatable, c.read,
			"UPDATE customer SET n = 5 WHERE id = 1")
		runEach(t, far, c.others...)
		nodetest.ExpectAll(t, a, "COMMIT", c.want)
	}
}

func TestReadAfterLockIsRefusedIfItCannotBeValidated(t *testing.T) {
	a, _, _ := lockingSessions(t, newestVersion)
	const large = tooLargeQuery
	nodetest.ExpectAll(t, a, "BEGIN", "", large, "1998", "DELETE FROM item", "", large, "54000",
		"ROLLBACK", "", "BEGIN", "", "DELETE FROM item", "",
		"CREATE TEMP TABLE copy AS TABLE account", "0A000")
}

func TestLockOfARowThatChangedSinceTheSnapshotFails(t *testing.T) {
	a, _, far := lockingSessions(t, newestVersion)
	for _, level := range []string{"REPEATABLE READ", "SERIALIZABLE"} {
		begin := "BEGIN ISOLATION LEVEL " + level + "; SELECT 0"
		for _, lock := range []string{
			"SELECT n FROM customer WHERE id = 1 FOR UPDATE", "UPDATE customer SET n = 5 WHERE id = 1",
			"SELECT n FROM (SELECT * FROM customer WHERE id = 1 FOR UPDATE) c",
		} {
			runEach(t, a, begin)
			runEach(t, far, "UPDATE customer SET n = n + 1 WHERE id = 2")
			runEach(t, a, "SAVEPOINT s", lock, "ROLLBACK TO s")
			runEach(t, far, "UPDATE customer SET n = n + 1 WHERE id = 1")
			nodetest.ExpectAll(t, a, lock, "40001", "ROLLBACK", "")
		}
	}
}

func TestRolledBackWriteIsValidated(t *testing.T) {
	a, _, far := lockingSessions(t, newestVersion)
	const withdraw = "UPDATE account SET n = n - 600 WHERE id = 1"
	runEach(t, a, "BEGIN", "UPDATE customer SET n = 1", "SAVEPOINT s", withdraw, "ROLLBACK TO s")
	runEach(t, far, withdraw)
	nodetest.ExpectAll(t, a, "COMMIT", "40001", "SELECT sum(n) FROM customer", "0")
}

// TestPastInterleavings repeats programs that have found faults of Weir or of the oracle.
func TestPastInterleavings(t *testing.T) {
	o := newConcurrencyOracle(t, referenceDatabase(t))
	for _, seed := range []uint64{200, 1726, 1956, 2887, 3231, 4279, 4725, 4822, 5876, 8063} {
		if err := o.check(generateInterleaving(seed)); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
	}
}
