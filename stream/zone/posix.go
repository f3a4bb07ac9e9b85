package zone

import (
	"strconv"
	"strings"
)

// MaxName is the maximum length in bytes of a zone's name or rule, like PostgreSQL's TZ_STRLEN_MAX.
const MaxName = 255

// Parse parses a value of PostgreSQL's TimeZone setting: either a name in the tz database, or a
// POSIX rule such as GMT-08:00 or CET-1CEST,M3.5.0,M10.5.0/3, whose offsets are positive west of
// UTC. It returns the name as SHOW prints it. z is nil if the text is neither.
func Parse(text string) (name string, z *Zone) {
	key := lower(text)
	if z := tables.zones[key]; z != nil {
		return tables.proper[key], z
	}
	if len(text) > MaxName {
		return "", nil
	}
	name = strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' {
			r -= 'a' - 'A'
		}
		return r
	}, text)
	p := posix{rest: name}
	if z = p.zone(); p.bad || p.rest != "" {
		return "", nil
	}
	z.extended = p.extended
	return name, z
}

// Extended reports whether the rule of a zone, which may be nil, needs protocol version 4: it
// counts the days of the year, or has other characters than letters in an unquoted abbreviation.
func (z *Zone) Extended() bool { return z != nil && z.extended }

// posix parses a POSIX rule. It follows tzparse in the tz database's localtime.c. Abbreviations
// have fewer characters than there, so that a rule needs no quoting in a list of settings.
type posix struct {
	rest     string
	bad      bool
	extended bool
}

const (
	letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
	digits  = "0123456789"
)

func (p *posix) zone() *Zone {
	z := &Zone{stdLabel: p.label()}
	if z.std = int32(-p.seconds()); p.rest == "" {
		return z
	}
	z.summer, z.dstLabel, z.dst = true, p.label(), z.std+3600
	if p.rest != "" && p.rest[0] != ',' {
		z.dst = int32(-p.seconds())
	}
	if p.bad = p.bad || z.dstLabel == ""; p.rest == "" {
		p.rest = ",M3.2.0,M11.1.0"
	}
	z.begin = p.day()
	z.end = p.day()
	p.bad = p.bad || (z.begin.month == 0 || z.end.month == 0) && !z.changesWithinYear()
	return z
}

// changesWithinYear reports whether the two transitions of a rule are distinct, and fall into the
// year that they belong to, as ruled assumes.
func (z *Zone) changesWithinYear() bool {
	for _, y := range [...]int64{2023, 2024} { // a common year and a leap year
		begin, end := z.year(y)
		if begin == end || yearOf(begin+int64(z.std)) != y || yearOf(end+int64(z.std)) != y {
			return false
		}
	}
	return true
}

func (p *posix) skip(prefix string) (ok bool) {
	p.rest, ok = strings.CutPrefix(p.rest, prefix)
	return ok
}

func (p *posix) expect(prefix string) { p.bad = !p.skip(prefix) || p.bad }

func (p *posix) span(of string) string {
	//weir:superlinear callers pass constant sets of ASCII characters
	n := len(p.rest) - len(strings.TrimLeft(p.rest, of))
	s := p.rest[:n]
	p.rest = p.rest[n:]
	return s
}

func (p *posix) label() string {
	if !p.skip("<") {
		const others = " /_."
		s := p.span(letters + others)
		p.extended = p.extended || strings.ContainsAny(s, others)
		return s
	}
	s := p.span(letters + digits + "+-:")
	p.expect(">")
	return s
}

func (p *posix) number(lo, hi int64) int64 {
	n, err := strconv.ParseInt(p.span(digits), 10, 64)
	if err != nil || n < lo || n > hi {
		p.bad = true
		return lo
	}
	return n
}

// seconds parses [+-]hh[:mm[:ss]].
func (p *posix) seconds() int64 {
	negative := p.skip("-")
	if !negative {
		p.skip("+")
	}
	n := p.number(0, 24*7-1) * 3600
	if p.skip(":") {
		if n += p.number(0, 59) * 60; p.skip(":") {
			n += p.number(0, 59)
		}
	}
	if negative {
		return -n
	}
	return n
}

// day parses a comma, then Mm.w.d, Jn or n, and an optional /time.
func (p *posix) day() yearDay {
	d := yearDay{second: 2 * 3600}
	switch p.expect(","); {
	case p.skip("M"):
		d.month = p.number(1, 12)
		p.expect(".")
		d.week = p.number(1, 5)
		p.expect(".")
		d.day = p.number(0, 6)
	case p.skip("J"):
		d.week, d.day = 1, p.number(1, 365)-1
	default:
		d.day = p.number(0, 365)
	}
	if p.extended = p.extended || d.month == 0; p.skip("/") {
		d.second = p.seconds()
	}
	return d
}
