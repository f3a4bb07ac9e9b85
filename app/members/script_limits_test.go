package members_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/link"
	"weir/app/members"
	"weir/app/units"
	"weir/testnet/abcisim"
)

func TestLimitsOfScripts(t *testing.T) {
	x := abcisim.NewScript(t, "orgs=(alpha, beta)")
	x.KeepOneNode()
	x.Block(nil)
	x.SignAs("alpha")
	atLimit := func(state string, limit int, statement func(n int) string) {
		t.Helper()
		if got := x.Exec(statement(limit+1), false); !strings.HasPrefix(got, "ERROR "+state) {
			t.Errorf("%.60s gives %s, want %s", statement(limit+1), got, state)
		}
		x.MustExec(statement(limit))
	}
	atLimit("22023", members.MaxPledged, func(n int) string {
		return fmt.Sprintf("CALL propose('CREATE ROLE j JOINT (alpha) WITH (share = %d)')", n)
	})
	const another = "CALL propose('CREATE ROLE k JOINT (alpha) WITH (share = 1)')"
	if got := x.Exec(another, false); !strings.HasPrefix(got, "ERROR 53400") {
		t.Errorf("one more percent gives %s", got)
	}
	atLimit("54000", members.MaxScriptBytes, func(n int) string {
		return fmt.Sprintf("CALL propose('%-*s', role => 'j')", n, "CREATE TABLE t (n int)")
	})
	schedule := func(days int) string {
		return fmt.Sprintf("CALL propose('DELETE FROM t', role => 'j', at => now() + interval '%d days')",
			days)
	}
	atLimit("22023", members.MaxScheduleDays, schedule)
	for range members.MaxOpenScripts - 1 {
		x.MustExec(schedule(1))
	}
	if got := x.Exec(schedule(1), false); !strings.HasPrefix(got, "ERROR 53400") {
		t.Errorf("one more open script gives %s", got)
	}
}

func TestHistoryKeepsLongDefinitions(t *testing.T) {
	x := abcisim.NewScript(t, "orgs=(alpha, beta)")
	x.KeepOneNode()
	x.Block(nil)
	x.SignAs("alpha")
	x.MustExec("CREATE TABLE t (n int)")
	for _, size := range []int{members.MaxDefinitionText, members.MaxDefinitionText + 1} {
		const head, tail = "ALTER TABLE t /*", "*/ ADD COLUMN c%07d int"
		text := fmt.Sprintf(head+"%*s"+tail, size-len(head+tail)-3, "", size)
		x.MustExec(text)
		got := x.Query("SELECT length(text), right(text, 3) FROM weir_definitions " +
			"ORDER BY height DESC LIMIT 1")
		want := fmt.Sprint(members.MaxDefinitionText, " | int")
		if size > members.MaxDefinitionText {
			want = fmt.Sprint(members.MaxDefinitionText+4, " | ...")
		}
		if strings.TrimSpace(got) != want {
			t.Errorf("a statement of %d bytes is recorded as %s, want %s", len(text), got, want)
		}
	}
}

func TestServerOfRemovedMemberHasAnOwner(t *testing.T) {
	x := abcisim.NewScript(t, "orgs=(alpha, beta, gamma)")
	x.Block(nil)
	x.SignAs("gamma")
	x.MustExec("CREATE SERVER north FOREIGN DATA WRAPPER weir OPTIONS (trust '1:" +
		strings.Repeat("AB", 32) + "')")
	x.SignAs("alpha")
	x.MustExec("CALL propose('DROP ROLE gamma')")
	x.SignAs("beta")
	x.MustExec("CALL vote(1, true)")
	if s := link.LoadServer(x.Snapshot().Reader(units.KindLinks), "north"); s.Owner != "network" {
		t.Errorf("the server belongs to %s", s.Owner)
	}
}
