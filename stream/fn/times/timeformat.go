package times

import (
	"slices"
	"strconv"
	"strings"

	"weir/stream/fn"
	"weir/stream/value"
)

// timeWords are the words of formats, those first that begin with others.
var timeWords = strings.Fields(`A.D. A.M. AD AM B.C. BC CC DAY DDD DD DY D FF1 FF2 FF3 FF4 FF5 FF6
	FX HH24 HH12 HH IDDD ID IW IYYY IYY IY I J MI MM MONTH MON MS OF P.M. PM Q RM SSSSS SSSS SS TZH
	TZM TZ US WW W Y,YYY YYYY YYY YY Y`)

// timePart is a piece of a format: a word, or text if word is empty.
type timePart struct {
	word   string // in upper case
	text   string // as written
	quoted bool   // text in quotes
	fill   bool   // FM: no padding
	bare   bool   // TM: no padding of names
	suffix string // th or TH
}

// parseTimeFormat takes a format apart. With exact, it recognises only PostgreSQL's spellings.
func parseTimeFormat(f string, exact bool) []timePart {
	var parts []timePart
	literal := func(s string) { parts = append(parts, timePart{text: s}) }
	for f != "" {
		p := timePart{}
		rest := p.cutPrefixes(f, exact)
		if w := timeWord(rest, exact); w != "" {
			p.word, p.text = w, rest[:len(w)]
			rest = rest[len(w):]
			if len(rest) >= 2 && (rest[:2] == "TH" || rest[:2] == "th") {
				p.suffix, rest = rest[:2], rest[2:]
			} else if exact {
				rest = strings.TrimPrefix(rest, "SP") // accepted, but without effect
			}
			parts, f = append(parts, p), rest
			continue
		}
		f = rest
		if f == "" {
			break
		}
		switch {
		case f[0] == '"':
			f = f[1:]
			for f != "" && f[0] != '"' {
				if f[0] == '\\' && len(f) > 1 {
					f = f[1:]
				}
				n := fn.RuneLen(f)
				parts = append(parts, timePart{text: f[:n], quoted: true})
				f = f[n:]
			}
			f = strings.TrimPrefix(f, `"`)
			continue
		case f[0] == '\\' && len(f) > 1 && f[1] == '"':
			f = f[1:]
		}
		n := fn.RuneLen(f)
		literal(f[:n])
		f = f[n:]
	}
	return parts
}

// cutPrefixes records the prefixes FM and TM at the start of f, and returns the rest. PostgreSQL
// reads at most one.
func (p *timePart) cutPrefixes(f string, exact bool) string {
	for len(f) >= 2 {
		switch prefix := f[:2]; {
		case prefix == "FM" || prefix == "fm" || !exact && strings.EqualFold(prefix, "FM"):
			p.fill = true
		case prefix == "TM" || exact && prefix == "tm":
			p.bare = true
		default:
			return f
		}
		if f = f[2:]; exact {
			break
		}
	}
	return f
}

// timeWord is the word that f begins with, in upper case.
func timeWord(f string, exact bool) string {
	for _, w := range timeWords {
		if len(f) < len(w) || f[0]|0x20 != w[0]|0x20 || !strings.EqualFold(f[:len(w)], w) {
			continue
		}
		anyCase := !exact
		switch w {
		case "A.D.", "A.M.", "AD", "AM", "B.C.", "BC", "P.M.", "PM", "RM", "TZ":
			anyCase = false
		}
		if text := f[:len(w)]; anyCase || text == w || text == fn.MapASCII(w, 'A', 'Z') ||
			slices.Contains([]string{"Day", "Dy", "Month", "Mon"}, text) {
			return w
		}
	}
	return ""
}

// fields are a time taken apart.
type fields struct {
	year, month, day             int64
	hour, minute, second, micro  int64
	yearDay, weekDay, days       int64
	isoYear, isoWeek, isoYearDay int64
	interval                     bool
	exact                        bool   // see exactly
	signed                       bool   // negative hours are AM, as in PostgreSQL
	east                         int64  // seconds that the zone is east of UTC
	label                        string // of the zone; "": none
}

