package consensussim

import (
	"math"
	"math/rand/v2"
)

// What final means for proof of work: an attacker with a quarter of the work takes a block back
// with a probability of less than one in a thousand.
const (
	attacker = 0.25
	doubt    = 0.001
)

// worked returns how long writes take until enough blocks stand on the one that has them.
func worked(r *rand.Rand, f Family, blocks int) []float64 {
	need := confirmations(attacker, doubt)
	waits := make([]float64, blocks)
	for i := range waits {
		for range need {
			waits[i] += r.ExpFloat64() * f.Block.Seconds()
		}
	}
	return waits
}

// confirmations returns how many blocks make a reversal less likely than doubt.
func confirmations(attacker, doubt float64) int {
	n := 1
	for reversal(n, attacker) >= doubt {
		n++
	}
	return n
}

// reversal is the probability that an attacker with the part q of the work, below a half, takes
// back n blocks (Rosenfeld, Analysis of Hashrate-Based Double Spending, 2014).
func reversal(n int, q float64) float64 {
	p, sum, ways := 1-q, 0.0, 1.0 // ways: to find m blocks while the others find n
	for m := range n + 1 {
		sum += ways * (math.Pow(p, float64(n))*math.Pow(q, float64(m)) -
			math.Pow(p, float64(m))*math.Pow(q, float64(n)))
		ways *= float64(m+n) / float64(m+1)
	}
	return 1 - sum
}
