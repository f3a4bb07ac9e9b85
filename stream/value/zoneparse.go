package value

import "weir/stream/zone"

// zoneName reads an abbreviation or the name of a time zone; fault is for what is neither.
func (p *dateParser) zoneName(s string, fault dateFault) (int, dateFault) {
	if offset, ok := zone.Abbreviation(s); ok {
		p.zone = int64(offset)
		return hasZone, faultNone
	}
	if !p.extended {
		return p.legacyZoneName(s, fault)
	}
	if p.place = zone.Dynamic(s); p.place != nil {
		p.dynamic = true
	} else if _, p.place = zone.Parse(s); p.place == nil {
		if zoneNameFault(s) == faultZoneName {
			fault = faultZoneUnknown
		}
		return 0, fault
	}
	return hasZone, faultNone
}

// legacyZoneName knows no POSIX rules and dynamic abbreviations, and no names after a time of day.
func (p *dateParser) legacyZoneName(s string, fault dateFault) (int, dateFault) {
	z := zone.Find(s)
	switch {
	case z != nil && p.timeOnly:
		return 0, faultZoneName
	case z != nil:
		p.place = z
		return hasZone, faultNone
	case zoneNameFault(s) == faultZoneName:
		return 0, faultZoneUnknown
	}
	return 0, fault
}

// offset is the seconds that the zone of the literal is east of UTC on a day since 1970.
func (p *dateParser) offset(days int64) int64 {
	if p.place == nil {
		return p.zone
	}
	return int64(p.place.Local(days*24*3600 + p.clock()/MicrosPerSecond))
}

// timeOfDay parses a time or timetz. As in PostgreSQL, the name of a zone whose offset has ever
// changed needs a date.
func (s Settings) timeOfDay(text string, t Type) (*dateParser, *Error) {
	fields, ok := splitDateTime(text)
	p := &dateParser{fields: fields, order: s.order, timeOnly: true, extended: s.extended}
	fault := faultFormat
	if ok {
		fault = p.run()
	}
	if fault == faultNone && p.place != nil && !p.dynamic && p.mask&hasDate != hasDate {
		if _, fixed := p.place.Fixed(); !fixed {
			fault = faultFormat
		}
	}
	if fault != faultNone {
		return nil, fault.err(t, text)
	}
	return p, nil
}

// ReadsZone reports whether a text of type t can name a time zone.
func (t Type) ReadsZone() bool {
	return t.Kind == Time || t == TimeTZ() || t.InputAspects()&DateInput != 0
}

// ZoneOffsetOf parses a signed offset such as +05:30 or -0800 into seconds east of UTC.
func ZoneOffsetOf(text string) (east int64, err *Error) {
	p := dateParser{}
	fault := faultFormat
	if text != "" && (text[0] == '+' || text[0] == '-') {
		fault = p.zoneField(text)
	}
	if fault != faultNone {
		return 0, fault.err(TimeTZ(), text)
	}
	return p.zone, nil
}
