package nodetest_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/client"
	"weir/internal/longtest"
	"weir/node/nodetest"
	"weir/protocol"
)

// The table has more rows than a statement can read. The statements are signed, because a session
// would find another way to run those that read too much.
func TestMergeAndCTIDReadRangesOfALargeTable(t *testing.T) {
	longtest.Require(t, "fills a table with 100,000 rows")
	key, err := client.GenerateKey("weir")
	if err != nil {
		t.Fatal(err)
	}
	n := startViewNet(t, protocol.Newest, nodetest.Signs(key.Private))
	operator := nodetest.NewOperator(t, n.URL(), key.Private)
	n.run("CREATE TABLE t (id int PRIMARY KEY, n int)",
		"INSERT INTO t SELECT 1000 * a + b, 0 FROM generate_series(0, 100) a, generate_series(1, 1000) b")
	const merge = `MERGE INTO t USING (VALUES (7), (0)) s (id) ON %s
		WHEN MATCHED THEN UPDATE SET n = 1 WHEN NOT MATCHED THEN INSERT VALUES (id, 1)`
	err = operator.Try(fmt.Sprintf(merge, "t.id + 0 = s.id"))
	if !strings.Contains(fmt.Sprint(err), "100000 rows") {
		t.Errorf("a MERGE that reads all rows: %v", err)
	}
	operator.Exec(fmt.Sprintf(merge, "t.id = s.id"))
	operator.Exec(`DELETE FROM t WHERE id < 100
		AND ctid IN (SELECT ctid FROM t WHERE id BETWEEN 10 AND 99 LIMIT 5)`)
	ctid := func(id string) string { return "'" + n.run("SELECT ctid FROM t WHERE id = "+id) + "'" }
	operator.Exec("UPDATE t SET n = 1 WHERE ctid = " + ctid("500"))
	operator.Exec("DELETE FROM t WHERE ctid IN (" + ctid("1") + "," + ctid("9999") + ")")
	n.expect("SELECT count(*), sum(n) FROM t", "100994|3")
}

func TestMergeNeedsThePrivilegeOfEachAction(t *testing.T) {
	n := startViewNet(t, protocol.Newest, func(g *auth.Genesis) {
		g.Roles = append(g.Roles, auth.Role{Name: "ann", Gateways: []string{auth.AnyWriter}})
	})
	conn, err := pgconn.Connect(t.Context(), n.DSN("ann"))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	ann := &viewSession{t: t, conn: conn}
	n.run("CREATE TABLE t (id int PRIMARY KEY, n int)", "CREATE TABLE s (id int)",
		"INSERT INTO s VALUES (1)", "REVOKE SELECT ON t, s FROM PUBLIC")
	const merge = `MERGE INTO t USING s ON t.id = s.id WHEN NOT MATCHED THEN INSERT VALUES (id, 0)
		WHEN MATCHED AND n > 0 THEN DELETE WHEN MATCHED THEN UPDATE SET n = 1`
	all := []string{"INSERT ON t", "UPDATE ON t", "DELETE ON t", "SELECT ON t", "SELECT ON s"}
	n.run("GRANT " + strings.Join(all, " TO ann; GRANT ") + " TO ann")
	for _, privilege := range all {
		n.run("REVOKE " + privilege + " FROM ann")
		ann.refuses(merge, "42501", "")
		n.run("GRANT " + privilege + " TO ann")
	}
	ann.run("PREPARE m AS "+merge, "EXECUTE m", merge+"; "+merge+"; "+merge)
	ann.expect("SELECT * FROM t", "1|0")
}

func TestAssignmentStaysWithinTheLimitsOfValues(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE TABLE t (a bool[], j jsonb)", "INSERT INTO t VALUES ('{t}', '[]')")
	n.expect("UPDATE t SET a[262144] = true RETURNING cardinality(a)", "262144")
	for _, target := range []string{"a[262145]", "a[0]", "a[-2147483648]", "j[2000000000]"} {
		n.refuses("UPDATE t SET "+target+" = 'true'", "54000", "")
	}
}

// The two keys were found by a search for colliding hashes.
func TestCollidingCTIDsChangeNoRow(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE TABLE t (k text PRIMARY KEY)", "INSERT INTO t VALUES ('3904209'), ('16235886')")
	n.expect("SELECT count(DISTINCT ctid) FROM t", "1")
	n.refuses("DELETE FROM t WHERE ctid = '"+n.run("SELECT min(ctid) FROM t")+"'", "21000", "ctid")
	n.run("DELETE FROM t WHERE ctid IN (SELECT ctid FROM t WHERE k = '3904209')")
	n.expect("SELECT * FROM t", "16235886")
}

// A row of another session takes the number of an uncommitted one. Its value was chosen so that the
// checksums are equal too.
func TestCTIDOfAnUncommittedRowReachesNoOtherRow(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	other, err := n.connectWith(nil)
	if err != nil {
		t.Fatal(err)
	}
	n.run("CREATE TABLE t (a int)", "INSERT INTO t VALUES (-1)", "BEGIN", "INSERT INTO t VALUES (0)")
	ctid := n.run("SELECT ctid FROM t WHERE a = 0")
	other.expect("INSERT INTO t VALUES (6811) RETURNING ctid", ctid)
	n.run("DELETE FROM t WHERE ctid = '" + ctid + "'")
	n.refuses("COMMIT", "40001", "")
	n.expect("SELECT * FROM t", "-1;6811")
}
