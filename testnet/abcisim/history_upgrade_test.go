package abcisim

import (
	"testing"

	"weir/protocol"
)

// A history created under protocol version 2 keeps one version per block. It can be read as of a
// time, pruned, erased from, and replaced by a history with one version per transaction.
func TestHistoryAfterUpgrade(t *testing.T) {
	x := votedUpgrade(t, protocol.UpgradeName("", 3), "")
	for _, org := range fourOrgs {
		x.supports(org)
	}
	x.execAs("alpha", "CREATE TABLE old (id int PRIMARY KEY, n int) WITH (history = true)", "ok 0\n")
	x.execAs("alpha", "INSERT INTO old VALUES (1, 1), (2, 1)", "ok 2\n")
	if x.nodes[0].rules != 2 {
		t.Fatal("the table was made after the upgrade")
	}
	for x.nodes[0].rules != 3 {
		x.Block(nil)
	}
	has := func(query, want string) {
		t.Helper()
		if got := x.Query(query); got != want {
			t.Errorf("%s gives\n%swant\n%s", query, got, want)
		}
	}
	x.execAs("alpha", "UPDATE old SET n = 2", "ok 2\n")
	has("SELECT sum(n) FROM alpha.old FOR SYSTEM_TIME AS OF now()", "  4\n")
	has("SELECT count(*) FROM alpha.old FOR SYSTEM_TIME AS OF '2000-01-01'", "  0\n")
	x.execAs("alpha", "ALTER TABLE old ADD twice int GENERATED ALWAYS AS (2 * n) STORED", "ok 0\n")
	has("SELECT sum(twice) FROM alpha.old FOR SYSTEM_TIME AS OF now()", "  8\n")
	x.execAs("alpha", "ERASE FROM old WHERE id = 1",
		"ok 0\nNOTICE 00000: versions erased from \"old\": 4\n")
	x.execAs("alpha", "ALTER TABLE old SET (history_retention = '1 microsecond')", "ok 0\n")
	x.Block(nil)
	has("SELECT id, n FROM alpha.old_history", "  2 | 2\n")
	x.execAs("alpha", "ALTER TABLE old DROP SYSTEM VERSIONING", "ok 0\n")
	x.execAs("alpha", "ALTER TABLE old ADD SYSTEM VERSIONING", "ok 0\n")
	x.execAs("alpha", "UPDATE old SET n = 3", "ok 1\n")
	has("SELECT n, weir_role FROM alpha.old_history ORDER BY 1", "  2 | NULL\n  3 | alpha\n")
}
