package abcisim

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/app/tx"
	"weir/protocol"
)

func TestVersion4RefusesToRevokeUsage(t *testing.T) {
	x := SingleNode(t, "version=4")
	x.MustExec("CREATE TABLE t (s text)")
	x.installThisRelease()
	for text, refused := range map[string]bool{
		"REVOKE USAGE ON SCHEMA public FROM weir":                       true,
		"revoke /* */ all privileges on schema public from weir":        true,
		"DO 'BEGIN REVOKE USAGE ON SCHEMA public FROM weir; END'":       true,
		"CALL propose('REVOKE CREATE, USAGE ON SCHEMA s FROM weir')":    true,
		"REVOKE CREATE ON SCHEMA public FROM weir":                      false,
		"REVOKE USAGE ON ALL SEQUENCES IN SCHEMA public FROM weir":      false,
		"INSERT INTO t VALUES ('REVOKE USAGE ON SCHEMA public FROM a')": false,
	} {
		_, err := x.App().Offer(x.statements(text))
		if rej := tx.AsReject(err); (rej != nil && rej.SQLState == "0A000") != refused {
			t.Errorf("%s: got %v", text, err)
		}
	}
}

func TestLimitsOfDefaultPrivilegesAndOffers(t *testing.T) {
	x := NewScript(t, "orgs=(alpha, beta)")
	x.KeepOneNode()
	x.Block(nil)
	var roles, create []string
	for i := range auth.MaxOffers {
		roles = append(roles, fmt.Sprint("r", i))
		create = append(create, "CREATE ROLE "+roles[i])
	}
	x.SignAs("beta")
	if out := x.Exec(strings.Join(create, ";\n"), true); strings.Contains(out, "ERROR") {
		t.Fatal(out)
	}
	x.SignAs("alpha")
	all := strings.Join(roles, ", ")
	x.MustExec("CREATE ROLE staff; GRANT staff TO " + all)
	for _, kind := range []string{"TABLES", "SEQUENCES", "ROUTINES", "SCHEMAS"} {
		x.MustExec("ALTER DEFAULT PRIVILEGES GRANT ALL ON " + kind + " TO " + all)
	}
	for _, text := range []string{
		"GRANT staff TO beta", "ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO beta",
	} {
		if out := x.Exec(text, false); !strings.Contains(out, "54000") {
			t.Errorf("%s: %s", text, out)
		}
	}
}

func TestUpgradeClosesDefiners(t *testing.T) {
	x := votedUpgradeFrom(t, 4, protocol.UpgradeName("", 5), "")
	x.SignAs("alpha")
	x.MustExec(`CREATE PROCEDURE p() SECURITY DEFINER LANGUAGE plpgsql AS 'BEGIN END';
		GRANT EXECUTE ON PROCEDURE p TO gamma`)
	x.execAs("beta", "CALL alpha.p()", "ok 0\n")
	for _, org := range fourOrgs {
		x.supports(org)
	}
	x.Command("blocks n=6", "")
	x.execAs("gamma", "CALL alpha.p()", "ok 0\n")
	x.execAs("beta", "CALL alpha.p()", "ERROR 42501: permission denied for procedure p\n"+
		"HINT: Its owner, \"alpha\", can GRANT EXECUTE on it.\n")
}
