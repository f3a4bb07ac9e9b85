package substr

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// words returns all strings over an alphabet up to a length, shortest first.
func words(alphabet string, length int) []string {
	all := []string{""}
	for i := 0; len(all[i]) < length; i++ {
		for _, c := range alphabet {
			all = append(all, all[i]+string(c))
		}
	}
	return all
}

func TestTwoWayOnAllShortWords(t *testing.T) {
	for _, c := range []struct {
		alphabet     string
		text, needle int
	}{{"ab", 12, 7}, {"abc", 7, 5}} {
		needles := words(c.alphabet, c.needle)[1:]
		for _, s := range words(c.alphabet, c.text) {
			for _, needle := range needles {
				if got, want := twoWay(s, needle, strings.IndexByte), strings.Index(s, needle); got != want {
					t.Fatalf("%q in %q: %d, want %d", needle, s, got, want)
				}
			}
		}
	}
}

func TestEqualsPackageStrings(t *testing.T) {
	r, parts := rand.New(rand.NewPCG(1, 2)), words("ab", 4)
	for range 5000 {
		unit := parts[1+r.IntN(len(parts)-1)]
		periodic := func(n int) string {
			return strings.Repeat(unit, n)[:n] + parts[r.IntN(len(parts))]
		}
		sep, s := periodic(r.IntN(2*shortNeedle)), ""
		for range r.IntN(6) {
			s += []string{sep, periodic(r.IntN(3 * shortNeedle))}[r.IntN(2)]
		}
		at := strings.Index(s, sep)
		if Index(s, sep) != at || IndexBytes([]byte(s), []byte(sep)) != at ||
			Count(s, sep) != strings.Count(s, sep) ||
			!slices.Equal(Split(s, sep), strings.Split(s, sep)) ||
			ReplaceAll(s, sep, "x") != strings.ReplaceAll(s, sep, "x") {
			t.Fatalf("%q in %q differs", sep, s)
		}
	}
}

// A quadratic search would compare 2^46 bytes for each needle, and never finish.
func TestCraftedNeedlesTakeLinearTime(t *testing.T) {
	half := strings.Repeat("m", 1<<23)
	// "tkowaysx" has the Rabin-Karp hash of "mmmmmmmm".
	for _, needle := range []string{half + "tkowaysx", "a" + half, half[1<<22:] + "z" + half} {
		if at := Index(half+half+needle, needle); at != 2*len(half) {
			t.Errorf("found at %d", at)
		}
	}
}
