package pool

import (
	"math"
	"slices"
	"testing"

	"weir/app/tx"
)

// model is a network under a saturating load, with times in milliseconds.
type model struct {
	base float64
	cost func(fill float64) float64

	pacer       Pacer
	height, now int64
}

// block commits a block that has a part of its capacity in bulk, and returns its duration.
func (m *model) block(fill float64, small bool) float64 {
	m.height++
	// Half of the cost is outside the execution, in consensus' log and hashing.
	began := m.now + int64(1000*(m.base+m.cost(fill)/2))
	m.now = began + int64(1000*m.cost(fill)/2)
	m.pacer.Observe(Observation{m.height, int64(fill * tx.WholeBlock), small, began, m.now})
	return m.base + m.cost(fill)
}

// run returns the bulk rate and the median duration of n blocks.
func (m *model) run(n int, small bool) (rate, median float64) {
	var bulk, total float64
	var took []float64
	for range n {
		fill := 1.0
		if limit := m.pacer.Limit(m.height+1, small); limit > 0 {
			fill = min(1, float64(limit)/tx.WholeBlock)
		}
		took = append(took, m.block(fill, small))
		bulk, total = bulk+fill, total+took[len(took)-1]
	}
	slices.Sort(took)
	return bulk / total, took[n/2]
}

func linear(full float64) func(float64) float64 {
	return func(fill float64) float64 { return full * fill }
}

func TestPacingShortensBlocksAndKeepsTheRate(t *testing.T) {
	for name, c := range map[string]struct {
		model
		longest float64
	}{
		"one site":      {model{base: 25, cost: linear(700)}, 25 + 61},
		"regions":       {model{base: 135, cost: linear(700)}, 135 + 180},
		"fast machines": {model{base: 135, cost: linear(50)}, 135 + 50},
		"views of many groups": {model{base: 135, cost: func(f float64) float64 {
			return 900 * math.Sqrt(f)
		}}, 135 + 650},
	} {
		m := &c.model
		for range 3 {
			m.block(0, true)
		}
		// The trickle runs from the start, so the unpaced rate is known only from probes.
		rate, median := m.run(4*probeInterval, true)
		if full := 1 / (m.base + m.cost(1)); rate < 0.6*full || median > c.longest {
			t.Errorf("%s: %.2f of the rate, with blocks of %.0f ms", name, rate/full, median)
		}
	}
}

func TestPacingEndsWithTheSmallTransactions(t *testing.T) {
	m := &model{base: 25, cost: linear(700)}
	m.block(0, true)
	m.block(0, true) // such as the DDL before a load
	if m.run(8, false); m.pacer.Limit(m.height+1, false) != 0 {
		t.Error("a load is paced although it is alone")
	}
	m.run(1, true)
	for ahead, paced := range map[int64]bool{pacedBlocks: true, pacedBlocks + 1: false} {
		if got := m.pacer.Limit(m.height+ahead, false); (got > 0) != paced {
			t.Errorf("%d blocks after a small transaction, the limit is %d", ahead, got)
		}
	}
}

func TestProbesFindACheaperLoad(t *testing.T) {
	m := &model{base: 135, cost: linear(2000)}
	m.block(0, true)
	m.block(0, true)
	m.run(20, true)
	m.cost = linear(400)
	m.run(probeInterval, true)
	if rate, _ := m.run(probeInterval, true); rate < 0.6/(135+400) {
		t.Errorf("the load keeps %.2f of its rate", rate*(135+400))
	}
}

func TestBulkLimitSparesTheFirstAndTheSmall(t *testing.T) {
	const size = tx.SmallOperationBytes
	a, b := append1(t, 1, "a", 1, 50, size), append1(t, 1, "b", 1, 50, size)
	small := append1(t, 1, "c", 1, 50, 10)
	lim := BlockLimits{Bytes: 1 << 20, Work: 1 << 20, Transactions: 10, Tx: tx.DefaultLimits()}
	for limit, want := range map[int64]int{0: 3, 1: 2, lim.BulkShare(a): 2, lim.BulkShare(a) + 1: 3} {
		block := NewBlock(mapState{}, 1, lim)
		block.LimitBulk(limit)
		got, err := Select(open, block, [][]byte{a.Raw, b.Raw, small.Raw}, 0, nil)
		if err != nil || len(got) != want || &got[0][0] != &a.Raw[0] ||
			&got[want-1][0] != &small.Raw[0] {
			t.Errorf("limit %d: %d transactions, %v", limit, len(got), err)
		}
	}
}