func timestampFields(d value.Datum) fields {
	days, inDay := value.SplitTimestamp(d.I)
	y, m, day := value.CivilFromDays(days)
	f := fields{
		year: y, month: int64(m), day: int64(day), days: days,
		yearDay: days - value.DaysFromCivil(y, 1, 1) + 1,
	}
	if d.Kind == value.TimestampTZ {
		f.label = "UTC"
	}
	f.clock(inDay)
	f.weekDay = ((days+4)%7 + 7) % 7
	monday := (f.weekDay + 6) % 7
	iy, _, _ := value.CivilFromDays(days - monday + 3)
	first := value.DaysFromCivil(iy, 1, 4)
	first -= ((first+3)%7 + 7) % 7
	f.isoYear, f.isoWeek, f.isoYearDay = iy, (days-first)/7+1, days-first+1
	return f
}

func (f *fields) clock(us int64) {
	f.hour, us = us/value.MicrosPerHour, us%value.MicrosPerHour
	f.minute, us = us/value.MicrosPerMinute, us%value.MicrosPerMinute
	f.second, f.micro = us/value.MicrosPerSecond, us%value.MicrosPerSecond
}

func intervalFields(v value.IntervalValue) fields {
	f := fields{
		year: int64(v.Months / 12), month: int64(v.Months % 12), day: int64(v.Days), interval: true,
	}
	f.yearDay = (f.year*12+f.month)*30 + f.day
	f.clock(v.Micros)
	return f
}

var monthNames = strings.Fields("January February March April May June July August September " +
	"October November December")

var dayNames = strings.Fields("Sunday Monday Tuesday Wednesday Thursday Friday Saturday")

var romanMonths = strings.Fields("I II III IV V VI VII VIII IX X XI XII")

// appendPadded writes v with zeros to width, one more for a negative one.
func appendPadded(dst []byte, v int64, width int, fill bool) []byte {
	if fill {
		return strconv.AppendInt(dst, v, 10)
	}
	if v < 0 {
		dst, v = append(dst, '-'), -v
	}
	from := len(dst)
	dst = strconv.AppendInt(dst, v, 10)
	short := width - (len(dst) - from)
	if short <= 0 {
		return dst
	}
	for range short {
		dst = append(dst, '0')
	}
	copy(dst[from+short:], dst[from:])
	for i := range short {
		dst[from+i] = '0'
	}
	return dst
}

// appendCased writes a name in the case of the word: DAY, Day or day.
func appendCased(dst []byte, name, word string) []byte {
	switch {
	case word[1] >= 'a' && word[0] >= 'a':
		return fn.AppendASCII(dst, name, 'A', 'Z')
	case word[1] < 'a':
		return fn.AppendASCII(dst, name, 'a', 'z')
	}
	return append(dst, name...)
}

var errIntervalFormat = &value.Error{
	SQLState: value.StateBadDatetime, Msg: "invalid format specification for an interval value",
}

// appendTime writes fields in a format: to_char. A format without text gives nil. Source:
// DCH_to_char of PostgreSQL's formatting.c.
func appendTime[T string | []byte](x *fn.Context, dst []byte, format T, f *fields) (
	[]byte, *value.Error,
) {
	if len(format) == 0 {
		return nil, nil
	}
	if len(format) > fn.MaxTimeFormat {
		return nil, fn.ErrTimeFormat
	}
	if err := x.ChargeFormat(len(format)); err != nil {
		return nil, err
	}
	kept, ok := x.Cache.(*keptFormat)
	if !ok || string(format) != x.CacheKey {
		x.CacheKey = string(format)
		kept = newKeptFormat(x.CacheKey, f.exact)
		x.Cache = kept
	}
	parts, from := kept.parts, len(dst)
	for i := range parts {
		p := &parts[i]
		if p.word == "" {
			dst = append(dst, p.text...)
			continue
		}
		start, ok := len(dst), false
		if dst, ok = f.appendName(dst, p); ok {
			continue
		}
		if dst, ok = f.appendNumber(dst, p); !ok {
			return nil, errIntervalFormat
		}
		dst = fn.AppendOrdinal(dst, dst[start:], p.suffix)
	}
	if !x.Fits(len(dst) - from) {
		return nil, x.TooLong()
	}
	return dst, nil
}

