package detect

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file decides whether a line is a header by comparing it with the lines below it. A row that
// is taken for the header is lost, and a header that is taken for a title loses the first row, so
// every header needs evidence.

const (
	maxNameLength = 200 // bytes of a name in a header for which there is no evidence
	comparedRows  = 100 // rows with which a line is compared
)

// family returns the types that are alike to those of a field: numbers, dates or booleans. It
// returns 0 for text.
func family(text string) Kinds {
	kinds := (&Parser{}).KindsOf(text)
	for _, f := range []Kinds{IsInt | IsNumber | IsFloat, IsDate | IsTimestamp | IsTimestampTZ} {
		if kinds&f != 0 {
			return f
		}
	}
	return kinds
}

// candidate is a line with the records below it.
type candidate struct {
	fields []Field
	below  []sampledRecord
}

// cell returns a field without surrounding spaces, which is empty beyond the end of the record.
func cell(record []Field, i int) (f Field) {
	if i < len(record) {
		f = record[i]
	}
	f.Text = strings.TrimSpace(f.Text)
	return f
}

// values returns the fields below field i that are not missing values.
func (c candidate) values(i int) (fields []Field) {
	below := c.below
	if len(below) > 2 { // the last row may be a total
		below = below[:min(len(below)-1, comparedRows)]
	}
	for _, r := range below {
		if f := cell(r.fields, i); !MayMeanNull(f.Text) && !IsInfinity(f.Text) {
			fields = append(fields, f)
		}
	}
	return fields
}

// count returns the number of rows that have a value in field i.
func (c candidate) count(i int) (n int) {
	for _, r := range c.below {
		if cell(r.fields, i).Text != "" {
			n++
		}
	}
	return n
}

// gaps returns the fields that have no name, but a value in most rows.
func (c candidate) gaps() (gaps []int) {
	for i := range c.fields {
		if cell(c.fields, i).Text == "" && 2*c.count(i) > len(c.below) {
			gaps = append(gaps, i)
		}
	}
	return gaps
}

// onlyNames reports whether no field is a number, a date, a boolean or a long text.
func (c candidate) onlyNames() bool {
	return !slices.ContainsFunc(c.fields, func(f Field) bool {
		return len(f.Text) > maxNameLength || family(f.Text) != 0
	})
}

func (c candidate) isHeader() bool {
	gaps := c.gaps()
	switch {
	case c.hasRowNumbers():
		return true
	case (gaps != nil || c.repeats()) && len(c.below) > 0 && c.next().isSeries(true):
		return false // group labels above years
	case c.contrasts():
		return true
	case 2*filled(c.fields) < len(c.fields):
		return false
	case len(gaps) > 1 || len(gaps) == 1 && gaps[0] > 0:
		return false
	case len(gaps) == 1 && c.next().contrasts(): // group labels above the header
		return false
	}
	return c.onlyNames() && !c.resemblesRows() || c.isSeries(false)
}

// columnName matches words that name columns and are hardly ever values, alone or as the end of an
// identifier.
var columnName = regexp.MustCompile(`(?i)^(\w+_|(first|last|full|user) ?)?(id|name|key|value|` +
	`code|type|kind|category|status|title|label|description|text|note|comment|e-?mail|address|` +
	`city|country|region|customer|product|date|time|amount|price|total)$`)

// traits are properties that all values of a column of text often share, and its name lacks.
var traits = []*regexp.Regexp{
	regexp.MustCompile(`^\p{Lu}`), regexp.MustCompile(`^\P{Ll}+$`), regexp.MustCompile(`\d`),
	regexp.MustCompile(`[@/.]`),
}

// mayBeRow reports whether nothing shows that a line is no row, as in a list of people and places.
func (c candidate) mayBeRow() bool {
	if !c.onlyNames() || c.contrasts() || c.hasRowNumbers() {
		return false
	}
	for i := range c.fields {
		name, values := cell(c.fields, i).Text, c.values(i)
		typed := slices.DeleteFunc(c.values(i), func(f Field) bool { return family(f.Text) == 0 })
		if columnName.MatchString(name) || 3*len(typed) > len(values) {
			return false
		}
		for _, trait := range traits {
			lacks := func(f Field) bool { return !trait.MatchString(f.Text) }
			if name != "" && len(values) > 1 && !trait.MatchString(name) &&
				!slices.ContainsFunc(values, lacks) {
				return false
			}
		}
	}
	return true
}

var digitRuns = regexp.MustCompile(`\d+`)

