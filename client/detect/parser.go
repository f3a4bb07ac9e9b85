package detect

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/text/currency"

	"weir/stream/value"
	"weir/stream/zone"
)

// Parser converts the fields of a file to values. If the options do not specify the date order or
// the decimal mark, the caller first parses the entire file with Learn set and then calls Resolve.
// Fields that parse under only one of the candidates decide the setting.
type Parser struct {
	// Learn makes Datum record which candidates the fields determine.
	Learn bool
	// Line is the line number of the current fields. Rows is set if it counts table rows instead of
	// lines.
	Line int
	Rows bool
	// DoubtPoint makes 1.234 ambiguous, until a number such as 0.25 shows what the point means.
	DoubtPoint bool

	dates, decimal ambiguity
	zone           *zone.Zone
	zoneName       string
	units          []string
	refusal        *Refusal
	rounded        bool // see Rounded
	commas         bool // a number has a comma
	shifted        bool // a timestamp with an offset was converted to UTC

	day      string // date of the last timestamp that plainTime parsed
	midnight int64
}

// ambiguity tracks a format property that must be the same for all fields of a file: the date order
// or the decimal mark.
type ambiguity struct {
	answer  string // empty while unresolved
	needed  bool   // some field depends on the answer
	samples map[string]sample
	example sample    // the first field with two interpretations
	read    [2]string // those interpretations
	ways    []string  // the answers that produce them
}

type sample struct {
	line int
	text string
}

// NewParser returns a Parser with the given options.
func NewParser(opt Options) *Parser {
	r := &Parser{zoneName: opt.Zone, units: opt.Unit}
	r.dates.answer, r.decimal.answer = opt.Dates, opt.Decimal
	if opt.Zone != "" {
		r.zone = zone.Find(opt.Zone)
	}
	return r
}

func (r *Parser) location(line int) string {
	return (&Options{Cells: r.Rows}).location(line)
}

// Unresolved reports whether a field depended on a setting that is not known yet.
func (r *Parser) Unresolved() bool {
	return r.refusal != nil || r.dates.unresolved() || r.decimal.unresolved()
}

func (q *ambiguity) unresolved() bool { return q.needed && q.answer == "" }

// Datum parses a field as type t. If that fails, reason explains why.
func (r *Parser) Datum(text string, t value.Type) (d value.Datum, reason string) {
	switch t.Kind {
	case value.Int2, value.Int4, value.Int8, value.Numeric, value.Float4, value.Float8:
		return r.number(text, t)
	case value.Date, value.Timestamp, value.TimestampTZ:
		return r.parseDate(text, t)
	case value.Bool:
		if truth, ok := boolWords[strings.ToLower(strings.TrimSpace(text))]; ok {
			return value.NewBool(truth), ""
		}
	}
	return r.parse(text, t)
}

// boolWords lists spellings of true and false that spreadsheets and people use, in addition to
// those of SQL.
var boolWords = map[string]bool{
	"wahr": true, "falsch": false, "ja": true, "nein": false,
	"vrai": true, "faux": false, "oui": true, "non": false,
	"verdadero": true, "falso": false, "si": true, "sí": true, "vero": true, "waar": true,
	"onwaar": false, "nee": false,
}

// Typed parses a field from a typed format, such as a workbook, whose values have been formatted as
// SQL literals.
func (r *Parser) Typed(text string, t value.Type) (d value.Datum, reason string) {
	switch t.Kind {
	case value.Timestamp, value.TimestampTZ, value.Date:
		if len(text) > 5 && text[4] == '-' {
			return r.parseZoned(text, t)
		}
		return r.parseDate(text, t)
	case value.Int2, value.Int4, value.Int8:
		text = wholeNumber(text)
	}
	return r.parse(text, t)
}

// sql parses text in SQL syntax.
func (r *Parser) sql(text string, t value.Type) (d value.Datum, reason string) {
	var err *value.Error
	if r.zone != nil && t.Kind.Subtype() == value.TimestampTZ {
		var s value.Settings
		if _, err = s.Set("timezone", r.zoneName); err == nil {
			d, err = s.ParseLossless(text, t)
		}
	} else if d, err = value.ParseLossless(text, t); err != nil && strings.Contains(text, "infinity") {
		d, err = value.Settings{}.ParseLossless(text, t) // as an element or a bound
	}
	if err != nil {
		return d, err.Msg
	}
	return d, ""
}

// parse parses text in SQL syntax, and records whether t rounds it.
func (r *Parser) parse(text string, t value.Type) (value.Datum, string) {
	d, reason := r.sql(text, t)
	if reason == "" && Rounds(text, t, d) {
		r.rounded = true
	}
	return d, reason
}

