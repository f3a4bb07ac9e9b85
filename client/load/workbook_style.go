package load

import (
	"encoding/xml"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
)

// style describes how a cell's number format interprets its value.
type style struct {
	kind  styleKind
	width int  // minimum number of digits, padded with leading zeros
	clock bool // a date format that shows the time of day
}

type styleKind byte

const (
	styleNumber   styleKind = iota
	styleDateTime           // a date, a time or both
	styleDuration           // elapsed time, which may exceed 24 hours
)

// readStyles reads the number formats that cells refer to.
func (b *workbook) readStyles(name string) error {
	codes := map[int]string{}
	inCells := false
	return b.each(name, func(e xml.StartElement, _ *xmlParser) error {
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
				id, _ := strconv.Atoi(attr(e, "numFmtId")) // 0 is the General format
				b.styles = append(b.styles, styleOf(id, codes[id]))
			}
		}
		return nil
	})
}

// styleOf classifies a number format by its format code, or by its ID if it is built in.
func styleOf(id int, code string) style {
	switch {
	case code == "" && (id >= 14 && id <= 22 || id >= 27 && id <= 36 || id == 45 || id == 47 ||
		id >= 50 && id <= 58):
		return style{kind: styleDateTime, clock: id >= 18 && id <= 22}
	case code == "" && id == 46:
		return style{kind: styleDuration}
	}
	if len(code) > 1 && strings.Trim(code, "0") == "" {
		return style{width: len(code)}
	}
	var plain strings.Builder
	for i := 0; i < len(code) && code[i] != ';'; i++ {
		switch code[i] {
		case '\\', '_', '*': // the next character is a literal
			i++
		case '"':
			i += 1 + strings.IndexByte(code[i+1:]+`"`, '"')
		case '[':
			end := strings.IndexByte(code[i:]+"]", ']')
			if in := strings.ToLower(code[i+1 : min(i+end, len(code))]); in != "" &&
				(strings.Trim(in, "h") == "" || strings.Trim(in, "m") == "" || strings.Trim(in, "s") == "") {
				return style{kind: styleDuration}
			}
			i += end
		default:
			plain.WriteByte(code[i])
		}
	}
	text := strings.ToLower(plain.String())
	if text != "general" && strings.ContainsAny(text, "ymdhs") {
		return style{kind: styleDateTime, clock: strings.ContainsAny(text, "hs")}
	}
	return style{}
}

// style returns the style with an ID, or the General format if there is none.
func (b *workbook) style(id int) style {
	if id >= 0 && id < len(b.styles) {
		return b.styles[id]
	}
	return style{}
}

// format returns the numeric value of a cell as an SQL literal, or "" if it is invalid.
func (b *workbook) format(text string, id int) string {
	s := b.style(id)
	text = strings.TrimSpace(text)
	if s.kind == styleNumber {
		if text = formatDecimal(text); strings.Trim(text, "0123456789") == "" && len(text) < s.width {
			text = strings.Repeat("0", s.width-len(text)) + text
		}
		return text
	}
	days, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsNaN(days) || math.Abs(days) > 3_000_000 {
		return ""
	}
	millis := int64(math.Round(days * 86_400_000))
	if s.kind == styleDuration {
		return formatClock(millis, millis/3_600_000)
	}
	const day = 86_400_000
	if millis < 0 || b.epoch == -25569 && millis >= 60*day && millis < 61*day {
		// Excel's fictitious 29 February 1900
		return ""
	}
	date, rest := millis/day, millis%day
	if date == 0 {
		return formatClock(rest, rest/3_600_000)
	}
	if b.epoch == -25569 && date < 60 {
		date++
	}
	out := time.Unix((date+b.epoch)*86_400, 0).UTC().Format(time.DateOnly)
	if rest > 0 {
		out += " " + formatClock(rest, rest/3_600_000)
	}
	return out
}

// timeNoise is the error in milliseconds that a day number has if it is saved with excelDigits
// digits, as LibreOffice does.
const timeNoise = 0.005

// isWholeMillis reports whether a number of days stands for a whole number of milliseconds.
func isWholeMillis(days float64) bool {
	millis := days * 86_400_000
	return math.Abs(millis-math.Round(millis)) <= timeNoise
}

// formatClock formats a time of day or a duration, with milliseconds unless they are zero.
func formatClock(millis, hours int64) string {
	sign := ""
	if millis < 0 {
		sign, millis, hours = "-", -millis, -hours
	}
	out := fmt.Sprintf("%s%02d:%02d:%02d", sign, hours, millis/60_000%60, millis/1000%60)
	if part := millis % 1000; part > 0 {
		out += "." + strings.TrimRight(strconv.FormatInt(1000+part, 10)[1:], "0")
	}
	return out
}

// excelDigits is the number of significant digits that Excel displays. Further digits are binary
// rounding error.
const excelDigits = 15

// formatDecimal formats a number without an exponent, or returns "" if it is invalid.
func formatDecimal(text string) string {
	digits := strings.TrimPrefix(text, "-")
	integer, fraction, _ := strings.Cut(digits, ".")
	if strings.Trim(integer+fraction, "0123456789") == "" && integer != "" &&
		(fraction == "" || len(strings.TrimLeft(integer+fraction, "0")) <= excelDigits) {
		return text
	}
	f, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsNaN(f) || math.IsInf(f, 0) {
		return ""
	}
	if f, err = strconv.ParseFloat(strconv.FormatFloat(f, 'e', excelDigits-1, 64), 64); err != nil {
		return ""
	}
	return strconv.FormatFloat(f, 'f', -1, 64)
}
