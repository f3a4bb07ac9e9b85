package jsonpath

import (
	"cmp"
	"strings"

	"weir/stream/fn/times"
	"weir/stream/value"
)

// jsonDatetime is the kind of an item that datetime() has made. Its Num is an index into
// eval.moments. Such an item exists only during an evaluation, and leaves it as a string.
const jsonDatetime = value.JSONObject + 1

const (
	stateDatetime = "22031" // invalid_argument_for_sql_json_datetime_function
	// Reading a text costs templateCalls, and fieldCalls for each part of the template.
	templateCalls = 64
	fieldCalls    = 12
)

// InZone returns a copy of the path that can compare times with and without a zone, by placing the
// latter in the zone of s.
func (p *Path) InZone(s *value.Settings) *Path {
	out := *p
	out.zone = s
	return &out
}

// datetime reads the rest of .datetime() or .datetime("template").
func (p *parser) datetime() (*node, *value.Error) {
	if !p.extended {
		return nil, value.Errorf(value.StateUnsupported,
			"the method datetime() of paths is not supported").WithHint("It needs protocol version 4.")
	}
	n := &node{kind: kMethod, name: "datetime"}
	if t := p.peek(); t.kind == tString {
		p.at++
		n.template, n.badTemplate = times.ParseTemplate(t.text)
	}
	return n, p.expect(")")
}

// datetime is executeDateTimeMethod.
func (e *eval) datetime(n *node, j value.JSON, out *items) result {
	if j.Kind != value.JSONString {
		return e.fail(stateDatetime, "jsonpath item method .datetime() can only be applied to a string")
	}
	if n.badTemplate != nil {
		return e.abort(n.badTemplate)
	}
	templates := times.ISOTemplates()
	if n.template != nil {
		templates = []*times.Template{n.template}
	}
	for _, t := range templates {
		if !e.charge(t.Len()/2 + len(j.Str)/(16*textBytes)) {
			return failed
		}
		if n.template == nil && !t.MayMatch(j.Str) {
			continue
		}
		if !e.count(1+t.Len()/4) || !e.charge(templateCalls+fieldCalls*t.Len()) || !e.read(&j) {
			return failed
		}
		m, err := t.Parse(j.Str)
		if err == nil {
			item := numberItem(value.DecimalFromInt64(int64(len(e.moments))))
			item.Kind, e.moments = jsonDatetime, append(e.moments, m)
			return e.next(n, item, out)
		}
		if n.template != nil {
			e.err = err
			return failed
		}
	}
	return e.fail(stateDatetime, "datetime format is not recognized")
}

func (e *eval) moment(j value.JSON) times.Moment {
	i, _ := j.Num.Int64()
	return e.moments[i]
}

// typeName returns the result of type().
func (e *eval) typeName(j value.JSON) string {
	if j.Kind != jsonDatetime {
		return typeNames[j.Kind]
	}
	m, name := e.moment(j), "time"
	switch {
	case !m.Timed:
		return "date"
	case m.Dated:
		name = "timestamp"
	}
	if m.Zoned {
		return name + " with time zone"
	}
	return name + " without time zone"
}

// spell replaces the datetime items of a result by their texts in ISO 8601.
func (e *eval) spell(list []value.JSON) {
	for i, j := range list {
		if j.Kind != jsonDatetime {
			continue
		}
		m := e.moment(j)
		date, bc := strings.CutSuffix(value.Format(value.NewDate(m.Days)), " BC")
		text := value.Format(value.NewInt(value.Time, m.Micros))
		if m.Zoned {
			if text = string(value.AppendTimeTZ(nil, m.Micros, m.East)); m.East%3600 == 0 {
				text += ":00"
			}
		}
		switch {
		case !m.Timed:
			text = date
		case m.Dated:
			text = date + "T" + text
		}
		if bc {
			text += " BC"
		}
		list[i] = value.JSON{Kind: value.JSONString, Str: text}
	}
}

// compareMoments is compareDatetime.
func (e *eval) compareMoments(op string, x, y value.JSON) truth {
	a, b := e.moment(x), e.moment(y)
	if a.Dated != b.Dated {
		return isUnknown
	}
	if a.Zoned != b.Zoned && !(e.place(&a) && e.place(&b)) {
		return isUnknown
	}
	utc := func(m times.Moment) (days, micros int64) {
		if micros = m.Micros - m.East*value.MicrosPerSecond; m.Dated {
			days, micros = value.SplitTimestamp(micros)
		}
		return m.Days + days, micros
	}
	aDays, aMicros := utc(a)
	bDays, bMicros := utc(b)
	order := cmp.Or(cmp.Compare(aDays, bDays), cmp.Compare(aMicros, bMicros))
	if !a.Dated {
		order = cmp.Or(order, cmp.Compare(b.East, a.East)) // times in different zones are never equal
	}
	return ordered(op, order)
}

// place gives a moment without a zone the offset of the session, or else aborts the evaluation.
func (e *eval) place(m *times.Moment) bool {
	if m.Zoned {
		return true
	}
	if e.zone == nil {
		e.abort(&value.Error{
			SQLState: value.StateUnsupported,
			Msg:      "cannot compare times with and without a zone without time zone usage",
			Fields:   &value.ErrorFields{Hint: "Use *_tz() function for time zone support."},
		})
		return false
	}
	z := e.zone.Zone()
	switch {
	case z == nil:
	case m.Dated:
		m.East = int64(z.Local(m.Days*24*3600 + m.Micros/value.MicrosPerSecond))
	default: // PostgreSQL takes today's offset, but there is no clock
		east, steady := z.Steady()
		if m.East = int64(east); !steady {
			e.abort(value.Errorf(value.StateUnsupported,
				"the offset of a time in zone %s depends on the day: write it with an offset",
				e.zone.Get(value.TimeZone)).WithHint("Or compare timestamps."))
		}
		return steady
	}
	return true
}
