package times

import (
	"slices"
	"strings"

	"weir/stream/fn"
	"weir/stream/value"
)

// Moment is a date, time or timestamp as the method datetime() of JSON paths yields it.
type Moment struct {
	Dated, Timed, Zoned bool
	Days, Micros        int64 // the local date since 1970, and the local time of day
	East                int64 // seconds east of UTC, if Zoned
}

// Template is a format that is read as the SQL standard prescribes: the text must match all of it,
// separators included, and its fields determine the type. It follows parse_datetime in
// PostgreSQL's formatting.c.
type Template struct {
	parts []timePart
	shape Moment // without a value
}

// The fields of times and zones. All others except FX are those of dates.
var (
	clockWords = strings.Fields(`A.M. AM P.M. PM HH HH12 HH24 MI SS MS US SSSS SSSSS
		FF1 FF2 FF3 FF4 FF5 FF6`)
	zoneWords = strings.Fields("OF TZ TZH TZM")
)

// ParseTemplate reads a template.
func ParseTemplate(format string) (*Template, *value.Error) {
	t := &Template{parts: parseTimeFormat(format, true)}
	for _, p := range t.parts {
		switch {
		case p.word == "" && !p.quoted && strings.IndexByte("-./,':; ", p.text[0]) < 0:
			return nil, badTime("invalid datetime format separator: %q", p.text)
		case p.word == "" || p.word == "FX":
		case slices.Contains(clockWords, p.word):
			t.shape.Timed = true
		case slices.Contains(zoneWords, p.word):
			t.shape.Zoned = true
		default:
			t.shape.Dated = true
		}
	}
	return t, nil
}

// isoTemplates is never modified after initialisation.
var isoTemplates = func() (all []*Template) {
	add := func(format string) {
		t, _ := ParseTemplate(format)
		all = append(all, t)
	}
	add("yyyy-mm-dd")
	for _, date := range []string{"", "yyyy-mm-dd ", `yyyy-mm-dd"T"`} {
		for _, rest := range []string{".USTZH:TZM", ".USTZH", "TZH:TZM", "TZH", ".US", ""} {
			add(date + "HH24:MI:SS" + rest)
		}
	}
	return all
}()

// ISOTemplates returns the templates that datetime() tries in turn if it is given none. The caller
// must not modify the list.
func ISOTemplates() []*Template { return isoTemplates }

// Len returns the number of fields and separators.
func (t *Template) Len() int { return len(t.parts) }

// MayMatch reports whether text has the separators of the template in order. It is much cheaper
// than a Parse that fails.
func (t *Template) MayMatch(text string) bool {
	for _, p := range t.parts {
		if p.word == "" {
			at := strings.IndexByte(text, p.text[0])
			if at < 0 {
				return false
			}
			text = text[at+1:]
		}
	}
	return true
}

// Parse reads a text.
func (t *Template) Parse(text string) (m Moment, err *value.Error) {
	s := &timeScan{parts: t.parts, in: text, fixed: true, got: map[string]int64{}}
	for i, p := range s.parts {
		switch {
		case s.at >= len(text):
			return m, badTime("input string is too short for datetime format")
		case p.word != "":
			if err := s.field(i, p); err != nil {
				return m, err
			}
		case !strings.HasPrefix(text[s.at:], p.text):
			return m, badTime("unmatched format character %q", p.text)
		default:
			s.at += fn.RuneLen(p.text)
		}
	}
	if s.spaces(); s.at < len(text) {
		return m, badTime("trailing characters remain in input string after datetime format")
	}
	return s.asMoment(t.shape)
}

// asMoment puts the fields together in the given shape.
func (s *timeScan) asMoment(m Moment) (_ Moment, err *value.Error) {
	s.zoned = false // so that the time stays local
	if m.Days, m.Micros, err = s.moment(); err != nil {
		return m, err
	}
	hours, minutes := s.got["tzh"], s.got["tzm"]
	switch {
	case hours < 0 || hours > 15 || minutes < 0 || minutes > 59:
		return m, value.Errorf("22009", "time zone displacement out of range")
	case !m.Timed && m.Dated && m.Zoned:
		return m, badTime("datetime format is zoned but not timed")
	case !m.Timed && !m.Dated:
		return m, badTime("datetime format is not dated and not timed")
	}
	if m.East = (hours*60 + minutes) * 60; s.west {
		m.East = -m.East
	}
	if !m.Dated {
		m.Days = 0
	}
	if !m.Timed {
		_, err = value.AddDays(m.Days, 0) // checks the range
		return m, err
	}
	t, err := value.TimestampFromParts(m.Days, m.Micros-m.East*value.MicrosPerSecond)
	if err == nil && s.digits > 0 {
		var d value.Datum
		if !m.Dated {
			t = m.Micros
			d, err = value.Rounded(value.Time, s.digits).FitExact(value.NewInt(value.Time, t), false)
		} else {
			d, err = value.Rounded(value.Timestamp, s.digits).FitExact(value.NewTimestamp(t), false)
		}
		if m.Micros += d.I - t; m.Dated && m.Micros == value.MicrosPerDay {
			m.Days, m.Micros = m.Days+1, 0
		}
	}
	return m, err
}
