package members_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/link"
	"weir/app/members"
	"weir/app/units"
	"weir/client/verify"
	"weir/ledger/refusal"
	"weir/protocol"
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
	atLimit("53400", members.MaxPledged, func(n int) string {
		return fmt.Sprintf("CALL propose('CREATE ROLE j JOINT (alpha, beta) "+
			"WITH (approvals = 1, share = %d)')", n)
	})
	x.SignAs("beta")
	x.MustExec("CALL vote(1, true)")
	const another = "CALL propose('CREATE ROLE k JOINT (alpha, beta) WITH (share = 1)')"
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
	for i := range 2 {
		x.MustExec("CREATE TABLE old (n int)")
		size, head, tail := members.MaxDefinitionText+i, "DROP TABLE", "old"
		text := head + strings.Repeat(" ", size-len(head+tail)) + tail
		x.MustExec(text)
		got := x.Query("SELECT length(text), right(text, 3) FROM weir_definitions " +
			"ORDER BY height DESC LIMIT 1")
		want := fmt.Sprint(members.MaxDefinitionText, " | old")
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

func TestViewOfVersion3IsHandedOverAfterTheUpgrade(t *testing.T) {
	x := abcisim.NewScript(t, "version=3 orgs=(alpha, beta)")
	x.Block(nil)
	x.SignAs("alpha")
	x.MustExec(fmt.Sprintf(`CREATE TABLE t (n int); INSERT INTO t VALUES (1), (2);
		CREATE MATERIALIZED VIEW total AS SELECT sum(n) FROM t;
		CALL propose($$CALL upgrade(4, 30, '%s')$$)`, protocol.UpgradeName("", 4)))
	x.Command("exec as=beta", "CALL vote(1, true)")
	x.Command("exec as=alpha gateway", "CALL supports(4)")
	x.Command("exec as=beta gateway", "CALL supports(4)")
	x.Command("blocks n=25", "")
	demand := verify.Demand{ApprovedBy: []string{"beta"}}
	if _, err := x.Verdict("TABLE alpha.total", demand); err == nil {
		t.Error("beta has approved alpha's own view")
	}
	x.SignAs("beta")
	x.MustExec(`CALL propose('CREATE ROLE clearing JOINT (alpha, beta);
		ALTER MATERIALIZED VIEW alpha.total OWNER TO clearing')`)
	x.SignAs("alpha")
	x.MustExec("CALL vote(2, true); INSERT INTO t VALUES (4)")
	if v, err := x.Verdict("TABLE alpha.total", demand); err != nil || *v.Answer.Rows[0][0] != "7" {
		t.Errorf("the joint view gives %v, %v", v, err)
	}
	got := x.Query("SELECT string_agg(change || ' ' || owner, ', ' ORDER BY height) " +
		"FROM weir_definitions")
	if want := "existing alpha, alter clearing"; strings.TrimSpace(got) != want {
		t.Errorf("the history is %s, want %s", got, want)
	}
}

func TestProofWithoutItsLargeRulesMeetsNoDemand(t *testing.T) {
	x := abcisim.NewScript(t, "orgs=(alpha, beta)")
	x.KeepOneNode()
	x.Block(nil)
	x.SignAs("alpha")
	x.MustExec("CREATE TABLE t (s text CHECK (s <> '" + strings.Repeat("x", 250_000) + "')); " +
		"CREATE MATERIALIZED VIEW v AS TABLE t")
	demand := verify.Demand{ApprovedBy: []string{"alpha"}}
	if _, err := x.Verdict("TABLE alpha.v", demand); err != nil {
		t.Fatal(err)
	}
	for i := range 16 { // each adds the text of the table to its history
		x.MustExec(fmt.Sprintf("ALTER TABLE t ADD c%d int", i))
	}
	if _, err := x.Verdict("TABLE alpha.v", verify.Demand{}); err != nil {
		t.Error(err)
	}
	if _, err := x.Verdict("TABLE alpha.v", demand); refusal.CodeOf(err) != refusal.Rules {
		t.Errorf("the demand gives %v", err)
	}
}

func TestIntervalsOfRecurringScripts(t *testing.T) {
	x := abcisim.NewScript(t, "orgs=(alpha, beta)")
	x.KeepOneNode()
	x.Block(nil)
	x.SignAs("alpha")
	x.MustExec("CALL propose('CREATE ROLE j JOINT (alpha, beta)')")
	x.SignAs("beta")
	x.MustExec("CALL vote(1, true)")
	for _, c := range [][2]string{
		{"1 second", "ok"},
		{"0.999999 seconds", "ERROR 22023"},
		{"750 days", "ok"},
		{"750 days 0.000001 seconds", "ERROR 22023"},
	} {
		got := x.Exec("CALL propose($$CALL repeat_every('"+c[0]+"')$$, role => 'j', at => '2026-02-01')",
			false)
		if !strings.HasPrefix(got, c[1]) {
			t.Errorf("%s gives %s", c[0], got)
		}
	}
}

func TestVoteAgainstCanBeChanged(t *testing.T) {
	for version, want := range map[string]string{"4": "rejected", "5": "passed"} {
		x := abcisim.NewScript(t, "orgs=(alpha, beta) version="+version)
		x.KeepOneNode()
		x.Block(nil)
		x.SignAs("alpha")
		x.MustExec("CALL propose('CREATE ROLE j JOINT (alpha, beta)')")
		x.SignAs("beta")
		x.MustExec("CALL vote(1, false)")
		x.Exec("CALL vote(1, true)", false)
		if got := strings.TrimSpace(x.Query("SELECT state FROM weir_proposals")); got != want {
			t.Errorf("on version %s the proposal is %s", version, got)
		}
	}
}