// resemblesRows reports whether a field occurs again below it, apart from its digits. A repetition
// of the entire line does not count, because joined files repeat their header.
func (c candidate) resemblesRows() bool {
	shape := func(f Field) string { return digitRuns.ReplaceAllString(f.Text, "0") }
	for _, r := range c.below[:min(len(c.below), comparedRows)] {
		if slices.Equal(r.fields, c.fields) {
			continue
		}
		for i := range c.fields {
			if name := cell(c.fields, i); name.Text != "" && shape(name) == shape(cell(r.fields, i)) {
				return true
			}
		}
	}
	return false
}

// repeats reports whether two neighbouring fields have the same name.
func (c candidate) repeats() bool {
	return len(slices.Compact(slices.Clone(c.fields))) < len(c.fields)
}

// next returns the following line, which must exist.
func (c candidate) next() candidate { return candidate{c.below[0].fields, c.below[1:]} }

// contrasts reports whether some field differs in type or in quoting from all values below it.
func (c candidate) contrasts() bool {
	for i := range c.fields {
		name, values := cell(c.fields, i), c.values(i)
		if MayMeanNull(name.Text) || IsInfinity(name.Text) || len(values) == 0 {
			continue
		}
		// A title may stand above the empty cell of a header.
		if cell(c.below[0].fields, i).Text == "" && filled(c.fields) <= filled(c.below[0].fields) {
			continue
		}
		below := family(values[0].Text)
		differs := func(f Field) bool { return family(f.Text) != below }
		if below == 0 || slices.ContainsFunc(values, differs) {
			continue
		}
		if family(name.Text) != below ||
			name.Quoted && !slices.ContainsFunc(values, func(f Field) bool { return f.Quoted }) {
			return true
		}
	}
	return false
}

// hasRowNumbers reports whether the first field has no name and counts the rows from 0 or 1, as
// pandas and R write it.
func (c candidate) hasRowNumbers() bool {
	if cell(c.fields, 0).Text != "" || len(c.below) == 0 {
		return false
	}
	first := slices.Index([]string{"0", "1"}, cell(c.below[0].fields, 0).Text)
	for i, r := range c.below {
		if first < 0 || cell(r.fields, 0).Text != strconv.Itoa(first+i) {
			return false
		}
	}
	return true
}

// isSeries reports whether the numbers of the line are ordered years, or count from 0, above
// values that are not of that sort.
func (c candidate) isSeries(onlyYears bool) bool {
	isYear := func(n int) bool { return n >= 1800 && n <= 2200 }
	var numbers []int
	values, integers, years := 0, 0, 0
	for i := range c.fields {
		text := cell(c.fields, i).Text
		if family(text) == 0 {
			continue
		}
		n, err := strconv.Atoi(text)
		if err != nil || slices.Contains(numbers, n) {
			return false
		}
		numbers = append(numbers, n)
		for _, f := range c.values(i) {
			values++
			if n, err := strconv.Atoi(f.Text); err == nil {
				if integers++; isYear(n) {
					years++
				}
			}
		}
	}
	if len(numbers) > 1 && isYear(numbers[0]) && numbers[0] > numbers[1] {
		slices.Reverse(numbers)
	}
	if len(numbers) == 0 || !slices.IsSorted(numbers) {
		return false
	}
	first, last := numbers[0], numbers[len(numbers)-1]
	if !onlyYears && first == 0 && last == len(numbers)-1 { // the default names of pandas
		return integers < values && (len(numbers) > 1 || len(c.fields) == 1 && integers == 0)
	}
	return len(numbers) > 1 && isYear(first) && isYear(last) && 2*years < values
}

// IsInfinity reports whether text is an infinite number, as Python, R or PostgreSQL write it.
func IsInfinity(text string) bool {
	word := strings.TrimPrefix(text, "-")
	return word == "inf" || word == "Inf" || word == "Infinity"
}

// QuotesStrings reports whether a file quotes its header and all its strings, as R does. An
// unquoted NA is then no string, but a missing value. found reports whether head has one.
func (l *Layout) QuotesStrings(head []byte) (quotes, found bool) {
	for _, r := range sampleRecords(head, l.Separator, Options{}) {
		for _, f := range r.fields {
			switch {
			case r.line < l.Line || f.Quoted:
			case r.line == l.Line:
				return false, false
			case f.Text == "NA":
				found = true
			case f.Text != "" && f.Text != "NaN" && !IsInfinity(f.Text) && family(f.Text) == 0:
				return false, false
			}
		}
	}
	return true, found
}
