package regex_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"weir/stream/regex"
	"weir/stream/streamtest/postgres"
	"weir/stream/value"
)

// randomPattern returns a pattern over a, b and é that is rich in lookarounds.
func randomPattern(rnd *rand.Rand, depth int) string {
	pick := func(list ...string) string { return list[rnd.IntN(len(list))] }
	var b strings.Builder
	for range 1 + rnd.IntN(3) {
		switch n := rnd.IntN(10); {
		case n < 3 && depth > 0:
			b.WriteString(pick("(?=", "(?!", "(?<=", "(?<!") + randomPattern(rnd, depth-1) + ")")
			continue
		case n < 5 && depth > 0:
			b.WriteString(pick("(", "(", "(?:") + randomPattern(rnd, depth-1) + ")")
		case n == 9 && rnd.IntN(2) == 0:
			b.WriteString(pick("^", "$", `\y`, `\M`))
			continue
		default:
			b.WriteString(pick("a", "a", "b", "é", ".", "[ab]", `\s`))
		}
		b.WriteString(pick("", "", "", "", "*", "+", "?", "*?", "+?", "{2}", "{1,2}"))
	}
	if rnd.IntN(6) == 0 {
		b.WriteString("|" + randomPattern(rnd, depth-1))
	}
	return b.String()
}

// replaceAll is regexp_replace(text, pattern, '<\&|\1|\2>', 'g').
func replaceAll(t *testing.T, m *regex.Matcher, text string) string {
	var b strings.Builder
	last := 0
	loc, err := m.Find(text, 0)
	for loc != nil {
		parts := []string{"", "", ""}
		for i := 0; i < len(parts) && 2*i < len(loc); i++ {
			if loc[2*i] >= 0 {
				parts[i] = text[loc[2*i]:loc[2*i+1]]
			}
		}
		b.WriteString(text[last:loc[0]] + "<" + strings.Join(parts, "|") + ">")
		last = loc[1]
		from := last
		if loc[0] == loc[1] {
			if from == len(text) {
				break
			}
			from += len(string([]rune(text[from:])[0]))
		}
		loc, err = m.FindNext(from)
	}
	if err != nil {
		t.Fatal(err)
	}
	return b.String() + text[last:]
}

func TestLookaroundEqualsPostgres(t *testing.T) {
	pg, rnd, matches := postgres.Start(t), rand.New(rand.NewPCG(7, 2)), 0
	for range 3000 {
		pattern := randomPattern(rnd, 2)
		re, fault := regex.CompileExtended(pattern, "") // the server has the locale C
		if fault != nil {
			t.Fatalf("%s: %v", pattern, fault)
		}
		texts := make([]string, 6)
		for i := range texts {
			for range rnd.IntN(9) {
				texts[i] += string([]rune("aaabbé ")[rnd.IntN(7)])
			}
		}
		res := pg.ExecParams(t.Context(), `SELECT regexp_replace(s, $1, '<\&|\1|\2>', 'g'), s ~ $1
			FROM unnest(string_to_array($2, ',')) s`,
			[][]byte{[]byte(pattern), []byte(strings.Join(texts, ","))}, nil, nil, nil).Read()
		if res.Err != nil {
			t.Fatalf("%s: %v", pattern, res.Err)
		}
		m := re.Matcher()
		for i, row := range res.Rows {
			found, _ := m.Match(texts[i])
			if got := replaceAll(t, m, texts[i]); got != string(row[0]) || found != (row[1][0] == 't') {
				t.Errorf("%s in %q: %q, %v; PostgreSQL: %q, %s", pattern, texts[i], got, found, row[0], row[1])
			}
			if found {
				matches++
			}
		}
	}
	if matches < 4000 {
		t.Errorf("only %d texts match", matches)
	}
}

// TestLookaroundIsLinear finds all matches of patterns whose lookarounds read the whole text.
func TestLookaroundIsLinear(t *testing.T) {
	for _, pattern := range []string{`a(?=.*z)`, `(?<=^.*)a`, `a(?!(?:.(?<=a.*))*y)`} {
		re, _ := regex.CompileExtended(pattern, "")
		cost := func(n int) int {
			m := re.Matcher()
			if got := replaceAll(t, m, strings.Repeat("a", n)+"z"); strings.Count(got, "<") != n {
				t.Errorf("%s does not match %d times", pattern, n)
			}
			return m.Spent()
		}
		if short, long := cost(1000), cost(10_000); short < 1000 || long > 11*short {
			t.Errorf("%s: %d steps for 1,000 characters, and %d for 10,000", pattern, short, long)
		}
	}
}

func TestLookaroundErrors(t *testing.T) {
	if _, err := regex.CompileUnicode("(?=a)", ""); err == nil || err.SQLState != "0A000" {
		t.Errorf("protocol version 3: %v", err)
	}
	for pattern, state := range map[string]string{
		"(?=a)*": "2201B", "(?<=a": "2201B", "(?<a)": "2201B", `(a)(?=\1)`: "0A000",
		"(?:a{100}){99}(?=a{99})": "", "(?:a{100}){99}(?=a{100})": value.StateTooLarge,
	} {
		_, err := regex.CompileExtended(pattern, "")
		if err == nil && state != "" || err != nil && err.SQLState != state {
			t.Errorf("%q: %v, want %q", pattern, err, state)
		}
	}
	re, _ := regex.CompileExtended("(?=ab)", "")
	m := re.Matcher()
	m.Allow(1000)
	if _, err := m.Match(strings.Repeat("a", 100_000)); err == nil || m.Spent() > 1100 {
		t.Errorf("beyond the allowance: %v after %d steps", err, m.Spent())
	}
}
