package members

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"weir/protocol/legacy"
)

// maxWeights bounds a sum of weights, so that capPowers cannot overflow.
const maxWeights = math.MaxInt64 / 4

// targetPowers converts the policy's weights into powers.
func targetPowers(wanted []Candidate, gone []Validator, o ElectionOptions) []Candidate {
	goals := slices.DeleteFunc(slices.Clone(wanted), func(c Candidate) bool {
		return c.Weight < 1 ||
			slices.ContainsFunc(gone, func(v Validator) bool { return v.Key == c.Key })
	})
	if len(goals) == 0 {
		return nil
	}
	slices.SortFunc(goals, byWeight)
	if o.Seats > 0 && len(goals) > o.Seats {
		if !o.Rules.Has(legacy.KeysTakeAllSeats) {
			goals = leadersFirst(goals)
		}
		goals = goals[:o.Seats]
		slices.SortFunc(goals, byWeight)
	}
	if !o.Rules.Has(legacy.PowerCappedPerKey) &&
		slices.ContainsFunc(goals, func(c Candidate) bool { return c.Org != goals[0].Org }) {
		return powersByOrganisation(goals, o.Unit)
	}
	toPowers(goals, o.Unit, len(goals))
	return goals
}

// byWeight orders by descending weight, and then by key.
func byWeight(a, b Candidate) int {
	return cmp.Or(cmp.Compare(b.Weight, a.Weight), bytes.Compare(a.Key[:], b.Key[:]))
}

// leadersFirst moves the first validator of each organisation ahead of all others, so that one
// organisation cannot take every seat.
func leadersFirst(goals []Candidate) []Candidate {
	var leaders, others []Candidate
	seen := map[string]bool{}
	for _, c := range goals {
		if seen[c.Org] {
			others = append(others, c)
		} else {
			leaders, seen[c.Org] = append(leaders, c), true
		}
	}
	return append(leaders, others...)
}

// powersByOrganisation computes the power of each organisation from the sum of its weights, which
// are descending, and then divides it among its validators. Caps and rounding thus cannot favour an
// organisation for having more keys.
func powersByOrganisation(goals []Candidate, unit int64) (powers []Candidate) {
	scaleDown(goals, maxWeights)
	var orgs []Candidate // each with the key of its first validator
	validators := map[string][]Candidate{}
	for _, c := range goals {
		if validators[c.Org] == nil {
			orgs = append(orgs, c)
		}
		validators[c.Org] = append(validators[c.Org], c)
	}
	for i := range orgs {
		orgs[i].Weight = total(validators[orgs[i].Org])
	}
	slices.SortFunc(orgs, byWeight)
	toPowers(orgs, unit, len(goals))
	for _, org := range orgs {
		own := validators[org.Org]
		weight := total(own)
		for i := range own {
			own[i].Weight = mulDiv(own[i].Weight, org.Weight, weight)
		}
		own[0].Weight += org.Weight - total(own)
		powers = append(powers, own...)
	}
	return powers
}

// toPowers converts descending weights into capped powers, on a scale that suits a set of so many
// validators.
func toPowers(goals []Candidate, unit int64, validators int) {
	for i := range goals {
		goals[i].Weight = max(goals[i].Weight/max(unit, 1), 1)
	}
	scaleDown(goals, maxWeights)
	// Two or three organisations cannot be capped, and equal shares would give a third to the least.
	if len(goals) >= 4 || validators < 4 {
		capPowers(goals)
	}
	scaleDown(goals, maxTotal)
	for total(goals) < minMeanPower*int64(validators) {
		for i := range goals {
			goals[i].Weight *= 10
		}
	}
}

// scaleDown scales descending weights proportionally, so that their sum is at most limit.
func scaleDown(goals []Candidate, bound int64) {
	bound /= int64(len(goals))
	top := goals[0].Weight
	if top <= bound {
		return
	}
	for i := range goals {
		goals[i].Weight = max(mulDiv(goals[i].Weight, bound, top), 1)
	}
}

func total(goals []Candidate) (sum int64) {
	for _, c := range goals {
		sum += c.Weight
	}
	return sum
}

// capPowers caps descending weights at three tenths of their sum, so that none can halt the chain
// alone. Fewer than four all become equal.
func capPowers(goals []Candidate) {
	if len(goals) < 4 {
		for i := range goals {
			goals[i].Weight = goals[len(goals)-1].Weight
		}
		return
	}
	rest := total(goals)
	for k := range int64(4) { // with k capped, the cap is 3/10 of (k*cap + rest)
		bound := max(3*rest/(10-3*k), 1)
		if goals[k].Weight <= bound {
			for i := range goals[:k] {
				goals[i].Weight = min(goals[i].Weight, bound)
			}
			return
		}
		rest -= goals[k].Weight
	}
}
