package value

import "strings"

// Parse is like ParseExact under the settings s. It also accepts infinite dates and timestamps, and
// all of PostgreSQL's names of zones.
func (s Settings) Parse(text string, t Type) (Datum, *Error) {
	s.extended = true
	return s.parse(text, t)
}

// ParseLegacy is Parse for protocol version 3, whose texts have no POSIX rules and no abbreviations
// with a changing offset.
func (s Settings) ParseLegacy(text string, t Type) (Datum, *Error) { return s.parse(text, t) }

func (s Settings) parse(text string, t Type) (Datum, *Error) {
	if t.InputAspects() == 0 && !(s.extended && t.Kind == Time) {
		return ParseExact(text, t)
	}
	if err := CheckText(text); err != nil {
		return NullDatum, err
	}
	if t.Kind.Ranged() {
		return s.parseRanges(text, t.Kind)
	}
	var d Datum
	var err *Error
	switch t.Kind {
	case Array:
		return parseShaped(text, t, s.parse)
	case Record:
		return parseRecord(text, t, s.parse)
	case Interval:
		d, err = s.parseInterval(text)
	case Text:
		return s.parseTimeTZ(text)
	case Time:
		p, err := Settings{extended: true}.timeOfDay(text, Of(Time))
		if err != nil {
			return NullDatum, err
		}
		d = NewInt(Time, p.clock())
	default:
		switch word := trimSpace(text); {
		case strings.EqualFold(word, "infinity"):
			return NewInfinite(t.Kind, 1), nil
		case strings.EqualFold(word, "-infinity"):
			return NewInfinite(t.Kind, -1), nil
		}
		d, err = s.parseDated(text, t.Kind)
		if err != nil && err.SQLState == StateUnsupported && strings.Contains(lowerASCII(text), "inf") {
			err = faultFormat.err(Of(t.Kind), text)
		}
	}
	if err != nil {
		return NullDatum, err
	}
	return t.FitExact(d, false)
}

// parseInterval parses an interval. With the sql_standard style, a leading minus sign applies to
// all fields unless another field has its own sign.
func (s Settings) parseInterval(text string) (Datum, *Error) {
	d, err := parseInterval(text)
	fields, _ := splitDateTime(text)
	if err != nil || s.intervals != intervalSQL || len(fields) < 2 || fields[0].text[0] != '-' {
		return d, err
	}
	for _, f := range fields[1:] {
		if f.text[0] == '-' || f.text[0] == '+' {
			return d, nil
		}
	}
	d, err = parseInterval(strings.Replace(text, "-", " ", 1))
	return NewInterval(IntervalValue{-d.V.Months, -d.V.Days, -d.V.Micros}), err
}

// parseTimeTZ parses a timetz, using the session's UTC offset if the text has no zone. PostgreSQL
// uses the offset of the current day. The engine has no clock, so without a date it can do this
// only for zones whose offset no longer changes.
func (s Settings) parseTimeTZ(text string) (Datum, *Error) {
	p, err := s.timeOfDay(text, TimeTZ())
	if err != nil {
		return NullDatum, err
	}
	where := "its zone"
	if p.mask&hasZone == 0 {
		p.place, where = s.zone, "zone "+s.zoneName
	}
	switch {
	case p.place == nil:
	case p.mask&hasDate == hasDate:
		p.zone = p.offset(DaysFromCivil(p.year, int(p.month), int(p.day)))
	default:
		offset, steady := p.place.Steady()
		if !steady {
			return NullDatum, Errorf(StateUnsupported,
				"the offset of time %q in %s depends on the day: write it with an offset", text, where).
				WithHint("Or write a date before it.")
		}
		p.zone = int64(offset)
	}
	return TimeTZ().Fit(NewText(string(AppendTimeTZ(nil, p.clock(), p.zone))), false)
}

// Offset returns the zone's offset in seconds east of UTC at a finite timestamptz.
func (s Settings) Offset(t int64) int64 {
	if s.zone == nil {
		return 0
	}
	return int64(s.zone.At(floorDiv(t, MicrosPerSecond)))
}

// Label returns the zone's abbreviation at a finite timestamptz.
func (s Settings) Label(t int64) string {
	if s.zone == nil {
		return "UTC"
	}
	return s.zone.Label(floorDiv(t, MicrosPerSecond))
}

// ToLocal converts a finite timestamptz to local time. The result may be just outside the range of
// timestamps.
func (s Settings) ToLocal(t int64) int64 { return t + s.Offset(t)*MicrosPerSecond }

// FromLocal converts a finite local time to a timestamptz.
func (s Settings) FromLocal(t int64) (int64, *Error) {
	var east int64
	if s.zone != nil {
		east = int64(s.zone.Local(floorDiv(t, MicrosPerSecond)))
	}
	return checkTimestamp(Int128FromInt64(t).Sub(mulInt64(east, MicrosPerSecond)))
}

// AddInterval adds an interval to a finite timestamptz. Months and days are added in the local
// calendar, and the rest as elapsed time. It follows timestamptz_pl_interval in PostgreSQL's
// timestamp.c.
func (s Settings) AddInterval(t int64, v IntervalValue) (_ int64, err *Error) {
	if s.zone == nil {
		return AddInterval(t, v)
	}
	for _, step := range [...]IntervalValue{{Months: v.Months}, {Days: v.Days}} {
		if step == (IntervalValue{}) {
			continue
		}
		if t, err = AddInterval(s.ToLocal(t), step); err != nil {
			return 0, err
		}
		if t, err = s.FromLocal(t); err != nil {
			return 0, err
		}
	}
	return AddInterval(t, IntervalValue{Micros: v.Micros})
}

// Age is like the function Age for two finite timestamptz values, but uses the local calendar.
func (s Settings) Age(a, b int64) IntervalValue {
	return age(s.ToLocal(a), s.ToLocal(b), a < b)
}
