package chaos

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"
)

func TestLeaksAreToldFromSawteethAndCaches(t *testing.T) {
	sawtooth := func(minute, period float64) float64 { return 60 * math.Mod(minute, period) / period }
	doubling := func(m float64) float64 { return math.Exp2(math.Floor(math.Log2(m / 1.4))) }
	for name, c := range map[string]struct {
		heap    func(minute float64) float64 // in MiB
		minutes int
		flat    bool
	}{
		"constant":     {func(float64) float64 { return 0 }, 120, true},
		"sawtooth":     {func(m float64) float64 { return sawtooth(m, 7) }, 120, true},
		"shrinking":    {func(m float64) float64 { return -m / 2 }, 120, true},
		"cache":        {func(m float64) float64 { return min(m, 55) }, 120, true},
		"slow cache":   {func(m float64) float64 { return min(m, 110) }, 120, false},
		"longer run":   {func(m float64) float64 { return min(m, 110) }, 240, true},
		"late burst":   {func(m float64) float64 { return 500 * math.Floor(m/110) }, 120, true},
		"just noise":   {func(m float64) float64 { return m * 7 / 60 }, 120, true},
		"just a leak":  {func(m float64) float64 { return m * 9 / 60 }, 120, false},
		"hidden leak":  {func(m float64) float64 { return m/4 + sawtooth(m, 3) }, 120, false},
		"doubling map": {doubling, 120, false},
	} {
		rng, end := rand.New(rand.NewPCG(1, 0)), time.Duration(c.minutes)*time.Minute
		var samples []Sample
		for at := time.Second; at < end; at += 10 * time.Second {
			heap := 100 + c.heap(at.Minutes()) + rng.Float64()
			samples = append(samples, Sample{At: at}, Sample{At: at, Node: 1, Heap: heap * mib})
		}
		checks, _ := checkTrends(samples, 2, end)
		for i, check := range checks {
			if want := c.flat || resources[i].name != "live heap"; check.Passed() != want {
				t.Errorf("%s: %+v", name, check)
			}
		}
	}
}

func TestTooFewSamplesAreNotFlat(t *testing.T) {
	checks, _ := checkTrends([]Sample{{At: 40 * time.Second}, {At: 50 * time.Second}}, 1, time.Minute)
	for _, c := range checks {
		if c.Passed() {
			t.Errorf("%+v", c)
		}
	}
}
