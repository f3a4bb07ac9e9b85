package consensussim

import (
	"math"
	"math/rand/v2"
	"slices"
	"time"
)

// Family is a way to agree, with an example of who takes part.
type Family struct {
	Name   string
	Powers []float64     // of the validators who vote; none: proof of work
	Down   int           // the last so many of them do not run
	Block  time.Duration // proof of work: mean time between blocks
}

// Result is what a family costs, and how safe it is.
type Result struct {
	Family  string  `json:"family"`
	Median  float64 `json:"seconds_to_finality_p50"`
	P99     float64 `json:"seconds_to_finality_p99"`
	CPU     float64 `json:"cpu_seconds_per_block"` // of all machines together
	Members int     `json:"members"`
	Stop    int     `json:"members_who_can_stop_it"` // the fewest
}

// Options say what is simulated.
type Options struct {
	Seed   uint64
	Blocks int
	Verify time.Duration // processor time for one signature
}

// The machines that find blocks by proof of work.
const (
	miners     = 10
	minerCores = 2
)

// All returns the families that are compared.
func All() []Family {
	uneven := make([]float64, 100)
	for i := range uneven {
		uneven[i] = math.Pow(float64(i+1), -0.8) // stakes are about as uneven on known networks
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
		waits = worked(r, f, o.Blocks)
		res.Members, res.Stop = miners, miners/2+1
		res.CPU = miners * minerCores * f.Block.Seconds()
	} else {
		waits = voted(r, f, o.Blocks)
		res.Members, res.Stop = len(f.Powers), stop(f)
		running := float64(len(f.Powers) - f.Down)
		// Each checks the votes of two rounds, and those that the next block has of the second one.
		res.CPU = 3 * running * running * o.Verify.Seconds()
	}
	slices.Sort(waits)
	res.Median, res.P99 = waits[len(waits)/2], waits[len(waits)*99/100]
	return res
}

// stop returns how many running validators together can stop the chain: those without whom the
// others have no more than two thirds of the power.
func stop(f Family) int {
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
