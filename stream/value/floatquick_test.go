package value

import (
	"flag"
	"math"
	"math/rand/v2"
	"testing"
)

var floatRounds = flag.Int("float-rounds", 600, "arguments for each approximated function")

type floatFunc = func(float64) (float64, *Error)

func anyArgument(r *rand.Rand) float64 {
	f := r.Float64()
	switch r.IntN(9) {
	case 0:
		f = math.Ldexp(f, r.IntN(2100)-1076)
	case 1:
		f = math.Ldexp(f, r.IntN(80)-55)
	case 2:
		f = 1 + math.Ldexp(f-0.5, -r.IntN(54))
	case 3:
		f = float64(r.IntN(64)) * []float64{1, 15, 0.125, math.Pi / 4}[r.IntN(4)]
	case 4:
		f *= 400
	case 5:
		f = []float64{math.Inf(1), math.NaN(), 0, tinyAngle, f, f}[r.IntN(6)]
	}
	return math.Copysign(f, r.Float64()-0.3)
}

func TestApproximationsRoundLikeExactValues(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var other float64
	with := func(f func(a, b float64) (float64, *Error)) floatFunc {
		return func(a float64) (float64, *Error) { return f(a, other) }
	}
	finite := func(power func(a, b float64) (float64, *Error)) floatFunc {
		return func(a float64) (float64, *Error) {
			if a > 0 && a < math.Inf(1) && math.Abs(other) < math.Inf(1) {
				return power(a, other)
			}
			return 0, nil
		}
	}
	functions := [][2]floatFunc{
		{FloatSin, exactSin},
		{FloatCos, exactCos},
		{FloatTan, exactTan},
		{FloatCot, exactCot},
		{FloatSind, exactSind},
		{FloatCosd, exactCosd},
		{FloatTand, exactTand},
		{FloatCotd, exactCotd},
		{FloatAsin, exactAsin},
		{FloatAcos, exactAcos},
		{FloatAsind, exactAsind},
		{FloatAcosd, exactAcosd},
		{FloatLn, exactLn},
		{FloatLog10, exactLog10},
		{FloatExp, exactExp},
		{FloatCbrt, exactCbrt},
		{FloatSinh, exactSinh},
		{FloatCosh, exactCosh},
		{FloatTanh, exactTanh},
		{FloatAsinh, exactAsinh},
		{FloatAcosh, exactAcosh},
		{FloatAtanh, exactAtanh},
		{with(FloatAtan2), with(exactAtan2)},
		{with(FloatAtan2d), with(exactAtan2d)},
		{finite(powerMagnitude), finite(exactPower)},
	}
	for range *floatRounds {
		f := anyArgument(r)
		if other = anyArgument(r); r.IntN(8) == 0 {
			other = 2
		}
		for i, both := range functions {
			got, err := both[0](f)
			want, wantErr := both[1](f)
			if err != wantErr || err == nil && math.Float64bits(got) != math.Float64bits(want) {
				t.Errorf("function %d of %x and %x: %x, %v; want %x, %v", i, f, other, got, err, want, wantErr)
			}
		}
	}
}

// A result could agree by luck, so the errors must stay far below what rounding assumes.
func TestErrorsOfApproximations(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range *floatRounds {
		f := math.Ldexp(r.Float64()+0.5, r.IntN(12)-4)
		sin, cos := sinCos(f)
		power, k := fixedExp(floatFixed(f))
		for name, both := range map[string][2]pair{
			"sin": {radians(f).sin(), pairOf(sin)}, "cos": {radians(f).cos(), pairOf(cos)},
			"exp": {single(f).exp(), pairOf(power).scaled(k)}, "ln": {single(f).ln(), pairOf(floatLn(f))},
			"atan": {angleOf(single(f), single(1)), pairOf(fixedAtan(fixedOf(f), fixedOne))},
		} {
			if e := both[0].sub(both[1]).hi / both[1].hi; !(math.Abs(e) < pairError/4096) {
				t.Errorf("%s(%x) has the relative error %x", name, f, e)
			}
		}
	}
}
