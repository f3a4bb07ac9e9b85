package load

import (
	"fmt"
	"slices"
	"strings"

	"weir/client/detect"
	"weir/stream/value"
)

// profile summarises the values of a column of a file, to infer its type and to explain it.
type profile struct {
	name     string
	parser   *detect.Parser
	declared value.Type   // from the file's schema; zero if it has none
	kinds    detect.Kinds // the types that hold all values

	narrowed bool // foreign lines, which would make it text, are left out
	strings  bool // some values are strings of a typed file
	values   int
	missing  int // values that may mean NULL, such as n/a
	families [len(families)]familyCount
	asString example // the first string of a typed file that looks like another type
	withUnit example // the first number with a unit
	unit     string
	units    int // values with that unit

	marker example // the first unquoted field that programs write for NULL
	digits bool    // a number of a workbook has more digits than Excel displays
	// letters counts the fields t, those that are f, and the others.
	letters [3]int
}

const (
	anyNumber = detect.IsInt | detect.IsNumber | detect.IsFloat
	anyDate   = detect.IsDate | detect.IsTimestamp | detect.IsTimestampTZ
)

// families lists the sorts of values that a user would not expect in a text column.
var families = [...]struct {
	kinds detect.Kinds
	name  string
}{
	{anyNumber, "numbers"},
	{anyDate, "dates"},
	{detect.IsBool, "booleans"},
	{detect.IsTime | detect.IsInterval, "times"},
}

// familyCount describes the values of a column that belong to one family.
type familyCount struct {
	count   int
	kinds   detect.Kinds // the types that hold them all
	misfit  example      // the first one that no type holds together with those before it
	outlier example      // the first value of the column that does not belong to the family
}

// example is a value and its line, which is 0 if there is none.
type example struct {
	text string
	line int
}

// keepFirst replaces e by a value from an earlier line.
func (e *example) keepFirst(text string, line int) {
	if e.line == 0 || line < e.line {
		*e = example{strings.Clone(text), line}
	}
}

func newProfile(name string, parser *detect.Parser) *profile {
	p := &profile{name: name, parser: parser, kinds: detect.AnyKind}
	for i := range p.families {
		p.families[i].kinds = detect.AnyKind
	}
	return p
}

// textSample is the number of values after which a column that has had nothing but text is no
// longer examined.
const textSample = 1000

// observeField adds a field of a text file.
func (p *profile) observeField(f detect.Field, line int) {
	switch {
	case f.Text == "t":
		p.letters[0]++
	case f.Text == "f":
		p.letters[1]++
	default:
		p.letters[2]++
	}
	if !f.Quoted && (f.Text == "NA" || f.Text == "NULL" || f.Text == `\N`) {
		p.marker.keepFirst(f.Text, line)
	}
	if detect.IsInfinity(f.Text) {
		p.add(f.Text, detect.IsFloat, line)
		return
	}
	p.observeText(f.Text, detect.AnyKind, line)
}

// observeText adds a field of a text file, or a string of a typed one. allowed has the types as
// which the format lets it be read.
func (p *profile) observeText(text string, allowed detect.Kinds, line int) {
	if p.kinds == 0 && p.values-p.missing > textSample && p.units == 0 &&
		!slices.ContainsFunc(p.families[:], func(c familyCount) bool { return c.count > 0 }) {
		return
	}
	looks := p.parser.KindsOf(text)
	switch {
	case looks&^allowed != 0:
		p.asString.keepFirst(text, line)
	case looks != 0:
	case detect.MayMeanNull(text):
		p.missing++
	default:
		unit := detect.UnitOf(text)
		if unit != "" && (p.unit == "" || p.unit == unit) &&
			p.parser.KindsOf(strings.Replace(text, unit, "", 1))&anyNumber != 0 {
			p.unit, p.units = strings.Clone(unit), p.units+1
			p.withUnit.keepFirst(text, line)
		}
	}
	p.add(text, looks, line)
	p.kinds &= allowed
	p.strings = p.strings || allowed != detect.AnyKind
}

// observeTyped adds a value of a workbook or JSON file that is not a string.
func (p *profile) observeTyped(text string, kind value.Kind, line int) {
	var kinds detect.Kinds
	switch kind {
	case value.Bool:
		kinds = detect.IsBool
	case value.Numeric:
		kinds = p.parser.NumberKinds(text)
	case value.Float8:
		kinds, p.digits = detect.IsFloat, true
	case value.Date:
		kinds = detect.IsDate | detect.IsTimestamp
	case value.Timestamp:
		if kinds = detect.IsTimestamp; strings.HasSuffix(text, "Z") {
			kinds = detect.IsTimestampTZ
		}
	case value.Time:
		kinds = detect.IsTime | detect.IsInterval
	case value.Interval:
		kinds = detect.IsInterval
	}
	p.add(text, p.parser.Zoned(kinds), line)
}

