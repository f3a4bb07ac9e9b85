package abcisim

import (
	"cmp"
	"testing"
	"time"

	"weir/internal/longtest"
)

// replays selects runReplays, in the place of a planted bug.
const replays = "replays"

func TestRestartedValidatorsKeepTheirLocks(t *testing.T) {
	if *seed == 0 {
		longtest.Require(t, "runs three clusters")
	}
	first := cmp.Or(*seed, 14) // which loses a lock if a replay counts other votes than the validator
	for s := first; s < first+*clusters; s++ {
		if _, err := spawnCluster(t, s, replays); err != nil {
			t.Errorf("%v\nrun it again: go test ./testnet/abcisim -run %s -v -seed %d -clusters 1 "+
				"-cluster-log", err, t.Name(), s)
		}
	}
}

// In this seed, a validator locks on a proposal that depends on an equivocator's second vote in an
// earlier round.
func TestLockOnAReproposedBlockSurvivesARestart(t *testing.T) {
	longtest.Require(t, "runs a cluster")
	if _, err := spawnCluster(t, 61422, ""); err != nil {
		t.Error(err)
	}
}

// runReplays restarts validators just after they have voted, on a network so slow that heights take
// several rounds and the twins disagree. The general mix of faults rarely combines these. There is
// no workload, so blocks are cheap.
func (c *cluster) runReplays() error {
	c.heal()
	for tick := range 10 * faultsDuration / clusterTick {
		if tick%200 == 0 {
			c.delay, c.loss = c.upTo(6*time.Second), 0.7*c.rng.Float64()
		}
		r := c.replicas[c.rng.IntN(len(c.replicas))]
		before := r.votes
		if err := c.advance(); err != nil {
			return err
		}
		switch {
		case r.twin && c.rng.IntN(40) == 0:
			r.withholds = !r.withholds
		case !r.twin && r.running() && r.votes > max(before, 1):
			r.process.losePower()
		}
	}
	return nil
}
