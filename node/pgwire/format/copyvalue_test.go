package format

import (
	"math/rand"
	"testing"

	"weir/stream/value"
)

// Whatever the fast parser accepts, the general one must parse to the same value.
func TestCanonicalValuesParseAsUsual(t *testing.T) {
	types := []value.Type{
		value.Of(value.Int2), value.Of(value.Int4), value.Of(value.Int8), value.Of(value.Numeric),
		value.Of(value.Text), value.Of(value.Date), value.Of(value.Timestamp),
		{Kind: value.Numeric, Precision: 5, Scale: 2},
		{Kind: value.Numeric, Precision: 2, Scale: 2},
		{Kind: value.Numeric, Precision: 38, Scale: 17},
		{Kind: value.Numeric, Precision: 4},
		value.TimeTZ(),
	}
	seeds := []string{
		"0", "-0.00", "32767", "-32768", "2147483647", "999.99", "0.5", "999999999999999999",
		"-12345678.1234567890", "2024-02-28", "0001-01-01", "9999-12-31", "1969-12-31 23:59:59.5",
		"2026-04-30 00:00:00", "2026-10-19 20:50:50.123456",
	}
	const alphabet = "0123456789012345678901234567890123456789-.: +eT\x00\x80"
	r, accepted := rand.New(rand.NewSource(1)), map[value.Kind]int{}
	for range 50_000 {
		b := []byte(seeds[r.Intn(len(seeds))])
		for range r.Intn(3) {
			at, c := r.Intn(len(b)+1), alphabet[r.Intn(len(alphabet))]
			b = append(append(b[:at:at], c)[:at+r.Intn(2)], b[min(at+r.Intn(2), len(b)):]...)
		}
		for _, typ := range types {
			v := value.NewVec(typ, 0)
			if ok := appendCanonical(v, b); ok != (v.Len() == 1) {
				t.Fatalf("%q as %s: %t with %d values", b, typ, ok, v.Len())
			} else if !ok {
				continue
			}
			got := v.Datum(0)
			accepted[typ.Kind]++
			if want, err := (value.Settings{}).Parse(string(b), typ); err != nil || got != want {
				t.Fatalf("%q as %s: %v, want %v, %v", b, typ, got, want, err)
			}
		}
	}
	if len(accepted) != 7 {
		t.Errorf("values accepted, by kind: %v", accepted)
	}
}
