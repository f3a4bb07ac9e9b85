package abcisim

import (
	"fmt"
	"testing"

	"weir/app/members"
	"weir/app/rules"
	"weir/stream/row"
)

// TestLongRowOfASystemTable: the address of a node, or the name of an upgrade, that no row could
// hold stopped all validators.
func TestLongRowOfASystemTable(t *testing.T) {
	x := restarting(t, rules.Stable, arguments("orgs=alpha")...)
	x.block(nil)
	x.actor = x.named("alpha")
	x.stores(fmt.Sprintf("CALL add_node('n', '%x', repeat('x', %d))",
		[32]byte(publicKey(gatewayOf("n"))), row.MaxRowBytes), "54000")
	for _, n := range []int{row.MaxRowBytes, members.MaxUpgradeBytes + 1, members.MaxUpgradeBytes} {
		x.stores(fmt.Sprintf("CALL propose($$CALL upgrade(3, 100, repeat('x', %d))$$)", n), "ok")
	}
	got := x.query("SELECT state, code FROM weir_proposals ORDER BY id")
	if want := "  failed | 54000\n  failed | 54000\n  passed | NULL\n"; got != want {
		t.Errorf("the proposals are\n%s", got)
	}
}

// TestOwnerWithALongName: an organisation whose name no role can have stopped all validators in the
// first block of version 2.
func TestOwnerWithALongName(t *testing.T) {
	for _, n := range []int{64, 65, 2000} {
		x := restarting(t, rules.First)
		x.stores(fmt.Sprintf(`
			CREATE TABLE protocol_owners (validator text PRIMARY KEY, organisation text, admin_key text);
			INSERT INTO protocol_owners VALUES ('a', repeat('x', %d), '%x');
			CREATE TABLE protocol_upgrade (version integer PRIMARY KEY, height bigint, note text);
			INSERT INTO protocol_upgrade VALUES (2, 7, '')`, n, [32]byte(publicKey(orgKey("x")))), "ok")
		x.staysLive()
		got := x.query("SELECT count(*) FROM weir_orgs WHERE org LIKE 'x%'")
		if (got == "  1\n") != (n == 64) {
			t.Errorf("a name of %d bytes: %s", n, got)
		}
	}
}

// TestOwnersOfAnybody: a role that may only create could name who gets the network.
func TestOwnersOfAnybody(t *testing.T) {
	x := restarting(t, rules.First)
	x.fleet = true
	x.stores(fmt.Sprintf(`
		CREATE TABLE protocol_owners (validator text PRIMARY KEY, organisation text, admin_key text);
		INSERT INTO protocol_owners VALUES ('a', 'taker', '%x')`,
		[32]byte(publicKey(orgKey("x")))), "ok 1")
	x.fleet = false
	x.stores(`CREATE TABLE protocol_upgrade (version integer PRIMARY KEY, height bigint, note text);
		INSERT INTO protocol_upgrade VALUES (2, 8, '')`, "ok 1")
	x.staysLive()
	if got := x.query("SELECT org FROM weir_orgs"); got != "  weir\n" {
		t.Errorf("the organisations are\n%s", got)
	}
}
