package barrier_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"weir/stream/barrier"
	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/value"
)

// callWork is the default of the parameter call_work.
const callWork = 10_000

// extremes returns values of a type that are at or near its limits.
func extremes(t *testing.T, ty value.Type) (out []value.Datum) {
	parse := func(texts ...string) {
		for _, text := range texts {
			d, err := value.ParseWide(text, ty)
			if err != nil {
				t.Fatalf("%.20s as %s: %v", text, ty, err)
			}
			out = append(out, d)
		}
	}
	long := strings.Repeat("a", 2*fn.MaxTextResult-1)
	switch k := ty.Kind; {
	case k == value.Array:
		elems := slices.DeleteFunc(extremes(t, ty.ElemType()),
			func(d value.Datum) bool { return len(d.S) > 1000 })
		out = append(out, value.NewArray(ty.ElemType(), nil), value.NewArray(ty.ElemType(), elems),
			value.NewArray(ty.ElemType(), slices.Repeat(elems[:1], 200)))
	case k == value.Record:
		for _, d := range extremes(t, value.Of(value.Text)) {
			out = append(out, value.NewRecord([]value.Datum{d}))
		}
	case k.Class() == value.ClassInt:
		lo, hi := k.StoredRange()
		for _, n := range []int64{0, lo, lo + 1, hi - 1, hi, max(lo, -1), 1} {
			out = append(out, value.NewInt(k, n))
		}
	case k.Ranged():
		rs := []value.Datum{value.FromRanges(k.RangeKind(), nil)}
		for _, d := range append(extremes(t, value.Of(k.Subtype())), value.NullDatum) {
			if r, err := value.NewRange(k.RangeKind(), value.Bound{Value: d}, value.Bound{}); err == nil {
				rs = append(rs, r)
			}
		}
		for _, r := range rs {
			out = append(out, value.FromRanges(k, value.Ranges(r)))
		}
	case k == value.Numeric:
		nines := strings.Repeat("9", 38)
		parse("0", nines, "-"+nines, "0."+nines, "-1e-38", "0.5")
	case k.Class() == value.ClassFloat:
		parse("0", "-0", "NaN", "Infinity", "-Infinity", "3.4e38", "1e-45")
		if k == value.Float8 {
			parse("1.7976931348623157e308", "-5e-324")
		}
	case k == value.Interval:
		out = append(out, value.NewInterval(value.IntervalValue{}),
			value.NewInterval(value.IntervalValue{
				Months: math.MaxInt32, Days: math.MaxInt32, Micros: math.MaxInt64,
			}),
			value.NewInterval(value.IntervalValue{
				Months: math.MinInt32, Days: math.MinInt32, Micros: math.MinInt64,
			}))
	case k == value.UUID:
		parse("00000000-0000-0000-0000-000000000000", "ffffffff-ffff-ffff-ffff-ffffffffffff")
	case k == value.JSONB:
		parse("null", "1e300", "{}", `"`+long[:5000]+`"`, "["+strings.Repeat("1,", 2000)+"2]",
			strings.Repeat("[", 60)+strings.Repeat("]", 60), `{"a": {"a": [1e-300]}}`)
	case k == value.Bytea:
		out = append(out, value.NewBytea(nil), value.NewBytea([]byte{0, 0xff}),
			value.NewBytea([]byte(long)))
	default:
		parse("", "a", " ", `\`, "\U0010FFFF", "ß", `{"a": [1]}`, "10.0.0.1/8", long)
	}
	return append(out, value.NullDatum)
}

// calls returns a call over columns of each function, and of its forms with ANY and VARIADIC.
func calls() (out []*expr.Call) {
	record, _ := value.RecordOf([]value.Field{{Name: "a", Type: value.Of(value.Text)}})
	add := func(id fn.Func) {
		args, result, ok := library.Lookup(id)
		if !ok {
			return
		}
		c := &expr.Call{Fn: id, T: result}
		for i, a := range append(args, result) {
			if a.Kind == value.Record {
				a = record
			} else if a.Kind == value.Array && a.Elem == value.Record {
				a = value.ArrayOf(record)
			}
			if i == len(args) {
				c.T = a
			} else {
				c.Args = append(c.Args, expr.Column{Index: i, T: a})
			}
		}
		out = append(out, c)
	}
	for _, id := range library.Functions() {
		add(id)
		add(library.LocalOf(id))
		if f, shapes := library.Find(id); len(shapes) > 0 {
			shapes = slices.Clone(shapes)
			shapes[len(shapes)-1] = fn.ArrayOf(shapes[len(shapes)-1])
			for _, prefix := range []string{library.AnyPrefix, library.VariadicPrefix} {
				add((&fn.Form{Name: prefix + f.Name}).ID(shapes))
			}
		}
	}
	return out
}

// maxCombinations bounds the argument lists of one function. Beyond it they are drawn at random.
const maxCombinations = 200

// failure returns an error that a call raises for extreme arguments, in either evaluator, or "".
func failure(t *testing.T, c *expr.Call, values map[value.Type][]value.Datum) string {
	var types []value.Type
	combinations := 1
	for _, a := range c.Args {
		if values[a.Type()] == nil {
			values[a.Type()] = extremes(t, a.Type())
		}
		types, combinations = append(types, a.Type()), combinations*len(values[a.Type()])
	}
	program, err := expr.Compile(c)
	if err != nil {
		t.Fatalf("%s: %v", c.Fn, err)
	}
	random := rand.New(rand.NewPCG(1, 2))
	for n := range min(combinations, maxCombinations) {
		if combinations > maxCombinations {
			n = random.IntN(combinations)
		}
		var row []value.Datum
		for _, ty := range types {
			row, n = append(row, values[ty][n%len(values[ty])]), n/len(values[ty])
		}
		env := fn.Env{Meter: fn.NewMeter(callWork, math.MaxInt64), Limits: fn.StoredLimits}
		if _, err := expr.EvalRow(c, row, env); err != nil {
			return describe(row, err)
		}
		if _, errs := program.Eval(batch.FromRows(types, [][]value.Datum{row}, nil), env); errs != nil {
			return describe(row, errs[0])
		}
	}
	return ""
}

func describe(row []value.Datum, err any) (text string) {
	for _, d := range row {
		text += fmt.Sprintf("%.40s, ", value.Format(d))
	}
	return fmt.Sprint(text, "with ", err)
}

// TestFunctionsThatCrossABarrierDoNotFail tests each claim that a function cannot fail: that of
// Leakproof for queries, and that of the library, less MayFail, for the plans of validators.
func TestFunctionsThatCrossABarrierDoNotFail(t *testing.T) {
	values, tested := map[value.Type][]value.Datum{}, 0
	for _, c := range calls() {
		total, leakproof := !expr.CanFail(c), barrier.Leakproof(c)
		// A deferred call is never evaluated: the node replaces it by a lookup in constants.
		if len(c.Args) == 0 || library.IsDeferred(c.Fn) || !leakproof && (!total || barrier.MayFail(c)) {
			continue
		}
		if tested++; leakproof && barrier.MayFail(c) {
			t.Errorf("%s is leakproof, and may fail", c.Fn)
		}
		if why := failure(t, c, values); why != "" {
			t.Errorf("%s fails for %s", c.Fn, why)
		}
	}
	if tested < 500 {
		t.Errorf("only %d functions were tested", tested)
	}
}

// TestExtremeValuesFindFalseClaims shows that the values reach errors of both kinds.
func TestExtremeValuesFindFalseClaims(t *testing.T) {
	values := map[value.Type][]value.Datum{}
	want := []fn.Func{"sub(date,date)", "contains(jsonb,jsonb)"}
	for _, c := range calls() {
		if i := slices.Index(want, c.Fn); i >= 0 && !expr.CanFail(c) && barrier.MayFail(c) &&
			failure(t, c, values) != "" {
			want = slices.Delete(want, i, i+1)
		}
	}
	if len(want) > 0 {
		t.Errorf("no failure of %s was found", want)
	}
}
