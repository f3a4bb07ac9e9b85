package abcisim

import (
	"crypto/ed25519"
	"fmt"
	"testing"

	"weir/app/members"
	"weir/app/tx"
	"weir/protocol"
)

func TestKeyOfVersion1CanBeReplaced(t *testing.T) {
	x := NewScript(t, "version=1 orgs=(alpha)")
	x.SignAs("alpha")
	x.MustExec(fmt.Sprintf(`
		CREATE TABLE protocol_owners (validator text PRIMARY KEY, organisation text, admin_key text);
		INSERT INTO protocol_owners VALUES ('%s', 'alpha', '%x');
		CREATE TABLE protocol_upgrade (version integer PRIMARY KEY, height bigint, note text);
		INSERT INTO protocol_upgrade VALUES (2, 7, '')`,
		members.AddressOf(x.council.founders[0].Key), OrgKey("alpha").Public()))
	x.Command("blocks n=4", "")
	replace := fmt.Sprintf("CALL replace_key('alpha', '%x', '%x')",
		OrgKey("alpha").Public(), OrgKey("new").Public())
	x.ExecAndRestart(replace, "42704")
	x.upgradeToVersion3()
	x.SignAs("alpha")
	x.MustExec(replace)
}

// withLegacyRole upgrades a network from version 1 to a later one, so that the role old belongs to
// neither alpha nor beta. vote puts a statement to their vote, and checks the outcome.
func withLegacyRole(t *testing.T, version int, args string) (
	x *Script, vote func(statement, want string),
) {
	x = NewScript(t, "version=1 orgs=(old, alpha)", args)
	x.SignAs("old")
	x.MustExec(fmt.Sprintf(`
		CREATE TABLE protocol_owners (validator text PRIMARY KEY, organisation text, admin_key text);
		INSERT INTO protocol_owners VALUES ('%s', 'beta', '%x'), ('%s', 'alpha', '%x');
		CREATE TABLE protocol_upgrade (version integer PRIMARY KEY, height bigint, note text);
		INSERT INTO protocol_upgrade VALUES (2, 7, '')`,
		members.AddressOf(x.council.founders[0].Key), OrgKey("beta").Public(),
		members.AddressOf(x.council.founders[1].Key), OrgKey("alpha").Public()))
	x.Command("blocks n=4", "")
	proposals := 0
	vote = func(statement, want string) {
		t.Helper()
		proposals++
		x.Command("exec as=alpha", "CALL propose($$"+statement+"$$)")
		x.Command("exec as=beta", fmt.Sprintf("CALL vote(%d, true)", proposals))
		x.expect(x.Query(fmt.Sprint("SELECT * FROM weir_proposals WHERE id = ", proposals)), want)
	}
	vote("ALTER ROLE old SET organisation = 'alpha'", "42501")
	if version == 2 {
		return x, vote
	}
	name := protocol.UpgradeName("", 3)
	vote(fmt.Sprintf("CALL upgrade(3, %d, '%s')", x.Height()+14, name), "passed")
	x.supports("alpha")
	x.actor = &actor{role: "beta", key: GatewayKey("old")}
	x.MustExec("CALL supports(3)")
	x.Command("blocks n=14", "")
	return x, vote
}

func TestAdmissionKeepsTheNodesOfARoleWithoutOrganisation(t *testing.T) {
	for version, kept := range map[int]uint32{2: tx.CodeKeyNotInRole, 3: 0} {
		x, vote := withLegacyRole(t, version, "any_gateway")
		vote(fmt.Sprintf("CREATE ROLE gamma ADMIN '%x'", OrgKey("gamma").Public()), "passed")
		x.SignAs("gamma")
		x.MustExec(fmt.Sprintf("CALL add_node('gamma', '%x')", GatewayKey("gamma").Public()))
		for node, want := range map[string]uint32{
			"old": kept, "alpha": kept, "gamma": tx.CodeKeyNotInRole,
		} {
			x.actor = &actor{role: "old", key: GatewayKey(node)}
			if code := x.CheckTx(x.SignSQL("CREATE TABLE t (n int)")); code != want {
				t.Errorf("version %d: node %s gets code %d, want %d", version, node, code, want)
			}
		}
	}
}

func TestKeyOfARoleWithoutOrganisationCanBeDropped(t *testing.T) {
	x, vote := withLegacyRole(t, 3, "")
	drop := fmt.Sprintf("CALL drop_key('old', '%x')", OrgKey("old").Public())
	x.expect(x.Command("exec as=alpha", drop), "42501")
	vote("ALTER ROLE network SET organisation = 'alpha'", "42501")
	vote("ALTER ROLE old SET organisation = 'old'", "42704")
	vote("ALTER ROLE old SET organisation = 'alpha'", "passed")
	vote("ALTER ROLE old SET organisation = 'beta'", "42501")
	x.Restart()
	x.expect(x.Command("exec as=alpha", drop), "ok")
	for _, key := range []ed25519.PrivateKey{OrgKey("old"), GatewayKey("old")} {
		x.actor = &actor{role: "old", key: key}
		if code := x.CheckTx(x.SignSQL("CREATE TABLE t (n int)")); code != tx.CodeKeyNotInRole {
			t.Errorf("a former key gets code %d", code)
		}
	}
}
