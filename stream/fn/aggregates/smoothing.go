package aggregates

import (
	"math"

	"weir/stream/fn"
	"weir/stream/value"
)

const (
	// MaxPeriod is the greatest number of rows in a season of holt_winters: the minutes of a day.
	MaxPeriod = 1440
	// MaxSeriesRows is the greatest number of rows in a group of ewma or holt_winters. A recurrence
	// takes a step for each copy of a row, and a small join can produce any number of copies.
	MaxSeriesRows = 1 << 24
)

// The errors of ewma and holt_winters.
var (
	ErrSeriesRows = value.Errorf(value.StateTooLarge,
		"a group of ewma or holt_winters has more than %d rows (MaxSeriesRows)", MaxSeriesRows)
	ErrPeriodVaries = value.Errorf("22023", "the period of holt_winters differs between rows")

	errAlpha   = value.Errorf("22023", "alpha must be greater than 0 and at most 1")
	errFactors = value.Errorf("22023", "beta and gamma must be between 0 and 1")
	errPeriod  = value.Errorf("22023", "the period must be between 1 and %d (MaxPeriod)", MaxPeriod)
	errHorizon = value.Errorf("22023", "the horizon must be at least 0")

	// SmoothingErrors lists the errors about parameters. Operator state refers to them by index.
	SmoothingErrors = [...]*value.Error{errAlpha, errFactors, errPeriod, errHorizon, ErrPeriodVaries}
)

var (
	_ = declare(Function{
		About: fn.About{
			Doc: "Computes the [exponentially weighted moving average](forecasting.md#ewma). The " +
				"second argument is the weight of each new value.", Own: true, Since: 3,
			Examples: []fn.Example{
				{Call: "ewma(y, 0.5 ORDER BY x)", Want: "25", Over: "(1, 10), (2, 30), (3, 30)"},
			},
		},
		Name: "ewma", ID: EWMA, Family: Ordered, Forecast: true, Recurrence: true,
		Work: Work{Row: 2}, Forms: pairs(), Naive: ewma,
	})
	_ = declare(Function{
		About: fn.About{
			Doc: "Forecasts a value by [additive Holt-Winters smoothing](forecasting.md#holt_winters)" +
				", given alpha, beta, and optionally gamma, the period and the horizon.",
			Own: true, Since: 3,
			Examples: []fn.Example{{
				Call: "holt_winters(y, 0.5, 0.5, 0.5, 2 ORDER BY x)", Want: "23",
				Over: "(1, 10), (2, 20), (3, 14)",
			}},
		},
		Name: "holt_winters", ID: HoltWinters, Family: Ordered, Forecast: true, Recurrence: true,
		Nulls: true, Work: Work{Row: 16},
		Forms: []Form{{Args: kinds(value.Float8, value.Array), Result: value.Float8}},
		Unpacked: []Form{
			{Args: holtWintersArgs[:3], Result: value.Float8},
			{Args: holtWintersArgs[:5], Result: value.Float8},
			{Args: holtWintersArgs, Result: value.Float8},
		},
		Naive: holtWinters,
	})
)

// holtWintersArgs are the value, alpha, beta, gamma, the period and the horizon.
var holtWintersArgs = kinds(
	value.Float8, value.Float8, value.Float8, value.Float8, value.Int4, value.Int4)

// Smoothing holds the parameters of ewma or holt_winters in one row.
type Smoothing struct {
	Alpha, Beta, Gamma float64
	Period, Horizon    int64
}

// SmoothingOf validates the arguments that follow the value, all as float8, and supplies the
// defaults of those that are omitted. A NULL is out of every range.
func SmoothingOf(args []value.Datum) (Smoothing, *value.Error) {
	p := [...]float64{0, 0, 0, 1, 1}
	for i, d := range args {
		if p[i] = d.F; d.IsNull() {
			p[i] = math.NaN()
		}
	}
	switch {
	case !(p[0] > 0 && p[0] <= 1):
		return Smoothing{}, errAlpha
	case !(p[1] >= 0 && p[1] <= 1 && p[2] >= 0 && p[2] <= 1):
		return Smoothing{}, errFactors
	case !(p[3] >= 1 && p[3] <= MaxPeriod):
		return Smoothing{}, errPeriod
	case !(p[4] >= 0 && p[4] <= math.MaxInt32):
		return Smoothing{}, errHorizon
	}
	return Smoothing{p[0], p[1], p[2], int64(p[3]), int64(p[4])}, nil
}

func tooLong(rows []Input) bool {
	left := int64(MaxSeriesRows)
	for _, g := range rows {
		if left -= g.Weight; left < 0 {
			return true
		}
	}
	return false
}

// weighted is share*x + (1-share)*old, except that it preserves a constant exactly.
func weighted(share, x, old float64) float64 {
	if x == old {
		return old
	}
	return float64(float64(share*x) + float64(float64(1-share)*old))
}

func finiteOrNaN(x float64) value.Datum {
	if math.IsInf(x, 0) {
		x = math.NaN()
	}
	return unsignedZero(x)
}

func ewma(_ Call, rows []Input) (value.Datum, *value.Error) {
	if tooLong(rows) {
		return value.Datum{}, ErrSeriesRows
	}
	mean := rows[0].Arg.F
	for _, g := range rows {
		p, err := SmoothingOf([]value.Datum{g.Extra})
		if err != nil {
			return value.Datum{}, err
		}
		for range g.Weight {
			mean = weighted(p.Alpha, g.Arg.F, mean)
		}
	}
	return finiteOrNaN(mean), nil
}

func holtWinters(_ Call, rows []Input) (value.Datum, *value.Error) {
	if tooLong(rows) {
		return value.Datum{}, ErrSeriesRows
	}
	type observation struct {
		x *value.Datum
		p *Smoothing
	}
	var series []observation
	for i, g := range rows {
		if len(series) == 0 && g.Arg.IsNull() {
			continue
		}
		p, err := SmoothingOf(value.ArrayElems(g.Extra))
		if err != nil {
			return value.Datum{}, err
		}
		if len(series) > 0 && p.Period != series[0].p.Period {
			return value.Datum{}, ErrPeriodVaries
		}
		for range g.Weight {
			series = append(series, observation{&rows[i].Arg, &p})
		}
	}
	if len(series) == 0 || int64(len(series)) < series[0].p.Period {
		return value.Datum{}, nil
	}
	m := int(series[0].p.Period)
	sum, known, finite := 0.0, 0.0, true
	for t, o := range series {
		if finite = finite && isFinite(*o.x); t < m && !o.x.IsNull() {
			sum, known = float64(sum+o.x.F), float64(known+1)
		}
	}
	level, trend, season := float64(sum/known), 0.0, make([]float64, m)
	for t, o := range series {
		expected, s := float64(level+trend), season[t%m]
		switch x := o.x.F; {
		case o.x.IsNull():
			level = expected
		case t < m:
			season[t] = float64(x - level)
		default:
			next := weighted(o.p.Alpha, float64(x-s), expected)
			level, trend = next, weighted(o.p.Beta, float64(next-level), trend)
			season[t%m] = weighted(o.p.Gamma, float64(x-expected), s)
		}
	}
	if !finite {
		return finiteOrNaN(math.NaN()), nil
	}
	h := series[len(series)-1].p.Horizon
	ahead := float64(level + float64(float64(h)*trend))
	return finiteOrNaN(float64(ahead + season[(int64(len(series))-1+h)%int64(m)])), nil
}
