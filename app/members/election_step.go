package members

import (
	"bytes"
	"math/bits"
	"slices"

	"weir/protocol"
	"weir/protocol/legacy"
)

// This file computes one election step, which moves the current validator set towards the set that
// the policy asks for. It is a pure function over integers. Whatever the policy returns, it
// guarantees that:
//
//   - CometBFT accepts the updates.
//   - The chain stays live while the proven validators run, even if no newcomer does. Otherwise a
//     second validator with the power of the first could halt it permanently by never starting.
//   - At most a third of the proven validators' power is reassigned in one step, apart from that of
//     ousted validators, so that light clients that trust the old set can follow.
//   - The last proven validator stays.
//
// The caller tracks which validators are proven or ousted, and takes the next step only after this
// one has taken effect, two blocks later.

const (
	// maxTotal limits the total power of all validators. CometBFT accepts up to 1.15e18.
	maxTotal int64 = 1e15
	// minMeanPower is the minimum mean power of a validator. Less would leave no resolution for
	// partial steps.
	minMeanPower int64 = 100
)

// Key is an Ed25519 public key.
type Key [32]byte

// Validator is a member of the current validator set.
type Validator struct {
	Key    Key
	Power  int64
	Proven bool // signed half of an epoch, and has not missed an entire one since
	Ousted bool // to be removed immediately
	Org    string
}

// Candidate is a validator that the policy selects, with its weight.
type Candidate struct {
	Key    Key
	Weight int64
	Org    string
}

// ElectionOptions holds the network parameters that affect elections.
type ElectionOptions struct {
	Unit  int64 // weight per unit of power, at least 1
	Seats int   // maximum number of validators; 0 means unlimited
	Rules protocol.Rules
}

// Update sets the power of a validator. A power of 0 removes it.
type Update struct {
	Key   Key
	Power int64
}

// seat tracks one key during an election step.
type seat struct {
	key     Key
	org     string
	current int64 // power in the current set; 0 for a newcomer
	scaled  int64 // current, rescaled to the total of the goals
	goal    int64 // power that the policy asks for
	next    int64 // power after this step
	proven  bool
}

// electionStep returns the updates of one step, sorted by key. There are none if the powers already
// match the policy up to a common factor. Keys must be unique within present and within wanted.
func electionStep(present []Validator, wanted []Candidate, o ElectionOptions) []Update {
	seats, gone := removeOusted(present)
	if !slices.ContainsFunc(seats, func(s seat) bool { return s.proven }) {
		return nil // no validator is known to be running, so no step is safe
	}
	if goals := targetPowers(wanted, gone, o); len(goals) > 0 { // or else the current set stays
		if seats = assignGoals(seats, goals); !atGoal(seats) {
			moveProven(seats)
			admitNewcomers(seats, o)
		}
	}
	limitSeats(seats, o.Rules)
	if !o.Rules.Has(legacy.MinorityBackdatesBlocks) {
		protectMedian(seats)
	}
	return updates(seats, gone)
}

// MedianFactor returns the factor, 1 or 2, that powers need so that less than a third of them
// cannot choose the time of a block. With legacy.MedianRoundsDown, the median of a commit of 2f+1
// units is that of f backdated ones (GHSA-xhmq-g59g-c4cv). Such a commit needs a total of 3f+1, and
// powers without a common factor.
func MedianFactor(powers []int64) int64 {
	var sum, gcd int64
	for _, p := range powers {
		for sum += p; p > 0; {
			gcd, p = p, gcd%p
		}
	}
	// Only a genesis file can have a sum that CometBFT might not accept if doubled.
	if sum%3 == 1 && sum > 1 && sum <= 100*maxTotal && gcd == 1 {
		return 2
	}
	return 1
}

// protectMedian applies MedianFactor to the next powers.
func protectMedian(seats []seat) {
	powers := make([]int64, len(seats))
	for i, s := range seats {
		powers[i] = s.next
	}
	factor := MedianFactor(powers)
	for i := range seats {
		seats[i].next *= factor
	}
}

// removeOusted separates the validators that stay for now from the ousted ones. If no proven
// validator would stay, the chain would depend on newcomers that may not be running, so the largest
// proven one stays even if it is ousted.
func removeOusted(present []Validator) (seats []seat, gone []Validator) {
	stays := -1
	for i, v := range present {
		if !v.Proven {
			continue
		}
		if !v.Ousted {
			stays = -1
			break
		}
		if stays < 0 || v.Power > present[stays].Power ||
			v.Power == present[stays].Power && bytes.Compare(v.Key[:], present[stays].Key[:]) < 0 {
			stays = i
		}
	}
	for i, v := range present {
		if v.Ousted && i != stays {
			gone = append(gone, v)
			continue
		}
		seats = append(seats, seat{
			key: v.Key, org: v.Org, current: v.Power, next: v.Power, proven: v.Proven,
		})
	}
	return seats, gone
}

// assignGoals sets the goal of each seat, and adds seats for newcomers.
func assignGoals(seats []seat, goals []Candidate) []seat {
	for _, c := range goals {
		i := slices.IndexFunc(seats, func(s seat) bool { return s.key == c.Key })
		if i < 0 {
			i = len(seats)
			seats = append(seats, seat{key: c.Key})
		}
		seats[i].goal, seats[i].org = c.Weight, c.Org
	}
	return seats
}

// sums returns the total current power and the total goal of the seats.
func sums(seats []seat) (current, goal int64) {
	for _, s := range seats {
		current += s.current
		goal += s.goal
	}
	return current, goal
}

