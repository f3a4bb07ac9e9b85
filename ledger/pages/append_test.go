package pages

import (
	"fmt"
	"math/rand/v2"
	"testing"
)

// TestAppendMatchesApply appends parts from one entry to several spills, with long keys and
// oversized values among them.
func TestAppendMatchesApply(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, separators := range []bool{false, true} {
		applied, appended, k, l := EmptyState(), EmptyState(), newShelf(0), newShelf(0)
		for part, n := range []int{1, 3, 300, 1, 40_000, 2, 70, 14_000, 1, 1} {
			head := []byte{byte(part)}
			changes := make([]Change, n)
			for i := range changes {
				keyPad, size := 0, 1+r.IntN(40)
				if r.IntN(50) == 0 {
					keyPad = 2 * MinSeparator
				}
				if r.IntN(2000) == 0 || part == 8 {
					size = 2 * pageCost
				}
				key := fmt.Appendf(head[:1:1], "%06d%*s", i, keyPad, "")
				changes[i] = Change{Key: key, Value: make([]byte, size)}
			}
			var err error
			if applied, err = applied.ApplyAs(separators, changes, k); err != nil {
				t.Fatal(err)
			}
			appended, err = appended.Append(separators, head, func(add AddFunc) {
				for _, c := range changes {
					add(head, c.Key[1:], c.Value[:1], c.Value[1:])
				}
			}, l)
			if err != nil || appended.Root() != applied.Root() {
				t.Fatalf("part %d, separators %v: the roots differ: %v", part, separators, err)
			}
			l.end(t, true)
			l.holds(t, appended)
		}
		panics(t, "floor", func() { _, _ = appended.Append(separators, []byte{9}, func(AddFunc) {}, l) })
	}
}
