package members

import (
	"fmt"
	"slices"
	"testing"

	"github.com/cometbft/cometbft/crypto/ed25519"
	"github.com/cometbft/cometbft/types"
	"pgregory.net/rapid"

	_ "weir/internal/fixedseed"
	"weir/protocol"
)

// key returns the nth test key.
func key(n int) Key { return Key{byte(n >> 8), byte(n), 1} }

// world is a validator set, mirrored in a CometBFT ValidatorSet.
type world struct {
	present []Validator
	comet   *types.ValidatorSet
}

func begin(powers ...int64) *world {
	w := &world{}
	var vals []*types.Validator
	for i, p := range powers {
		w.present = append(w.present, Validator{Key: key(i), Power: p, Proven: true})
		vals = append(vals, cometValidator(key(i), p))
	}
	w.comet = types.NewValidatorSet(vals)
	return w
}

func cometValidator(k Key, power int64) *types.Validator {
	return types.NewValidator(ed25519.PubKey(k[:]), power)
}

// step runs an election step, applies it to the CometBFT set, and returns the number of updates.
func (w *world) step(t fataler, wanted []Candidate, o ElectionOptions) int {
	all := electionStep(w.present, wanted, o)
	var changes []*types.Validator
	for _, u := range all {
		changes = append(changes, cometValidator(u.Key, u.Power))
		i := slices.IndexFunc(w.present, func(v Validator) bool { return v.Key == u.Key })
		switch {
		case i < 0:
			w.present = append(w.present, Validator{Key: u.Key, Power: u.Power})
		case u.Power == 0:
			w.present = slices.Delete(w.present, i, i+1)
		default:
			w.present[i].Power = u.Power
		}
	}
	if err := w.comet.UpdateWithChangeSet(changes); err != nil {
		t.Fatalf("CometBFT refuses %v: %v", all, err)
	}
	w.comet.IncrementProposerPriority(1)
	return len(all)
}

type fataler interface{ Fatalf(string, ...any) }

// power returns the power of the proven validators, of the largest of them, and of all validators.
func (w *world) power() (proven, greatest, all int64) {
	for _, v := range w.present {
		all += v.Power
		if v.Proven {
			proven += v.Power
			greatest = max(greatest, v.Power)
		}
	}
	return proven, greatest, all
}

// prove marks all validators as proven.
func (w *world) prove() {
	for i := range w.present {
		w.present[i].Proven = true
	}
}

func equal(from, to int) (all []Candidate) {
	for i := from; i < to; i++ {
		all = append(all, Candidate{key(i), 1000, fmt.Sprint(i)})
	}
	return all
}

// TestNewcomersCannotStopTheChain checks that, for any policy and any misbehaviour, CometBFT
// accepts the updates and the proven validators keep more than two thirds of the power. Use
// -rapid.checks=90000 for a million epochs.
func TestNewcomersCannotStopTheChain(t *testing.T) {
	epochs := 0
	defer func() { t.Logf("%d epochs", epochs) }()
	rapid.Check(t, func(rt *rapid.T) {
		w := begin(rapid.SliceOfN(rapid.Int64Range(1, 1e15), 1, 10).Draw(rt, "powers")...)
		rules := protocol.For(rapid.Uint32Range(2, protocol.Newest).Draw(rt, "version"))
		orgs := rapid.IntRange(1, 24).Draw(rt, "organisations")
		for range rapid.IntRange(1, 30).Draw(rt, "epochs") {
			var wanted []Candidate
			for i := range 24 {
				if rapid.IntRange(0, 2).Draw(rt, "named") > 0 {
					weight := rapid.Int64Range(0, 1<<rapid.IntRange(0, 62).Draw(rt, "size"))
					wanted = append(wanted, Candidate{key(i), weight.Draw(rt, "weight"), fmt.Sprint(i % orgs)})
				}
			}
			for i := range w.present {
				w.present[i].Ousted = rapid.IntRange(0, 9).Draw(rt, "ousted") == 0
			}
			w.step(rt, wanted, ElectionOptions{
				Unit:  rapid.Int64Range(1, 1000).Draw(rt, "unit"),
				Seats: rapid.IntRange(0, 21).Draw(rt, "seats"),
				Rules: rules,
			})
			epochs++
			proven, _, all := w.power()
			if 3*proven <= 2*all {
				rt.Fatalf("the proven have %d of %d: %v", proven, all, w.present)
			}
			if w.comet.TotalVotingPower() != all || w.comet.Size() != len(w.present) {
				rt.Fatalf("CometBFT has the set %v, not %v", w.comet, w.present)
			}
			for i := range w.present { // some newcomers are running
				w.present[i].Proven = w.present[i].Proven || rapid.Bool().Draw(rt, "runs")
			}
		}
	})
}

