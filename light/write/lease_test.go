package write

import (
	"testing"

	"weir/app/tx"
	"weir/app/writeset"
	"weir/stream/catalog"
)

func TestLeasesDoNotOverlapAtTheEndOfASequence(t *testing.T) {
	def := &catalog.Sequence{Min: 1, Max: 6, Increment: 1}
	for others := range uint32(6) {
		for want := uint32(1); want < 9; want++ {
			from := writeset.Counter{Last: 1}
			to := from
			if others > 0 {
				to.Take(def, others)
			}
			first, _ := to.Take(def, want)
			n, sure := provenLease(def, tx.Numbers{Count: want}, from, to)
			if sure && n.First < first || !sure && others == 0 {
				t.Errorf("%d values after %d of others: %+v, %v", want, others, n, sure)
			}
		}
	}
}
