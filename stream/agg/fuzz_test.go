package agg

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"testing"

	"weir/stream/fn/aggregates"
	"weir/stream/value"
)

type storedState interface {
	Add(cols []*value.Vec, i int)
	Result() (value.Datum, *value.Error)
	Append(dst []byte) []byte
	Load(b []byte) []byte
}

// FuzzForecastState checks that a state which is stored and loaded after each row behaves like one
// that stays in memory. The series consists of float64 values, among which 0 stands for NULL.
func FuzzForecastState(f *testing.F) {
	var seed []byte
	for _, x := range []float64{0, 3, 0, -1e-300, 5.5, 1e300, 2, math.Inf(1), math.NaN()} {
		seed = binary.BigEndian.AppendUint64(seed, math.Float64bits(x))
	}
	f.Add(0.3, uint8(3), seed)
	float, floats := value.Of(value.Float8), value.ArrayOf(value.Of(value.Float8))
	types := []value.Type{float, float, floats}
	call := func(id aggregates.ID, extra int) Call { return Call{Func: id, Extra: extra, Filter: -1} }
	states := map[string]func() storedState{
		"ewma":         func() storedState { return NewSmoother(call(aggregates.EWMA, 1)) },
		"holt_winters": func() storedState { return NewSmoother(call(aggregates.HoltWinters, 2)) },
		"anomaly":      func() storedState { return NewBaseline(call(aggregates.Anomaly, -1)) },
		"linreg":       func() storedState { return NewAccumulator(call(aggregates.Linreg, 2), types) },
	}
	f.Fuzz(func(t *testing.T, alpha float64, period uint8, series []byte) {
		for name, newState := range states {
			kept, loaded := newState(), newState()
			for i := range min(len(series)/8, 32) {
				x := float8(math.Float64frombits(binary.BigEndian.Uint64(series[8*i:])))
				if x.F == 0 {
					x = value.NullDatum
				}
				a, beta := float8(alpha), float8(1/float64(i+1))
				cols := []*value.Vec{
					value.FromDatums(float, x), value.FromDatums(float, a),
					value.FromDatums(floats,
						value.NewArray(float, []value.Datum{a, beta, a, float8(float64(period))})),
				}
				kept.Add(cols, 0)
				loaded.Add(cols, 0)
				stored := loaded.Append(nil)
				loaded = newState()
				if rest := loaded.Load(stored); len(rest) > 0 || !bytes.Equal(stored, kept.Append(nil)) {
					t.Fatalf("%s, row %d: stored %x with %x unread, want %x", name, i, stored, rest,
						kept.Append(nil))
				}
				if got, want := outcome(loaded, cols), outcome(kept, cols); got != want {
					t.Fatalf("%s, row %d: got %s, want %s", name, i, got, want)
				}
			}
		}
	})
}

func outcome(s storedState, cols []*value.Vec) string {
	if b, ok := s.(*Baseline); ok {
		return fmt.Sprint(b.Score(cols, 0, true))
	}
	return fmt.Sprint(s.Result())
}
