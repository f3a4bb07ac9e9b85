package engine

import "testing"

// fixedBudget has the same work left for every view.
type fixedBudget int64

func (b fixedBudget) Left(uint32) int64 { return int64(b) }
func (fixedBudget) Spent(uint32, int64) {}

// TestSharesFollowWork checks that views which use half of the budget together fit their shares
// after one step, however unequal they are, and that the shares never exceed three quarters of it.
func TestSharesFollowWork(t *testing.T) {
	const budget, rows = 6_000_000, 5000
	costs := []int64{5_000, 2_000_000, 95_000, 900_000}
	var busy []*attempt
	for i, cost := range costs {
		a := &attempt{view: &view{id: uint32(i)}, input: rows}
		a.out.res.Meter.Cost, busy = cost, append(busy, a)
	}
	for step := range 3 {
		shareWork(busy, fixedBudget(budget))
		var total int64
		for _, a := range busy {
			repeated := a.work < costs[a.view.id]
			if step > 0 && repeated {
				t.Errorf("step %d: view %d has a share of %d", step, a.view.id, a.work)
			}
			total += a.work
			a.learn(repeated)
		}
		if total > budget*3/4 || step > 0 && busy[0].view.id != 1 {
			t.Errorf("step %d: the shares are %d, and view %d is first", step, total, busy[0].view.id)
		}
	}
}
