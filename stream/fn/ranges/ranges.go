package ranges

import (
	"slices"
	"strings"

	"weir/protocol/feature"
	"weir/stream/fn"
	"weir/stream/value"
)

// work is the cost of parsing and printing bounds.
var work = fn.Work{Bytes: 8}

// Functions returns the scalar functions and the casts from ranges to multiranges.
func Functions() []*fn.Form {
	var fs []*fn.Form
	for r := value.Int4Range; r.IsRange(); r++ {
		m := r.MultirangeKind()
		fs = slices.Concat(fs, constructors(r, m), accessors(r), accessors(m), setOperators(r),
			setOperators(m), predicates(r, r), predicates(r, m), predicates(m, r), predicates(m, m))
	}
	for _, f := range fs {
		f.Added(feature.Ranges).Matching()
	}
	return fn.Costing(work, fn.Under(fn.TopicRanges, fs))
}

// Casts returns the casts from ranges to multiranges.
func Casts() []*fn.Form {
	var fs []*fn.Form
	for r := value.Int4Range; r.IsRange(); r++ {
		f := fn.Define(fn.CastName, r.MultirangeKind(), multirange(r.MultirangeKind()), r)
		f.Hidden = true
		fs = append(fs, f.Costs(work))
	}
	return fs
}

// Sets returns unnest for multiranges.
func Sets() []*fn.SetForm {
	var fs []*fn.SetForm
	for r := value.Int4Range; r.IsRange(); r++ {
		f := &fn.SetForm{
			Name: "unnest", Args: []fn.Shape{r.MultirangeKind()}, Work: work,
			Columns: fn.OneColumn("unnest", value.Of(r)),
			Rows: func(_ *fn.Context, a []value.Datum, emit func([]value.Datum)) *value.Error {
				for part := range slices.Chunk(value.Ranges(a[0]), 1) {
					emit([]value.Datum{value.FromRanges(r, part)})
				}
				return nil
			},
		}
		fs = append(fs, f.Example("unnest('{[1,3), [5,7)}'::int4multirange)", "[1,3)\n[5,7)"))
	}
	return fs
}

// result returns the value of kind k that consists of rs, unless it is too long.
func result(x *fn.Context, k value.Kind, rs []value.Range) (value.Datum, *value.Error) {
	if len(rs) > value.MaxRanges {
		return value.NullDatum, value.ErrTooManyRanges
	}
	d := value.FromRanges(k, rs)
	if !x.Fits(len(d.S)) {
		return value.NullDatum, x.TooLong()
	}
	return d, nil
}

// examples has the arguments of a call of each range constructor, and its result.
var examples = map[value.Kind][2]string{
	value.Int4Range: {"1, 10, '(]'", "[2,11)"},
	value.Int8Range: {"1, NULL", "[1,)"},
	value.NumRange:  {"1.5, 2.50, '[]'", "[1.5,2.50]"},
	value.DateRange: {"'2024-01-01', '2024-01-31', '[]'", "[2024-01-01,2024-02-01)"},
	value.TSRange:   {"'2024-01-01 06:00', NULL", `["2024-01-01 06:00:00",)`},
	value.TSTZRange: {"NULL, '2024-01-01 06:00+01'", `(,"2024-01-01 05:00:00+00")`},
}

var (
	errNullFlags = value.Errorf("22000", "range constructor flags argument must not be null")
	errFlags     = value.Errorf("42601", "invalid range bound flags")
	errNullRange = value.Errorf("22004", "multirange values cannot contain null members")
)

