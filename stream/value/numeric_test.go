package value_test

import (
	"math/big"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"weir/stream/value"
	"weir/stream/value/valuetest"
)

func numeric(t testing.TB, text string) value.Decimal {
	t.Helper()
	d, err := value.ParseNumeric(text)
	if err != nil {
		t.Fatalf("%.50s: %v", text, err)
	}
	return d
}

func TestNumericLimit(t *testing.T) {
	const most = value.MaxNumericDigits
	nines := strings.Repeat("9", most)
	largest := numeric(t, nines+"."+nines)
	tiny := numeric(t, "1e-4000")
	for name, op := range map[string]func() (value.Decimal, *value.Error){
		"whole digits": func() (value.Decimal, *value.Error) { return value.ParseNumeric("1" + nines) },
		"fraction":     func() (value.Decimal, *value.Error) { return value.ParseNumeric("1e-4001") },
		"sum":          func() (value.Decimal, *value.Error) { return largest.Add(tiny) },
		"product":      func() (value.Decimal, *value.Error) { return tiny.Mul(numeric(t, "0.1")) },
		"rounding":     func() (value.Decimal, *value.Error) { return largest.Round(most - 1) },
		"padding":      func() (value.Decimal, *value.Error) { return tiny.Round(most + 1) },
		"factorial":    func() (value.Decimal, *value.Error) { return value.Factorial(1465) },
		"power": func() (value.Decimal, *value.Error) {
			return numeric(t, "10").Power(numeric(t, "4000"))
		},
	} {
		if d, err := op(); err != value.ErrNumericLimit {
			t.Errorf("%s: %.50s, %v", name, d, err)
		}
	}
	if d, err := numeric(t, "10").Power(numeric(t, "3999")); err != nil ||
		d.Cmp(numeric(t, "1e3999")) != 0 {
		t.Errorf("10 ^ 3999 = %.50s, %v", d, err)
	}
	if !strings.Contains(value.ErrNumericLimit.Msg, big.NewInt(most).String()) {
		t.Error("the message does not name the limit")
	}
}

func TestNumericModifierLimits(t *testing.T) {
	const most = value.MaxNumericPrecision
	for modifier, valid := range map[[2]int]bool{
		{most, most}: true, {1, -most}: true, {39, 0}: true, {2, 5}: true,
		{most + 1, 0}: false, {1, most + 1}: false, {1, -most - 1}: false, {-1, 0}: false,
		{1<<16 + 50, 0}: false,
	} {
		elem := value.NumericType(modifier[0], modifier[1])
		for _, typ := range []value.Type{elem, value.ArrayOf(elem)} {
			head := typ.AppendHead(nil)
			back := value.ReadTypeHead(func() (b byte) { b, head = head[0], head[1:]; return b })
			back.Elem = typ.Elem
			if (typ.Validate() == nil) != valid || (back == typ) != valid {
				t.Errorf("%v is read as %v; %v", typ, back, typ.Validate())
			}
		}
	}
}

// TestWideNumericsEqualRationals compares the exact operations with those of math/big.
func TestWideNumericsEqualRationals(t *testing.T) {
	rat := func(d value.Decimal) *big.Rat {
		r, _ := new(big.Rat).SetString(d.String())
		return r
	}
	rapid.Check(t, func(t *rapid.T) {
		finite := rapid.Custom(valuetest.WideDecimal).Filter(value.Decimal.IsFinite)
		a, b := finite.Draw(t, "a"), finite.Draw(t, "b")
		sum, _ := a.Sub(b)
		product, _ := a.Mul(b)
		if a.Cmp(b) != rat(a).Cmp(rat(b)) || a.Sign() != rat(a).Sign() || a.Trim().Cmp(a) != 0 ||
			rat(sum).Cmp(new(big.Rat).Sub(rat(a), rat(b))) != 0 ||
			rat(product).Cmp(new(big.Rat).Mul(rat(a), rat(b))) != 0 {
			t.Fatalf("difference %v, product %v, order %d", sum, product, a.Cmp(b))
		}
		scale := rapid.IntRange(0, 60).Draw(t, "scale")
		got, _ := a.Round(scale)
		if want, _ := value.ParseNumeric(rat(a).FloatString(scale)); got != want {
			t.Fatalf("rounded to %v, want %v", got, want)
		}
		if back, err := value.DecimalFromBig(a.BigInt(), a.DisplayScale()); err != nil || back != a {
			t.Fatalf("from its coefficient: %v, %v", back, err)
		}
	})
}

func TestWideNumericsAreDetected(t *testing.T) {
	num, doc := value.Of(value.Numeric), value.Of(value.JSONB)
	row, _ := value.RowType(1, []value.Field{{Name: "a", Type: value.ArrayOf(num)}})
	zeros := strings.Repeat("0", 40)
	for _, c := range []struct {
		t            value.Type
		narrow, wide string
	}{
		{num, "1e37", "1e38"},
		{num, "1e-38", "0e-39"},
		{value.ArrayOf(num), "{NULL,1}", "{NULL,1,NaN}"},
		{row, "({1})", "({inf})"},
		{doc, `[1e399, "1.` + zeros + `"]`, "[1e400]"},
		{value.ArrayOf(doc), "{1e-50}", "{1." + zeros + "}"},
	} {
		for text, want := range map[string]bool{c.narrow: false, c.wide: true} {
			d, err := value.ParseLossless(text, c.t)
			if err != nil || value.FromDatums(c.t, value.NullDatum, d).HasWideNumeric() != want {
				t.Errorf("%s as %v: want %v; %v", text, c.t, want, err)
			}
		}
	}
}

func TestExpansion(t *testing.T) {
	list := value.ArrayOf(value.Of(value.Numeric))
	for text, want := range map[string]int{
		"{1e38,1.5}": 0, "{1e3000,-1.E-100}": 3100, `{"1\e3\000"}`: 3000, "{a1e500,1e500f}": 0,
	} {
		if got := value.Expansion(text, list); got != want {
			t.Errorf("%s: %d, want %d", text, got, want)
		}
	}
	if got := value.Expansion("{1,2}", value.ArrayOf(value.NumericType(900, 800))); got != 1600 {
		t.Errorf("with a modifier: %d", got)
	}
}
