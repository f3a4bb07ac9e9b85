package texts

import (
	"math/rand/v2"
	"strings"
	"testing"
)

// words returns all strings of at most n of the given parts.
func words(n int, parts ...string) []string {
	all := []string{""}
	for from := 0; n > 0; n-- {
		to := len(all)
		for _, word := range all[from:to] {
			for _, part := range parts {
				all = append(all, word+part)
			}
		}
		from = to
	}
	return all
}

// These are too short for matchRest to call the automaton.
func TestAutomatonAgreesWithBacktracking(t *testing.T) {
	for _, rest := range words(5, "a", "é", "%", "_", `\`) {
		for _, text := range words(4, "a", "A", "é", "%") {
			for _, fold := range []bool{false, true} {
				p := "a" + rest
				if got, want := shiftAnd(text, p, fold), matchRest(text, p, fold); got != want {
					t.Fatalf("%q against %%%s, folded %v: %d, want %d", text, p, fold, got, want)
				}
			}
		}
	}
}

// Backtracking took more than twice the price of such patterns, and a block seven seconds.
func TestLongPatternsThatAlmostMatch(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for n := range 300 {
		var text, pattern strings.Builder
		for range n {
			c := []string{"x", "x", "x", "語"}[r.IntN(4)]
			text.WriteString(c)
			pattern.WriteString([]string{c, c, "_", c + "%", `\` + c}[r.IntN(5)])
		}
		body := strings.Repeat("x", 2000) + text.String()
		p := "%" + strings.Repeat("x_", 20) + pattern.String() + "y"
		for end, want := range map[string]matched{"y": matchYes, "z": matchAbort, "yz": matchAbort} {
			if got := matchLike(body+end, p, false); got != want {
				t.Fatalf("%s%s against %s: %d, want %d", &text, end, p, got, want)
			}
		}
	}
}
