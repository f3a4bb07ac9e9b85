package setup

import (
	"fmt"
	"math/bits"
	"slices"

	"weir/app/auth"
)

// power is that of an organisation whose share is an equal one.
const power = 1000

// powers are those of the organisations in the first block. Elections go on from there. Nobody gets
// a third or more, who could stop the network alone; with fewer than four that is so for all, and
// they are equal.
func powers(p *Plan, all []*Organisation) ([]int64, error) {
	list, total := make([]int64, len(all)), uint64(0)
	for _, o := range all {
		total += min(p.Units[o.Name], auth.MaxUnits)
	}
	for i, o := range all {
		list[i] = power
		if p.Policy == auth.Authority || len(all) < enough {
			continue
		}
		units := min(p.Units[o.Name], auth.MaxUnits)
		if 3*units >= total {
			return nil, fmt.Errorf("%s would have %d of %d units: with a third or more it could stop the "+
				"network alone. Give it fewer", o.Name, units, total)
		}
		high, low := bits.Mul64(units, power*uint64(len(all)))
		share, _ := bits.Div64(high, low, total) // units are fewer than total, so it fits
		list[i] = int64(max(share, 1))
	}
	return list, nil
}

// Stoppers is how few organisations together can stop the network: they have a third of the power.
func (n *Network) Stoppers() int {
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
