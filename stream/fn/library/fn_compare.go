package library

import (
	"bytes"
	"math/bits"
	"strings"

	"weir/stream/fn"
	"weir/stream/value"
)

// compareFunctions returns, for every kind, the six comparisons, IS [NOT] DISTINCT FROM, greatest
// and least.
func compareFunctions() []*fn.Form {
	var fs []*fn.Form
	for _, k := range fn.AllKinds() {
		fs = append(fs,
			comparison("eq", k, value.Compare, [3]bool{false, true, false}).Infix("=").
				Describe("Tests whether two values are equal.", "1 = 1.0", "t"),
			comparison("ne", k, value.Compare, [3]bool{true, false, true}).Infix("<>", "!=").
				Describe("Tests whether two values are not equal.", "1 <> 2", "t").
				Example("1 != 1", "f"),
			comparison("lt", k, value.Compare, [3]bool{true, false, false}).Infix("<").
				Describe("Tests whether the first value is less than the second.", "1 < 2", "t"),
			comparison("le", k, value.Compare, [3]bool{true, true, false}).Infix("<=").
				Describe("Tests whether the first value is less than or equal to the second.",
					"'abc' <= 'abd'", "t"),
			comparison("gt", k, value.Compare, [3]bool{false, false, true}).Infix(">").
				Describe("Tests whether the first value is greater than the second.",
					"ARRAY[1, 3] > ARRAY[1, 2]", "t"),
			comparison("ge", k, value.Compare, [3]bool{false, true, true}).Infix(">=").
				Describe("Tests whether the first value is greater than or equal to the second.",
					"date '2024-02-29' >= date '2024-03-01'", "f"),
			distinctTest("is_distinct", k, true).As("%s IS DISTINCT FROM %s").
				Describe("Tests whether two values differ, treating NULL as a comparable value.",
					"1 IS DISTINCT FROM NULL", "t"),
			distinctTest("is_not_distinct", k, false).As("%s IS NOT DISTINCT FROM %s").
				Describe("Tests whether two values are equal, treating NULL as a comparable value.",
					"1 IS NOT DISTINCT FROM NULL", "f"),
			extreme("greatest", k, value.Compare, 1).
				Describe("Returns the largest argument that is not NULL.", "greatest(1, 4, NULL, 3)", "4"),
			extreme("least", k, value.Compare, -1).
				Describe("Returns the smallest argument that is not NULL.", "least(1, 4, NULL, 3)", "1"))
	}
	return fs
}

// RankBounds and UnrankBounds name the functions that apply those of package value, so that sorts
// order arrays as the exact comparisons do.
const (
	RankBounds   = fn.ExactVariant + "rank_bounds"
	UnrankBounds = fn.ExactVariant + "unrank_bounds"
)

// exactCompareFunctions returns the variants that order arrays and char as PostgreSQL does.
func exactCompareFunctions() []*fn.Form {
	mapping := func(name string, k fn.Shape, f func(value.Datum) value.Datum) *fn.Form {
		return fn.Define(fn.Original(name), k,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) { return f(a[0]), nil },
			k).Safe()
	}
	fs := []*fn.Form{extremeText("greatest", 1), extremeText("least", -1)}
	for _, k := range fn.AllKinds() {
		if k != value.Record && !fn.IsArray(k) {
			continue
		}
		fs = append(fs,
			comparison("lt", k, value.CompareExact, [3]bool{true, false, false}),
			comparison("le", k, value.CompareExact, [3]bool{true, true, false}),
			comparison("gt", k, value.CompareExact, [3]bool{false, false, true}),
			comparison("ge", k, value.CompareExact, [3]bool{false, true, true}),
			extreme("greatest", k, value.CompareExact, 1), extreme("least", k, value.CompareExact, -1),
			mapping(RankBounds, k, value.RankBounds), mapping(UnrankBounds, k, value.UnrankBounds))
	}
	return fn.Variants(fn.ExactVariant, fs)
}

// extremeText is like extreme for text, but ignores trailing spaces if the result is a char. Its
// arguments have them where the result is shown.
func extremeText(name string, sign int) *fn.Form {
	f := extreme(name, value.Text, value.Compare, sign)
	text, char := f.Scalar, extreme(name, value.Text, func(a, b value.Datum) int {
		return strings.Compare(strings.TrimRight(a.S, " "), strings.TrimRight(b.S, " "))
	}, sign).Scalar
	f.Scalar = func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		if x.Type.IsChar() {
			return char(x, a)
		}
		return text(x, a)
	}
	return f
}

// comparator orders two values that are not NULL, and returns -1, 0 or +1.
type comparator func(a, b value.Datum) int

