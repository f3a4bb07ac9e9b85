package planted

import (
	"strings"
	"testing"
)

var (
	dishonestMember = search{"testnet/abcisim", "-test.run=TestDishonestMember$ -dishonest.seeds=60"}
	routineTwins    = search{"node", "-test.run=TestNonInterferenceOfRoutines"}
	lyingNode       = search{"testnet/liar", "-test.run=TestLiesOfTheNewestVersion"}
)

// guardBugs each remove a guard against a dishonest member or node.
var guardBugs = []struct {
	name string
	edit
	search
	symptom string // a regular expression
}{
	{"unconfined-write", edit{
		"app/writeset/confinement.go", "	if !s.code.running {\n		return nil",
		"	if !s.code.running || planted == \"unconfined-write\" {\n		return nil",
	}, dishonestMember, `a change without approval`},
	{"unconfined-read", edit{
		"app/writeset/confinement.go", "def != nil && !s.authorMayRead(r, a, def, read)",
		`def != nil && !s.authorMayRead(r, a, def, read) && planted != "unconfined-read"`,
	}, dishonestMember, `a hidden value is readable`},
	{"talkative-definer", edit{
		"app/writeset/code.go", "err == nil || err.GetFields().Raised {",
		`err == nil || err.GetFields().Raised || planted == "talkative-definer" {`,
	}, dishonestMember, `(?s)a hidden value is returned.*already exists`},
	{"talkative-script", edit{
		"app/execute/script.go", "		rej = r.conceal(rej)\n",
		`if planted != "talkative-script" { rej = r.conceal(rej) }
		`,
	}, dishonestMember, `a hidden value is returned: CALL propose`},
	{"uncapped-power", edit{
		"app/members/target_powers.go", "func capPowers(goals []Candidate) {",
		`func capPowers(goals []Candidate) { if planted == "uncapped-power" { return }`,
	}, dishonestMember, `mallory has a third of the power`},
	{"minted-stake", edit{
		"app/members/stake.go", "	return s.addFreeStake(args[0].S, args[1].I)",
		`if planted == "minted-stake" { s.addFreeStake(who.Role, 1) }
		return s.addFreeStake(args[0].S, args[1].I)`,
	}, dishonestMember, `there are \d+ units`},
	{"unreserved-limit", edit{
		"app/ddl/quota.go", "	had, has := before.byOrganisation(shares), after.byOrganisation(shares)\n",
		`had, has := before.byOrganisation(shares), after.byOrganisation(shares)
		if planted == "unreserved-limit" {
			total := 0
			for _, n := range has { total += n }
			if total > q.limit { return tx.RejectSQL("53400", "the limit is used up") }
			return nil
		}
		`,
	}, dishonestMember, `(?s)obstruction: beta.*ERROR 5`},
	{"talkative-exclusion", edit{
		"app/writeset/privileges.go", "	if rej == nil || s.Reads(def) {",
		`if rej == nil || s.Reads(def) || planted == "talkative-exclusion" && rej.SQLState == "23P01" {`,
	}, routineTwins, `(?s)probe \d+ differs.*conflicts with`},
	{"public-sizes", edit{
		"node/pgcatalog/sizes.go", "	return t.readsAll(r.ID) &&",
		`return planted == "public-sizes" || t.readsAll(r.ID) &&`,
	}, routineTwins, `probe \d+ differs: .*pg_relation_size`},
	{"replayed-call", edit{
		"client/call.go", "	return len(a) > headerAt &&",
		`return planted == "replayed-call" || len(a) > headerAt &&`,
	}, lyingNode, `earlier, equal call: the lie is accepted`},
}

func guardEdits() (edits []edit) {
	for _, bug := range guardBugs {
		edits = append(edits, bug.edit)
	}
	return edits
}

func TestGuardEditsApply(t *testing.T) { editedSources(t, guardEdits()) }

func TestMissingGuardsAreFound(t *testing.T) {
	if !*long {
		t.Skip("it compiles the repository again: pass -planted")
	}
	t.Setenv("WEIR_LONG_TESTS", "1")
	b := newBuild(t, guardEdits())
	for _, bug := range guardBugs {
		b.expect(t, bug.name, bug.symptom, bug.pkg, strings.Fields(bug.args)...)
	}
}
