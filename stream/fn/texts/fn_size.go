package texts

import (
	"math/big"
	"slices"
	"strconv"
	"strings"

	"weir/stream/fn"
	"weir/stream/value"
)

// sizes returns pg_size_pretty, which takes the text of a number, and pg_size_bytes. Like
// parse_ident, they are available only in queries of a node's system catalogs.
func sizes() []*fn.Form {
	pretty := fn.Define("pg_size_pretty", value.Text, sizePretty, value.Text)
	bytes := fn.Define("pg_size_bytes", value.Int8, sizeBytes, value.Text)
	pretty.Hidden, bytes.Hidden = true, true
	return []*fn.Form{pretty, bytes}
}

var sizeUnits = []string{"bytes", "kB", "MB", "GB", "TB", "PB"}

// sizePretty follows pg_size_pretty_numeric in PostgreSQL's dbsize.c.
func sizePretty(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	digits, negative := strings.CutPrefix(a[0].S, "-")
	whole, _, _ := strings.Cut(digits, ".")
	if len(whole) > maxSizeDigits {
		return value.NullDatum, value.Errorf("22003", "the size has more than %d digits", maxSizeDigits)
	}
	size, finite := new(big.Int).SetString(whole, 10)
	if !finite {
		return value.NewText(a[0].S + " PB"), nil
	}
	if size.Cmp(big.NewInt(10<<10)) < 0 {
		return value.NewText(a[0].S + " bytes"), nil
	}
	unit := 1
	size.Rsh(size, 9) // it counts half units, for rounding
	for ; unit < len(sizeUnits)-1 && size.Cmp(big.NewInt(20<<10-1)) >= 0; unit++ {
		size.Rsh(size, 10)
	}
	if size.Rsh(size.Add(size, big.NewInt(1)), 1); negative {
		size.Neg(size)
	}
	return value.NewText(size.String() + " " + sizeUnits[unit]), nil
}

// cutNumber splits a text behind its sign and the digits, and perhaps points, that follow.
func cutNumber(s string, points bool) (number, rest string) {
	i := 0
	for ; i < len(s); i++ {
		if c := s[i]; (c < '0' || c > '9') && (i > 0 || c != '+' && c != '-') && (c != '.' || !points) {
			break
		}
	}
	return s[:i], s[i:]
}

// maxSizeDigits bounds the work of both functions.
const maxSizeDigits = 100

func sizeBytes(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	number, rest := cutNumber(strings.TrimSpace(a[0].S), true)
	exponent := 0
	if rest != "" && rest[0]|0x20 == 'e' {
		var digits string
		digits, rest = cutNumber(rest[1:], false)
		if exponent, _ = strconv.Atoi(digits); strings.Trim(digits, "+-") == "" {
			number = ""
		}
	}
	name := strings.TrimSpace(rest)
	unit := slices.IndexFunc(sizeUnits, func(u string) bool {
		return name == "" || strings.EqualFold(u, name)
	})
	if unit < 0 || strings.Trim(number, "+-.") == "" || strings.Count(number, ".") > 1 {
		return value.NullDatum, value.Errorf(value.StateBadParameter, "invalid size: %q", a[0].S)
	}
	outOfRange := value.Errorf("22003", "bigint out of range")
	if exponent < -maxSizeDigits || exponent > maxSizeDigits || len(number) > maxSizeDigits {
		return value.NullDatum, outOfRange
	}
	size, _ := new(big.Rat).SetString(number + "e" + strconv.Itoa(exponent))
	size.Mul(size, big.NewRat(1<<(10*unit), 1))
	n, err := strconv.ParseInt(size.FloatString(0), 10, 64) // it rounds half away from zero
	if err != nil {
		return value.NullDatum, outOfRange
	}
	return value.NewInt8(n), nil
}