// parseNumber is parse for a number of a text file.
func (r *Parser) parseNumber(text string, t value.Type) (value.Datum, string) {
	if isInteger(t) {
		text = withoutZeroFraction(text)
	}
	return r.parse(text, t)
}

// number parses a number whose decimal mark may be a comma.
func (r *Parser) number(text string, t value.Type) (value.Datum, string) {
	bare := r.bare(text)
	doubted := r.doubts(bare)
	if r.decimal.answer != "," && !r.Learn && (!doubted || isInteger(t)) {
		d, reason := r.parseNumber(bare, t)
		if reason == "" {
			return d, ""
		}
		if doubted {
			return d, reason + "; if the point separates thousands, use --decimal ,"
		}
		if !strings.ContainsAny(bare, ", '\u00a0\u202f") {
			return d, unitHint(text, reason)
		}
	}
	marks := []string{".", ","}
	comma := strings.Contains(bare, ",")
	r.commas = r.commas || comma
	needed := comma || doubted
	d, reason := r.decimal.try(r, bare, needed, marks, func(mark string) (value.Datum, string) {
		plain, ok := plainNumber(bare, mark[0])
		if !ok {
			return value.NullDatum, "\"" + text + "\" is not a number with the decimal mark " + mark
		}
		return r.parseNumber(plain, t)
	})
	if reason != "" && r.decimal.answer != "," {
		if _, inSQL := r.sql(text, t); inSQL != "" { // report the error that SQL would
			reason = inSQL
		}
	}
	return d, unitHint(text, reason)
}

var (
	// pointGroups matches a number whose points may separate thousands.
	pointGroups = regexp.MustCompile(`^[+-]?[1-9]\d{0,2}(\.\d{3})+$`)
	dottedDate  = regexp.MustCompile(`\b\d\d?\.\d\d?\.\d{4}\b`)
)

// doubts reports whether the points of a number may separate thousands in this file. Any other
// number with a point ends that doubt.
func (r *Parser) doubts(number string) bool {
	if !r.DoubtPoint || r.decimal.answer != "" || !strings.Contains(number, ".") {
		return false
	}
	if pointGroups.MatchString(number) {
		return true
	}
	if _, err := strconv.ParseFloat(number, 64); err == nil {
		r.DoubtPoint = false
	}
	return false
}

// SuggestsDecimalComma reports whether a file that begins with head has the semicolons or the
// dotted dates of the countries that write 1.234,5.
func (l *Layout) SuggestsDecimalComma(head []byte) bool {
	return l.Separator == ';' || dottedDate.Match(head)
}

// bare strips the unit from a number and converts the accounting notations 5.00- and (5.00) to a
// leading sign.
func (r *Parser) bare(text string) string {
	if n := len(text); n > 0 && text[0]-'0' <= 9 && text[n-1]-'0' <= 9 {
		return text
	}
	text = strings.TrimSpace(text)
	for _, u := range r.units {
		if rest, ok := strings.CutSuffix(text, u); ok {
			text = strings.TrimSpace(rest)
			break
		}
		sign := text[:len(text)-len(strings.TrimLeft(text, "+-\u2212"))]
		if rest, ok := strings.CutPrefix(text[len(sign):], u); ok {
			text = sign + strings.TrimSpace(rest)
			break
		}
	}
	text = strings.Replace(text, "\u2212", "-", 1)
	inner, ended := strings.CutSuffix(text, ")")
	if open := strings.TrimPrefix(inner, "("); ended && open != inner {
		return "-" + open
	}
	if rest, ok := strings.CutSuffix(text, "-"); ok && strings.Trim(rest, "0123456789., '") == "" {
		return "-" + strings.TrimSpace(rest)
	}
	return text
}

// unitHint replaces reason with a hint about --unit if a unit is what prevents text from parsing as
// a number.
func unitHint(text, reason string) string {
	if reason == "" {
		return ""
	}
	unit := UnitOf(text)
	if unit == "" {
		return reason
	}
	return fmt.Sprintf("%q has the unit %q: to load the number alone, use --unit %q", text,
		unit, unit)
}

// UnitOf returns the unit that precedes or follows a number, or "" if text has another form.
func UnitOf(text string) string {
	const digits = "0123456789.,'-+() \u00a0\u202f\u2212"
	whole := strings.TrimSpace(text)
	unit := strings.Trim(whole, digits)
	before, after, _ := strings.Cut(whole, unit)
	spaced := strings.ContainsAny(before+after, " \u00a0\u202f")
	_, notCode := currency.ParseISO(unit)
	switch {
	case unit == whole || before != "" && after != "":
	case currencySign.MatchString(unit), notCode == nil && spaced && unit == strings.ToUpper(unit):
		return unit
	case after == "" && unitSymbol.MatchString(unit) &&
		(spaced || strings.ContainsAny(unit, "%‰°²³")):
		return unit
	}
	return ""
}

