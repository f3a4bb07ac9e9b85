package regex

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	_ "weir/internal/fixedseed"
)

// TestOnePassEqualsGeneral checks that the one-pass matcher finds the same match and groups as the
// general one.
func TestOnePassEqualsGeneral(t *testing.T) {
	atoms := rapid.SampledFrom([]string{"a", "b", "=", "é", ".", "[ab]", "[^a]", "[^=é]", `\d`})
	counts := rapid.SampledFrom([]string{"", "", "", "*", "+", "?", "{2}", "{1,2}", "*?"})
	places := rapid.SampledFrom([]string{"", "", "", "", "", "^", "$", `\y`, "()"})
	straight := 0
	rapid.Check(t, func(t *rapid.T) {
		for range 100 {
			pattern := ""
			for range rapid.IntRange(1, 4).Draw(t, "parts") {
				part := atoms.Draw(t, "atom") + counts.Draw(t, "count") + places.Draw(t, "place")
				pattern = rapid.SampledFrom([]string{
					pattern + part, pattern + "(" + part + ")", "(" + pattern + part + ")",
				}).Draw(t, "group")
			}
			re, err := Compile(pattern, rapid.SampledFrom([]string{"", "i", "n"}).Draw(t, "flags"))
			if err != nil || re.strides == nil {
				continue
			}
			straight++
			general := *re
			general.strides = nil
			for range 5 {
				text := rapid.StringOfN(rapid.SampledFrom([]rune("aab=é1A\n")), 0, 10, -1).Draw(t, "text")
				got, _ := re.Matcher().Find(text, 0)
				if want, _ := general.Matcher().Find(text, 0); !slices.Equal(got, want) {
					t.Fatalf("%q in %q: %v, want %v", pattern, text, got, want)
				}
			}
		}
	})
	if straight < 1000 {
		t.Errorf("only %d patterns were straight", straight)
	}
}

// TestOnePassStaysLinear checks that a one-pass pattern that fails late at every position costs no
// more than the general matcher.
func TestOnePassStaysLinear(t *testing.T) {
	re, _ := Compile("([a-z]+)@", "")
	m, text := re.Matcher(), strings.Repeat("a", 3000)+" b@"
	if loc, err := m.Find(text, 0); err != nil || !slices.Equal(loc, []int{3001, 3003, 3001, 3002}) {
		t.Fatal(loc, err)
	}
	if m.Spent() > 12*len(text) {
		t.Errorf("%d steps for %d bytes", m.Spent(), len(text))
	}
}

// TestShortcutsKeepWork checks that skipping eight bytes at a time and comparing literal strings
// change neither the match nor its cost, which is part of the protocol.
func TestShortcutsKeepWork(t *testing.T) {
	texts := rapid.StringOfN(rapid.SampledFrom([]rune("xxxxxxxxxxé\x00`&?aab=")), 0, 60, -1)
	rapid.Check(t, func(t *rapid.T) {
		for _, pattern := range []string{"[&?]ab=([^&]*)", "a(a)b", "[a&?]+=", "ab|=", "aab?$", "[aé]b"} {
			re, _ := Compile(pattern, "")
			plain := *re
			if plain.few = ""; re.strides != nil {
				plain.strides, _ = appendStrides(nil, re.root)
			}
			m, p := re.Matcher(), plain.Matcher()
			for range 10 {
				text := texts.Draw(t, "text")
				got, _ := m.Find(text, 0)
				if want, _ := p.Find(text, 0); !slices.Equal(got, want) || m.Spent() != p.Spent() {
					t.Fatalf("%q in %q: %v in %d steps, want %v in %d", pattern, text, got, m.Spent(),
						want, p.Spent())
				}
			}
		}
	})
}
