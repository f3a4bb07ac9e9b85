package members

import (
	"bytes"
	"cmp"
	"math"
	"math/bits"
	"slices"
)

// FORMER PACKAGE elect says who validates next: one step from the present validators towards those
// that the network's policy wants.
//
// It is a pure function of integers. Whatever the policy asks for,
//
//   - CometBFT accepts the updates;
//   - blocks go on while the proven validators run, even if no newcomer does: a second validator
//     with the power of the first, which never ran, would stop the chain for good;
//   - at most a third of the proven validators' power changes hands in one step, besides that of
//     those who misbehaved, so that clients who know the old ones can follow;
//   - the last proven validator stays.
//
// The caller knows who is proven and who goes at once, and takes the next step only when this one
// is in force, two blocks later.

const (
	// maxTotal bounds the power of all validators together. CometBFT takes up to 1.15e18.
	maxTotal int64 = 1e15
	// finest is the least mean power of a validator: with less there would be no smaller steps.
	finest int64 = 100
)

// Key is an Ed25519 public key.
type Key [32]byte

// Validator is one of the present set.
type Validator struct {
	Key    Key
	Power  int64
	Proven bool // it has signed half of an epoch, and was never silent for a whole one since
	Ousted bool // it goes at once
}

// Candidate is one whom the policy wants.
type Candidate struct {
	Key    Key
	Weight int64
}

// ElectionOptions are parameters of the network.
type ElectionOptions struct {
	Unit  int64 // weight for each unit of power, at least 1
	Seats int   // the most validators; 0: no limit
}

// Update gives a validator its power, 0 to one who goes.
type Update struct {
	Key   Key
	Power int64
}

// seat is the place of one key.
type seat struct {
	key    Key
	had    int64 // power in the present set; 0: a newcomer
	now    int64 // the same in the measure of the goals
	goal   int64 // what the policy wants
	next   int64 // what this step gives
	proven bool
}

// next returns the updates of one step, by key. There are none if the policy has what it wants, up
// to a common factor. The keys in present, and those in wanted, differ.
func next(present []Validator, wanted []Candidate, o ElectionOptions) []Update {
	seats, gone := judge(present)
	if !slices.ContainsFunc(seats, func(s seat) bool { return s.proven }) {
		return nil // nobody is known to run: no step is safe
	}
	goals := aim(wanted, gone, o)
	if len(goals) == 0 { // the policy names nobody: those who are there go on
		return updates(seats, gone)
	}
	seats = place(seats, goals)
	if electionSettled(seats) {
		return updates(seats, gone)
	}
	exchange(seats)
	admit(seats)
	return updates(seats, gone)
}

// judge parts the validators into those who stay for now and those who go at once. If no proven one
// stayed, newcomers who may not even run would have the chain: then the greatest proven one stays,
// whatever it did.
func judge(present []Validator) (seats []seat, gone []Validator) {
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
		seats = append(seats, seat{key: v.Key, had: v.Power, next: v.Power, proven: v.Proven})
	}
	return seats, gone
}

// aim turns the weights that the policy gives into powers, by key.
func aim(wanted []Candidate, gone []Validator, o ElectionOptions) []Candidate {
	goals := slices.DeleteFunc(slices.Clone(wanted), func(c Candidate) bool {
		return c.Weight < 1 ||
			slices.ContainsFunc(gone, func(v Validator) bool { return v.Key == c.Key })
	})
	slices.SortFunc(goals, func(a, b Candidate) int {
		return cmp.Or(cmp.Compare(b.Weight, a.Weight), bytes.Compare(a.Key[:], b.Key[:]))
	})
	if o.Seats > 0 && len(goals) > o.Seats {
		goals = goals[:o.Seats]
	}
	if len(goals) == 0 {
		return nil
	}
	for i := range goals {
		goals[i].Weight = max(goals[i].Weight/max(o.Unit, 1), 1)
	}
	shrink(goals, math.MaxInt64/4) // so that their sum can be taken
	limit(goals)
	shrink(goals, maxTotal)
	for total(goals) < finest*int64(len(goals)) {
		for i := range goals {
			goals[i].Weight *= 10
		}
	}
	return goals
}

// shrink makes weights, which descend, smaller in the same measure, until all have at most most.
func shrink(goals []Candidate, most int64) {
	most /= int64(len(goals))
	top := goals[0].Weight
	if top <= most {
		return
	}
	for i := range goals {
		goals[i].Weight = max(share(goals[i].Weight, most, top), 1)
	}
}

func total(goals []Candidate) (sum int64) {
	for _, c := range goals {
		sum += c.Weight
	}
	return sum
}