// Only a currency may precede a number: other text there, as in "Room 12", makes it an identifier.
var (
	currencySign = regexp.MustCompile(`^[A-Z]{0,2}\p{Sc}$`)
	unitSymbol   = regexp.MustCompile(`^[\pL\p{Sc}%‰°²³/]{1,8}$`)
)

// infiniteSign returns the sign of an infinite date or timestamp as PostgreSQL writes it, and 0 for
// any other text.
func infiniteSign(text string) int {
	switch text {
	case "infinity":
		return 1
	case "-infinity":
		return -1
	}
	return 0
}

// parseDate parses a date, with or without a time.
func (r *Parser) parseDate(text string, t value.Type) (value.Datum, string) {
	if len(text) > 5 && text[4] == '-' {
		if t.Kind == value.Timestamp {
			if micros, ok := PlainTime(text); ok {
				return value.NewTimestamp(micros), ""
			}
		}
		return r.parseZoned(text, t)
	}
	text = strings.TrimSpace(text)
	parts, mark, rest := dateParts(text)
	switch sign := infiniteSign(text); {
	case sign != 0:
		return value.NewInfinite(t.Kind, sign), ""
	case strings.Trim(text, "0123456789.") == "" && len(strings.Split(text, ".")[0]) == 5:
		return value.NullDatum, "\"" + text +
			"\" is a day number of a spreadsheet: save the column as dates"
	case mark == 0 || len(parts[0]) > 2:
		return r.parseZoned(text, t)
	case mark == '.' && len(parts[2]) == 4 && r.dates.answer == "":
		return r.parseZoned(inOrder(parts, "dmy")+rest, t)
	}
	orders := []string{"dmy", "mdy"}
	if len(parts[2]) == 2 {
		orders = []string{"dmy", "mdy", "ymd"}
	}
	return r.dates.try(r, text, true, orders, func(order string) (value.Datum, string) {
		return r.parseZoned(inOrder(parts, order)+rest, t)
	})
}

// PlainTime is a fast path that bypasses value.Parse for the most common timestamp format,
// 2026-01-31 10:00:00.
func PlainTime(text string) (micros int64, ok bool) {
	if len(text) != len("2026-01-31 10:00:00") {
		return 0, false
	}
	day, isDay := plainMidnight(text[:10])
	clock, isClock := plainClock(text[10:])
	return day + clock, isDay && isClock
}

// plainTime is PlainTime with a cache for the date, which consecutive fields often share.
func (r *Parser) plainTime(text string) (micros int64, ok bool) {
	if len(text) > 10 && text[:10] == r.day {
		clock, ok := plainClock(text[10:])
		return r.midnight + clock, ok
	}
	if micros, ok = PlainTime(text); ok {
		r.day = strings.Clone(text[:10])
		r.midnight, _ = plainMidnight(r.day)
	}
	return micros, ok
}

// plainMidnight parses a date of the form 2026-01-31.
func plainMidnight(text string) (micros int64, ok bool) {
	const form = "0000-00-00"
	var parts [3]int64
	part := 0
	for i := range len(form) {
		switch c := text[i]; {
		case form[i] == '0' && c >= '0' && c <= '9':
			parts[part] = parts[part]*10 + int64(c-'0')
		case form[i] != '0' && c == form[i]:
			part++
		default:
			return 0, false
		}
	}
	year, month, day := parts[0], int(parts[1]), int(parts[2])
	if year == 0 || month < 1 || month > 12 || day < 1 || day > value.DaysInMonth(year, month) {
		return 0, false
	}
	return value.DaysFromCivil(year, month, day) * 86_400 * value.MicrosPerSecond, true
}

// plainClock parses the part after the date: a space or T, followed by a time of the form 10:00:00.
func plainClock(text string) (micros int64, ok bool) {
	if len(text) != len(" 10:00:00") || text[0] != ' ' && text[0] != 'T' || text[3] != ':' ||
		text[6] != ':' {
		return 0, false
	}
	seconds := int64(0)
	for i, most := range [3]byte{23, 59, 59} {
		tens, ones := text[3*i+1]-'0', text[3*i+2]-'0'
		if tens > 9 || ones > 9 || 10*tens+ones > most {
			return 0, false
		}
		seconds = seconds*60 + int64(10*tens+ones)
	}
	return seconds * value.MicrosPerSecond, true
}

