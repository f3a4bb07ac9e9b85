package detect

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"weir/stream/value"
)

// Kinds is the set of types that hold a field without rounding it. The set of a column is the
// intersection over its fields.
type Kinds uint16

// The types, narrowest first.
const (
	IsBool Kinds = 1 << iota
	IsInt
	IsNumber
	IsFloat
	IsDate
	IsTimestamp
	IsTimestampTZ
	IsTime
	IsInterval
	// AnyKind is the set of a column that has no values.
	AnyKind = 1<<iota - 1
)

// kindTypes lists the type of each bit of Kinds.
var kindTypes = [...]value.Kind{
	value.Bool, value.Int8, value.Numeric, value.Float8, value.Date, value.Timestamp,
	value.TimestampTZ, value.Time, value.Interval,
}

// Type returns the narrowest type that can hold all values. It has no precision or scale, which
// would round the values of later files.
func (k Kinds) Type() value.Type {
	for bit, kind := range kindTypes {
		if k&(1<<bit) != 0 && k != AnyKind {
			return value.Of(kind)
		}
	}
	return value.Of(value.Text)
}

// maxScalar is the length of the longest text that KindsOf examines.
const maxScalar = 400

// KindsOf returns the types as which a field of a text file can be parsed. Digits with leading
// zeros count as text, because they are typically postcodes or article numbers.
func (r *Parser) KindsOf(text string) Kinds {
	text = strings.TrimSpace(text)
	if len(text) > maxScalar {
		return 0
	}
	if !strings.ContainsAny(text, "0123456789") {
		switch strings.ToLower(text) {
		case "true", "false", "wahr", "falsch", "vrai", "faux":
			return IsBool
		}
		if infiniteSign(text) != 0 {
			return IsDate | IsTimestamp | IsTimestampTZ
		}
		return 0
	}
	if len(text) > 8 && text[0] == '+' && strings.Trim(text[1:], "0123456789 ") == "" {
		return 0 // a telephone number
	}
	bare := r.bare(text)
	if strings.Trim(bare, "0123456789+-.,'eE \u00a0\u202f") == "" {
		for _, mark := range []byte(".,") {
			if plain, ok := plainNumber(bare, mark); ok {
				if kinds := r.NumberKinds(plain); kinds != 0 {
					if plain != bare { // 1,250 is an integer only under one decimal mark
						kinds &^= IsInt
					}
					return kinds
				}
			}
		}
	}
	return r.Zoned(dateKinds(text))
}

// NumberKinds returns the types that hold a number in SQL syntax. One with an exponent counts as a
// numeric only within 38 digits, since it would otherwise be stored as hundreds of zeros.
func (r *Parser) NumberKinds(text string) (kinds Kinds) {
	digits := strings.TrimLeft(text, "+-")
	if len(digits) > 1 && digits[0] == '0' && digits[1]-'0' <= 9 {
		return 0
	}
	if strings.Trim(digits, "0123456789") == "" {
		if _, err := strconv.ParseInt(text, 10, 64); err == nil {
			kinds = IsInt
		}
	}
	for _, is := range []Kinds{IsNumber, IsFloat} {
		t := is.Type()
		parse := value.Parse
		if !strings.ContainsAny(text, "eEnN") {
			parse = value.ParseLossless
		}
		if d, err := parse(text, t); err == nil && !Rounds(text, t, d) {
			kinds |= is
		}
	}
	return kinds
}

// Zoned turns timestamps into timestamps with a time zone if the options name one.
func (r *Parser) Zoned(k Kinds) Kinds {
	if r.zone != nil && k&IsTimestamp != 0 {
		return k&^IsTimestamp | IsTimestampTZ
	}
	return k
}

var (
	yearFirst = regexp.MustCompile(`^\d{4}[-/.]\d\d?[-/.]\d`)
	// namedMonth matches 31 Jan 2026, 31-Jan-2026 and January 31, 2026.
	namedMonth = regexp.MustCompile(`^(\d\d?[ -][A-Za-z]{3,9}[ -]|[A-Za-z]{3,9} \d\d?,? )\d{4}\b`)
)

func dateKinds(text string) Kinds {
	// SQL accepts much else as a date, such as the version number 1.2.3.
	if _, mark, _ := dateParts(text); mark == 0 && !yearFirst.MatchString(text) &&
		!namedMonth.MatchString(text) {
		return 0
	}
	kinds, t := IsDate|IsTimestamp, value.Of(value.Timestamp)
	if hasZone(text) {
		kinds, t = IsTimestampTZ, value.Of(value.TimestampTZ)
	} else if strings.Contains(text, ":") {
		kinds = IsTimestamp
	}
	for _, order := range []string{"dmy", "mdy", "ymd"} {
		r := &Parser{}
		r.dates.answer = order
		if _, reason := r.parseDate(text, t); reason == "" {
			return kinds
		}
	}
	return 0
}

// nullWords lists the strings that people commonly write for a missing value.
var nullWords = map[string]bool{
	"n/a": true, "na": true, "nan": true, "null": true, "none": true, "nil": true, "-": true,
	"--": true, "?": true, ".": true, "k.a.": true, "unknown": true, "missing": true, `\n`: true,
}

// MayMeanNull reports whether text is a common way to write a missing value, or an error of a
// spreadsheet.
func MayMeanNull(text string) bool {
	word := strings.ToLower(strings.TrimSpace(text))
	return word == "" || nullWords[word] || cellError.MatchString(word)
}

// cellError matches #n/a, #div/0! and ####, but no number such as #1042.
var cellError = regexp.MustCompile(`^#(#*|n/a|nv|\pL[\pL/0]*[!?])$`)

// NullHint returns the advice to load a text for which MayMeanNull holds as NULL.
func NullHint(text string) string {
	return fmt.Sprintf("if that means no value, use --null %q, which applies to all columns",
		strings.TrimSpace(text))
}