// comparison defines a comparison operator. ok holds its results for the cases a < b, a = b and a >
// b.
func comparison(name string, k value.Kind, compare comparator, ok [3]bool) *fn.Form {
	f := fn.Define(name, value.Bool, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		return value.NewBool(ok[compare(a[0], a[1])+1]), nil
	}, k, k).Safe().Matching().OnlyOperator()
	var truth [3]int64
	for i, v := range ok {
		if v {
			truth[i] = 1
		}
	}
	switch k.Class() {
	case value.ClassInt:
		f.Kernel = compareInts(name, truth)
	case value.ClassDecimal:
		f.Kernel = compareDecimals(truth)
	case value.ClassBytes:
		if k >= value.JSONB {
			return f
		}
		f.Kernel = func(c *fn.KernelCall) {
			a, b := c.Args[0], c.Args[1]
			for i := range c.Rows {
				x, y, r := a.Vec.Text(i&a.Mask), b.Vec.Text(i&b.Mask), 1
				if ok[0] != ok[2] || len(x) == len(y) { // for = and <>, different lengths decide the result
					r = bytes.Compare(x, y)
				}
				c.Out.Ints[i] = truth[r+1]
			}
		}
	}
	return f
}

// compareDecimals returns a kernel that compares coefficients directly if the scales are equal. A
// constant is first rescaled to match the first row, since all rows usually have the same scale.
//
//go:noinline // if it were inlined, the calls in its closures would not be
func compareDecimals(truth [3]int64) fn.Kernel {
	return func(c *fn.KernelCall) {
		a, b := c.Args[0], c.Args[1]
		xs, ys := a.Vec.Decs, b.Vec.Decs
		if b.Mask == 0 && c.Rows > 1 && xs[0].Scale > ys[0].Scale && !xs[0].IsWide() {
			zero := value.Decimal{Scale: xs[0].Scale}
			if y, err := ys[0].Add38(zero); err == nil && y.Cmp(ys[0]) == 0 {
				ys = []value.Decimal{y}
			}
		}
		for i := range c.Out.Ints {
			x, y := &xs[i&a.Mask], &ys[i&b.Mask]
			if x.Scale != y.Scale || x.Scale == value.WideScale {
				c.Out.Ints[i] = truth[x.Cmp(*y)+1]
				continue
			}
			lo, borrow := bits.Sub64(x.Coef.Lo, y.Coef.Lo, 0)
			hi, less := bits.Sub64(uint64(x.Coef.Hi)^1<<63, uint64(y.Coef.Hi)^1<<63, borrow)
			differs := min(lo|hi, 1)
			c.Out.Ints[i] = truth[1+differs-2*less]
		}
	}
}

// compareInts returns the kernel for an integer comparison. The two most common, = and <, have
// specialised loops; the others use the truth table.
//
//go:noinline // if it were inlined, the calls in its closures would not be
func compareInts(name string, truth [3]int64) fn.Kernel {
	switch name {
	case "eq":
		return func(c *fn.KernelCall) {
			a, b := c.Args[0], c.Args[1]
			x, y, out := a.Vec.Ints, b.Vec.Ints, c.Out.Ints
			for i := range out {
				out[i] = oneIf(x[i&a.Mask] == y[i&b.Mask])
			}
		}
	case "lt":
		return func(c *fn.KernelCall) {
			a, b := c.Args[0], c.Args[1]
			x, y, out := a.Vec.Ints, b.Vec.Ints, c.Out.Ints
			for i := range out {
				out[i] = oneIf(x[i&a.Mask] < y[i&b.Mask])
			}
		}
	}
	return func(c *fn.KernelCall) {
		a, b := c.Args[0], c.Args[1]
		x, y, out := a.Vec.Ints, b.Vec.Ints, c.Out.Ints
		for i := range out {
			p, q := x[i&a.Mask], y[i&b.Mask]
			out[i] = truth[oneIf(p >= q)+oneIf(p > q)]
		}
	}
}

// oneIf compiles to no branch, which the outcome of a comparison would often mispredict.
func oneIf(b bool) int64 {
	if b {
		return 1
	}
	return 0
}

func distinctTest(name string, k value.Kind, want bool) *fn.Form {
	return fn.Define(name, value.Bool,
		func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return value.NewBool(value.Equal(a[0], a[1]) != want), nil
		}, k, k).Callable().Safe().Matching()
}

// extreme defines GREATEST (sign 1) or LEAST (sign -1). NULLs are ignored, and the first of equal
// values wins.
func extreme(name string, k value.Kind, compare comparator, sign int) *fn.Form {
	return fn.Define(name, k, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		best := value.NullDatum
		for _, d := range a {
			if err := x.ChargeCompare(&best); err != nil {
				return value.NullDatum, err
			}
			if !d.IsNull() && (best.IsNull() || compare(d, best) == sign) {
				best = d
			}
		}
		return best, nil
	}, k).Callable().Repeating().Safe()
}