// try parses a field under the known answer or, if there is none yet, under every candidate. It
// records a field that only one candidate accepts as a sample for that candidate, and a field with
// differing results as an example of the ambiguity. needed specifies whether the field requires an
// answer.
func (q *ambiguity) try(r *Parser, text string, needed bool, answers []string,
	read func(answer string) (value.Datum, string),
) (d value.Datum, reason string) {
	if q.answer != "" {
		return read(q.answer)
	}
	var ways []string
	var values []value.Datum
	for _, a := range answers {
		v, why := read(a)
		if why != "" {
			reason = why
			continue
		}
		ways, values = append(ways, a), append(values, v)
	}
	switch {
	case len(ways) == 0:
		return value.NullDatum, reason
	case len(ways) == 1:
		if _, known := q.samples[ways[0]]; !known {
			if q.samples == nil {
				q.samples = map[string]sample{}
			}
			q.samples[ways[0]] = sample{r.Line, text}
		}
	case value.Compare(values[0], values[len(values)-1]) == 0 &&
		value.Compare(values[0], values[1]) == 0:
		return values[0], ""
	case q.example.text == "":
		q.example = sample{r.Line, text}
		q.read, q.ways = [2]string{value.Format(values[0]), value.Format(values[1])}, ways
	}
	q.needed = q.needed || needed
	return values[0], ""
}

// dateParts splits a leading date of three numbers from text: "31.1.2026 10:00" yields 31, 1 and
// 2026.
func dateParts(text string) (parts [3]string, mark byte, rest string) {
	rest = text
	for i := range parts {
		n := 0
		for n < len(rest) && rest[n] >= '0' && rest[n] <= '9' {
			n++
		}
		if n == 0 || n > 4 {
			return parts, 0, text
		}
		if parts[i], rest = rest[:n], rest[n:]; i == 2 {
			break
		}
		if rest == "" || !strings.ContainsRune("./-", rune(rest[0])) || i == 1 && rest[0] != mark {
			return parts, 0, text
		}
		mark, rest = rest[0], rest[1:]
	}
	if n := len(parts[2]); n != 2 && n != 4 || rest != "" &&
		!strings.ContainsRune(" T", rune(rest[0])) {
		return parts, 0, text
	}
	return parts, mark, rest
}

// inOrder formats three numbers, given in the specified order, as an ISO 8601 date.
func inOrder(parts [3]string, order string) string {
	year := parts[strings.IndexByte(order, 'y')]
	if len(year) <= 2 { // same pivot as in PostgreSQL
		century := "20"
		if year >= "70" {
			century = "19"
		}
		year = century + year
	}
	return year + "-" + parts[strings.IndexByte(order, 'm')] + "-" +
		parts[strings.IndexByte(order, 'd')]
}

// parseZoned parses a date in any unambiguous format. A timestamp with an offset is converted to
// UTC.
func (r *Parser) parseZoned(text string, t value.Type) (value.Datum, string) {
	named := t.Kind != value.Date && hasZone(text)
	switch {
	case t.Kind == value.Timestamp && named:
		d, reason := r.parse(text, value.Rounded(value.TimestampTZ, t.Digits()))
		if reason != "" {
			return d, reason
		}
		r.shifted = r.shifted || !strings.HasSuffix(text, "Z")
		return value.NewTimestamp(d.I), ""
	case t.Kind == value.TimestampTZ && !named:
		return r.parseLocal(text, t.Digits())
	}
	return r.parse(text, t)
}

// hasZone reports whether a time zone follows the time of day.
func hasZone(text string) bool {
	i := strings.IndexByte(text, ':')
	if i < 0 {
		return strings.HasSuffix(text, "Z")
	}
	for _, c := range []byte(text[i:]) {
		if c >= '0' && c <= '9' || c == ':' || c == '.' || c == ' ' {
			continue
		}
		rest := strings.ToLower(strings.TrimLeft(text[i:], "0123456789:. "))
		return rest != "am" && rest != "pm"
	}
	return false
}