// observeJSON adds a JSON value. JSON has no type for dates, so a string may be one.
func (p *profile) observeJSON(text string, null []string, line int) {
	switch text[0] {
	case 'n':
	case '{', '[':
		p.declared = value.Of(value.JSONB)
	case '"':
		if text = strings.TrimSpace(value.UnquoteJSON(text)); text != "" && !slices.Contains(null, text) {
			p.observeText(text, anyDate, line)
		}
	case 't', 'f':
		p.observeTyped(text, value.Bool, line)
	default:
		p.observeTyped(text, value.Numeric, line)
	}
}

func (p *profile) add(text string, kinds detect.Kinds, line int) {
	p.values++
	p.kinds &= kinds
	for i, family := range families {
		c := &p.families[i]
		if kinds&family.kinds == 0 {
			c.outlier.keepFirst(text, line)
			continue
		}
		c.count++
		if c.kinds &= kinds; c.kinds == 0 && c.misfit.line == 0 {
			c.misfit.keepFirst(text, line)
		}
	}
}

// infer returns the type of the column, which will have the given name, and a Column.Note.
func (p *profile) infer(name, lineWord string) (t value.Type, note string) {
	if p.declared.Kind != value.Null && p.declared.Kind != value.Text {
		return p.declared, ""
	}
	switch t = p.kinds.Type(); {
	case p.values == 0 && p.declared.Kind == value.Null:
		return t, fmt.Sprintf("is text because it has no values: for another type, use --type %q",
			name+"=numeric")
	case p.letters[0] > 0 && p.letters[1] > 0 && p.letters[2] == 0: // as PostgreSQL writes them
		return value.Of(value.Bool), ""
	case t.Kind == value.Float8 && p.digits:
		return t, "is double precision because it has more digits than Excel displays: to " +
			"drop those and make it numeric, use --round"
	case t.Kind == value.Float8:
		return t, "is double precision because numeric cannot hold its largest or smallest values"
	case t.Kind != value.Text:
		return t, ""
	}
	where := func(e example) string { return fmt.Sprintf("%q in %s %d", e.text, lineWord, e.line) }
	present := p.values - p.missing
	if p.units > 0 && 2*p.units >= present {
		note = fmt.Sprintf("is text because of %s: to load the numbers alone, use --unit %q",
			where(p.withUnit), p.unit)
		if p.strings {
			note += fmt.Sprintf(" --type %q", name+"=numeric")
		}
		return t, note
	}
	for i, c := range p.families {
		if c.count > 0 && 2*c.count >= present {
			return t, p.explain(name, i, where)
		}
	}
	if p.marker.line > 0 {
		return t, fmt.Sprintf("has the text %s: %s", where(p.marker), detect.NullHint(p.marker.text))
	}
	return t, ""
}

// explain says why a column whose values mostly belong to a family is text, and which flag changes
// that.
func (p *profile) explain(name string, family int, where func(example) string) string {
	c := p.families[family]
	flag := func(t value.Type) string { return fmt.Sprintf("--type %q", name+"="+typeName(t)) }
	t, text := c.kinds.Type(), strings.TrimSpace(c.outlier.text)
	if c.kinds == 0 { // local and absolute times, or numbers of very different sizes
		if t = value.Of(value.Float8); families[family].kinds == anyDate {
			return fmt.Sprintf("is text because only some of its times have a time zone, as %s shows: "+
				"name the zone of the others, as in --zone UTC", where(c.misfit))
		}
		if c.outlier.line == 0 {
			return fmt.Sprintf("is text because no type holds %s and the other numbers: to round them, "+
				"use %s --round", where(c.misfit), flag(t))
		}
	}
	if c.outlier.line == 0 {
		return fmt.Sprintf("is text because the file stores %s as text, such as %s: to convert them, "+
			"use %s", families[family].name, where(p.asString), flag(t))
	}
	because := "is text because of " + where(c.outlier)
	null := detect.NullHint(text)
	if p.asString.line > 0 {
		null += ", and " + flag(t)
	}
	switch word := strings.ToLower(strings.TrimLeft(text, "+-")); {
	case family == 0 && (word == "inf" || word == "infinity"):
		return fmt.Sprintf("%s: to keep it, use %s", because, flag(value.Of(value.Float8)))
	case family == 0 && word == "nan":
		return fmt.Sprintf("%s: %s; to keep it, use %s", because, null, flag(value.Of(value.Float8)))
	case detect.MayMeanNull(text):
		return because + ": " + null
	case family == 0 && len(word) > 1 && word[0] == '0' && strings.Trim(word, "0123456789") == "":
		return fmt.Sprintf("%s: to drop leading zeros, use %s", because, flag(t))
	}
	return fmt.Sprintf("%s: to set such rows aside, use %s --bad aside", because, flag(t))
}