// appendName writes the words that are not numbers; ok is false for the others and, all the same,
// for those that an interval does not have.
func (f *fields) appendName(dst []byte, p *timePart) (_ []byte, ok bool) {
	switch p.word {
	case "AM", "PM", "A.M.", "P.M.":
		half := [2]string{"AM", "A.M."}
		if (f.hour%24+24)%24 >= 12 && (f.hour > 0 || !f.signed) {
			half = [2]string{"PM", "P.M."}
		}
		return appendDotted(dst, half, p), true
	case "FX":
		return dst, true
	case "RM":
		if f.month == 0 && f.year == 0 {
			return dst, true
		}
		i := ((f.month-1)%12 + 12) % 12
		if f.exact && f.interval && f.year*12+f.month < 0 { // -1 is December
			i = (i + 1) % 12
		}
		return appendWide(dst, romanMonths[i], 4, p), true
	}
	if f.interval {
		return dst, false
	}
	switch p.word {
	case "AD", "BC", "A.D.", "B.C.":
		era := [2]string{"AD", "A.D."}
		if f.year <= 0 {
			era = [2]string{"BC", "B.C."}
		}
		return appendDotted(dst, era, p), true
	case "MONTH":
		return appendWide(dst, monthNames[f.month-1], 9, p), true
	case "MON":
		return appendCased(dst, monthNames[f.month-1][:3], p.text), true
	case "DAY":
		return appendWide(dst, dayNames[f.weekDay], 9, p), true
	case "DY":
		return appendCased(dst, dayNames[f.weekDay][:3], p.text), true
	case "TZ":
		return appendCased(dst, f.label, p.text), true
	case "OF", "TZH", "TZM":
		return f.appendOffset(dst, p), true
	}
	return dst, false
}

// appendOffset writes the words for the offset of the zone.
func (f *fields) appendOffset(dst []byte, p *timePart) []byte {
	sign, minutes := byte('+'), f.east/60
	if f.east < 0 {
		sign, minutes = '-', -minutes
	}
	if p.word == "TZM" {
		return appendPadded(dst, minutes%60, 2, false)
	}
	dst = appendPadded(append(dst, sign), minutes/60, 2, p.fill && p.word == "OF")
	if p.word == "OF" && f.east%3600 != 0 {
		dst = appendPadded(append(dst, ':'), minutes%60, 2, false)
	}
	return dst
}

// appendDotted writes one of two letters, or them with dots, in the case of the word.
func appendDotted(dst []byte, names [2]string, p *timePart) []byte {
	if len(p.word) == 4 {
		return appendCased(dst, names[1], p.text[:1]+p.text[2:3])
	}
	return appendCased(dst, names[0], p.text)
}

// appendWide writes a name with blanks to width.
func appendWide(dst []byte, name string, width int, p *timePart) []byte {
	dst = appendCased(dst, name, p.text)
	if p.fill || p.bare {
		return dst
	}
	for range width - len(name) {
		dst = append(dst, ' ')
	}
	return dst
}

