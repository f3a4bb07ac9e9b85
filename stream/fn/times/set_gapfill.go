package times

import (
	"math"

	"weir/stream/fn"
	"weir/stream/value"
)

// GapFill is the name of the set-returning function behind time_bucket_gapfill. It is called three
// times for each group, with the arguments
//
//	size, offset, zone, part, previous bucket, own bucket, next bucket, start, finish
//
// For part -1 it returns the missing buckets before the group's own, for 0 its own, and for 1 those
// after it if there is no next bucket. The calls are separate so that a gap that is too long does
// not take the group with it. Between two groups, the second and third columns are the fraction of
// the time that has passed.
const GapFill = "gap_fill"

// MaxGapRows is the maximum number of rows that one gap generates.
const MaxGapRows = 100_000

var errGapRows = value.Errorf(value.StateTooLarge,
	"time_bucket_gapfill can generate at most %d rows for one gap", MaxGapRows)

// Sets returns the set-returning functions in this package.
func Sets() (out []*fn.SetForm) {
	for _, k := range []value.Kind{value.Timestamp, value.TimestampTZ} {
		out = append(out, &fn.SetForm{
			Name: GapFill, Hidden: true, Nullable: true, Rows: gapFill, Work: fn.Units(1),
			Args: []fn.Shape{value.Interval, value.Interval, value.Text, value.Int4, k, k, k, k, k},
			Columns: func([]value.Type) []fn.SetColumn {
				int8 := value.Of(value.Int8)
				return []fn.SetColumn{
					{Name: "bucket", Type: value.Of(k)},
					{Name: "elapsed", Type: int8},
					{Name: "gap", Type: int8},
				}
			},
		})
	}
	return out
}

func gapFill(_ *fn.Context, a []value.Datum, emit func([]value.Datum)) *value.Error {
	part, prev, own, next, start, finish := a[3].I, a[4], a[5], a[6], a[7], a[8]
	after, before := prev, own // the groups around the gap
	switch {
	case part == 0 && !own.IsNull():
		emit([]value.Datum{own, {}, {}})
		return nil
	case part == 0, part < 0 && own.IsNull(), part > 0 && !next.IsNull():
		return nil
	case part > 0:
		after, before = own, value.NullDatum
	}
	known := func(d value.Datum) bool { return !d.IsNull() && d.Infinite() == 0 }
	if !known(after) && !known(start) || !known(before) && !known(finish) ||
		start.Infinite() > 0 || finish.Infinite() < 0 {
		return nil
	}
	z, err := Windows{Zone: a[2].S}.timeZone()
	if err != nil {
		return err
	}
	c, err := z.calendar(a[0].V, a[1].V)
	if err != nil {
		return err
	}
	first, last, kind := int64(math.MinInt64), int64(math.MaxInt64), value.Null
	for _, end := range [...]struct {
		time        value.Datum
		lower       bool
		shift, skip int64
	}{{after, true, 0, 1}, {start, true, 0, 0}, {before, false, -1, 0}, {finish, false, -1, 0}} {
		if !known(end.time) {
			continue
		}
		k, _, err := c.find(end.time.I + end.shift)
		if kind = end.time.Kind; err != nil {
			return err
		} else if end.lower {
			first = max(first, k+end.skip)
		} else {
			last = min(last, k)
		}
	}
	if last >= first && uint64(last-first) >= MaxGapRows {
		return errGapRows
	}
	// A day that a zone has skipped begins at the same instant as the next one.
	for k, latest := first, int64(math.MinInt64); k <= last; k++ {
		t, err := c.start(k)
		if err != nil {
			return err
		}
		row := []value.Datum{value.NewInt(kind, t), {}, {}}
		if known(after) && known(before) {
			row[1], row[2] = fraction(uint64(t-after.I), uint64(before.I-after.I))
		}
		if t > latest {
			emit(row)
		}
		latest = t
	}
	return nil
}

// fraction returns n/d in lowest terms, which keeps interpolation of large values from overflowing.
func fraction(n, d uint64) (numerator, denominator value.Datum) {
	gcd, rest := d, n
	for rest != 0 {
		gcd, rest = rest, gcd%rest
	}
	if n, d = n/gcd, d/gcd; d > math.MaxInt64 {
		n, d = n/2, d/2
	}
	return value.NewInt8(int64(n)), value.NewInt8(int64(d))
}
