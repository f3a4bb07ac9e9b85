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
		b.expect(t, bug.name, bug.symptom, "testnet/abcisim",
			"-test.run=TestLife$", "-seed=1", "-lives=20")
	}
}