// parseLocal parses a local time in the time zone given by the options, with the given number of
// fractional digits.
func (r *Parser) parseLocal(text string, digits int) (value.Datum, string) {
	d, reason := r.parse(text, value.Rounded(value.Timestamp, digits))
	if reason != "" {
		return d, reason
	}
	if r.zone == nil {
		if r.refusal == nil {
			r.refusal = refuse("%s: %q has no time zone, but the column needs one: "+
				"use --zone, such as --zone Europe/Berlin or --zone UTC", r.location(r.Line), text).
				orLikely(func(o *Options) { o.Zone = "UTC" })
		}
		return d, r.refusal.Reason
	}
	const second, day = value.MicrosPerSecond, 86_400 * value.MicrosPerSecond
	offset := func(utc int64) int64 {
		if utc < 0 {
			utc -= second - 1
		}
		return int64(r.zone.At(utc/second)) * second
	}
	before, after := offset(d.I-day), offset(d.I+day)
	first, last := d.I-before, d.I-after
	fits, fitsToo := offset(first) == before, offset(last) == after
	switch {
	case fits && fitsToo && first != last:
		return d, "\"" + text + "\" occurs twice in " + r.zoneName + ": write it with its offset"
	case fits:
		return value.NewTimestampTZ(first), ""
	case fitsToo:
		return value.NewTimestampTZ(last), ""
	}
	return d, "\"" + text + "\" does not exist in " + r.zoneName + ": clocks go forward then"
}

// plainNumber converts a number to SQL syntax: it replaces the decimal mark with a point and
// removes thousands separators.
func plainNumber(text string, decimal byte) (string, bool) {
	text = strings.TrimSpace(strings.NewReplacer("\u00a0", " ", "\u202f", " ").Replace(text))
	whole, fraction, cut := strings.Cut(text, string(decimal))
	sign := whole[:len(whole)-len(strings.TrimLeft(whole, "+-"))]
	whole = whole[len(sign):]
	exponent := strings.TrimLeft(fraction, "0123456789")
	if strings.ContainsAny(exponent, "., '") || len(sign) > 1 {
		return "", false
	}
	if i := strings.IndexAny(whole, "., '"); i >= 0 {
		groups := strings.Split(whole, whole[i:i+1])
		for n, g := range groups {
			if strings.Trim(g, "0123456789") != "" || n > 0 && len(g) != 3 || len(g) > 3 || g == "" ||
				groups[0] == "0" {
				return "", false
			}
		}
		whole = strings.Join(groups, "")
	}
	if cut {
		whole += "." + fraction
	}
	return sign + whole, true
}

// Resolve ends the learning pass and decides the unresolved settings from the samples. It returns a
// *Refusal if the file is ambiguous or inconsistent.
func (r *Parser) Resolve() error {
	r.Learn = false
	if r.refusal != nil {
		return r.refusal
	}
	if err := r.dates.resolve(r, "dates", "--dates"); err != nil {
		return err
	}
	return r.decimal.resolve(r, "decimal marks", "--decimal")
}

// option returns the field of o that holds the answer.
func (q *ambiguity) option(o *Options) *string {
	if q.ways[0] == "." || q.ways[0] == "," {
		return &o.Decimal
	}
	return &o.Dates
}

func (q *ambiguity) resolve(r *Parser, what, flag string) error {
	if !q.unresolved() {
		return nil
	}
	var first, second string
	for _, a := range []string{"dmy", "mdy", "ymd", ".", ","} {
		if _, ok := q.samples[a]; ok {
			if first != "" {
				second = a
				break
			}
			first = a
		}
	}
	switch {
	case second != "":
		a, b := q.samples[first], q.samples[second]
		return refuse("the file mixes %s: %s has %q (%s), %s has %q (%s); use %s to choose one, and the "+
			"others are bad rows", what, r.location(a.line), a.text, first, r.location(b.line), b.text,
			second,
			flag)
	case first == "":
		return refuse("%s: %q is %s or %s: use %s %s for the first, %s %s for the second",
			r.location(q.example.line), q.example.text, q.read[0], q.read[1], flag, q.ways[0], flag,
			q.ways[1]).
			orLikely(func(o *Options) { *q.option(o) = q.ways[0] })
	}
	q.answer = first
	return nil
}

// LateAmbiguity returns the error for a file whose first ambiguous field comes after the rows that
// were sampled.
func (r *Parser) LateAmbiguity() error {
	if r.refusal != nil {
		return r.refusal
	}
	return refuse("%s: this value can be read in two ways: use --dates or --decimal",
		r.location(r.Line))
}

// Notes describes the settings that were detected.
func (r *Parser) Notes() (notes []string) {
	if a := r.dates.answer; a != "" && r.dates.needed {
		notes = append(notes, "dates are "+a)
	}
	switch {
	case r.decimal.answer == ",":
		notes = append(notes, "decimal comma")
	case r.decimal.needed && r.commas:
		notes = append(notes, "commas between thousands")
	}
	if r.shifted {
		notes = append(notes, "times with an offset are converted to UTC")
	}
	return notes
}
