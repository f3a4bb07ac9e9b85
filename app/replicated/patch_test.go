package replicated

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"weir/ledger/tree"
	"weir/stream/state"
)

// A tree with a patch must read like an overlay that has the same writes.
func TestPatchedEqualsOverlay(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 93))
	key := func(n int) []byte { return fmt.Appendf(nil, "\x10%04d", rng.IntN(n)) }
	for range 200 {
		n := 1 + rng.IntN(900)
		p := &Patched{Base: NewOverlay(tree.New()), Patch: NewOverlay(tree.New())}
		for range rng.IntN(n) {
			p.Base.Set(key(n), []byte("old"))
		}
		want := NewOverlay(p.Base)
		for range rng.IntN(n) {
			k, value := key(n), [][]byte{nil, {0}, {1}}[rng.IntN(3)]
			if rng.IntN(4) > 0 {
				want.Set(k, value)
				p.Patch.Set(k, PatchValue(value))
			} else if p.Patch.Get(k) == nil {
				p.Patch.Set(k, ReadMark)
			}
		}
		lo, hi, limit := key(n), [][]byte{nil, key(n)}[rng.IntN(2)], 1+rng.IntN(n)
		read := func(r state.Reader) (out []string) {
			r.ProbeSorted([][]byte{lo}, func(_ int, v []byte) { out = append(out, fmt.Sprint(v)) })
			for _, scan := range []func(state.Reader, []byte, []byte, func(k, v []byte) bool){
				state.Reader.Scan, state.ScanBackward,
			} {
				left := limit
				scan(r, lo, hi, func(k, v []byte) bool {
					out, left = append(out, fmt.Sprint(string(k), v)), left-1
					return left > 0
				})
			}
			return out
		}
		if got, want := read(p), read(want); !slices.Equal(got, want) {
			t.Fatalf("%q to %q:\n%q\nwant:\n%q", lo, hi, got, want)
		}
		if marked := p.Patch.Get(lo) != nil; marked == (len(p.Read) == 1) || !p.Scanned {
			t.Fatalf("recorded %q and %v", p.Read, p.Scanned)
		}
	}
}
