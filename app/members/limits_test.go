package members_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/sql"
	"weir/testnet/abcisim"
)

// TestLimitsOfMembers reaches each limit of an organisation and then exceeds it by one. Each of the
// two organisations has half of the shared limits.
func TestLimitsOfMembers(t *testing.T) {
	x := abcisim.NewScript(t, "members")
	x.Block(nil)
	x.SignAs("alpha/alpha-admin")
	key := func(name string, i int) string { return x.ExpandKeys(fmt.Sprintf("<%s-%d>", name, i)) }
	all := func(from, to int, statement func(i int) string) {
		t.Helper()
		var ops []*weirv1.Operation
		for i := from; i <= to; i++ {
			ops = append(ops, tx.StatementOp(statement(i)))
		}
		if said := x.Send(ops, nil); strings.Contains(said, "ERROR") {
			t.Fatalf("within the limit: %s", said)
		}
	}
	refused := func(state, statement string) {
		t.Helper()
		if got := x.Exec(statement, false); !strings.HasPrefix(got, "ERROR "+state) {
			t.Errorf("beyond the limit %.60s gives %s, want %s", statement, got, state)
		}
	}
	role := func(i int) string { return fmt.Sprintf("CREATE ROLE r%d", i) }
	all(3, auth.MaxRoles/2, role) // alpha and its sub-role already exist
	refused("53400", role(0))

	add := func(i int) string { return "CALL add_key('alpha_part', '" + key("k", i) + "')" }
	all(2, auth.MaxKeysPerRole, add)
	refused("54000", add(0))
	if got := x.Exec(add(2), false); strings.HasPrefix(got, "ERROR") {
		t.Errorf("a key that is there cannot be changed: %s", got)
	}

	node := func(i int) string { return fmt.Sprintf("CALL add_node('n%d', '%s')", i, key("n", i)) }
	all(2, auth.MaxGateways/2, node)
	refused("53400", node(0))

	writers := func(n int) string {
		names := make([]string, n)
		for i := range names {
			names[i] = fmt.Sprint("w", i)
		}
		return "CALL add_key('r3', '" + key("w", 0) + "', '" + strings.Join(names, ",") + "')"
	}
	all(auth.MaxWriters, auth.MaxWriters, writers)
	refused("54000", writers(auth.MaxWriters+1))

	all(1, 17, func(i int) string { return fmt.Sprintf("CREATE TABLE t%d (id int PRIMARY KEY)", i) })
	names := func(n int, name string, first int) string {
		list := make([]string, n)
		for i := range list {
			list[i] = fmt.Sprint(name, i+first)
		}
		return strings.Join(list, ", ")
	}
	grant := func(tables, roles int) string {
		return "GRANT INSERT ON " + names(tables, "t", 1) + " TO " + names(roles, "r", 3)
	}
	all(0, 0, func(int) string { return grant(16, sql.MaxGrants/16) })
	refused("54000", grant(17, (sql.MaxGrants+1)/17)) // 4097 = 17 * 241
}
