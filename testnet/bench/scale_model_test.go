package bench

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

func TestScaleModel(t *testing.T) {
	m := ScaleModel{Rate: 300_000, Validators: 4, Links: LinkCosts{PerRow: 15 * time.Microsecond}}
	if all, levels := m.networks(m.partsFor(472e6, 0)); all != 1574+16+1 || levels != 2 {
		t.Errorf("%d networks in %d levels", all, levels)
	}
	rng, simulated := rand.New(rand.NewPCG(1, 2)), make([]float64, 201)
	for i := range simulated {
		var sum, most float64
		for range 1000 {
			load := math.Exp(skew * rng.NormFloat64())
			sum, most = sum+load, max(most, load)
		}
		simulated[i] = m.Rate * sum / most
	}
	slices.Sort(simulated)
	if got := m.capacity(1000, skew); math.Abs(got/simulated[100]-1) > 0.05 {
		t.Errorf("skewed parts take %.0f events/s, but %.0f in a simulation", got, simulated[100])
	}
}
