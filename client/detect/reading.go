package detect

import (
	"fmt"
	"strings"

	"weir/stream/value"
	"weir/stream/zone"
)

// Reading is how the fields of a file become values. What the options leave open is found out by
// reading the whole file with Learn set: a question is settled by the fields that parse as their
// types under one answer alone.
type Reading struct {
	// Learn makes Datum note what the fields prove.
	Learn bool
	// Line is where the fields come from. Rows says that it counts the rows of a table.
	Line int
	Rows bool

	dates, decimal question
	zone           *zone.Zone
	zoneName       string
	units          []string
	refusal        *Refusal
	shifted        bool // a timestamp came with an offset

	day      string // of the last plain time
	midnight int64
}

// question is one that all fields of a file answer alike.
type question struct {
	answer  string // empty while it is open
	asked   bool   // a field needs the answer
	proof   map[string]proof
	example proof     // the first field with two readings
	read    [2]string // what it is
	ways    []string  // under which answers
}

type proof struct {
	line int
	text string
}

// NewReading returns a reading with what the options say.
func NewReading(opt Options) *Reading {
	r := &Reading{zoneName: opt.Zone, units: opt.Unit}
	r.dates.answer, r.decimal.answer = opt.Dates, opt.Decimal
	if opt.Zone != "" {
		r.zone = zone.Find(opt.Zone)
	}
	return r
}

func (r *Reading) place(line int) string {
	if r.Rows {
		return fmt.Sprintf("row %d", line)
	}
	return fmt.Sprintf("line %d", line)
}

// Open reports whether a field needed an answer that is not known yet.
func (r *Reading) Open() bool {
	return r.refusal != nil || r.dates.open() || r.decimal.open()
}

func (q *question) open() bool { return q.asked && q.answer == "" }

// Datum reads a field; reason says why it cannot be read.
func (r *Reading) Datum(text string, t value.Type) (d value.Datum, reason string) {
	switch t.Kind {
	case value.Int2, value.Int4, value.Int8, value.Numeric, value.Float4, value.Float8:
		return r.number(text, t)
	case value.Date, value.Timestamp, value.TimestampTZ:
		return r.dated(text, t)
	case value.Bool:
		if truth, ok := words[strings.ToLower(strings.TrimSpace(text))]; ok {
			return value.NewBool(truth), ""
		}
	}
	return parse(text, t)
}

// words are what spreadsheets and people write for true and false, beside what SQL reads.
var words = map[string]bool{
	"wahr": true, "falsch": false, "ja": true, "nein": false,
	"vrai": true, "faux": false, "oui": true, "non": false,
	"verdadero": true, "falso": false, "si": true, "sí": true, "vero": true, "waar": true,
	"onwaar": false, "nee": false,
}

// Typed reads a field of a table whose values have types: it is written as SQL writes it.
func (r *Reading) Typed(text string, t value.Type) (d value.Datum, reason string) {
	switch t.Kind {
	case value.Timestamp, value.TimestampTZ, value.Date:
		if len(text) > 5 && text[4] == '-' {
			return r.zoned(text, t)
		}
		return r.dated(text, t)
	}
	return parse(text, t)
}

// Parse reads a value for a relation as SQL does. One without a storage id, of version 1 of the
// rules, takes no numbers in a jsonb that numeric has no room for: there they are rounded.
func Parse(storage uint64, text string, t value.Type) (value.Datum, *value.Error) {
	if storage == 0 {
		return value.Parse(text, t)
	}
	return value.ParseExact(text, t)
}

func parse(text string, t value.Type) (value.Datum, string) {
	d, err := value.Parse(text, t)
	if err != nil {
		return d, err.Msg
	}
	return d, ""
}

