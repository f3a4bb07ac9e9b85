package members_test

import (
	"fmt"
	"testing"

	"weir/app/members"
	"weir/app/replicated"
	"weir/app/units"
	"weir/protocol"
	"weir/stream/batch"
	"weir/stream/row"
	"weir/testnet/abcisim"
)

// TestLongRowOfASystemTable is a regression test: a node address or an upgrade name that was too
// long for a row crashed all validators.
func TestLongRowOfASystemTable(t *testing.T) {
	x := abcisim.Restarting(t, 2, "orgs=alpha")
	x.Block(nil)
	x.SignAs("alpha")
	x.ExecAndRestart(fmt.Sprintf("CALL add_node('n', '%x', repeat('x', %d))",
		abcisim.GatewayKey("n").Public(), row.MaxRowBytes), "54000")
	for _, n := range []int{row.MaxRowBytes, members.MaxUpgradeBytes + 1, members.MaxUpgradeBytes} {
		x.ExecAndRestart(fmt.Sprintf("CALL propose($$CALL upgrade(3, 100, repeat('x', %d))$$)", n), "ok")
	}
	got := x.Query("SELECT state, code FROM weir_proposals ORDER BY id")
	if want := "  failed | 54000\n  failed | 54000\n  passed | NULL\n"; got != want {
		t.Errorf("the proposals are\n%s", got)
	}
}

// TestOwnerWithALongName is a regression test: an organisation with an invalid role name crashed
// all validators in the first block of version 2.
func TestOwnerWithALongName(t *testing.T) {
	for _, n := range []int{64, 65, 2000} {
		x := abcisim.Restarting(t, protocol.First)
		x.ExecAndRestart(fmt.Sprintf(`
			CREATE TABLE protocol_owners (validator text PRIMARY KEY, organisation text, admin_key text);
			INSERT INTO protocol_owners VALUES ('a', repeat('x', %d), '%x');
			CREATE TABLE protocol_upgrade (version integer PRIMARY KEY, height bigint, note text);
			INSERT INTO protocol_upgrade VALUES (2, 7, '')`, n, abcisim.OrgKey("x").Public()), "ok")
		x.RequireViewsLive()
		got := x.Query("SELECT count(*) FROM weir_orgs WHERE org LIKE 'x%'")
		if (got == "  1\n") != (n == 64) {
			t.Errorf("a name of %d bytes: %s", n, got)
		}
	}
}

// TestOwnersOfAnybody is a regression test: a role with only CREATE could choose who controls the
// network.
func TestOwnersOfAnybody(t *testing.T) {
	x := abcisim.Restarting(t, protocol.First)
	x.AsFleet = true
	x.ExecAndRestart(fmt.Sprintf(`
		CREATE TABLE protocol_owners (validator text PRIMARY KEY, organisation text, admin_key text);
		INSERT INTO protocol_owners VALUES ('a', 'taker', '%x')`,
		abcisim.OrgKey("x").Public()), "ok 1")
	x.AsFleet = false
	x.ExecAndRestart(
		`CREATE TABLE protocol_upgrade (version integer PRIMARY KEY, height bigint, note text);
		INSERT INTO protocol_upgrade VALUES (2, 8, '')`, "ok 1")
	x.RequireViewsLive()
	if got := x.Query("SELECT org FROM weir_orgs"); got != "  weir\n" {
		t.Errorf("the organisations are\n%s", got)
	}
}

func TestScanOfASystemTableIsCharged(t *testing.T) {
	for version, want := range map[uint32]int64{2: 0, 3: 2} {
		snap := abcisim.SingleNode(t, fmt.Sprint("orgs=(alpha, beta) version=", version)).Snapshot()
		s := &members.State{State: snap.State(), Budget: &batch.Budget{Left: 100}}
		s.Overlay = func(id uint32) *replicated.Overlay {
			return replicated.NewOverlay(snap.Version.Reader(units.RowsOf(snap.Catalog.ByID(id))))
		}
		if s.Rows(&members.Validators); 100-s.Budget.Left != want {
			t.Errorf("version %d charges %d, want %d", version, 100-s.Budget.Left, want)
		}
	}
}
