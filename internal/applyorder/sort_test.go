package applyorder

import (
	"fmt"
	"math/rand/v2"
	"testing"
)

// Rows take random values in up to three unique columns, and a fourth column is only guessed to be
// unique. No two rows ever hold the same value.
func TestNoStepHasADuplicate(t *testing.T) {
	for seed := range uint64(2000) {
		r := rand.New(rand.NewPCG(seed, 1))
		rows, known := 1+r.IntN(9), 1+r.IntN(3)
		updates, held := make([][]Move, rows), map[entry]bool{}
		for c := range known + 1 {
			from, to := r.Perm(rows+2), r.Perm(rows+2)
			for i := range updates {
				updates[i] = AppendMove(updates[i], c, []byte{byte(from[i])}, []byte{byte(to[i])})
				held[entry{c, hash([]byte{byte(from[i])})}] = true
			}
		}
		ordered, split := Sort(updates, known)
		release := func(i int) {
			for _, m := range updates[i] {
				delete(held, entry{m.constraint, m.from})
			}
		}
		take := func(i int) {
			for _, m := range updates[i] {
				if m.constraint < known && held[entry{m.constraint, m.to}] {
					t.Fatalf("seed %d: update %d of %v and %v makes a duplicate", seed, i, ordered, split)
				}
				held[entry{m.constraint, m.to}] = true
			}
		}
		for _, i := range split {
			release(i)
		}
		for _, i := range ordered {
			release(i)
			take(i)
		}
		for _, i := range split {
			take(i)
		}
		if len(ordered)+len(split) != rows {
			t.Fatalf("seed %d: %v and %v for %d rows", seed, ordered, split, rows)
		}
	}
}

func TestOnlyCyclesOfKnownConstraintsAreSplit(t *testing.T) {
	for _, c := range []struct {
		moves []string // for each update, the old and the new entry of each constraint
		known int
		want  string
	}{
		{[]string{"ab", "bc", "cd"}, 1, "[2 1 0] []"},
		{[]string{"ab", "bc", "ca"}, 1, "[2 1] [0]"},
		{[]string{"ab", "ba"}, 0, "[0 1] []"},
		{[]string{"xyab", "yxbc", "zzcd"}, 0, "[2 1 0] []"},
		{[]string{"ab", "bc", "ab", "bc"}, 0, "[1 3 0 2] []"},
	} {
		updates := make([][]Move, len(c.moves))
		for i, text := range c.moves {
			for at := 0; at < len(text); at += 2 {
				updates[i] = AppendMove(updates[i], at/2, []byte{text[at]}, []byte{text[at+1]})
			}
		}
		if got := fmt.Sprint(Sort(updates, c.known)); got != c.want {
			t.Errorf("%v with %d known: %s, want %s", c.moves, c.known, got, c.want)
		}
	}
}
