package parse

import (
	"strings"
	"testing"

	"weir/protocol"
	"weir/stream/cost"
)

func TestQuadraticParsingIsCharged(t *testing.T) {
	for _, c := range []struct {
		before, repeated, after string
		quadratic               bool
	}{
		{"SELECT E'", `\u`, "'", true},
		{"SELECT E'", `\x`, "'", true},
		{"SELECT E'", `\777`, "'", true},
		{"SELECT ''\nE'", `\ud800`, "'", true},
		{"SELECT ", "E'a'\n", "", true},
		{"SELECT ", "$a$ $a$, ", "1", true},
		{"SELECT 1 OPERATOR(", "a.", "+) 1", true},
		{"SELECT ", "a IS NULL IS NULL, ", "1", true},
		{"CREATE ROLE r ", "unknown_option ", "", true},
		{"SELECT E'", `\\u\u00e9\ud83d\ude00\x41\101`, "'", false},
		{"SELECT 'name', '", `C:\users`, "'", false},
		{"SELECT ", "t.a IS NULL, $1, ", "1", false},
	} {
		work := func(n int) int64 {
			meter := cost.New(cost.MaxWork)
			_, _ = ParseAs(c.before+strings.Repeat(c.repeated, n)+c.after, protocol.Rules{}, meter)
			return meter.Used()
		}
		if small, large := work(300), work(1200); large > 5*small != c.quadratic {
			t.Errorf("%q: %d units, and %d for four times as many", c.repeated, small, large)
		}
	}
}

// Each of these texts would take minutes.
func TestLexingOutsideBlocksIsBounded(t *testing.T) {
	for _, text := range []string{
		"SELECT E'" + strings.Repeat(`\u`, 1<<20) + "'",
		"SELECT " + strings.Repeat("'aaaaaaaa'\n", 1<<19),
		"SELECT 1 " + strings.Repeat("+", 1<<19),
	} {
		_, tokens := Tokens(text)
		_, query := Query(text, protocol.Rules{}, cost.New(cost.MaxWork))
		for _, err := range []error{tokens, query} {
			if e, ok := err.(*Error); !ok || e.SQLState != stateTooComplex {
				t.Errorf("%.20q: %v", text, err)
			}
		}
		if _, ok := Outlines(text, 1); ok || OpensStatementSet(text) {
			t.Errorf("%.20q was read", text)
		}
	}
}