// atGoal reports whether every seat already has its intended fraction of the power.
func atGoal(seats []seat) bool {
	current, goal := sums(seats)
	return !slices.ContainsFunc(seats, func(s seat) bool {
		hi1, lo1 := bits.Mul64(uint64(s.current), uint64(goal))
		hi2, lo2 := bits.Mul64(uint64(s.goal), uint64(current))
		return hi1 != hi2 || lo1 != lo2
	})
}

// moveProven moves the proven validators towards their goals, on the scale of the goals. At most a
// third of their power is reassigned, so some of them remain.
func moveProven(seats []seat) {
	current, goal := sums(seats)
	var proven, leaving int64
	for i := range seats {
		if s := &seats[i]; s.proven {
			s.scaled = max(mulDiv(s.current, goal, current), 1)
			proven += s.scaled
			leaving += max(s.scaled-s.goal, 0)
		}
	}
	budget := proven / 3
	for i := range seats {
		s := &seats[i]
		switch {
		case !s.proven:
		case leaving <= budget:
			s.next = s.goal
		case s.goal < s.scaled:
			s.next = s.scaled - mulDiv(s.scaled-s.goal, budget, leaving)
		default:
			s.next = s.scaled + mulDiv(s.goal-s.scaled, budget, leaving)
		}
	}
}

// admitNewcomers gives unproven validators as much of their goals as leaves the proven ones more
// than two thirds of all power. If possible, that holds even without the largest proven validator,
// or organisation.
func admitNewcomers(seats []seat, o ElectionOptions) {
	var proven, greatest, asked, newcomers int64
	byOrg := !o.Rules.Has(legacy.PowerCappedPerKey) &&
		slices.ContainsFunc(seats, func(s seat) bool { return s.org != seats[0].org })
	held, goals := map[string]int64{}, map[string]int64{} // by organisation
	for _, s := range seats {
		if goals[s.org] += s.goal; s.proven {
			proven += s.next
			held[s.org] += s.next
			if greatest = max(greatest, s.next); byOrg {
				greatest = max(greatest, held[s.org])
			}
		} else if s.goal > 0 {
			asked += s.goal
			newcomers++
		}
	}
	available := (proven - 3*greatest - 1) / 2
	if available < 1 {
		available = (proven - 1) / 2
	}
	// A share that is rounded down to 0 could never sign, and so never become proven.
	var least int64
	if newcomers <= (proven-1)/2 && !o.Rules.Has(legacy.NewcomerRoundedOut) {
		least = 1
		available = min(available, (proven-1)/2-(newcomers-1))
	}
	for i := range seats {
		if s := &seats[i]; !s.proven {
			if s.next = s.goal; s.goal > 0 && asked > available {
				s.next = max(mulDiv(s.goal, available, asked), least)
			}
			if byOrg { // weight that moves to a new key must not count twice
				s.next = min(s.next, max(goals[s.org]-held[s.org], least))
				held[s.org] += s.next
			}
		}
	}
}

// limitSeats keeps new keys waiting while MaxCandidates have power, which is the most votes that
// CometBFT accepts from a peer. Departing validators come on top of the policy's.
func limitSeats(seats []seat, rules protocol.Rules) {
	if rules.Has(legacy.ValidatorSetOverfills) {
		return
	}
	seated := 0
	for i := range seats { // new keys are last
		if s := &seats[i]; s.current == 0 && seated >= MaxCandidates {
			s.next = 0
		} else if s.next > 0 {
			seated++
		}
	}
}

// mulDiv returns n * part / total without intermediate overflow. Either n or part must be at most
// total.
func mulDiv(n, part, divisor int64) int64 {
	hi, lo := bits.Mul64(uint64(n), uint64(part))
	q, _ := bits.Div64(hi, lo, uint64(divisor))
	return int64(q)
}

// updates returns the changes of power, sorted by key.
func updates(seats []seat, gone []Validator) (all []Update) {
	for _, s := range seats {
		if s.next != s.current {
			all = append(all, Update{s.key, s.next})
		}
	}
	for _, v := range gone {
		all = append(all, Update{v.Key, 0})
	}
	slices.SortFunc(all, func(a, b Update) int { return bytes.Compare(a.Key[:], b.Key[:]) })
	return all
}

// Arrived returns a function that reports whether a validator's fraction of the power is at most
// the fraction that the policy asks for.
func Arrived(present []Validator, wanted []Candidate, o ElectionOptions) func(Key) bool {
	seats, gone := removeOusted(present)
	seats = assignGoals(seats, targetPowers(wanted, gone, o))
	current, goal := sums(seats)
	if !o.Rules.Has(legacy.OfflineNewcomerLocksStake) &&
		(onlyNewcomersLag(seats, 1) || onlyNewcomersLag(seats, 2)) {
		return func(Key) bool { return true }
	}
	return func(k Key) bool {
		i := slices.IndexFunc(seats, func(s seat) bool { return s.key == k })
		if i < 0 {
			return true
		}
		hi1, lo1 := bits.Mul64(uint64(seats[i].current), uint64(goal))
		hi2, lo2 := bits.Mul64(uint64(seats[i].goal), uint64(current))
		return hi1 < hi2 || hi1 == hi2 && lo1 <= lo2
	}
}

// onlyNewcomersLag reports whether all proven validators have their goals times a MedianFactor, and
// no other has more. A newcomer that never signs inflates their fractions indefinitely.
func onlyNewcomersLag(seats []seat, factor int64) bool {
	return slices.ContainsFunc(seats, func(s seat) bool { return s.proven }) &&
		!slices.ContainsFunc(seats, func(s seat) bool {
			return s.current > factor*s.goal || s.proven && s.current < factor*s.goal
		})
}
