package fmath

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
)

// TestAccuracyAndBits compares with package math, and pins the bits, which the protocol fixes.
func TestAccuracyAndBits(t *testing.T) {
	digest := sha256.New()
	for _, f := range []struct {
		name      string
		got, want func(float64) float64
	}{
		{"exp", Exp, math.Exp},
		{"ln", Ln, math.Log},
		{"tanh", Tanh, math.Tanh},
		{"erf", Erf, math.Erf},
		{"sigmoid", Sigmoid, func(x float64) float64 { return 1 / (1 + math.Exp(-x)) }},
		{"softplus", Softplus, func(x float64) float64 { return math.Log1p(math.Exp(x)) }},
	} {
		r := rand.NewPCG(1, 2)
		inputs := []float64{0, 1, -1, math.Inf(1), math.Inf(-1), math.NaN(), 1e-300}
		for range 20_000 {
			inputs = append(inputs, math.Ldexp(float64(int64(r.Uint64())), int(r.Uint64()%30)-83))
		}
		for _, x := range inputs {
			got, want := f.got(x), f.want(x)
			if math.IsNaN(got) && math.IsNaN(want) {
				continue
			}
			if got != want && !(math.Abs(got-want) <= 1e-14*math.Abs(want)) {
				t.Fatalf("%s(%v) = %v, want %v", f.name, x, got, want)
			}
			digest.Write(binary.BigEndian.AppendUint64(nil, math.Float64bits(got)))
		}
	}
	if got := fmt.Sprintf("%x", digest.Sum(nil)[:8]); got != "0c18d4c67e7857b4" {
		t.Errorf("the digest of the results is %s", got)
	}
}

func TestExpRange(t *testing.T) {
	if Exp(-708) < 0x1p-1022 || Exp(-708.01) != 0 ||
		math.IsInf(Exp(709), 0) || Exp(709.01) < math.MaxFloat64 {
		t.Error(Exp(-708), Exp(-708.01), Exp(709), Exp(709.01))
	}
}

func TestSoftmaxDoesNotOverflow(t *testing.T) {
	x := []float64{1e5, -1e5, 1e5}
	if Softmax(x); x[0] != 0.5 || x[1] != 0 || x[2] != 0.5 {
		t.Error(x)
	}
}
