package consensus

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	cfg "github.com/cometbft/cometbft/config"
)

// sleepingChain makes blocks as CometBFT would for a sleeper. Each takes blockTakes.
type sleepingChain struct {
	*sleeper
	mu        sync.Mutex
	began     time.Time
	blocks    []sleptBlock
	announced int
}

type sleptBlock struct {
	at       time.Duration
	outdated bool
}

const blockTakes = 10 * time.Millisecond

// newSleepingChain returns a chain on which something is due at a time from now.
func newSleepingChain(t *testing.T, due time.Duration) *sleepingChain {
	c, start := &sleepingChain{began: time.Now()}, make(chan struct{}, 1)
	c.sleeper = &sleeper{
		live: &cfg.ConsensusConfig{CreateEmptyBlocksInterval: time.Second}, interval: time.Second,
		needed: func() bool { return false }, due: func(time.Time) {},
		announce: func() { c.announced++ }, startRound: func() { start <- struct{}{} },
		quietFor: func(now time.Time, limit time.Duration) time.Duration {
			if at := now.Sub(c.began); at <= due && due <= at+limit {
				return 0
			}
			return limit
		},
	}
	go func() {
		for t.Context().Err() == nil {
			c.committed(false)
			select {
			case <-start:
			case <-time.After(c.live.CreateEmptyBlocksInterval):
			case <-t.Context().Done():
				return
			}
			outdated := c.outdated()
			select {
			case <-time.After(blockTakes):
			case <-t.Context().Done():
			}
			c.mu.Lock()
			c.blocks = append(c.blocks, sleptBlock{time.Since(c.began), outdated})
			c.mu.Unlock()
		}
	}()
	return c
}

// during returns the blocks of the next period.
func (c *sleepingChain) during(wait func()) []sleptBlock {
	c.mu.Lock()
	c.blocks = nil
	c.mu.Unlock()
	wait()
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.blocks
}

func (c *sleepingChain) count(d time.Duration) int {
	return len(c.during(func() { time.Sleep(d) }))
}

func TestClientWakesTheNetworkAndWaitsForACurrentTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newSleepingChain(t, -time.Hour)
		if n := c.count(10*maxSleep + maxSleep/2); n != 10 {
			t.Errorf("%d blocks in ten times the longest sleep", n)
		}
		blocks := c.during(func() { c.wake(t.Context()) })
		if len(blocks) != 2 || !blocks[0].outdated || blocks[1].outdated ||
			blocks[1].at-blocks[0].at != blockTakes {
			t.Errorf("the client waited for %v", blocks)
		}
		if blocks := c.during(func() { c.wake(t.Context()) }); len(blocks) > 0 || c.announced != 1 {
			t.Errorf("the next client waited for %v; %d announcements", blocks, c.announced)
		}
		if n := c.count(awakeFor); n < int(awakeFor/(time.Second+blockTakes)) {
			t.Errorf("%d blocks while awake", n)
		}
		if n := c.count(2 * maxSleep); n > 3 {
			t.Errorf("%d blocks afterwards", n)
		}
	})
}

func TestSleepDelaysNoDeadline(t *testing.T) {
	for due := 20 * time.Second; due < 20*time.Second+maxSleep; due += 700 * time.Millisecond {
		synctest.Test(t, func(t *testing.T) {
			c := newSleepingChain(t, due)
			blocks := c.during(func() { time.Sleep(time.Minute) })
			i := slices.IndexFunc(blocks, func(b sleptBlock) bool { return b.at >= due })
			if blocks[i].at > due+time.Second+blockTakes {
				t.Errorf("no block in the second after %v: %v", due, blocks)
			}
		})
	}
}

func TestClientsOfANetworkThatHaltsInItsSleepWaitOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &sleeper{announce: func() {}, current: make(chan struct{})}
		began := time.Now()
		s.wake(t.Context())
		if s.wake(t.Context()); time.Since(began) != wakeWait {
			t.Errorf("they waited for %v", time.Since(began))
		}
	})
}
