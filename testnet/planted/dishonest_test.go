package planted

import (
	"strings"
	"testing"
)

var (
	dishonestMember = search{"testnet/abcisim", "-test.run=TestDishonestMember$ -dishonest.seeds=60"}
	routineTwins    = search{"node", "-test.run=TestNonInterferenceOfRoutines"}
	lyingNode       = search{"testnet/liar", "-test.run=TestLiesOf"}
	lyingToLight    = search{"light", "-test.run=RefusesTheLiesOfTheNewestVersion"}
	lyingToCommands = search{"cmd/weir", "-test.run=TestCommandsRefuse.*Lie"}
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
		"app/execute/script_trial.go", "\n\ts.Budget.Take(work)\n",
		`
		if s.Budget.Take(work); planted == "talkative-script" { hidden = nil }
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
		"node/pgcatalog/sizes.go", "	return readsAll == nil ||",
		`return planted == "public-sizes" || readsAll == nil ||`,
	}, routineTwins, `probe \d+ differs: .*pg_relation_size`},
	{"replayed-call", edit{
		"client/call.go", "	return len(a) > headerAt &&",
		`return planted == "replayed-call" || len(a) > headerAt &&`,
	}, lyingNode, `earlier, equal call: the lie is accepted`},
	{"rows-of-any-height", edit{
		"ledger/proof/units.go", "	if p.root != appHash {",
		`if p.root != appHash && planted != "rows-of-any-height" {`,
	}, lyingToLight, `the rows of an earlier height: the lie is accepted`},
	{"any-left-neighbour", edit{
		"ledger/proof/range.go", "	case bytes.Compare(r.left, lo) >= 0:",
		`case bytes.Compare(r.left, lo) >= 0 && planted != "any-left-neighbour":`,
	}, lyingToLight, `only the empty end of the range: the lie is accepted`},
	{"unverified-difference", edit{
		"light/changefeed/table.go", "	changes, err := d.Verify(old.root, root, lowest, highest)\n",
		`changes, err := d.Verify(old.root, root, lowest, highest)
		if planted == "unverified-difference" { err = nil }
		`,
	}, lyingToCommands, `a cut difference: the lie is accepted`},
	{"feed-without-changes", edit{
		"light/changefeed/table.go", "		if root != old.root {",
		`if root != old.root && planted != "feed-without-changes" {`,
	}, lyingToCommands, `no change: the lie is accepted`},
	{"any-kind-of-file", edit{
		"cmd/weir/prove_question.go", "refusal.CodeOf(err) == refusal.Version {",
		`refusal.CodeOf(err) == refusal.Version || err != nil && planted == "any-kind-of-file" {`,
	}, lyingToCommands, `a deep proof of another query: the lie is accepted`},
	{"optional-rules", edit{
		"client/verify/rules.go", "	if d.Empty() {",
		`if d.Empty() || rules == nil && planted == "optional-rules" {`,
	}, lyingNode, `(?s)no definitions: the lie is accepted.*no approvals: the lie is accepted`},
	{"unproven-history", edit{
		"client/verify/rules_proof.go", "				return proveRange(next, root, lo, hi)",
		`if r, err := proof.DecodeRange(next); err == nil && planted == "unproven-history" {
			return r.Unproven(), nil
		}
		return proveRange(next, root, lo, hi)`,
	}, lyingNode, `without its last change: the lie is accepted`},
	{"unused-view", edit{
		"client/verdict/checksql.go", "if rep.Rules != nil &&",
		`if rep.Rules != nil && planted != "unused-view" &&`,
	}, lyingNode, `that the query does not use: the lie is accepted`},
	{"lineage-without-demand", edit{
		"light/http_api.go", "	if err == nil { // the file can be",
		`if err == nil && !(asked.Lineage && planted == "lineage-without-demand") { // the file can be`,
	}, lyingToLight, `a lineage without approvals: the lie is accepted`},
	{"any-tag", edit{
		"app/blind/range.go", "!bytes.HasPrefix(key[keyHeader:], group) {",
		`!bytes.HasPrefix(key[keyHeader:], group) && planted != "any-tag" {`,
	}, lyingToLight, `(?s)gap in another customer's rows: the lie is.*another group: the lie is`},
	{"any-selection", edit{
		"client/verdict/own_rows.go", "if name != source || !",
		`if name != source || planted != "any-selection" && !`,
	}, lyingToCommands, `(?s)column: the lie is.*blinded: the lie is.*customer: the lie is`},
	{"abandoned-header", edit{
		"ledger/comet/predecessor.go", "	if height < p.Last.Height ||",
		`if planted == "abandoned-header" || height < p.Last.Height ||`,
	}, lyingNode, `an abandoned block of the predecessor: the lie is accepted`},
	{"any-source-view", edit{
		"light/deep/imports.go", "	query := m.query()\n",
		`if planted == "any-source-view" { return nil }
		query := m.query()
		`,
	}, lyingNode, `another view with the same rows: the lie is accepted`},
	{"any-source-network", edit{
		"light/deep/verify.go", "	v, rep, err := f.verify(links.rootFor(l, e.Height),",
		`root := links.rootFor(l, e.Height)
		if planted == "any-source-network" {
			root = comet.Root{Height: e.StateHeader().Height, Hash: e.StateHeader().Hash()}
		}
		v, rep, err := f.verify(root,`,
	}, lyingNode, `another network with the same rows: the lie is accepted`},
	{"partial-source", edit{
		"light/deep/prove.go", "v.Lineage != nil && !v.Complete {",
		`v.Lineage != nil && !v.Complete && planted != "partial-source" {`,
	}, lyingNode, `a batch of the source is omitted: the lie is accepted`},
	{"source-without-lineage", edit{
		"light/deep/prove.go", "err != nil || e.Lineage != nil {",
		`err != nil || e.Lineage != nil || planted == "source-without-lineage" {`,
	}, lyingNode, `no lineage in the source: the lie is accepted`},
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