// number reads a number, whose decimal mark may be a comma.
func (r *Reading) number(text string, t value.Type) (value.Datum, string) {
	bare := r.bare(text)
	if r.decimal.answer != "," && !r.Learn {
		d, err := value.Parse(bare, t)
		if err == nil {
			return d, ""
		}
		if !strings.ContainsAny(bare, ", '\u00a0\u202f") {
			return d, beside(text, err.Msg)
		}
	}
	marks := []string{".", ","}
	needed := strings.Contains(bare, ",")
	d, reason := r.decimal.ask(r, bare, needed, marks, func(mark string) (value.Datum, string) {
		plain, ok := plainNumber(bare, mark[0])
		if !ok {
			return value.NullDatum, "\"" + text + "\" is not a number with the decimal mark " + mark
		}
		return parse(plain, t)
	})
	if reason != "" && r.decimal.answer != "," {
		_, reason = parse(text, t) // for the reason that SQL gives
	}
	return d, beside(text, reason)
}

// bare is a number without its unit, and with its sign in front: bookkeepers write 5.00- and
// (5.00).
func (r *Reading) bare(text string) string {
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

// beside says that a unit is why a text is no number, if it is.
func beside(text, reason string) string {
	if reason == "" {
		return ""
	}
	const digits = "0123456789.,'-+() \u00a0\u202f\u2212"
	whole := strings.TrimSpace(text)
	unit := strings.Trim(whole, digits)
	before, after, _ := strings.Cut(whole, unit)
	letters := strings.Trim(strings.ToLower(unit), "abcdefghijklmnopqrstuvwxyz/") == ""
	if unit == "" || unit == whole || before != "" && after != "" ||
		letters && !strings.ContainsAny(before+after, " \u00a0\u202f") {
		return reason
	}
	return fmt.Sprintf("%q has %q beside the number: to load the number alone, use --unit %q", text,
		unit, unit)
}

// dated reads a date, with or without a time.
func (r *Reading) dated(text string, t value.Type) (value.Datum, string) {
	if len(text) > 5 && text[4] == '-' {
		if t.Kind == value.Timestamp {
			if micros, ok := PlainTime(text); ok {
				return value.NewTimestamp(micros), ""
			}
		}
		return r.zoned(text, t)
	}
	text = strings.TrimSpace(text)
	parts, mark, rest := dateParts(text)
	switch {
	case strings.Trim(text, "0123456789.") == "" && len(strings.Split(text, ".")[0]) == 5:
		return value.NullDatum, "\"" + text +
			"\" is a day number of a spreadsheet: save the column as dates"
	case mark == 0 || len(parts[0]) > 2:
		return r.zoned(text, t)
	case mark == '.' && len(parts[2]) == 4 && r.dates.answer == "":
		return r.zoned(inOrder(parts, "dmy")+rest, t)
	}
	orders := []string{"dmy", "mdy"}
	if len(parts[2]) == 2 {
		orders = []string{"dmy", "mdy", "ymd"}
	}
	return r.dates.ask(r, text, true, orders, func(order string) (value.Datum, string) {
		return r.zoned(inOrder(parts, order)+rest, t)
	})
}

// PlainTime reads 2026-01-31 10:00:00, which most times of most files look like, without the
// detours of value.Parse.
func PlainTime(text string) (micros int64, ok bool) {
	if len(text) != len("2026-01-31 10:00:00") {
		return 0, false
	}
	day, isDay := plainMidnight(text[:10])
	clock, isClock := plainClock(text[10:])
	return day + clock, isDay && isClock
}

// plainTime is PlainTime for fields of which many have the day of the one before.
func (r *Reading) plainTime(text string) (micros int64, ok bool) {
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

// plainMidnight reads 2026-01-31.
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

// plainClock reads what follows the day: a space or a T, and 10:00:00.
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

// ask reads a field under the answer that is known, or under all answers: fields whose readings
// differ leave the question open, if the text needs an answer.
func (q *question) ask(r *Reading, text string, needed bool, answers []string,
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
		if _, known := q.proof[ways[0]]; !known {
			if q.proof == nil {
				q.proof = map[string]proof{}
			}
			q.proof[ways[0]] = proof{r.Line, text}
		}
	case value.Compare(values[0], values[len(values)-1]) == 0 &&
		value.Compare(values[0], values[1]) == 0:
		return values[0], ""
	case q.example.text == "":
		q.example = proof{r.Line, text}
		q.read, q.ways = [2]string{value.Format(values[0]), value.Format(values[1])}, ways
	}
	q.asked = q.asked || needed
	return values[0], ""
}

// dateParts cuts a date of three numbers off a text: 31.1.2026 10:00 gives 31, 1, 2026.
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

// inOrder writes three numbers as a date of ISO 8601.
func inOrder(parts [3]string, order string) string {
	year := parts[strings.IndexByte(order, 'y')]
	if len(year) <= 2 { // as PostgreSQL has it
		century := "20"
		if year >= "70" {
			century = "19"
		}
		year = century + year
	}
	return year + "-" + parts[strings.IndexByte(order, 'm')] + "-" +
		parts[strings.IndexByte(order, 'd')]
}

// zoned reads a date of any unambiguous form. A timestamp with an offset is kept as UTC.
func (r *Reading) zoned(text string, t value.Type) (value.Datum, string) {
	named := t.Kind != value.Date && hasZone(text)
	switch {
	case t.Kind == value.Timestamp && named:
		d, reason := parse(text, value.Of(value.TimestampTZ))
		if reason != "" {
			return d, reason
		}
		r.shifted = r.shifted || !strings.HasSuffix(text, "Z")
		return value.NewTimestamp(d.I), ""
	case t.Kind == value.TimestampTZ && !named:
		return r.local(text)
	}
	return parse(text, t)
}

// hasZone reports whether something that names a zone follows the time of day.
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

// local reads a time of the zone that the options name.
func (r *Reading) local(text string) (value.Datum, string) {
	d, reason := parse(text, value.Of(value.Timestamp))
	if reason != "" {
		return d, reason
	}
	if r.zone == nil {
		if r.refusal == nil {
			r.refusal = refuse("%s: %q has no time zone, but the column needs one: "+
				"use --zone, such as --zone Europe/Berlin or --zone UTC", r.place(r.Line), text).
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

// plainNumber writes a number as SQL does: the decimal mark becomes a point, marks between
// thousands go.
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

// Settle answers the open questions by what the fields have proved.
func (r *Reading) Settle() error {
	r.Learn = false
	if r.refusal != nil {
		return r.refusal
	}
	if err := r.dates.settle(r, "dates", "--dates"); err != nil {
		return err
	}
	return r.decimal.settle(r, "decimal marks", "--decimal")
}

// option is where the answer stands.
func (q *question) option(o *Options) *string {
	if q.ways[0] == "." || q.ways[0] == "," {
		return &o.Decimal
	}
	return &o.Dates
}

func (q *question) settle(r *Reading, what, flag string) error {
	if !q.open() {
		return nil
	}
	var first, second string
	for _, a := range []string{"dmy", "mdy", "ymd", ".", ","} {
		if _, ok := q.proof[a]; ok {
			if first != "" {
				second = a
				break
			}
			first = a
		}
	}
	switch {
	case second != "":
		a, b := q.proof[first], q.proof[second]
		return refuse("the file mixes %s: %s has %q (%s), %s has %q (%s); use %s to choose one, and the "+
			"others are bad rows", what, r.place(a.line), a.text, first, r.place(b.line), b.text, second,
			flag)
	case first == "":
		return refuse("%s: %q is %s or %s: say %s %s for the first, %s %s for the second",
			r.place(q.example.line), q.example.text, q.read[0], q.read[1], flag, q.ways[0], flag, q.ways[1]).
			orLikely(func(o *Options) { *q.option(o) = q.ways[0] })
	}
	q.answer = first
	return nil
}

// Late refuses a file whose first question stands behind the rows that were read to settle it.
func (r *Reading) Late() error {
	if r.refusal != nil {
		return r.refusal
	}
	return refuse("%s: this value can be read in two ways: use --dates or --decimal", r.place(r.Line))
}

// Notes say what was found out.
func (r *Reading) Notes() (notes []string) {
	if a := r.dates.answer; a != "" && r.dates.asked {
		notes = append(notes, "dates are "+a)
	}
	switch {
	case r.decimal.answer == ",":
		notes = append(notes, "decimal comma")
	case r.decimal.asked:
		notes = append(notes, "commas between thousands")
	}
	if r.shifted {
		notes = append(notes, "times with an offset are converted to UTC")
	}
	return notes
}
