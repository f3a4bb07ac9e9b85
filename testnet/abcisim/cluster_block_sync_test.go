package abcisim

import (
	"cmp"
	"fmt"
	"testing"
	"time"
)

// falseBlockSync selects runFalseBlockSync, in the place of a planted bug.
const falseBlockSync = "false-block-sync"

func TestFaultyPeersCannotKeepAValidatorInBlockSync(t *testing.T) {
	first := cmp.Or(*seed, 10)
	for s := first; s < first+*clusters; s++ {
		if _, err := spawnCluster(t, s, falseBlockSync); err != nil {
			t.Error(err)
		}
	}
}

// runFalseBlockSync restarts a validator that the network needs, because the twins no longer vote.
// They overstate their height to it, and corrupt or withhold the blocks that it requests.
func (c *cluster) runFalseBlockSync() error {
	c.heal()
	victim, twins := c.replicas[3], c.faulty
	c.faulty = nil
	runUntil := func(limit time.Duration, done func() bool) error {
		for end := time.Now().Add(limit); !done(); c.work() {
			if time.Now().After(end) {
				return fmt.Errorf("no progress at height %d in %v", len(c.chain), limit)
			}
			if err := c.advance(); err != nil {
				return err
			}
		}
		return nil
	}
	if err := runUntil(recoveryLimit, func() bool { return victim.acknowledged > 0 }); err != nil {
		return err
	}
	victim.process.losePower()
	missed := len(c.chain) + 2 + c.rng.IntN(3)
	err := runUntil(recoveryLimit, func() bool {
		victim.restart = time.Now().Add(time.Second)
		return len(c.chain) >= missed
	})
	if err != nil {
		return err
	}
	c.faulty = twins // the numbers below are the habits of corrupt
	for _, from := range twins {
		for _, to := range c.replicas {
			c.habits[route{from, to, "consensus.Vote"}] = 0
		}
		c.habits[route{from, victim, "blocksync.StatusResponse"}] = 2<<8 | 3
		c.habits[route{from, victim, "blocksync.BlockResponse"}] = c.rng.Uint64()<<4 | 2*c.rng.Uint64N(2)
	}
	return runUntil(30*time.Second, victim.running) // CometBFT alone waits that long after each block
}
