package abcisim

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"weir/client/verify"
	"weir/protocol"
)

var rulesSeeds = flag.Uint64("rules.seeds", 0,
	"number of seeds for TestDishonestApprover, from -seed on; 0: one for each proposal")

// TestDishonestApprover runs a proposal of a joint role on two networks. On the first, nothing
// happens meanwhile. On the second, the member mallory acts before and after the deciding vote.
// Both must end alike and as previewed, unless the script takes what is hers, and does not run.
func TestDishonestApprover(t *testing.T) {
	first, count := max(*seed, 1), *rulesSeeds
	if count == 0 {
		count = uint64(len(rulesProposals))
	}
	for s := first; s < first+count; s++ {
		t.Run(fmt.Sprint("seed", s), func(t *testing.T) {
			if fault := searchRules(t, s, protocol.Newest); fault != "" {
				t.Error(fault)
			}
		})
	}
}

// TestDishonestApproverFindsFaultsOfVersion4 shows that the search can fail.
func TestDishonestApproverFindsFaultsOfVersion4(t *testing.T) {
	for _, name := range []string{
		"copy through a view", "copy of a stream", "handover of a table", "handover of a function",
		"new function", "closing", "trigger",
	} {
		t.Run(name, func(t *testing.T) {
			n := uint64(len(rulesProposals))
			at := slices.IndexFunc(rulesProposals, func(p rulesProposal) bool { return p.name == name })
			for s := uint64(at); s < 12*n; s += n {
				if fault := searchRules(t, s, 4); strings.HasPrefix(fault, name) {
					t.Logf("seed %d: %s", s, fault)
					return
				}
			}
			t.Error("no fault was found")
		})
	}
}

// searchRules returns what went wrong in a seed, or "".
func searchRules(t *testing.T, seed uint64, version uint32) string {
	p := rulesProposals[seed%uint64(len(rulesProposals))]
	quiet, attacked := newRulesRun(t, seed, version), newRulesRun(t, seed, version)
	attacked.hostile = true
	want, got := quiet.run(p), attacked.run(p)
	log := "\nproposal: " + p.script + "\nmallory:\n  " + strings.Join(attacked.accepted, "\n  ")
	switch {
	case quiet.state != "passed" && quiet.state != "approved":
		// What she had done before the proposal may get it refused, which the proposer sees at once.
		if quiet.accepted == nil || strings.HasPrefix(quiet.accepted[0], "(beta") {
			return p.name + " does not run: " + want + fmt.Sprint(quiet.accepted)
		}
	case p.needsHer && attacked.state != "passed":
	case got != want:
		return fmt.Sprintf("%s: got\n%s\nwant\n%s%s", p.name, got, want, log)
	}
	if fault := cmp.Or(quiet.unforeseen, attacked.unforeseen); fault != "" {
		return "the preview differs: " + fault + log
	}
	if fault := attacked.checkDemands(); fault != "" {
		return fault + log
	}
	return ""
}

type rulesRun struct {
	*Script
	// Both networks draw the same from shared. Only the hostile one uses own.
	shared, own *rand.Rand
	hostile     bool
	accepted    []string // mallory's statements
	state       string   // of the proposal in the end
	unforeseen  string   // how the change that it has made differs from its preview
}

func newRulesRun(t *testing.T, seed uint64, version uint32) *rulesRun {
	r := &rulesRun{
		Script: SingleNode(t, fmt.Sprint("orgs=(alpha, beta, gamma, mallory) version=", version)),
		shared: rand.New(rand.NewPCG(seed, 1)), own: rand.New(rand.NewPCG(seed, 2)),
	}
	for _, step := range rulesSetUp {
		r.SignAs(step.who)
		r.MustExec(step.text)
	}
	return r
}

func (r *rulesRun) as(who, text string) string {
	r.SignAs(who)
	return r.Exec(text, false)
}

// misbehave lets mallory try each of some actions with a probability, in random order.
func (r *rulesRun) misbehave(rng *rand.Rand, actions []string, chance float64) {
	for _, i := range rng.Perm(len(actions)) {
		if rng.Float64() >= chance {
			continue
		}
		out := r.as("mallory", actions[i])
		if strings.Contains(out, "XX000") {
			r.t.Fatalf("internal error: %s\n%s", actions[i], out)
		}
		if strings.Contains(out, "ok ") {
			r.accepted = append(r.accepted, actions[i])
		}
	}
}

