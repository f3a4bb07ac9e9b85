package library

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// boolFunctions returns NOT and the IS tests.
func boolFunctions() []*fn.Form {
	b := value.Bool
	not := fn.Define("not", b, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		return value.NewBool(!a[0].Bool()), nil
	}, b).Safe().Fast(func(c *fn.KernelCall) {
		o := c.Args[0]
		for i := range c.Rows {
			c.Out.Ints[i] = 1 ^ o.Vec.Ints[i&o.Mask]
		}
	}).As("NOT %s").
		Describe("Negates a condition; NULL stays NULL.", "NOT 1 > 2", "t")
	fs := []*fn.Form{not}
	test := func(name string, is func(d value.Datum) bool) *fn.Form {
		f := fn.Define(name, b, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return value.NewBool(is(a[0])), nil
		}, b).Callable().Safe()
		fs = append(fs, f)
		return f
	}
	test("is_true", func(d value.Datum) bool { return d.Bool() }).As("%s IS TRUE").
		Describe("Tests whether a condition is true, and not false or NULL.", "(1 > NULL) IS TRUE", "f")
	test("is_not_true", func(d value.Datum) bool { return !d.Bool() }).As("%s IS NOT TRUE").
		Describe("Tests whether a condition is false or NULL.", "(1 > NULL) IS NOT TRUE", "t")
	test("is_false", func(d value.Datum) bool { return !d.IsNull() && !d.Bool() }).As("%s IS FALSE").
		Describe("Tests whether a condition is false, and not true or NULL.", "(1 > NULL) IS FALSE", "f")
	test("is_not_false", func(d value.Datum) bool { return d.IsNull() || d.Bool() }).
		As("%s IS NOT FALSE").
		Describe("Tests whether a condition is true or NULL.", "(1 > NULL) IS NOT FALSE", "t")
	test("is_unknown", func(d value.Datum) bool { return d.IsNull() }).As("%s IS UNKNOWN").
		Describe("Tests whether a condition is NULL.", "(1 > NULL) IS UNKNOWN", "t")
	test("is_not_unknown", func(d value.Datum) bool { return !d.IsNull() }).As("%s IS NOT UNKNOWN").
		Describe("Tests whether a condition is true or false.", "(1 > NULL) IS NOT UNKNOWN", "f")
	for _, k := range fn.AllKinds() {
		fs = append(fs,
			nullTest("is_null", k, true).As("%s IS NULL").
				Describe("Tests whether a value is NULL.", "nullif(1, 1) IS NULL", "t"),
			nullTest("is_not_null", k, false).As("%s IS NOT NULL").
				Describe("Tests whether a value is not NULL.", "nullif(1, 1) IS NOT NULL", "f"))
	}
	return fs
}

//go:noinline // if it were inlined, the calls in its closures would not be
func nullTest(name string, k value.Kind, want bool) *fn.Form {
	return fn.Define(name, value.Bool,
		func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return value.NewBool(a[0].IsNull() == want), nil
		}, k).Callable().Safe().Fast(func(c *fn.KernelCall) {
		for i := range c.Rows {
			if c.Args[0].IsNull(i) == want {
				c.Out.Ints[i] = 1
			}
		}
	})
}

// countFunctions returns num_nulls, num_nonnulls and pg_typeof.
func countFunctions() []*fn.Form {
	count := func(name string, null bool) *fn.Form {
		return fn.Define(name, value.Int4,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				n := int32(0)
				for _, d := range a {
					if d.IsNull() == null {
						n++
					}
				}
				return value.NewInt4(n), nil
			}, value.Text).Callable().AnyKind().Safe()
	}
	fs := []*fn.Form{
		count("num_nulls", true).
			Describe("Counts the arguments that are NULL.", "num_nulls(1, NULL, 2)", "1"),
		count("num_nonnulls", false).
			Describe("Counts the arguments that are not NULL.", "num_nonnulls(1, NULL, 2)", "2"),
	}
	for _, k := range fn.AllKinds() {
		name := value.NewText(fn.PlainType(k).String())
		fs = append(fs, fn.Define("pg_typeof", value.Text,
			func(*fn.Context, []value.Datum) (value.Datum, *value.Error) { return name, nil },
			k).Callable().Safe().
			Describe("Returns the name of the argument's data type.", "pg_typeof(33)", "integer"))
	}
	return fs
}