// TestExchange replaces all validators with new ones, step by step.
func TestExchange(t *testing.T) {
	for _, n := range []int{1, 2, 3, 4, 10, 20, 100} {
		powers := make([]int64, n)
		for i := range powers {
			powers[i] = 10
		}
		w, steps := begin(powers...), 0
		for w.step(t, equal(n, 2*n), ElectionOptions{Rules: version2}) > 0 {
			w.prove()
			if steps++; steps > 8 {
				t.Fatalf("%d validators: not done after %d steps: %v", n, steps, w.present)
			}
		}
		if len(w.present) != n || slices.ContainsFunc(w.present, func(v Validator) bool {
			return v.Power != w.present[0].Power || v.Key[1] < byte(n)
		}) {
			t.Errorf("%d validators: after %d steps %v", n, steps, w.present)
		}
	}
}

// TestOneMoreIsSmallAtFirst checks that a fifth validator joins four others with less than half of
// their individual power, so that one of the four can fail before the newcomer has signed.
func TestOneMoreIsSmallAtFirst(t *testing.T) {
	w := begin(1000, 1000, 1000, 1000)
	if w.step(t, equal(0, 5), ElectionOptions{Rules: version2}); w.present[4].Power != 499 {
		t.Errorf("it enters with %d", w.present[4].Power)
	}
	if n := w.step(t, equal(0, 5), ElectionOptions{Rules: version2}); n != 0 {
		t.Errorf("%d changes while it has not signed an epoch", n)
	}
	w.prove()
	if w.step(t, equal(0, 5), ElectionOptions{Rules: version2}); w.present[4].Power != 1000 {
		t.Errorf("then it has %d", w.present[4].Power)
	}
}

// TestNothingToDo checks that a set with the right proportions is left unchanged, whatever the
// power unit.
func TestNothingToDo(t *testing.T) {
	if n := begin(10, 10, 10, 10).step(t, equal(0, 4), ElectionOptions{Rules: version2}); n != 0 {
		t.Errorf("%d updates of equal validators who stay equal", n)
	}
	if n := begin(10, 20).step(t, nil, ElectionOptions{Rules: version2}); n != 0 {
		t.Errorf("%d updates by a policy that names nobody", n)
	}
}

// TestPowerIsCapped checks that no validator gets more than three tenths of the power, whatever its
// weight.
func TestPowerIsCapped(t *testing.T) {
	wanted := equal(0, 5)
	wanted[0].Weight, wanted[1].Weight = 1<<62, 1<<40
	w := begin(1, 1, 1, 1, 1)
	for range 10 {
		w.step(t, wanted, ElectionOptions{Rules: version2})
	}
	if _, greatest, all := w.power(); 10*greatest > 3*all || 10*greatest < 3*all-10*3 {
		t.Errorf("the greatest has %d of %d, want three tenths", greatest, all)
	}
}

// TestTheLastOneStays checks that one proven validator stays if all of them misbehave, since
// newcomers may not be running.
func TestTheLastOneStays(t *testing.T) {
	w := begin(10, 30, 20)
	w.present = append(w.present, Validator{Key: key(9), Power: 5})
	w.comet = types.NewValidatorSet(append(w.comet.Validators, cometValidator(key(9), 5)))
	for i := range 3 {
		w.present[i].Ousted = true
	}
	w.step(t, equal(9, 10), ElectionOptions{Rules: version2})
	if i := slices.IndexFunc(w.present, func(v Validator) bool { return v.Key == key(1) }); i < 0 {
		t.Errorf("the greatest has gone: %v", w.present)
	}
	if proven, _, all := w.power(); 3*proven <= 2*all || len(w.present) != 2 {
		t.Errorf("the proven have %d of %d: %v", proven, all, w.present)
	}
}