// appendNumber writes the words that are numbers.
func (f *fields) appendNumber(dst []byte, p *timePart) (_ []byte, ok bool) {
	if dst, ok = f.appendYear(dst, p); ok {
		return dst, true
	}
	v, width := int64(0), 2
	switch p.word {
	case "HH", "HH12":
		if v = f.hour % 12; v == 0 {
			v = 12
			if f.signed && f.hour < 0 { // in the place of the sign
				width = 3
			}
		}
	case "HH24":
		v = f.hour
	case "MI":
		v = f.minute
	case "SS":
		v = f.second
	case "MS":
		v, width = f.micro/1000, 3
	case "US":
		v, width = f.micro, 6
	case "FF1", "FF2", "FF3", "FF4", "FF5", "FF6":
		width = int(p.word[2] - '0')
		v = f.micro
		for range 6 - width {
			v /= 10
		}
		return appendPadded(dst, v, f.signedWidth(v, width), false), true
	case "SSSS", "SSSSS":
		v, width = f.hour*3600+f.minute*60+f.second, 1
	case "MM":
		v = f.month
	case "DD":
		v = f.day
	case "DDD":
		v, width = f.yearDay, 3
	case "W":
		v, width = (f.day-1)/7+1, 1
	case "WW":
		v = (f.yearDay-1)/7 + 1
	case "Q":
		if f.month == 0 {
			return dst, true
		}
		v, width = (f.month-1)/3+1, 1
	case "CC":
		return f.appendCentury(dst, p), true
	default:
		if f.interval && p.word != "J" {
			return dst, false
		}
		v, width = f.dateOnly(p.word)
	}
	switch p.word {
	case "MS", "US":
		return appendPadded(dst, v, f.signedWidth(v, width), p.fill && !f.exact), true
	case "DD", "DDD", "WW":
		width = f.signedWidth(v, width)
	}
	return appendPadded(dst, v, width, p.fill), true
}

// signedWidth returns the number of digits of v in a field whose width includes the sign.
func (f *fields) signedWidth(v int64, width int) int {
	if f.exact && v < 0 {
		return width - 1
	}
	return width
}

// appendYear writes the words for the year.
func (f *fields) appendYear(dst []byte, p *timePart) (_ []byte, ok bool) {
	year, isoYear := f.year, f.isoYear
	if f.exact && f.interval && p.word[0] == 'I' {
		return dst, false
	}
	if f.interval {
		isoYear = f.year
	} else {
		if year <= 0 {
			year = 1 - year
		}
		if isoYear <= 0 {
			isoYear = 1 - isoYear
		}
	}
	v, width := int64(0), 2
	switch p.word {
	case "Y,YYY":
		dst = append(strconv.AppendInt(dst, year/1000, 10), ',')
		return appendPadded(dst, year%1000, f.signedWidth(year%1000, 3), false), true
	case "YYYY":
		v, width = year, 4
	case "YYY":
		v, width = year%1000, 3
	case "YY":
		v = year % 100
	case "Y":
		v, width = year%10, 1
	case "IYYY":
		v, width = isoYear, 4
	case "IYY":
		v, width = isoYear%1000, 3
	case "IY":
		v = isoYear % 100
	case "I":
		v, width = isoYear%10, 1
	default:
		return dst, false
	}
	return appendPadded(dst, v, width, p.fill), true
}

// dateOnly are the numbers that an interval does not have.
func (f *fields) dateOnly(word string) (v int64, width int) {
	switch word {
	case "IDDD":
		return f.isoYearDay, 3
	case "D":
		return f.weekDay + 1, 1
	case "ID":
		return (f.weekDay+6)%7 + 1, 1
	case "IW":
		return f.isoWeek, 2
	}
	if f.interval {
		return f.julian(), 1
	}
	return f.days + 2440588, 1 // J: the Julian day
}

// julian takes the parts of an interval for a date, as PostgreSQL's date2j does.
func (f *fields) julian() int64 {
	y, m := f.year+4799, f.month+13
	if f.month > 2 {
		y, m = f.year+4800, f.month+1
	}
	century := y / 100
	return y*365 - 32167 + y/4 - century + century/4 + 7834*m/256 + f.day
}

func (f *fields) appendCentury(dst []byte, p *timePart) []byte {
	v := f.year / 100
	switch {
	case f.interval:
	case f.year > 0:
		v = (f.year-1)/100 + 1
	default:
		v = f.year/100 - 1
	}
	if v > 99 || v < -99 {
		return strconv.AppendInt(dst, v, 10)
	}
	return appendPadded(dst, v, 2, p.fill)
}

