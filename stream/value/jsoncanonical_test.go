package value

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

func checkCanonical(t *testing.T, text string) {
	t.Helper()
	parsed, err := ParseLosslessJSON(text)
	if got, want := IsCanonicalJSON([]byte(text)), err == nil && parsed == text; got != want {
		t.Fatalf("%q is canonical: %v, but it parses to %q, %v", text, got, parsed, err)
	}
	if err == nil && parsed != text {
		checkCanonical(t, parsed)
	}
}

func TestCanonicalJSONIsWhatParsingKeeps(t *testing.T) {
	for c := range 256 {
		for _, format := range []string{`"%c"`, `"\%c"`, `"\u%04x"`, `"\u%04X"`, `"\u000%c"`} {
			checkCanonical(t, fmt.Sprintf(format, c))
		}
		checkCanonical(t, string([]byte{'"', byte(c), '"'}))
	}
	for _, depth := range []int{MaxJSONDepth, MaxJSONDepth + 1} {
		checkCanonical(t, strings.Repeat("[", depth)+strings.Repeat("]", depth))
	}
	for n := range MaxWideJSON + 3 {
		zeros, nines := strings.Repeat("0", n), strings.Repeat("9", n)
		for _, number := range []string{
			nines, "1" + zeros, "0." + zeros, "0." + zeros + "1", "1." + zeros, "0." + nines, nines + ".50",
		} {
			checkCanonical(t, number)
			checkCanonical(t, "-"+number)
		}
	}
	parts := []string{
		"[", "]", "{", "}", ", ", ": ", ",", " ", `"`, "0", "1", "-", ".", "e1", "true", "null", "é",
		`"a"`, `{"a": 1, `, `{"\n": 1, `, `"b": 2}`, `"a": {}}`, `"\t": 0}`, `"\u001f": []}`, `"aa": 0}`,
	}
	r := rand.New(rand.NewPCG(1, 2))
	for range 200_000 {
		text := ""
		for range r.IntN(6) {
			text += parts[r.IntN(len(parts))]
		}
		checkCanonical(t, text)
	}
}

// Validation printed each document again, which made a batch take three times its price.
func TestValidatingJSONDoesNotAllocate(t *testing.T) {
	doc := []byte("[" + strings.Repeat(`{"a": -1.50, "bc": ["\n", true]}, `, 100) + "0]")
	if n := testing.AllocsPerRun(1, func() { IsCanonicalJSON(doc) }); n > 0 || !IsCanonicalJSON(doc) {
		t.Errorf("%v allocations, or the document is refused", n)
	}
}

func FuzzCanonicalJSON(f *testing.F) {
	f.Add(`{"\n": [1.50, -2, true], "ab": {"é": "\u001f"}}`)
	f.Add(strings.Repeat("1", 37) + ".0")
	f.Fuzz(checkCanonical)
}
