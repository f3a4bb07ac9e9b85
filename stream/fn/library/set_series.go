package library

import (
	"cmp"
	"math"

	"weir/stream/fn"
	"weir/stream/value"
)

var errZeroStep = value.Errorf(value.StateBadParameter, "step size cannot equal zero")

// series is a function that counts from a start value to an end value.
type series struct {
	name string
	open bool // the end value is excluded
}

// seriesFunctions returns generate_series, and range for compatibility with RisingWave.
func seriesFunctions() []*fn.SetForm {
	closed := series{name: "generate_series"}.forms()
	for _, f := range closed {
		switch f.Args[0] {
		case value.Int4, value.Int8:
			f.Describe(
				"Generates a series of numbers or times from the first argument to the second, in steps of "+
					"the third (1 by default).", "generate_series(2, 4)", "2\n3\n4").
				Example("generate_series(5, 1, -2)", "5\n3\n1")
		case value.Timestamp, value.TimestampTZ:
			f.Example("generate_series(timestamp '2024-03-01', '2024-03-02', '1 day')",
				"2024-03-01 00:00:00\n2024-03-02 00:00:00")
		}
	}
	open := series{name: "range", open: true}.forms()
	for _, f := range open {
		f.Own, f.Since = true, 2
		f.Describe("Generates a series like `generate_series`, but excludes the end value.",
			"range(2, 4)", "2\n3")
	}
	return append(closed, open...)
}

func (s series) forms() []*fn.SetForm {
	var out []*fn.SetForm
	for _, k := range []value.Kind{value.Int4, value.Int8, value.Numeric} {
		rows, integers := s.ints, s.integers
		if k == value.Numeric {
			rows, integers = s.numerics, nil
		}
		for _, args := range [][]value.Kind{{k, k}, {k, k, k}} {
			out = append(out, &fn.SetForm{
				Name: s.name, Args: args, Columns: fn.OneColumn(s.name, value.Of(k)), Rows: rows,
				Integers: integers,
			})
		}
	}
	for _, k := range []fn.Shape{value.Timestamp, value.TimestampTZ} {
		out = append(out, &fn.SetForm{
			Name: s.name, Args: []fn.Shape{k, k, value.Interval},
			Columns: fn.OneColumn(s.name, value.Of(k)), Rows: s.times,
		})
	}
	return out
}

// has reports whether a value belongs to the series, given its comparison with the end value and
// the sign of the step.
func (s series) has(compared, sign int) bool {
	return compared*sign < 0 || compared == 0 && !s.open
}

// ints counts from the first argument to the second in steps of the third, which defaults to 1.
func (s series) ints(c *fn.Context, a []value.Datum, emit func([]value.Datum)) *value.Error {
	step := int64(1)
	if len(a) == 3 {
		step = a[2].I
	}
	if step == 0 {
		return errZeroStep
	}
	count, sign := int64(0), cmp.Compare(step, 0)
	for x, end := a[0].I, a[1].I; s.has(cmp.Compare(x, end), sign); {
		if count++; count > c.Env.Limits.MaxSetRows() {
			return fn.ErrSetRows
		}
		emit([]value.Datum{value.NewInt(a[0].Kind, x)})
		next := x + step
		if (next > x) != (step > 0) { // bigint overflow
			break
		}
		x = next
	}
	return nil
}

// integers is the closed form of ints.
func (s series) integers(a []value.Datum) (first, step, count int64, ok bool) {
	first, step = a[0].I, 1
	if len(a) == 3 {
		step = a[2].I
	}
	if step == 0 || !s.has(cmp.Compare(first, a[1].I), cmp.Compare(step, 0)) {
		return first, step, 0, step != 0
	}
	span, stride := uint64(a[1].I-first), uint64(step)
	if step < 0 {
		span, stride = -span, -stride
	}
	if s.open {
		span--
	}
	return first, step, int64(span/stride) + 1, span/stride < math.MaxInt64
}

func (s series) numerics(c *fn.Context, a []value.Datum, emit func([]value.Datum)) *value.Error {
	step := value.DecimalFromInt64(1)
	if len(a) == 3 {
		step = a[2].D
	}
	for i, what := range []string{"start value", "stop value", "step size"}[:len(a)] {
		if a[i].D.IsNaN() {
			return value.Errorf(value.StateBadParameter, "%s cannot be NaN", what)
		} else if !a[i].D.IsFinite() {
			return value.Errorf(value.StateBadParameter, "%s cannot be infinity", what)
		}
	}
	sign, add := step.Sign(), value.Decimal.Add38
	if sign == 0 {
		return errZeroStep
	}
	if c.Wide {
		add = value.Decimal.Add
	}
	count := int64(0)
	for x := a[0].D; s.has(x.Cmp(a[1].D), sign); {
		if count++; count > c.Env.Limits.MaxSetRows() {
			return fn.ErrSetRows
		}
		emit([]value.Datum{value.NewDecimal(x)})
		var err *value.Error
		if x, err = add(x, step); err != nil {
			return err
		}
		if c.ChargeNumerics(x, step); x.IsWide() && c.Env.Meter.Overdrawn() {
			return fn.ErrWork
		}
	}
	return nil
}

func (s series) times(c *fn.Context, a []value.Datum, emit func([]value.Datum)) *value.Error {
	var settings value.Settings
	if len(a) > 3 {
		var err *value.Error
		if settings, err = value.ReadSettings(a[3].S); err != nil {
			return err
		}
	}
	step := a[2].V
	sign := step.Cmp(value.IntervalValue{})
	if sign == 0 {
		return errZeroStep
	}
	x, end := a[0].I, a[1].I
	for count := int64(1); s.has(cmp.Compare(x, end), sign); count++ {
		if count > c.Env.Limits.MaxSetRows() || a[0].Infinite() != 0 {
			return fn.ErrSetRows
		}
		emit([]value.Datum{value.NewInt(a[0].Kind, x)})
		var err *value.Error
		if x, err = settings.AddInterval(x, step); err != nil {
			return err
		}
	}
	return nil
}
