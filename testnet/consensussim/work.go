package consensussim

import (
	"math"
	"math/rand/v2"
)

// Under proof of work, a block counts as final once an attacker with a quarter of the hash rate can
// reverse it with a probability below one in a thousand.
const (
	attacker = 0.25
	doubt    = 0.001
)

// simulateMining returns, for each write, the time until its block has enough confirmations.
func simulateMining(r *rand.Rand, f Family, blocks int) []float64 {
	need := confirmations(attacker, doubt)
	waits := make([]float64, blocks)
	for i := range waits {
		for range need {
			waits[i] += r.ExpFloat64() * f.Block.Seconds()
		}
	}
	return waits
}

// confirmations returns the number of blocks after which the probability of a reversal is below
// doubt.
func confirmations(attacker, doubt float64) int {
	n := 1
	for reversal(n, attacker) >= doubt {
		n++
	}
	return n
}

// reversal returns the probability that an attacker with the fraction q < 1/2 of the hash rate
// reverses n blocks (Rosenfeld, Analysis of Hashrate-Based Double Spending, 2014).
func reversal(n int, q float64) float64 {
	// ways counts the orders in which the attacker finds m blocks while the others find n
	p, sum, ways := 1-q, 0.0, 1.0
	for m := range n + 1 {
		sum += ways * (math.Pow(p, float64(n))*math.Pow(q, float64(m)) -
			math.Pow(p, float64(m))*math.Pow(q, float64(n)))
		ways *= float64(m+n) / float64(m+1)
	}
	return 1 - sum
}
