package members

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/cometbft/cometbft/types"
	cmttime "github.com/cometbft/cometbft/types/time"
	"pgregory.net/rapid"

	"weir/protocol"
)

// candidates returns one organisation for each list of weights.
func candidates(orgs ...[]int64) (all []Candidate) {
	for org, weights := range orgs {
		for _, w := range weights {
			all = append(all, Candidate{key(len(all)), w, fmt.Sprint(org)})
		}
	}
	return all
}

// shareOf returns the fraction of the power that the election aims to give an organisation.
func shareOf(org string, wanted []Candidate, o ElectionOptions) float64 {
	goals := targetPowers(wanted, nil, o)
	var own int64
	for _, c := range goals {
		if c.Org == org {
			own += c.Weight
		}
	}
	return float64(own) / float64(total(goals))
}

var version2 = protocol.For(2)

func TestMinorityCannotTakeOverWithMoreKeys(t *testing.T) {
	for name, c := range map[string]struct {
		weights [][]int64
		o       ElectionOptions
	}{
		"cap":      {weights: [][]int64{{80, 80, 80}, {750}, {5}, {5}}},
		"rounding": {[][]int64{{1, 1, 1, 1, 1, 1, 1}, {99}, {99}, {99}}, ElectionOptions{Unit: 99}},
		"seats":    {[][]int64{{8, 8, 8, 8}, {7}, {7}, {7}, {7}}, ElectionOptions{Seats: 4}},
	} {
		wanted := candidates(c.weights...)
		old := c.o
		old.Rules = version2
		before := shareOf("0", wanted, old)
		if now := shareOf("0", wanted, c.o); before <= 2.0/3 || now > 0.3 {
			t.Errorf("%s: it gets %.2f in version 2, and %.2f in version 3", name, before, now)
		}
	}
}

func TestDividingAWeightChangesNoShare(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		org := rapid.SliceOfN(rapid.Int64Range(1, 1e9), 1, 6)
		divided := rapid.SliceOfN(org, 4, 8).Draw(rt, "weights")
		var joined [][]int64
		for _, weights := range divided {
			joined = append(joined, []int64{total(candidates(weights))})
		}
		o := ElectionOptions{Unit: rapid.Int64Range(1, 1e6).Draw(rt, "unit")}
		got, want := shareOf("0", candidates(divided...), o), shareOf("0", candidates(joined...), o)
		if got != want || got >= 1.0/3 {
			rt.Fatalf("the share is %v, and %v with one key each", got, want)
		}
	})
}

func TestOneUnitDoesNotBuyAThird(t *testing.T) {
	wanted := candidates([]int64{1}, []int64{500, 500}, []int64{500, 500})
	if got := shareOf("0", wanted, ElectionOptions{}); got > 0.001 {
		t.Errorf("the share is %v", got)
	}
}

func TestChangeOfKeysDoesNotGiveAThird(t *testing.T) {
	for name, c := range map[string][2][][]int64{
		"another's": {{{150, 150}, {200}, {200}, {300, 0}}, {{150, 150}, {200}, {200}, {0, 300}}},
		"its own":   {{{300, 0}, {300}, {300}, {100}}, {{0, 300}, {100}, {300}, {300}}},
	} {
		set := candidates(c[0]...)
		var present []Validator
		for _, v := range set {
			if v.Weight > 0 {
				present = append(present, Validator{Key: v.Key, Power: v.Weight, Proven: true, Org: v.Org})
			}
		}
		for _, u := range electionStep(present, candidates(c[1]...), ElectionOptions{}) {
			set[u.Key[1]].Weight = u.Power
		}
		if own := total(set[:2]); 3*own >= total(set) {
			t.Errorf("%s: it has %d of %d", name, own, total(set))
		}
	}
}

func TestOfflineNewcomerDoesNotLockUnbondingStake(t *testing.T) {
	for rules, want := range map[protocol.Rules]bool{version2: false, {}: true} {
		w, o := begin(1200, 1000, 1000, 1000), ElectionOptions{Rules: rules}
		before := Arrived(w.present, equal(0, 5), o)(key(0))
		w.step(t, equal(0, 5), o)
		if after := Arrived(w.present, equal(0, 5), o)(key(0)); before || after != want {
			t.Errorf("version %d: arrived before: %v, after: %v", rules.Version(), before, after)
		}
	}
}

func TestNewcomerIsNotRoundedOutForever(t *testing.T) {
	for rules, want := range map[protocol.Rules]int{version2: 4, {}: 6} {
		w := begin(1000, 1000, 1000, 3)
		wanted := candidates([]int64{1000}, []int64{1000}, []int64{1000}, []int64{3, 1}, []int64{1000})
		if w.step(t, wanted, ElectionOptions{Rules: rules}); len(w.present) != want {
			t.Errorf("version %d: %v", rules.Version(), w.present)
		}
	}
}

// backdates reports whether less than a third of the power can set the time of some commit, as
// protocol versions 2 and 3 compute it.
func (w *world) backdates() bool {
	early, all := time.Unix(1, 0), w.comet.TotalVotingPower()
	for signers := range 1 << len(w.present) {
		for faulty := signers; faulty > 0; faulty = (faulty - 1) & signers {
			var times []*cmttime.WeightedTime
			var signed, lying int64
			for i, v := range w.present {
				at := early.Add(time.Hour)
				if faulty>>i&1 == 1 {
					at, lying = early, lying+v.Power
				}
				if signers>>i&1 == 1 {
					times, signed = append(times, cmttime.NewWeightedTime(at, v.Power)), signed+v.Power
				}
			}
			median := cmttime.WeightedMedianLegacy(times, signed)
			if 3*lying < all && 3*signed > 2*all && median.Equal(early) {
				return true
			}
		}
	}
	return false
}

func TestLessThanAThirdCannotBackdateBlocks(t *testing.T) {
	exposed := 0
	for n := range int64(6 * 6 * 6 * 6) {
		w := begin(1+n%6, 1+n/6%6, 1+n/36%6, 1+n/216, 2)
		if w.step(t, nil, ElectionOptions{Rules: version2}); w.backdates() {
			exposed++
		}
		if w.step(t, nil, ElectionOptions{}); w.backdates() {
			t.Fatal(w.present)
		}
		if w.step(t, nil, ElectionOptions{}) > 0 {
			t.Fatalf("the powers keep changing: %v", w.present)
		}
	}
	if exposed == 0 {
		t.Error("no set was exposed in version 2")
	}
}

func TestDepartingValidatorsDoNotOverfillTheSet(t *testing.T) {
	seats := slices.Repeat([]seat{{current: 2, next: 1}}, types.MaxVotesCount-1)
	seats = append(seats, seat{current: 1}, seat{next: 1}, seat{next: 1})
	if limitSeats(seats, version2); seats[len(seats)-1].next != 1 {
		t.Error("version 2 keeps a newcomer waiting")
	}
	limitSeats(seats, protocol.Rules{})
	if seats[len(seats)-2].next != 1 || seats[len(seats)-1].next != 0 {
		t.Errorf("the newcomers get %v", seats[len(seats)-2:])
	}
}
