package abcisim

import (
	"errors"
	"fmt"
	"testing"

	"weir/app/members"
	"weir/protocol"
	"weir/stream/row"
)

var fourOrgs = []string{"alpha", "beta", "gamma", "delta"}

// votedUpgrade returns a network of protocol version 2 that has voted to upgrade to version 3 at
// block 14.
func votedUpgrade(t *testing.T, name, parameters string) *Script {
	return votedUpgradeFrom(t, 2, name, parameters)
}

func votedUpgradeFrom(t *testing.T, version uint32, name, parameters string) *Script {
	x := NewScript(t, fmt.Sprintf("version=%d orgs=(alpha, beta, gamma, delta) ", version)+parameters)
	x.execAs("alpha", "CREATE TABLE t (id int PRIMARY KEY)", "ok 0\n")
	x.execAs("alpha", "CREATE MATERIALIZED VIEW v AS SELECT count(*) AS n FROM t", "ok 0\n")
	x.execAs("alpha", fmt.Sprintf("CALL propose($$CALL upgrade(%d, 14, '%s')$$)", version+1, name),
		"ok 0\nNOTICE 00000: this is proposal 1\n")
	x.execAs("beta", "CALL vote(1, true)", "ok 0\n")
	x.execAs("gamma", "CALL vote(1, true)", "ok 0\n")
	return x
}

// TestCrashesAroundVote crashes nodes around a voted upgrade to version 3, which all nodes support.
func TestCrashesAroundVote(t *testing.T) {
	for _, every := range []string{"1", "100"} {
		x := votedUpgrade(t, protocol.UpgradeName("", 3), "checkpoint_blocks="+every)
		for _, org := range fourOrgs {
			x.supports(org)
		}
		for i := range 8 {
			x.execAs("alpha", fmt.Sprintf("INSERT INTO t VALUES (%d)", i), "ok 1\n")
		}
		if x.nodes[0].rules != 3 {
			t.Fatalf("after block %d the network has version %d", len(x.history), x.nodes[0].rules)
		}
		x.crashAround(14, 3)
	}
}

// TestOtherDraftIsNotExecuted checks that a node announces a version only for the draft that it
// implements, and stops before the first block if the network upgrades to a different draft.
func TestOtherDraftIsNotExecuted(t *testing.T) {
	previous := protocol.Newest - 1
	for name, want := range map[string]uint32{
		protocol.UpgradeName("ours", protocol.Newest):     protocol.Newest,
		fmt.Sprintf("later (draft %d)", protocol.Draft+1): previous,
	} {
		x := votedUpgradeFrom(t, previous, name, "")
		n := x.nodes[0]
		if _, got := members.Supports(n.app.Snapshot(), "alpha"); got != want {
			t.Errorf("%s: the node announces version %d, want %d", name, got, want)
		}
		for _, org := range fourOrgs {
			x.supports(org)
		}
		for len(x.history) < 13 {
			x.Block(nil)
		}
		_, err := n.app.FinalizeBlock(t.Context(), x.history[12].request(14))
		if _, stops := errors.AsType[protocol.Unsupported](err); stops != (want == previous) {
			t.Errorf("%s: block 14: %v", name, err)
		}
	}
}

// TestNewestVersionCanBeUpgraded votes for a version that does not exist yet, which is the only way
// to correct frozen rules. This release must stop if the validators support it, and else continue.
func TestNewestVersionCanBeUpgraded(t *testing.T) {
	for _, ready := range [][]string{nil, fourOrgs} {
		x := votedUpgradeFrom(t, protocol.Newest, "next", "")
		for _, org := range ready {
			x.supports(org)
		}
		for len(x.history) < 13 {
			x.Block(nil)
		}
		_, err := x.nodes[0].app.FinalizeBlock(t.Context(), x.history[12].request(14))
		_, stops := errors.AsType[protocol.Unsupported](err)
		if stops != (ready != nil) || !stops && err != nil {
			t.Errorf("with the support of %q, block 14: %v", ready, err)
		}
	}
}

// TestPackedRowsInFirstBlockOfVersion3 checks that the upgrade rejects no compressed payloads,
// since version 2 already supports them.
func TestPackedRowsInFirstBlockOfVersion3(t *testing.T) {
	x := votedUpgrade(t, protocol.UpgradeName("", 3), "")
	x.execAs("alpha", visits, "ok 0\n")
	for _, org := range fourOrgs {
		x.supports(org)
	}
	x.actor = x.named("alpha")
	for minute := 0; len(x.history) < 15; minute++ {
		spec := packedSpec(t, row.Format2.Payload(visitRows(minute), 200))
		if code := x.batchOf200("alpha.visits", spec); code != 0 {
			t.Errorf("block %d: code %d", len(x.history), code)
		}
	}
	if x.nodes[0].rules != 3 {
		t.Errorf("the network has version %d", x.nodes[0].rules)
	}
}

// execAs runs a statement signed by an organisation, and checks its output.
func (x *Script) execAs(org, statement, want string) {
	x.t.Helper()
	x.actor = x.named(org)
	if got := x.Exec(statement, false); got != want {
		x.t.Fatalf("%s: %s: %s", org, statement, got)
	}
}

// supports makes an organisation's node announce its support for the next version.
func (x *Script) supports(org string) {
	x.t.Helper()
	x.actor = &actor{role: org, key: GatewayKey(org)}
	if got := x.Exec(fmt.Sprintf("CALL supports(%d)", x.nodes[0].rules+1), false); got != "ok 0\n" {
		x.t.Fatal(got)
	}
}
