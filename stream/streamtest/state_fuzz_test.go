package streamtest

import (
	"math/rand/v2"
	"testing"

	"pgregory.net/rapid"
)

// FuzzOperatorState reaches the decoders of operators and aggregates through their encoders, which
// alone write what they read. The input selects plans, rows and the moments at which state is saved
// and loaded, and the results must equal the oracle's.
func FuzzOperatorState(f *testing.F) {
	random := rand.NewChaCha8([32]byte{})
	for i := range 16 {
		// About as long as each property needs, since a mutation of an unused byte is wasted.
		draws := make([]byte, []int{16 << 10, 4 << 10}[i%2])
		_, _ = random.Read(draws) // it never fails
		f.Add(i%2 == 0, draws)
	}
	f.Fuzz(func(t *testing.T, views bool, draws []byte) {
		property := accumulatorEqualsOracle
		if views {
			property = viewsEqualOracle
		}
		rapid.MakeFuzz(property)(t, draws)
	})
}
