package setup

import (
	"fmt"
	"math/bits"
	"slices"

	"weir/app/auth"
	"weir/app/members"
)

// equalPower is the voting power of an organisation with an equal share.
const equalPower = 1000

// powers returns the organisations' voting powers in the first block; elections take over from
// there. No organisation may have a third or more, since it could halt the network alone. With
// fewer than four that is unavoidable, and all get equal power.
func powers(p *Plan, all []*Organisation) ([]int64, error) {
	list, total := make([]int64, len(all)), uint64(0)
	for _, o := range all {
		total += min(p.Units[o.Name], auth.MaxUnits)
	}
	for i, o := range all {
		list[i] = equalPower
		if p.Policy == auth.Authority || len(all) < minFaultTolerant {
			continue
		}
		units := min(p.Units[o.Name], auth.MaxUnits)
		if 3*units >= total {
			return nil, fmt.Errorf("%s would have %d of %d units: with a third or more it could stop the "+
				"network alone. Give it fewer", o.Name, units, total)
		}
		high, low := bits.Mul64(units, equalPower*uint64(len(all)))
		share, _ := bits.Div64(high, low, total) // units < total, so the quotient fits
		list[i] = int64(max(share, 1))
	}
	factor := members.MedianFactor(list)
	for i := range list {
		list[i] *= factor
	}
	return list, nil
}

// MinToHalt returns the smallest number of organisations that together have a third of the voting
// power, and so can halt the network.
func (n *Network) MinToHalt() int {
	list, total, have := slices.Clone(n.Powers), int64(0), int64(0)
	slices.Sort(list)
	for _, p := range list {
		total += p
	}
	for i := range list {
		if have += list[len(list)-1-i]; 3*have >= total {
			return i + 1
		}
	}
	return len(list)
}
