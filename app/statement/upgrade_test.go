package statement

import (
	"strings"
	"testing"

	"weir/protocol"
)

func TestStatementsOfAnUpgrade(t *testing.T) {
	const byTable, byVote, never = 1, 2, 0
	for text, want := range map[string]int{
		"CREATE TABLE protocol_upgrade (version integer PRIMARY KEY, height bigint, note text)": byTable,
		"insert into Protocol_Owners values ('26', 'alpha', '3b'), ('27', 'it''s', NULL);":      byTable,
		"INSERT INTO protocol_upgrade VALUES (2, 9, '') " +
			"ON CONFLICT (version) DO UPDATE SET height = EXCLUDED.height": byTable,
		"UPDATE protocol_upgrade SET height = $1 WHERE version = 2":  byTable,
		"INSERT INTO protocol_upgrade VALUES (2, ('9'::bigint), '')": byTable,
		"DELETE FROM protocol_owners WHERE validator = '26'":         byTable,
		"DROP TABLE IF EXISTS protocol_upgrade":                      byTable,

		"CALL propose($$CALL upgrade(3, 100)$$)":                      byVote,
		"/* now */ CALL propose('CALL upgrade(3, 9, ''a'', NULL)') ;": byVote,

		"CALL vote(7, true)":                 byVote,
		"CALL vote(7, FALSE)":                byVote,
		"CALL supports(5)":                   byVote,
		"CREATE SCHEMA IF NOT EXISTS public": byVote,

		"":                                                          never,
		"'":                                                         never,
		"DELETE FROM t":                                             never,
		"DELETE FROM protocol_upgrades":                             never,
		"DROP TABLE protocol_upgrade, t":                            never,
		"DROP TABLE protocol_upgrade, note":                         never,
		"DROP TABLE protocol_upgrade.note":                          never,
		"DELETE FROM protocol_owners; TABLE t":                      never,
		`DELETE FROM "protocol_owners" "x"`:                         never,
		"DELETE FROM protocol_owners USING t":                       never,
		"CREATE TABLE protocol_owners AS TABLE t":                   never,
		"INSERT INTO protocol_upgrade SELECT * FROM t":              never,
		`INSERT INTO protocol_upgrade VALUES (2, 9, E'\0')`:         never,
		"UPDATE protocol_upgrade SET note = repeat('x', 1000000)":   never,
		"CALL propose('DROP ROLE gamma')":                           never,
		"CALL propose('CALL upgrade(3, 9); DROP ROLE gamma')":       never,
		"CALL propose('CALL upgrade(3, 9)' || '; DROP ROLE gamma')": never,
		"CALL propose($1)":                                          never,
		"CALL vote($1, true)":                                       never,
		"CALL vote(0.9, true)":                                      never,
		"CALL vote(1 + 0, true)":                                    never,
		"CALL vote(1, NOT false)":                                   never,
		"CALL transfer('a', 1)":                                     never,
		"CREATE SCHEMA IF NOT EXISTS public CREATE TABLE t (n int)": never,
	} {
		for version := protocol.First; version < protocol.OldestWritable; version++ {
			needed := want == byTable && version == 1 || want == byVote && version > 1
			if _, ok := ForUpgrade(text, protocol.For(version)); ok != needed {
				t.Errorf("version %d, %s: %v", version, text, ok)
			}
		}
	}
}

func TestOnlyAVoteInFavourApproves(t *testing.T) {
	for text, want := range map[string]int64{"CALL vote(7, true)": 7, "CALL vote(7, false)": 0} {
		if got, _ := ForUpgrade(text, protocol.For(3)); got != want {
			t.Errorf("%s approves %d", text, got)
		}
	}
}

func TestLimitOfAnUpgradesStatement(t *testing.T) {
	text := "CALL supports(5)"
	text += strings.Repeat(" ", maxUpgradeBytes-len(text))
	_, atLimit := ForUpgrade(text, protocol.For(3))
	if _, above := ForUpgrade(text+" ", protocol.For(3)); !atLimit || above {
		t.Errorf("at the limit: %v, above it: %v", atLimit, above)
	}
}
