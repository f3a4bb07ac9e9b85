package node_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/node/config"
	"weir/node/nodetest"
	"weir/protocol"
)

func TestPastStatesDoNotRestoreLostPrivileges(t *testing.T) {
	n := makeNetworkOf(t, protocol.Drafted, func(*parameters) {}, withCustomers)
	w := &leakProbe{network: n}
	w.serve(t, &config.Access{TrustLocal: true})
	w.owner = w.connect(t)
	w.exec(t, `CREATE TABLE revoked AS SELECT '`+marker+`' AS v; CREATE TABLE hidden AS TABLE revoked;
		CREATE TABLE own (v text); GRANT ALL ON revoked, hidden, own TO alice;
		CREATE SEQUENCE q; GRANT ALL ON SEQUENCE q TO alice`)
	before := newest(t, n)
	w.exec(t, "REVOKE ALL ON revoked FROM alice; ALTER TABLE hidden ENABLE ROW LEVEL SECURITY")
	asOf := fmt.Sprint(" AS OF HEIGHT ", before)
	begin := fmt.Sprintf("BEGIN ISOLATION LEVEL REPEATABLE READ; SET TRANSACTION SNAPSHOT 'h%d';",
		before)
	for _, script := range []string{
		"SELECT v, random() FROM @" + asOf,
		"CREATE TEMP TABLE x (n int); SELECT v FROM @" + asOf,
		"BEGIN; DELETE FROM own; SELECT v FROM @" + asOf,
		"SELECT v, nextval('q') FROM @" + asOf,
		"BEGIN; SELECT v, last_value FROM @, q" + asOf,
		"SELECT v, setval('q', 1) FROM @" + asOf,
		"BEGIN; SELECT v FROM @ FOR UPDATE" + asOf,
		"SELECT v, pg_sleep(0) FROM @" + asOf,
		"SELECT v FROM @, pg_namespace" + asOf,
		"CREATE TEMP TABLE x AS TABLE @" + asOf + "; TABLE x",
		begin + "SELECT v FROM @, q",
		begin + "TABLE @",
		strings.Replace(begin, "REPEATABLE READ", "SERIALIZABLE", 1) + "TABLE @",
		strings.Replace(begin, "REPEATABLE READ", "READ COMMITTED", 1) + "DELETE FROM @ RETURNING v",
		begin + "DECLARE c CURSOR FOR SELECT v, random() FROM @; FETCH c",
		"SELECT v FROM @ FOR UPDATE" + asOf,
		"WITH d AS (DELETE FROM @ RETURNING v) TABLE d" + asOf,
		"BEGIN; SELECT v, random() FROM @" + asOf,
		begin + "SELECT v, random() FROM @",
		begin + "SELECT v FROM @ FOR UPDATE",
		begin + "DELETE FROM @ RETURNING v",
		begin + "INSERT INTO own TABLE @ RETURNING v",
		begin + "DELETE FROM own; TABLE @",
		begin + "SAVEPOINT s; TABLE @",
		begin + "CREATE TEMP TABLE x AS TABLE @; TABLE x",
		"CREATE TEMP TABLE x (n int);" + begin + "TABLE @",
		"CREATE TEMP TABLE x (n int);" + begin + "SELECT v FROM @ LEFT JOIN x ON true",
	} {
		for _, table := range []string{"revoked", "hidden"} {
			alice := nodetest.Connect(t, roleDSN("alice", n.pg))
			for text := range strings.SplitSeq(strings.ReplaceAll(script, "@", table), ";") {
				if got, _ := outcomeOf(t, alice, text); strings.Contains(got, marker) {
					t.Errorf("%s shows the rows of %s", script, table)
				}
			}
			_ = alice.Close(t.Context())
		}
	}
	owner := nodetest.Connect(t, n.url())
	expectOutcome(t, owner, strings.Replace(begin, "REPEATABLE READ", "SERIALIZABLE", 1)+
		"LOCK TABLE hidden IN ACCESS SHARE MODE; SELECT count(*) FROM hidden", "SELECT 1 [[1]]")
	expectOutcome(t, owner, "COMMIT; BEGIN; DELETE FROM hidden", "DELETE 1 []")
}
