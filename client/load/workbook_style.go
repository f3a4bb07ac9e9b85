package load

import (
	"encoding/xml"
	"math"
	"strconv"
	"strings"
	"time"
)

// style is what the format of a cell makes of its number.
type style struct {
	kind  styleKind
	width int // digits, with zeros in front
}

type styleKind byte

const (
	number styleKind = iota
	moment           // a day, a time or both
	span             // hours beyond 24
)

// readStyles reads the formats of numbers that cells refer to.
func (b *book) readStyles(name string) error {
	codes := map[int]string{}
	inCells := false
	return b.each(name, func(e xml.StartElement, _ *parser) error {
		switch e.Name.Local {
		case "numFmt":
			if id, err := strconv.Atoi(attr(e, "numFmtId")); err == nil {
				codes[id] = attr(e, "formatCode")
			}
		case "cellXfs":
			inCells = true
		case "cellStyles", "dxfs":
			inCells = false
		case "xf":
			if inCells {
				id, _ := strconv.Atoi(attr(e, "numFmtId")) // 0 is no format
				b.styles = append(b.styles, styleOf(id, codes[id]))
			}
		}
		return nil
	})
}

// styleOf judges a format by its code, or by its number if it is one that all workbooks have.
func styleOf(id int, code string) style {
	switch {
	case code == "" && (id >= 14 && id <= 22 || id >= 27 && id <= 36 || id == 45 || id == 47 ||
		id >= 50 && id <= 58):
		return style{kind: moment}
	case code == "" && id == 46:
		return style{kind: span}
	}
	if len(code) > 1 && strings.Trim(code, "0") == "" {
		return style{width: len(code)}
	}
	var plain strings.Builder
	for i := 0; i < len(code) && code[i] != ';'; i++ {
		switch code[i] {
		case '\\', '_', '*': // the next one stands for itself
			i++
		case '"':
			i += 1 + strings.IndexByte(code[i+1:]+`"`, '"')
		case '[':
			end := strings.IndexByte(code[i:]+"]", ']')
			if in := strings.ToLower(code[i+1 : min(i+end, len(code))]); in != "" &&
				(strings.Trim(in, "h") == "" || strings.Trim(in, "m") == "" || strings.Trim(in, "s") == "") {
				return style{kind: span}
			}
			i += end
		default:
			plain.WriteByte(code[i])
		}
	}
	text := strings.ToLower(plain.String())
	if text != "general" && strings.ContainsAny(text, "ymdhs") {
		return style{kind: moment}
	}
	return style{}
}

// format writes the number of a cell as SQL has it, "" if it is none.
func (b *book) format(text string, id int) string {
	var s style
	if id >= 0 && id < len(b.styles) {
		s = b.styles[id]
	}
	text = strings.TrimSpace(text)
	if s.kind == number {
		if text = decimal(text); strings.Trim(text, "0123456789") == "" && len(text) < s.width {
			text = strings.Repeat("0", s.width-len(text)) + text
		}
		return text
	}
	days, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsNaN(days) || math.Abs(days) > 3_000_000 {
		return ""
	}
	millis := int64(math.Round(days * 86_400_000))
	if s.kind == span {
		return clock(millis, millis/3_600_000)
	}
	const day = 86_400_000
	if millis < 0 || b.epoch == -25569 && millis >= 60*day && millis < 61*day { // 29 February 1900
		return ""
	}
	date, rest := millis/day, millis%day
	if date == 0 {
		return clock(rest, rest/3_600_000)
	}
	if b.epoch == -25569 && date < 60 {
		date++
	}
	out := time.Unix((date+b.epoch)*86_400, 0).UTC().Format(time.DateOnly)
	if rest > 0 {
		out += " " + clock(rest, rest/3_600_000)
	}
	return out
}

// clock writes a time with its milliseconds, if it has any.
func clock(millis, hours int64) string {
	sign := ""
	if millis < 0 {
		sign, millis, hours = "-", -millis, -hours
	}
	two := func(n int64) string {
		if n < 10 {
			return "0" + strconv.FormatInt(n, 10)
		}
		return strconv.FormatInt(n, 10)
	}
	out := sign + two(hours) + ":" + two(millis/60_000%60) + ":" + two(millis/1000%60)
	if part := millis % 1000; part > 0 {
		out += "." + strings.TrimRight(strconv.FormatInt(1000+part, 10)[1:], "0")
	}
	return out
}

// shown is how many digits Excel shows: behind them stands what binary fractions leave.
const shown = 15

// decimal writes a number without an exponent, "" if it is none.
func decimal(text string) string {
	digits := strings.TrimPrefix(text, "-")
	whole, fraction, _ := strings.Cut(digits, ".")
	if strings.Trim(whole+fraction, "0123456789") == "" && whole != "" &&
		(fraction == "" || len(strings.TrimLeft(whole+fraction, "0")) <= shown) {
		return text
	}
	f, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsNaN(f) || math.IsInf(f, 0) {
		return ""
	}
	if f, err = strconv.ParseFloat(strconv.FormatFloat(f, 'e', shown-1, 64), 64); err != nil {
		return ""
	}
	return strconv.FormatFloat(f, 'f', -1, 64)
}
