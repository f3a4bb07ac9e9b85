package abcisim

import (
	"fmt"
	"testing"

	"weir/app/members"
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
