package value_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"weir/stream/value"
)

// FuzzRanges checks that no text breaks the input function, and that its results are stored forms.
func FuzzRanges(f *testing.F) {
	for k := value.Int4Range; k.Ranged(); k++ {
		for _, s := range []string{
			"empty", "(1,5]", `["1.50",\2)`, `{[1,2), (,0], EMPTY}`, "[2024-02-29,infinity]",
			`{["2024-02-29 23:59:59.5+00","2024-03-01 00:00:00")}`, `["""`,
		} {
			f.Add(uint8(k), s)
		}
	}
	f.Fuzz(func(t *testing.T, kind uint8, text string) {
		k := value.Kind(kind)
		if !k.Ranged() {
			return
		}
		d, err := value.Parse(text, value.Of(k))
		if err == nil && (!value.ValidRanges(k, d.S) || value.FromRanges(k, value.Ranges(d)) != d) {
			t.Fatalf("%s %q becomes %q, which is not canonical", k, text, d.S)
		}
		if value.ValidRanges(k, text) != (err == nil && d.S == text) {
			t.Fatalf("%s %q is validated wrongly", k, text)
		}
	})
}

// TestRangeBoundsReadLikeTheirSubtype covers the fast path for dates and timestamps.
func TestRangeBoundsReadLikeTheirSubtype(t *testing.T) {
	shape := rapid.StringMatching(`(0000|0001|1969|2023|2024)-[01][0-3]-[0-3][019]` +
		`( [02][034]:[056]0:[056]0(\.[059]{0,7})?)?(\+00)?`)
	rapid.Check(t, func(t *rapid.T) {
		for _, k := range []value.Kind{value.DateRange, value.TSRange, value.TSTZRange} {
			text := shape.Draw(t, "bound")
			want, wantErr := value.Parse(text, value.Of(k.Subtype()))
			d, err := value.Parse("["+text+",)", value.Of(k))
			if (err == nil) != (wantErr == nil) || err == nil && value.Ranges(d)[0].Lower.Value != want {
				t.Fatalf("%s of %q is %q, %v; want %v, %v", k, text, d.S, err, want, wantErr)
			}
		}
	})
}

func TestMaxRanges(t *testing.T) {
	var parts []string
	for i := range value.MaxRanges + 1 {
		parts = append(parts, fmt.Sprintf("[%d,%[1]d]", 2*i))
	}
	slices.Reverse(parts)
	of := func(parts []string) (value.Datum, *value.Error) {
		return value.Parse("{"+strings.Join(parts, ",")+"}", value.Of(value.Int4Multirange))
	}
	if d, err := of(parts[1:]); err != nil || len(value.Ranges(d)) != value.MaxRanges {
		t.Errorf("at the limit: %v", err)
	}
	if _, err := of(parts); err != value.ErrTooManyRanges {
		t.Errorf("above the limit: %v", err)
	}
}

// The rows of signed batches are validated without a charge.
func TestValidatingRangesExpandsNoExponents(t *testing.T) {
	text := "{" + strings.Repeat("[1e3999,1E3999],", 100) + "[1,2)}"
	allocations := testing.AllocsPerRun(1, func() {
		if value.ValidRanges(value.NumMultirange, text) {
			t.Error("a bound with an exponent is a stored form")
		}
	})
	if allocations > 0 {
		t.Errorf("%v allocations", allocations)
	}
}
