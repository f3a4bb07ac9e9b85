package load

import (
	"math"
	"slices"
	"strings"

	"weir/client/detect"
	"weir/stream/value"
)

// A foreign line is one at the top or bottom of a table that is no row: units, a further line of
// the header, a total or a remark. It has words where the rows have numbers or dates. Describe does
// not let it turn those columns into text, so it becomes a bad row, as in an existing relation.

// maxForeign is the number of lines at each end of a table that can be foreign.
const maxForeign = detect.MaxAbove

// numberedRecord is a record with its line number.
type numberedRecord struct {
	fields []detect.Field
	line   int
}

// tableEnds has the first and the last maxForeign records of a table. They may overlap.
type tableEnds struct{ top, bottom []numberedRecord }

func (e *tableEnds) add(fields []detect.Field, line int) {
	r := numberedRecord{slices.Clone(fields), line}
	if len(e.top) < maxForeign {
		e.top = append(e.top, r)
	}
	e.bottom = append(e.bottom[max(0, len(e.bottom)+1-maxForeign):], r)
}

// dropForeignLines replaces the profiles of the columns that are text only because of foreign
// lines.
func (f *File) dropForeignLines(profiles []*profile, ends tableEnds) error {
	after, before := 0, math.MaxInt
	if line, ok := f.innermostForeign(profiles, ends.top); ok && f.config.SkipFirst != 0 {
		after = line
	}
	slices.Reverse(ends.bottom)
	if line, ok := f.innermostForeign(profiles, ends.bottom); ok && f.config.SkipLast != 0 {
		before = line
	}
	if after == 0 && before == math.MaxInt {
		return nil
	}
	inner, _, err := f.profileBetween(after, before)
	for i, p := range inner {
		if profiles[i].kinds == 0 && p.kinds != 0 && p.values > 0 {
			profiles[i], p.narrowed = p, true
		}
	}
	return err
}

// innermostForeign walks from one end of a table to its first row with numbers or dates, and
// returns the last foreign line on the way. A word in the first column marks a line as foreign even
// if it has numbers, as in "Serial number;2130012345".
func (f *File) innermostForeign(profiles []*profile, from []numberedRecord) (line int, ok bool) {
	for _, r := range from {
		_, hasFirst := f.valueOf(r.fields, 0)
		var words []int // columns of numbers or dates in which the line has a word
		fits := false
		for i, p := range profiles {
			field, has := f.valueOf(r.fields, i)
			switch {
			case !has || !p.seemsTyped() || hasFirst && detect.MayMeanNull(field.Text):
			case f.isWord(field):
				words = append(words, i)
			default:
				fits = true
			}
		}
		switch {
		case words != nil && (words[0] == 0 || !fits):
			line, ok = r.line, true
		case fits:
			return line, ok
		}
	}
	return line, ok
}

// isWord reports whether a field is text, and not a number or date in some unusual form.
func (f *File) isWord(field detect.Field) bool {
	text := strings.TrimSpace(field.Text)
	isCode := text[0] >= '0' && text[0] <= '9' && !strings.Contains(text, " ")
	return field.Kind == value.Null && !isCode && f.parser.KindsOf(text) == 0 &&
		!detect.IsInfinity(text) && detect.UnitOf(text) == ""
}

// seemsTyped reports whether several values of a column, or half of them, belong to one family.
func (p *profile) seemsTyped() bool {
	return slices.ContainsFunc(p.families[:], func(c familyCount) bool {
		return c.count > 1 || c.count == 1 && p.values-p.missing <= 2
	})
}