// limit clips weights, which descend, so that none has more than three tenths of their sum: then no
// single validator can stop the chain. Fewer than four get the same.
func limit(goals []Candidate) {
	if len(goals) < 4 {
		for i := range goals {
			goals[i].Weight = goals[len(goals)-1].Weight
		}
		return
	}
	rest := total(goals)
	for k := range int64(4) { // with k clipped ones, each may have 3/10 of k times it + rest
		most := max(3*rest/(10-3*k), 1)
		if goals[k].Weight <= most {
			for i := range goals[:k] {
				goals[i].Weight = min(goals[i].Weight, most)
			}
			return
		}
		rest -= goals[k].Weight
	}
}

// place gives each seat its goal, and newcomers a seat.
func place(seats []seat, goals []Candidate) []seat {
	for _, c := range goals {
		i := slices.IndexFunc(seats, func(s seat) bool { return s.key == c.Key })
		if i < 0 {
			i = len(seats)
			seats = append(seats, seat{key: c.Key})
		}
		seats[i].goal = c.Weight
	}
	return seats
}

// sums returns the power that the seats have, and should have.
func sums(seats []seat) (had, goal int64) {
	for _, s := range seats {
		had += s.had
		goal += s.goal
	}
	return had, goal
}

// electionSettled reports whether each seat has its part already.
func electionSettled(seats []seat) bool {
	had, goal := sums(seats)
	return !slices.ContainsFunc(seats, func(s seat) bool {
		hi1, lo1 := bits.Mul64(uint64(s.had), uint64(goal))
		hi2, lo2 := bits.Mul64(uint64(s.goal), uint64(had))
		return hi1 != hi2 || lo1 != lo2
	})
}

// exchange moves the proven validators towards their goals, in the measure of those. At most a
// third of their power changes hands, so some of them stay.
func exchange(seats []seat) {
	had, goal := sums(seats)
	var proven, leaving int64
	for i := range seats {
		if s := &seats[i]; s.proven {
			s.now = max(share(s.had, goal, had), 1)
			proven += s.now
			leaving += max(s.now-s.goal, 0)
		}
	}
	budget := proven / 3
	for i := range seats {
		s := &seats[i]
		switch {
		case !s.proven:
		case leaving <= budget:
			s.next = s.goal
		case s.goal < s.now:
			s.next = s.now - share(s.now-s.goal, budget, leaving)
		default:
			s.next = s.now + share(s.goal-s.now, budget, leaving)
		}
	}
}

// admit gives those who are not proven their goals, or as much of them that the proven validators
// have more than two thirds of all power; without their greatest too, if that is possible.
func admit(seats []seat) {
	var proven, greatest, asked int64
	for _, s := range seats {
		if s.proven {
			proven += s.next
			greatest = max(greatest, s.next)
		} else {
			asked += s.goal
		}
	}
	room := (proven - 3*greatest - 1) / 2
	if room < 1 {
		room = (proven - 1) / 2
	}
	for i := range seats {
		if s := &seats[i]; !s.proven {
			if s.next = s.goal; asked > room {
				s.next = share(s.goal, room, asked)
			}
		}
	}
}

// share returns n * part / whole. It is at most part or n, as the other is at most whole.
func share(n, part, whole int64) int64 {
	hi, lo := bits.Mul64(uint64(n), uint64(part))
	q, _ := bits.Div64(hi, lo, uint64(whole))
	return int64(q)
}

// updates lists what changes, by key.
func updates(seats []seat, gone []Validator) (all []Update) {
	for _, s := range seats {
		if s.next != s.had {
			all = append(all, Update{s.key, s.next})
		}
	}
	for _, v := range gone {
		all = append(all, Update{v.Key, 0})
	}
	slices.SortFunc(all, func(a, b Update) int { return bytes.Compare(a.Key[:], b.Key[:]) })
	return all
}

// Arrived tells of each validator whether it has no more than the part of the power that the policy
// wants for it.
func Arrived(present []Validator, wanted []Candidate, o ElectionOptions) func(Key) bool {
	seats, gone := judge(present)
	seats = place(seats, aim(wanted, gone, o))
	had, goal := sums(seats)
	return func(k Key) bool {
		i := slices.IndexFunc(seats, func(s seat) bool { return s.key == k })
		if i < 0 {
			return true
		}
		hi1, lo1 := bits.Mul64(uint64(seats[i].had), uint64(goal))
		hi2, lo2 := bits.Mul64(uint64(seats[i].goal), uint64(had))
		return hi1 < hi2 || hi1 == hi2 && lo1 <= lo2
	}
}
