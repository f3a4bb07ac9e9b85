package node_test

import (
	"fmt"
	"testing"

	"weir/internal/longtest"
)

// TestNonInterferenceOfCustomers is TestNonInterference for a customer of the role alice. The
// hidden rows belong to other customers of the same role, one of whom has a session open.
func TestNonInterferenceOfCustomers(t *testing.T) {
	longtest.Require(t, "runs two networks")
	pair := [2]*twin{newTwin(t, *twinSeed, 1), newTwin(t, *twinSeed, 2)}
	for _, w := range pair {
		w.exec(t, "UPDATE blinded SET who = 'weir/' || who",
			"ALTER POLICY own ON blinded USING (who = current_subject())")
		for _, name := range twinPolicies {
			if name != "blinded" {
				w.exec(t, "ALTER POLICY own ON "+name+" USING ('weir/' || who = current_subject())")
			}
		}
		w.tokens["alice"] = customerToken(t, w.network, "alice", "weir/alice")
		w.alice = connectCustomer(t, w.network, "alice", "weir/alice")
		other := connectCustomer(t, w.network, "alice", "weir/"+marker)
		expectOutcome(t, other, fmt.Sprintf("SET app.who = 'bob'; SELECT '%s' = ''", marker),
			"SELECT 1 [[f]]")
		if got := w.script("TABLE pg_stat_activity; TABLE pg_settings"); shows([]byte(got)) {
			t.Errorf("a customer sees the session of another: %s", got)
		}
		expectOutcome(t, w.alice, "SELECT count(*) FROM blinded JOIN events USING (id)",
			"SELECT 1 [[5]]")
	}
	probeTwins(t, *twinSeed, pair, *twinProbes/2, (*twinGen).probe)
}
