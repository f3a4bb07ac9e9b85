package consensussim

import (
	"math"
	"reflect"
	"testing"
	"time"
)

var small = Options{Seed: 1, Blocks: 200, Verify: 75 * time.Microsecond}

// TestSameSeedSameFigures checks that the simulation is deterministic.
func TestSameSeedSameFigures(t *testing.T) {
	for _, f := range All() {
		if a, b := Run(f, small), Run(f, small); !reflect.DeepEqual(a, b) {
			t.Errorf("%+v, then %+v", a, b)
		}
	}
}

// TestReversal compares reversal with table 1 of Rosenfeld's paper.
func TestReversal(t *testing.T) {
	for _, c := range []struct {
		n       int
		q, want float64
	}{{1, 0.1, 0.2}, {2, 0.1, 0.056}, {6, 0.1, 0.00059}, {4, 0.3, 0.25207}, {10, 0.2, 0.00316}} {
		if got := reversal(c.n, c.q); math.Abs(got-c.want) > 0.0005 {
			t.Errorf("%d blocks, attacker %g: %.5f, want %.5f", c.n, c.q, got, c.want)
		}
	}
	if n := confirmations(attacker, doubt); n != 20 {
		t.Errorf("%d confirmations, want 20", n)
	}
}

// TestHaltThreshold checks that halting the chain takes a third of the power, including that of
// validators that are already down.
func TestHaltThreshold(t *testing.T) {
	want := []int{2, 1, 4, 6, 3, 7, 6, 6}
	for i, f := range All() {
		if got := Run(f, small).Stop; got != want[i] {
			t.Errorf("%s: %d, want %d", f.Name, got, want[i])
		}
	}
}

// TestCrossRegionLatency checks that, with four validators in three regions, finality takes at
// least three message delays between regions, and rarely a second.
func TestCrossRegionLatency(t *testing.T) {
	res := Run(All()[0], small)
	if res.Median < 3*far || res.P99 > 1 {
		t.Errorf("%+v", res)
	}
	if down := Run(All()[1], small); down.P99 < proposeTimeout {
		t.Errorf("with a proposer down: %+v", down)
	}
}