func constructors(r, m value.Kind) []*fn.Form {
	between := func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		flags := "[)"
		if len(a) == 3 {
			flags = a[2].S
		}
		switch {
		case len(a) == 3 && a[2].IsNull():
			return value.NullDatum, errNullFlags
		case len(flags) != 2 || !strings.Contains("[(", flags[:1]) || !strings.Contains("])", flags[1:]):
			return value.NullDatum, errFlags
		}
		return value.NewRange(r, value.Bound{Value: a[0], Inclusive: flags[0] == '['},
			value.Bound{Value: a[1], Inclusive: flags[1] == ']'})
	}
	merged := func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		rs := value.Ranges(a[0])
		if len(a) == 2 {
			rs = append(rs, value.Ranges(a[1])...)
		}
		if len(a) == 2 && len(rs) == 2 {
			rs = []value.Range{rs[0].Merge(rs[1])}
		} else if len(rs) > 0 {
			rs = []value.Range{value.Hull(rs)}
		}
		return value.FromRanges(r, rs), nil
	}
	sub, call, want := r.Subtype(), r.String()+"("+examples[r][0]+")", examples[r][1]
	return []*fn.Form{
		fn.Define(r.String(), r, between, sub, sub).Callable().Costs(fn.Work{Call: 1, Bytes: 8}).
			Describe("Constructs a range. NULL omits a bound, and the third argument defaults to '[)'.",
				call, want),
		fn.Define(r.String(), r, between, sub, sub, value.Text).Callable().
			Costs(fn.Work{Call: 1, Bytes: 8}),
		fn.Define(m.String(), m, multirange(m)),
		fn.Define(m.String(), m, multirange(m), r).Callable().Repeating().
			Describe("Constructs the union of any number of ranges.",
				m.String()+"("+call+")", "{"+want+"}"),
		fn.Define("multirange", m, multirange(m), r).
			Describe("Converts a range to a multirange.", "multirange(int4range(1, 3))", "{[1,3)}"),
		fn.Define("range_merge", r, merged, r, r).Safe().
			Describe("Returns the smallest range that contains two ranges, or a multirange.",
				"range_merge(int4range(1, 2), int4range(5, 7))", "[1,7)"),
		fn.Define("range_merge", r, merged, m).Safe(),
	}
}

func multirange(m value.Kind) fn.Scalar {
	return func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		var rs []value.Range
		for _, d := range a {
			if d.IsNull() && len(a) == 1 {
				return d, nil
			} else if d.IsNull() {
				return d, errNullRange
			}
			rs = append(rs, value.Ranges(d)...)
		}
		return result(x, m, value.UniteRanges(rs))
	}
}

// accessors returns the functions of one range or multirange.
func accessors(k value.Kind) []*fn.Form {
	of := func(name string, empty value.Datum, get func(value.Range) value.Datum) *fn.Form {
		kind := k.Subtype()
		if !empty.IsNull() {
			kind = empty.Kind
		}
		return fn.Define(name, kind, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			if rs := value.Ranges(a[0]); len(rs) > 0 {
				return get(value.Hull(rs)), nil
			}
			return empty, nil
		}, k).Safe()
	}
	test := func(name string, holds func(value.Range) bool) *fn.Form {
		return of(name, value.NewBool(name == "isempty"),
			func(r value.Range) value.Datum { return value.NewBool(holds(r)) })
	}
	return []*fn.Form{
		of("lower", value.NullDatum, func(r value.Range) value.Datum { return r.Lower.Value }).
			Example("lower(int4range(1, 10))", "1"),
		of("upper", value.NullDatum, func(r value.Range) value.Datum { return r.Upper.Value }).
			Example("upper(int4range(1, 10))", "10"),
		test("isempty", func(value.Range) bool { return false }).
			Describe("Tests whether a range or multirange is empty.", "isempty(int4range(1, 1))", "t"),
		test("lower_inc", func(r value.Range) bool { return r.Lower.Inclusive }).
			Describe("Tests whether the lower bound is inclusive.", "lower_inc(numrange(1, 2))", "t"),
		test("upper_inc", func(r value.Range) bool { return r.Upper.Inclusive }).
			Describe("Tests whether the upper bound is inclusive.", "upper_inc(numrange(1, 2))", "f"),
		test("lower_inf", func(r value.Range) bool { return r.Lower.Value.IsNull() }).
			Describe("Tests whether the lower bound is omitted.", "lower_inf(numrange(NULL, 2))", "t"),
		test("upper_inf", func(r value.Range) bool { return r.Upper.Value.IsNull() }).
			Describe("Tests whether the upper bound is omitted.", "upper_inf(numrange(NULL, 2))", "f"),
	}
}

