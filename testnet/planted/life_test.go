package planted

import (
	"testing"
)

// lifeBugs has a bug for each check of TestLife in testnet/abcisim.
var lifeBugs = []struct {
	name string
	edit
	symptom string // a regular expression
}{
	{"unsaved-inheritance", edit{
		"app/execute/handover.go", "	b.putDefinition(def)\n",
		`if planted != "unsaved-inheritance" { b.putDefinition(def) }
		`,
	}, `ledger and memory differ`},
	{"expiry-in-map-order", edit{
		"app/execute/retention.go",
		"	for _, id := range slices.Sorted(maps.Keys(k.State.Segments)) {\n		if left == 0 {",
		`streams := slices.Sorted(maps.Keys(k.State.Segments))
		if planted == "expiry-in-map-order" {
			streams, left = slices.Collect(maps.Keys(k.State.Segments)), 1
		}
		for _, id := range streams {
			if left == 0 {`,
	}, `app hash \w+, the others have`},
	{"repeated-statement", edit{
		"app/lane/nonce.go", "	case old.until < height:",
		`case old.until < height || planted == "repeated-statement":`,
	}, `\w+ \(.*\) differs from the model`},
	{"partial-statement-of-group", edit{
		"app/execute/group.go", "	case rej != nil:\n",
		`case rej != nil && planted != "partial-statement-of-group":
		`,
	}, `accounts \(.*\) differs from the model`},
	{"stale-view-in-group", edit{
		"app/execute/group.go", "g.eager || g.s.NeedsStep;",
		`g.eager || g.s.NeedsStep && planted != "stale-view-in-group";`,
	}, `_wallet \(customer seen\) differs from the model`},
	{"early-expiry", edit{
		"app/execute/retention.go", "	return s.Due(r, k.Now,",
		`if planted == "early-expiry" {
			return s.Due(r, k.Now+7200e6, unread, k.Ledger.Log(units.Log(id)).Next())
		}
		return s.Due(r, k.Now,`,
	}, `has expired early`},
	{"dropped-difference", edit{
		"app/execute/handover.go", "		b.segment[view] = append(b.segment[view], res.Delta)\n",
		`if planted != "dropped-difference" {
			b.segment[view] = append(b.segment[view], res.Delta)
		}
		`,
	}, `(_gap|due|total) \(.*\) differs from the model`},
	{"missing-approval", edit{
		"app/members/script_votes.go", "		return j.Members, j.Approvals\n",
		`if planted == "missing-approval" {
			return j.Members, j.Approvals - 1
		}
		return j.Members, j.Approvals
		`,
	}, `has run without the required approvals`},
	{"ignored-pins", edit{
		"app/joint/pins.go", "		if role == signer.Role || slices.Contains(signer.Parties, role) {",
		`if role == signer.Role || slices.Contains(signer.Parties, role) ||
			planted == "ignored-pins" {`,
	}, `joint objects have changed without an approved script`},
	{"feed-without-deletions", edit{
		"node/changefeed/collector.go", "	minus, plus := g.weight(old), g.weight(now)\n",
		`minus, plus := g.weight(old), g.weight(now)
		if planted == "feed-without-deletions" && plus == 0 {
			minus = 0
		}
		`,
	}, `the changefeed of \w+ is off`},
	{"link-without-updates", edit{
		"app/link/table.go", "		if proof.Hash(b) == o.Hash {",
		`if proof.Hash(b) == o.Hash || planted == "link-without-updates" {`,
	}, `the copy of alpha_used differs`},
	{"view-never-continues", edit{
		"app/execute/backlog.go", "	if len(regranted) == 0 && !b.continued || b.backlogs() == nil {",
		`if b.backlogs() == nil || len(regranted) == 0 && !b.continued ||
			planted == "view-never-continues" {`,
	}, `does not continue by itself`},
	{"endless-handover", edit{
		"app/execute/handover.go", "		case !held[def.ID] && st.Reason == sysunits.ReasonHandover:",
		`case !held[def.ID] && st.Reason == sysunits.ReasonHandover && planted != "endless-handover":`,
	}, `does not settle`},
	{"stale-privileges", edit{
		"app/writeset/rights_cache.go", "c.catalog != s.X.Catalog || c.changes != n {",
		`c.permits == nil || planted != "stale-privileges" &&
			(c.catalog != s.X.Catalog || c.changes != n) {`,
	}, `want one of \["42501"\]`},
	{"stale-registers", edit{
		"app/writeset/program.go", "	s.Loaded = Loaded{p, registers}\n",
		`if first, ok := s.PaidPlan(p).([]value.Datum); ok {
			registers = first
		} else if planted == "stale-registers" {
			s.KeepPlan(p, append([]value.Datum{}, registers...))
		}
		s.Loaded = Loaded{p, registers}
		`,
	}, `differs from the model|want one of \["(23514|P0001|)"\]`},
	{"job-overwrites", edit{
		"app/dml/job_staged.go", "				return writtenMeanwhile(def)\n",
		`if planted != "job-overwrites" { return writtenMeanwhile(def) }
		`,
	}, `(_wallet|_gap) \(.*\) differs from the model`},
	{"skipped-run", edit{
		"app/members/script_schedule.go", "	n := sc.Runs + 1\n",
		`n := sc.Runs + 1
		if planted == "skipped-run" { n++ }
		`,
	}, `the next run of proposal`},
	{"rare-attempts", edit{
		"app/members/script_schedule.go", "		next.TryAt, code = s.Now+pause,",
		`if planted == "rare-attempts" { pause = days(1) }
		next.TryAt, code = s.Now+pause,`,
	}, `is not tried in time`},
	{"endless-script", edit{
		"app/members/script_votes.go", "	case running && c.toEnd <= 0:",
		`case running && c.toEnd <= 0 && planted != "endless-script":`,
	}, `is approved after the votes`},
	{"no-settlement", edit{
		"app/execute/script_closing.go", "	if slices.Contains(r.closed, c.View) {",
		`if slices.Contains(r.closed, c.View) || planted == "no-settlement" {`,
	}, `bills_(adjustments|settled) .*differs from the model`},
	{"short-answer", edit{
		"app/execute/attest.go", "	b.describe(d, q)\n",
		`if b.describe(d, q); planted == "short-answer" { rows = rows[min(1, len(rows)):] }
		`,
	}, `the attested answer to .* differs`},
	{"unequal-salts", edit{
		"app/execute/attest.go", "	if a.Digest = attestation.Digest(",
		`if planted == "unequal-salts" { copy(a.Salt[:], fmt.Sprintf("%p", b.x)) }
		if a.Digest = attestation.Digest(`,
	}, `has the result \w+, the others have`},
	{"adjustments-of-the-period", edit{
		"client/statement/request.go", "	queries := [parts]string{",
		`if planted == "adjustments-of-the-period" { adjustments = from("_settled", r.Column) }
		queries := [parts]string{`,
	}, `the statement of .* differs`},
	{"unrecorded-formula", edit{
		"app/execute/script_closing.go", "	now := sqlquote.Literal(",
		`if planted == "unrecorded-formula" { found.Objects = found.Objects[:1] }
		now := sqlquote.Literal(`,
	}, `lacks the formula`},
	{"public-after-upgrade", edit{
		"app/execute/upgrade.go", "		b.closePublicObjects()\n",
		`if planted != "public-after-upgrade" { b.closePublicObjects() }
		`,
	}, `\(success\), want one of \["42501"\]`},
	{"erased-rows-stay", edit{
		"app/ddl/erase_views.go", "	if d.s.X.Rules.Has(legacy.ViewsKeepErasedRows) {",
		`if d.s.X.Rules.Has(legacy.ViewsKeepErasedRows) || planted == "erased-rows-stay" {`,
	}, ""},
	{"first-members", edit{
		"node/evidence/database.go", "	return d.Network.certify(",
		`if planted == "first-members" { epoch = 1 }
		return d.Network.certify(`,
	}, ""},
}

