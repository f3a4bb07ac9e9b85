package train

import (
	"testing"

	"weir/internal/fuzztest"
)

// FuzzLoad checks that a state has one encoding, and that training can continue from it.
func FuzzLoad(f *testing.F) {
	var rows [][]float64
	for _, r := range readData("wine", true)[55:65] {
		rows = append(rows, r[11:])
	}
	var seeds [][]byte
	for _, kind := range []Kind{Linear, Logistic, KMeans, BoostedTrees} {
		o := defaults(kind, 2)
		o.Clusters, o.Restarts, o.MinLeafRows, o.Depth, o.Bins = 2, 1, 1, 2, 4
		for trainer, pass := must(Start(o)), 0; pass < 6 && !trainer.Done(); pass++ {
			addRows(trainer, rows)
			if err := trainer.FinishPass(); err != nil {
				f.Fatal(err)
			}
			seeds = append(seeds, trainer.Bytes())
		}
	}
	fuzztest.Canonical(f, func(b []byte) ([]byte, bool) {
		trainer, err := Load(b)
		if err != nil {
			return nil, false
		}
		encoded := trainer.Bytes()
		if !trainer.Done() && len(trainer.options.Features) == 2 {
			addRows(trainer, rows)
			_ = trainer.FinishPass()
		}
		return encoded, true
	}, seeds...)
}
