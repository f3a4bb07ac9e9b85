package abcisim

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"weir/internal/longtest"
	"weir/protocol"
)

// TestUpgradeDuringChangesOfViews upgrades from version 3 while views are suspended, backfilling or
// being replaced. A node that then restarts builds them under the new rules, and must agree with
// one that has built them under the old.
func TestUpgradeDuringChangesOfViews(t *testing.T) {
	for seed := range longtest.Choose(1, 3) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			rng, orgs := rand.New(rand.NewPCG(uint64(seed), 4)), []string{"alpha", "beta", "gamma"}
			x := Restarting(t, 3, "orgs=(alpha, beta, gamma) segment_leaves=1",
				fmt.Sprint("backfill_rows=", 3+seed%3*6))
			defineTotals(x)
			upgrade := x.Height() + 30
			for i, org := range orgs {
				x.SignAs(org)
				if i == 0 {
					x.MustExec(fmt.Sprintf("CALL propose($$CALL upgrade(4, %d, '%s')$$)", upgrade,
						protocol.UpgradeName("", 4)))
				} else {
					x.MustExec("CALL vote(1, true)")
				}
			}
			for _, org := range orgs {
				x.supports(org)
			}
			for x.Height() < upgrade+20 {
				role, text := totalsStatement(rng)
				x.SignAs(role)
				t.Logf("%s: %s\n%s", role, text, x.Exec(text, false))
				if x.Height() >= upgrade && x.Height()%2 == 0 {
					x.Restart()
				}
			}
			if version := x.Snapshot().Rules().Version(); version != 4 {
				t.Fatalf("the network has version %d", version)
			}
			reviveTotals(x, 20)
		})
	}
}
