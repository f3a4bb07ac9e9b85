package session

import (
	"context"
	"testing"

	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/sql"
	"weir/stream/streamtest/machine"
)

type catalogState struct {
	State
	cat *catalog.Catalog
}

func (s catalogState) Catalog() *catalog.Catalog { return s.cat }

func TestWhichStatementsCommute(t *testing.T) {
	m := machine.New(engine.Limits{})
	err := m.Exec(`CREATE TABLE t (id int PRIMARY KEY, n int, b bigint, d numeric(10,2), f float8);
		CREATE TABLE checked (id int PRIMARY KEY, n int CHECK (n >= 0))`)
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]bool{
		"UPDATE t SET n = n + -5, b = b - 1 WHERE id = 1": true,
		"UPDATE t SET d = d + 0.25 WHERE id > 1":          true,
		"INSERT INTO t VALUES (1, 2)":                     true,

		"UPDATE t SET d = d + 0.005 WHERE id = 1":          false,
		"UPDATE t SET n = n + 0.5 WHERE id = 1":            false,
		"UPDATE t SET f = f + 1 WHERE id = 1":              false,
		"UPDATE t SET n = 1 - n WHERE id = 1":              false,
		"UPDATE t SET n = n * 2 WHERE id = 1":              false,
		"UPDATE t SET b = b + n WHERE id = 1":              false,
		"UPDATE t SET n = n + 1, b = 0 WHERE id = 1":       false,
		"UPDATE t SET id = id + 1 WHERE id = 1":            false,
		"UPDATE t SET n = n + 1 WHERE id = 1 AND b > 0":    false,
		"UPDATE t SET n = n + 1 WHERE id = 1 RETURNING n":  false,
		"UPDATE t SET n = n + 1 WHERE id IN (SELECT 1)":    false,
		"UPDATE checked SET n = n - 1 WHERE id = 1":        false,
		"INSERT INTO t VALUES (1) ON CONFLICT DO NOTHING":  false,
		"INSERT INTO t VALUES (1, (SELECT max(n) FROM t))": false,
		"DELETE FROM t WHERE id = 1":                       false,
	} {
		raws, err := sql.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		stmt, err := sql.Bind(raws[0], m.Cat, sql.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := commutes(&bound{stmt: stmt, state: catalogState{cat: m.Cat}}); got != want {
			t.Errorf("%s: got %v", text, got)
		}
	}
}

func TestNextOwnerOfAPassedLockIsBehindAllEarlierOnes(t *testing.T) {
	var l RowLockTable
	a, b, c := newLockOwner(1), newLockOwner(2), newLockOwner(3)
	l.TryAcquire(a, exclusiveLocks("kept", "total"))
	decideA := l.PassOn(a, 1)
	if l.TryAcquire(b, exclusiveLocks("kept")) != a ||
		l.TryAcquire(b, exclusiveLocks("total")) != nil {
		t.Fatal("the wrong locks were passed on")
	}
	l.PassOn(b, 0)()
	l.TryAcquire(c, exclusiveLocks("total"))
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	if !c.Behind() || c.AwaitPredecessors(canceled) == nil {
		t.Fatal("the third owner does not wait for the first")
	}
	decideA()
	if err := c.AwaitPredecessors(t.Context()); err != nil || c.Behind() {
		t.Fatalf("after both decisions: %v", err)
	}
	l.Release(a, 0)
	if l.Release(c, 0); l.Any() {
		t.Error("the table is not empty")
	}
}
