package apptest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

const null = "NULL"

// formatCell writes a value as a test must expect it. It is quoted if it would otherwise be taken
// for NULL, for several values or for a directive, or if it has characters that cannot be seen.
func formatCell(text string) string {
	if text == "" || text == null || text != strings.TrimSpace(text) || text[0] == '"' ||
		strings.Contains(text, "|") || directive.MatchString(text) ||
		strings.ContainsFunc(text, func(r rune) bool { return !strconv.IsPrint(r) }) {
		return strconv.Quote(text)
	}
	return text
}

// parseRow reads values that are separated by |, and returns them in the form of formatCell.
func parseRow(line string) (row []string, ok bool) {
	for more := true; more; {
		var cell string
		if line = strings.TrimSpace(line); strings.HasPrefix(line, `"`) {
			quoted, err := strconv.QuotedPrefix(line)
			var excess string
			excess, line, more = strings.Cut(line[len(quoted):], "|")
			if err != nil || strings.TrimSpace(excess) != "" {
				return nil, false
			}
			cell, _ = strconv.Unquote(quoted) // QuotedPrefix has checked it
		} else {
			cell, line, more = strings.Cut(line, "|")
			if cell = strings.TrimSpace(cell); cell == null {
				row = append(row, null)
				continue
			}
		}
		row = append(row, formatCell(cell))
	}
	return row, true
}

// compare returns nil if a statement has returned the expected rows.
func compare(s *step, r *result) *Failure {
	want, got := s.rows, r.rows
	if r.columns == nil {
		got = [][]string{{r.tag}}
	}
	equal := func(a, b [][]string) bool { return slices.EqualFunc(a, b, slices.Equal) }
	sorted := func(rows [][]string) [][]string {
		return slices.SortedFunc(slices.Values(rows), slices.Compare)
	}
	sameRows := equal(sorted(want), sorted(got))
	if s.expects && sameRows && (s.find("order", "by") < 0 || equal(want, got)) {
		return nil
	}
	fail := s.errorf("the result differs (- expected, + returned)")
	fail.Columns, fail.Expected, fail.Returned = r.columns, want, got
	lines := markDifferences(want, got)
	switch {
	case !s.expects:
		fail.Message = "the statement returns a result, so -- expect: must follow it"
	case sameRows:
		fail.Message = "the rows are in another order (- expected, + returned)"
		lines = slices.Concat(marked("-", want), marked("+", got))
	}
	if r.columns != nil {
		lines = slices.Insert(lines, 0, markedRow{" ", r.columns})
	}
	fail.Difference = align(lines)
	return fail
}

type markedRow struct {
	mark  string
	cells []string
}

func marked(mark string, rows [][]string) (out []markedRow) {
	for _, r := range rows {
		out = append(out, markedRow{mark, r})
	}
	return out
}

// maxSameRows is how many matching rows a difference shows, and maxOtherRows how many others.
const maxSameRows, maxOtherRows = 10, 40

// markDifferences merges two multisets of rows. It sorts them, so that a missing row and the one
// that came in its place are usually adjacent.
func markDifferences(want, got [][]string) (out []markedRow) {
	want = slices.SortedFunc(slices.Values(want), slices.Compare)
	got = slices.SortedFunc(slices.Values(got), slices.Compare)
	same, other := 0, 0
	for len(want)+len(got) > 0 {
		var next markedRow
		switch {
		case len(want) > 0 && len(got) > 0 && slices.Equal(want[0], got[0]):
			next, want, got, same = markedRow{" ", got[0]}, want[1:], got[1:], same+1
		case len(got) == 0 || len(want) > 0 && slices.Compare(want[0], got[0]) < 0:
			next, want, other = markedRow{"-", want[0]}, want[1:], other+1
		default:
			next, got, other = markedRow{"+", got[0]}, got[1:], other+1
		}
		if next.mark == " " && same <= maxSameRows || next.mark != " " && other <= maxOtherRows {
			out = append(out, next)
		}
	}
	if hidden := same + other - len(out); hidden > 0 {
		out = append(out, markedRow{mark: fmt.Sprintf("  (rows not shown: %d, of which %d differ)",
			hidden, max(0, other-maxOtherRows))})
	}
	return out
}

// align lays out rows as a table.
func align(rows []markedRow) (lines []string) {
	widths := map[int]int{}
	for _, r := range rows {
		for i, c := range r.cells {
			widths[i] = max(widths[i], utf8.RuneCountInString(c))
		}
	}
	for _, r := range rows {
		cells := make([]string, len(r.cells))
		for i, c := range r.cells {
			cells[i] = fmt.Sprintf("%-*s", widths[i], c)
		}
		lines = append(lines, strings.TrimRight(r.mark+" "+strings.Join(cells, " | "), " "))
	}
	return lines
}