// databaseSymptoms has those of lifeBugs that TestSimulation in node/private must find. It alone
// has to find those without a symptom of their own.
var databaseSymptoms = map[string]string{
	"skipped-run":               `has closed|is still open|and the model`,
	"no-settlement":             `bills_(adjustments|settled) in block`,
	"adjustments-of-the-period": `the adjustments of`,
	"erased-rows-stay":          `in block \d+ has .* and the model`,
	"first-members":             `does not prove who signed`,
}

func lifeEdits() (edits []edit) {
	for _, bug := range lifeBugs {
		edits = append(edits, bug.edit)
	}
	return edits
}

func TestLifeEditsApply(t *testing.T) { editedSources(t, lifeEdits()) }

func TestLifeFindsPlantedBugs(t *testing.T) {
	if !*long {
		t.Skip("it compiles the repository again: pass -planted")
	}
	b := newBuild(t, lifeEdits())
	for _, bug := range lifeBugs {
		if bug.symptom != "" {
			b.expect(t, bug.name, bug.symptom, "testnet/abcisim",
				"-test.run=TestLife$", "-seed=1", "-lives=20")
		}
		if symptom := databaseSymptoms[bug.name]; symptom != "" {
			b.expect(t, bug.name, symptom, "node/private", "-test.run=TestSimulation")
		}
	}
}