// timeFormats is to_char of times.
func timeFormats() []*fn.Form {
	timestamp := func(d *value.Datum) fields { return timestampFields(*d) }
	interval := func(d *value.Datum) fields { return intervalFields(d.V) }
	forms := append(timeReaders(),
		timeFormat(value.Timestamp, timestamp).
			Example("to_char(timestamp '2024-02-29 17:05', 'DD Mon YYYY HH24:MI')", "29 Feb 2024 17:05"),
		timeFormat(value.TimestampTZ, timestamp),
		timeFormat(value.Interval, interval))
	signed := func(d *value.Datum) fields {
		f := intervalFields(d.V)
		f.exact, f.signed = true, true
		return f
	}
	forms = append(forms,
		fn.Variants(fn.CheckedVariant, []*fn.Form{timeFormat(value.Interval, signed)})...)
	return append(forms, fn.Variants(fn.ExactVariant, []*fn.Form{
		toDate(true),
		fn.Define("to_timestamp", value.TimestampTZ,
			func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				return scanLocal(true)(value.Settings{}, x, a)
			}, value.Text, value.Text),
		timeFormat(value.Timestamp, exactly(timestamp)),
		timeFormat(value.TimestampTZ, exactly(timestamp)),
		timeFormat(value.Interval, exactly(interval)),
	})...)
}

// exactly makes to_char follow PostgreSQL where its first version does not: FM does not apply to MS
// and US, and some fields count a minus sign towards their width. It also refuses the ISO year of
// an interval, which has no meaning.
func exactly(take func(*value.Datum) fields) func(*value.Datum) fields {
	return func(d *value.Datum) fields {
		f := take(d)
		f.exact = true
		return f
	}
}

//go:noinline // if it were inlined, the calls in its closures would not be
func timeFormat(k fn.Shape, take func(d *value.Datum) fields) *fn.Form {
	return fn.Define("to_char", value.Text,
		func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			f := take(&a[0])
			b, err := appendTime(x, nil, a[1].S, &f)
			if err != nil || a[1].S == "" {
				return value.NullDatum, err
			}
			return value.NewText(string(b)), nil
		}, k, value.Text).Building(
		func(x *fn.Context, dst []byte, args []fn.Operand, i int) ([]byte, *value.Error) {
			times, format := args[0], args[1]
			if k != value.Interval && format.Mask == 0 {
				if text := sameText(x, times, i); text != nil {
					return append(dst, text...), nil
				}
			}
			d := times.Vec.Datum(i & times.Mask)
			f := take(&d)
			out, err := appendTime(x, dst, format.Text(i), &f)
			if kept, ok := x.Cache.(*keptFormat); ok && out != nil {
				kept.from, kept.last = d.I-(d.I%kept.grain+kept.grain)%kept.grain, out[len(dst):]
			}
			return out, err
		})
}

// keptFormat is the last format, taken apart, with the last text that it gave.
type keptFormat struct {
	parts []timePart
	grain int64  // it shows nothing that changes within so many microseconds
	from  int64  // the first time that has the last text
	last  []byte // nil: none
}

func newKeptFormat(format string, exact bool) *keptFormat {
	k := &keptFormat{parts: parseTimeFormat(format, exact), grain: value.MicrosPerDay}
	for _, p := range k.parts {
		switch {
		case p.word == "MS" || p.word == "US" || strings.HasPrefix(p.word, "FF"):
			k.grain = 1
		case strings.HasPrefix(p.word, "SS"):
			k.grain = min(k.grain, value.MicrosPerSecond)
		case p.word == "MI" || strings.HasPrefix(p.word, "HH") ||
			slices.Contains([]string{"AM", "A.M.", "PM", "P.M."}, p.word):
			k.grain = min(k.grain, value.MicrosPerMinute)
		}
	}
	return k
}

// sameText is the text of time i if the format gave it for the time before, as it mostly has for
// the rows of a stream.
func sameText(x *fn.Context, times fn.Operand, i int) []byte {
	k, ok := x.Cache.(*keptFormat)
	if t := times.Vec.Ints[i&times.Mask]; ok && t >= k.from && uint64(t-k.from) < uint64(k.grain) {
		return k.last
	}
	return nil
}
