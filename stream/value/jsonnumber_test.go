package value

import (
	"math/big"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// TestWideJSONKeepsNumbers checks that numbers that do not fit in a numeric are preserved and
// printed as in PostgreSQL.
func TestWideJSONKeepsNumbers(t *testing.T) {
	zeros := func(n int) string { return strings.Repeat("0", n) }
	for text, want := range map[string]string{
		"6.62607015e-34":  "0." + zeros(33) + "662607015",
		"[1e-40, 1e40]":   "[0." + zeros(39) + "1, 1" + zeros(40) + "]",
		"-1.5E+39":        "-15" + zeros(38),
		`{"a": 12.5e-1}`:  `{"a": 1.25}`,
		"-0.0e99":         "0",
		"1e" + "400":      "1" + zeros(400),
		"0.1" + zeros(50): "0.1",
		"1234567890123456789012345678901234567890.5": "1234567890123456789012345678901234567890.5",
	} {
		if len(want) > MaxWideJSON { // one digit over the limit: out of range, like a numeric
			if _, err := ParseWideJSON(text); err == nil || err.SQLState != ErrNumericRange.SQLState {
				t.Errorf("%s: %v", text, err)
			}
			continue
		}
		got, err := ParseWideJSON(text)
		if err != nil || got != want || !IsCanonicalJSON([]byte(got)) {
			t.Errorf("%s: %s, %v", text, got, err)
			continue
		}
		former, err := ParseJSON(text)
		if wide := err != nil || former != want; wide != hasWide([]byte(got)) {
			t.Errorf("%s: it is said to be wide: %v", text, !wide)
		}
		if again := string(ReadJSON(got).AppendText(nil)); again != got {
			t.Errorf("%s becomes %s", got, again)
		}
	}
}

// TestNumbersCompareAsRationals checks the order of both wide and ordinary numbers.
func TestNumbersCompareAsRationals(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		number := func(name string) (JSON, *big.Rat) {
			text := rapid.StringMatching(`-?(0|[1-9][0-9]{0,3})(\.[0-9]{1,3})?(e-?[0-9]{1,2})?`).
				Draw(t, name)
			j, err := NewJSONNumber(text)
			if err != nil {
				t.Fatal(err)
			}
			r, _ := new(big.Rat).SetString(text)
			return j, r
		}
		a, x := number("a")
		b, y := number("b")
		if got, want := a.CompareNumber(b), x.Cmp(y); got != want {
			t.Errorf("%s and %s: %d", x, y, got)
		}
	})
}