// setOperators returns union, intersection and difference.
func setOperators(k value.Kind) []*fn.Form {
	operator := func(name, noun string, combine func(a, b []value.Range) []value.Range) *fn.Form {
		return fn.Define(name, k, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			rs := combine(value.Ranges(a[0]), value.Ranges(a[1]))
			if len(rs) > 1 && k.IsRange() {
				return value.NullDatum, value.Errorf("22000",
					"result of range %s would not be contiguous", noun)
			}
			return result(x, k, rs)
		}, k, k)
	}
	union := func(a, b []value.Range) []value.Range {
		if k.IsRange() && len(a)+len(b) == 2 && a[0].Overlaps(b[0]) {
			return []value.Range{a[0].Merge(b[0])} // of equal numeric bounds, that of b stays
		}
		return value.UniteRanges(append(a, b...))
	}
	return []*fn.Form{
		operator("add", "union", union).Example("int4range(1, 5) + int4range(5, 9)", "[1,9)"),
		operator("mul", "intersection", value.IntersectRanges).
			Example("int4range(1, 5) * int4range(3, 9)", "[3,5)"),
		operator("sub", "difference", value.SubtractRanges).
			Example("'{[1,9)}'::int4multirange - '{[3,5)}'", "{[1,3),[5,9)}"),
	}
}

// contains reports whether each range of b lies within one of a.
func contains(a, b []value.Range) bool {
	for _, s := range b {
		for len(a) > 0 && a[0].Before(s) {
			a = a[1:]
		}
		if len(a) == 0 || !a[0].Contains(s) {
			return false
		}
	}
	return true
}

// rangesOf is like value.Ranges, but also accepts an element.
func rangesOf(d value.Datum) []value.Range {
	if d.Kind.Ranged() {
		return value.Ranges(d)
	}
	return []value.Range{value.Point(d)}
}

// predicates returns the operators that compare the positions of values of the kinds l and r.
func predicates(l, r value.Kind) []*fn.Form {
	test := func(name string, l, r value.Kind, holds func(a, b []value.Range) bool) *fn.Form {
		return fn.Define(name, value.Bool,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				return value.NewBool(holds(rangesOf(a[0]), rangesOf(a[1]))), nil
			}, l, r).Safe().OnlyOperator()
	}
	hulls := func(name string, holds func(a, b value.Range) bool) *fn.Form {
		return test(name, l, r, func(a, b []value.Range) bool {
			return len(a) > 0 && len(b) > 0 && holds(value.Hull(a), value.Hull(b))
		})
	}
	contained := func(a, b []value.Range) bool { return contains(b, a) }
	fs := []*fn.Form{
		test("contains", l, r, contains).Example("int4range(1, 10) @> 3", "t"),
		test("contained", l, r, contained).Example("int4range(2, 4) <@ int4range(1, 10)", "t"),
		test("overlap", l, r, func(a, b []value.Range) bool {
			return len(value.IntersectRanges(a, b)) > 0
		}).Example("int4range(1, 5) && int4range(5, 9)", "f"),
		hulls("shift_left", value.Range.Before).Example("int4range(1, 5) << int4range(5, 9)", "t"),
		hulls("shift_right", func(a, b value.Range) bool { return b.Before(a) }).
			Example("int4range(1, 5) >> int4range(5, 9)", "f"),
		hulls("overleft", func(a, b value.Range) bool { return a.Upper.Compare(b.Upper) <= 0 }).
			Infix("&<").Describe("Tests whether the first range does not extend to the right of the second.",
			"int4range(1, 20) &< int4range(18, 20)", "t"),
		hulls("overright", func(a, b value.Range) bool { return a.Lower.Compare(b.Lower) >= 0 }).
			Infix("&>").Describe("Tests whether the first range does not extend to the left of the second.",
			"int4range(7, 20) &> int4range(5, 10)", "t"),
		hulls("adjacent", func(a, b value.Range) bool {
			return a.Upper.Meets(b.Lower) || b.Upper.Meets(a.Lower)
		}).Infix("-|-").Describe("Tests whether one range ends where the other begins.",
			"numrange(1.1, 2.2) -|- numrange(2.2, 3.3)", "t"),
	}
	if l == r {
		fs = append(fs, test("contains", l, l.Subtype(), contains),
			test("contained", l.Subtype(), l, contained))
	}
	return fs
}
