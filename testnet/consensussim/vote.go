package consensussim

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
)

// Parameters of the simulation. Times are in seconds.
const (
	near, far      = 0.010, 0.075 // one-way latency within and between the three regions
	jitter         = 0.1          // mean extra delay, as a fraction of the latency
	pause          = 0.2          // delay between a commit and the next proposal
	proposeTimeout = 2.0          // timeout for a proposer that is down
	users          = 5            // writes between two proposals
)

// network is a set of voting validators.
type network struct {
	r      *rand.Rand
	powers []float64
	total  float64
	up     int // number of running validators, which come first in powers
}

// delay returns a random latency for a message.
func (n *network) delay(from, to int) float64 {
	switch {
	case from == to:
		return 0
	case from%3 == to%3:
		return near * (1 + jitter*n.r.ExpFloat64())
	}
	return far * (1 + jitter*n.r.ExpFloat64())
}

// gather returns the time at which each validator has votes from more than two thirds of the power,
// given the time at which each sends its own.
func (n *network) gather(sent []float64) []float64 {
	type vote struct{ at, power float64 }
	all := make([]float64, n.up)
	votes := make([]vote, n.up)
	for to := range all {
		for from, at := range sent {
			votes[from] = vote{at + n.delay(from, to), n.powers[from]}
		}
		slices.SortFunc(votes, func(a, b vote) int { return cmp.Compare(a.at, b.at) })
		sum := 0.0
		all[to] = math.Inf(1)
		for _, v := range votes {
			if sum += v.power; 3*sum > 2*n.total {
				all[to] = v.at
				break
			}
		}
	}
	return all
}

// simulateVoting returns, for each write, the time until the node that received it knows that it is
// final. As in PBFT and CometBFT, each block is proposed and then voted on in two rounds.
func simulateVoting(r *rand.Rand, f Family, blocks int) (waits []float64) {
	n := &network{r: r, powers: f.Powers, up: len(f.Powers) - f.Down}
	for _, p := range f.Powers {
		n.total += p
	}
	type write struct {
		at float64
		by int
	}
	var writes []write
	now, turn := 0.0, 0
	for range blocks {
		for ; turn%len(f.Powers) >= n.up; turn++ {
			now += proposeTimeout
		}
		proposer := turn % len(f.Powers)
		turn++
		got := make([]float64, n.up)
		for i := range got {
			got[i] = now + n.delay(proposer, i)
		}
		final := n.gather(n.gather(got))
		var late []write
		for _, w := range writes {
			if w.at+n.delay(w.by, proposer) > now { // too late for this proposal
				late = append(late, w)
				continue
			}
			waits = append(waits, final[w.by]-w.at)
		}
		next := final[(proposer+1)%n.up] + pause
		for range users {
			late = append(late, write{now + r.Float64()*(next-now), r.IntN(n.up)})
		}
		writes, now = late, next
	}
	return waits
}
