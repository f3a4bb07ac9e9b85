package detect

import (
	"cmp"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// ColumnNames derives column names for a new stream that need no quoting: lower case, with _ for
// each run of characters that are not letters or digits. For example, "Betrag (€)" becomes betrag.
// FindColumn matches the results to the original names. Names that would collide are left
// unchanged.
func ColumnNames(names []string) []string {
	out, seen := make([]string, len(names)), map[string]int{}
	for _, name := range names {
		seen[letters(name)]++
	}
	for i, name := range names {
		out[i] = name
		if typed := identifierFor(name); typed != "" && seen[letters(name)] == 1 {
			out[i] = typed
		}
	}
	return out
}

// UnnamedColumn returns the name of the field at an index whose header cell is empty.
func UnnamedColumn(field int) string { return "column_" + strconv.Itoa(field+1) }

// UnnamedMember is the name of the column for a JSON member whose name is empty.
const UnnamedMember = "unnamed"

// FieldNames returns a distinct name for each cell of a header. An empty cell is named after its
// position, as in column_1, and a repeated name gets a number, as in price_2.
func FieldNames(cells []string) []string {
	names, taken, next := make([]string, len(cells)), map[string]bool{}, map[string]int{}
	for i, text := range cells {
		names[i] = strings.TrimSpace(text)
		taken[letters(names[i])] = true
	}
	seen := map[string]bool{}
	for i, name := range names {
		base := name
		if name == "" {
			base = UnnamedColumn(i)
			names[i] = base
		} else if !seen[name] {
			seen[name] = true
			continue
		}
		for next[base] = max(next[base], 2); taken[letters(names[i])]; next[base]++ {
			names[i] = base + "_" + strconv.Itoa(next[base])
		}
		taken[letters(names[i])] = true
	}
	return names
}

func identifierFor(name string) string {
	words := strings.FieldsFunc(strings.ToLower(norm.NFKC.String(name)), func(r rune) bool {
		return !unicode.In(r, unicode.Letter, unicode.Mark, unicode.Digit)
	})
	typed := strings.Join(words, "_")
	if typed != "" && typed[0] <= '9' {
		typed = "_" + typed
	}
	return typed
}

// letters returns only the letters and digits of a name, or the name itself if it has none.
func letters(name string) string {
	if typed := strings.ReplaceAll(identifierFor(name), "_", ""); typed != "" {
		return typed
	}
	return name
}

// Fold normalises a name for comparison: it ignores case, spaces, - and _.
func Fold(name string) string {
	return strings.Map(func(r rune) rune {
		if r == '-' || r == '_' || r == '\u00a0' || r == '\ufeff' || r == ' ' || r == '\t' {
			return -1
		}
		return r
	}, strings.ToLower(name))
}

// FindColumn returns the index of the column that a name refers to, or -1 if there is none or the
// name is ambiguous.
func FindColumn(cols []Column, name string) int {
	name = cmp.Or(name, UnnamedMember)
	if c := matchColumn(cols, name, Fold); c >= 0 {
		return c
	}
	return matchColumn(cols, name, letters)
}

// matchColumn returns the index of the column with exactly this name, or else of the only column
// whose name is equal after folding, or else -1.
func matchColumn(cols []Column, name string, fold func(string) string) int {
	for i, c := range cols {
		if c.Name == name {
			return i
		}
	}
	found, folded := -1, fold(name)
	for i, c := range cols {
		if fold(c.Name) == folded {
			if found >= 0 {
				return -1
			}
			found = i
		}
	}
	return found
}