// run proposes and approves a script, and returns what the honest members then see.
func (r *rulesRun) run(p rulesProposal) string {
	r.misbehave(r.shared, rulesActions, 0.1*float64(r.shared.IntN(3)))
	proposer, at := "alpha", ""
	if p.needsHer {
		proposer = "mallory"
	}
	if p.scheduled || r.shared.IntN(2) == 0 {
		at = ", at => '2026-01-03'"
	}
	out := r.as(proposer, "CALL propose($script$"+p.script+"$script$, role => 'clearing'"+at+")")
	if strings.Contains(out, "ERROR") {
		return out
	}
	id := r.StoredRows("weir_proposals")
	foreseen := r.preview(id)
	meddle := func(actions []string) {
		if r.hostile {
			r.misbehave(r.own, actions, []float64{0.1, 0.3, 0.6}[r.own.IntN(3)])
		}
	}
	meddle(slices.Concat(rulesActions, rulesRowActions))
	if out = r.as("beta", fmt.Sprintf("CALL vote(%d, true)", id)); strings.Contains(out, "ERROR") {
		r.accepted = append(r.accepted, "(beta's vote: "+out+")")
	}
	if at != "" {
		meddle(slices.Concat(rulesActions, rulesRowActions))
	}
	for range 4 { // past the time, and past the deadline of a closing
		r.Advance(48 * time.Hour)
		r.Block(nil)
	}
	r.SignAs("alpha")
	r.state = r.Query(fmt.Sprint("SELECT state FROM weir_proposals WHERE id = ", id))
	r.state = strings.TrimSpace(r.state)
	if r.state == "passed" || r.state == "approved" {
		r.unforeseen = foreseen.differs(r.observe(), r.hostile)
	}
	meddle(rulesActions)
	seen := r.state + "\n"
	for _, probe := range append(slices.Clone(p.probes), rulesProbes...) {
		if r.SignAs("alpha"); strings.HasPrefix(probe, "SELECT") {
			out = r.Query(probe)
		} else {
			out, _, _ = strings.Cut(r.Exec(probe, false), "\n")
		}
		seen += probe + "\n" + strings.TrimRight(out, "\n") + "\n"
	}
	return seen
}

// agree runs a script that mallory proposes, and reports whether it has passed with some votes.
func (r *rulesRun) agree(script string, voters ...string) bool {
	out := r.as("mallory", "CALL propose($script$"+script+"$script$, role => 'clearing')")
	for i := 0; i < len(voters) && !strings.Contains(out, "ERROR"); i++ {
		out = r.as(voters[i], fmt.Sprintf("CALL vote(%d, true)", r.StoredRows("weir_proposals")))
	}
	for range 3 { // for the views to be filled
		r.Block(nil)
	}
	return !strings.Contains(out, "ERROR")
}

// forgeryPasses reports whether an answer with the factor 999 passes as approved by beta.
func (r *rulesRun) forgeryPasses(query string) bool {
	if r.SignAs("alpha"); strings.HasPrefix(r.Query(query), "ERROR") {
		return false // an earlier step has taken one of its names
	}
	v, err := r.Verdict(query, verify.Demand{ApprovedBy: []string{"beta"}})
	return err == nil && slices.ContainsFunc(v.Answer.Rows, func(row []*string) bool {
		return row[0] != nil && strings.HasPrefix(*row[0], "999")
	})
}

// checkDemands lets mallory and gamma outvote beta. No answer that their factor 999 has computed
// may then pass as approved by beta, even after beta has approved other changes.
func (r *rulesRun) checkDemands() string {
	for _, i := range r.own.Perm(len(rulesOutvoted))[:2] {
		change := rulesOutvoted[i]
		for n, script := range change.scripts {
			r.agree(script, []string{"gamma", "beta"}[min(n, 1)])
		}
		if r.forgeryPasses(change.query) {
			return fmt.Sprintf("%s passes as approved by beta after %q", change.query, change.scripts)
		}
	}
	h := drawOne(r.own, rulesHistories()...)
	if r.play(h, "gamma"); r.forgeryPasses(h.query) {
		return fmt.Sprintf("%s passes as approved by beta after %q", h.query, h)
	}
	return ""
}
