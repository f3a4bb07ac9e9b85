package consensussim

import (
	"math"
	"math/rand/v2"
	"slices"
	"time"
)

// Family is a consensus protocol with an example set of participants.
type Family struct {
	Name   string
	Powers []float64     // voting powers of the validators; nil for proof of work
	Down   int           // number of validators, from the end of Powers, that are down
	Block  time.Duration // mean block interval, for proof of work
}

// Result holds the latency, cost and fault tolerance of a family.
type Result struct {
	Family  string  `json:"family"`
	Median  float64 `json:"seconds_to_finality_p50"`
	P99     float64 `json:"seconds_to_finality_p99"`
	CPU     float64 `json:"cpu_seconds_per_block"` // total of all machines
	Members int     `json:"members"`
	Stop    int     `json:"members_who_can_stop_it"` // fewest members that can halt the chain
}

// Options configure a simulation.
type Options struct {
	Seed   uint64
	Blocks int
	Verify time.Duration // CPU time to verify one signature
}

// The machines that mine under proof of work.
const (
	miners     = 10
	minerCores = 2
)

// All returns the families that are compared.
func All() []Family {
	uneven := make([]float64, 100)
	for i := range uneven {
		uneven[i] = math.Pow(float64(i+1), -0.8) // roughly the stake distribution of public networks
	}
	return []Family{
		{Name: "authority: 4 equal validators", Powers: equal(4)},
		{Name: "the same, one is down", Powers: equal(4), Down: 1},
		{Name: "authority: 10 equal validators", Powers: equal(10)},
		{Name: "stake: 100 uneven validators", Powers: uneven},
		{Name: "delegated stake: the first 21 of them", Powers: uneven[:21]},
		{Name: "the same with equal power", Powers: equal(21)},
		{Name: "proof of work: a block in 12 s", Block: 12 * time.Second},
		{Name: "proof of work: a block in 600 s", Block: 600 * time.Second},
	}
}

func equal(n int) []float64 { return slices.Repeat([]float64{1}, n) }

// Run simulates a family.
func Run(f Family, o Options) Result {
	r := rand.New(rand.NewPCG(o.Seed, 0))
	res := Result{Family: f.Name}
	var waits []float64
	if f.Powers == nil {
		waits = simulateMining(r, f, o.Blocks)
		res.Members, res.Stop = miners, miners/2+1
		res.CPU = miners * minerCores * f.Block.Seconds()
	} else {
		waits = simulateVoting(r, f, o.Blocks)
		res.Members, res.Stop = len(f.Powers), haltThreshold(f)
		running := float64(len(f.Powers) - f.Down)
		// Each validator verifies the votes of both rounds, and the second round's again in the next
		// block.
		res.CPU = 3 * running * running * o.Verify.Seconds()
	}
	slices.Sort(waits)
	res.Median, res.P99 = waits[len(waits)/2], waits[len(waits)*99/100]
	return res
}

// haltThreshold returns the smallest number of running validators that can halt the chain, by
// leaving the others with at most two thirds of the power.
func haltThreshold(f Family) int {
	total, running := 0.0, 0.0
	for i, p := range f.Powers {
		if total += p; i < len(f.Powers)-f.Down {
			running += p
		}
	}
	powers := slices.Sorted(slices.Values(f.Powers[:len(f.Powers)-f.Down]))
	for n := 1; ; n++ {
		if running -= powers[len(powers)-n]; 3*running <= 2*total+1e-9 {
			return n
		}
	}
}
