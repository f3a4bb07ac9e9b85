package value

import (
	"math"
	"strconv"
	"strings"

	"weir/stream/zone"
)

// Settings holds the session settings that affect how values are parsed, computed and formatted.
// The zero value has the defaults: UTC, ISO dates in MDY order, and so on.
type Settings struct {
	zone      *zone.Zone // nil means UTC
	zoneName  string
	style     dateStyle
	order     dateOrder
	intervals intervalStyle
	escape    bool // bytea_output is escape
	fewer     int8 // 1 - extra_float_digits if that is positive, otherwise 0
	// extended is set only while Parse runs: a text may have any zone that PostgreSQL knows.
	extended bool
}

// The names of the settings.
const (
	TimeZone      = "timezone"
	DateStyle     = "datestyle"
	IntervalStyle = "intervalstyle"
	ByteaOutput   = "bytea_output"
	FloatDigits   = "extra_float_digits"
)

// SettingNames returns the names of the settings in the order in which String writes them.
func SettingNames() []string {
	return []string{TimeZone, DateStyle, IntervalStyle, ByteaOutput, FloatDigits}
}

type (
	dateStyle     uint8
	dateOrder     uint8
	intervalStyle uint8
)

const (
	styleISO dateStyle = iota
	styleSQL
	stylePostgres
	styleGerman
)

const (
	orderMDY dateOrder = iota
	orderDMY
	orderYMD
)

const (
	intervalPostgres intervalStyle = iota
	intervalVerbose
	intervalSQL
	intervalISO
)

var (
	styleNames    = [...]string{"ISO", "SQL", "Postgres", "German"}
	orderNames    = [...]string{"MDY", "DMY", "YMD"}
	intervalNames = [...]string{"postgres", "postgres_verbose", "sql_standard", "iso_8601"}
)

// Zone returns the time zone, or nil for UTC.
func (s Settings) Zone() *zone.Zone { return s.zone }

// Get returns the value of a setting in a form that Set accepts.
func (s Settings) Get(name string) string {
	switch name {
	case TimeZone:
		if s.zone == nil {
			return "UTC"
		}
		return s.zoneName
	case DateStyle:
		return styleNames[s.style] + ", " + orderNames[s.order]
	case IntervalStyle:
		return intervalNames[s.intervals]
	case ByteaOutput:
		if s.escape {
			return "escape"
		}
		return "hex"
	case FloatDigits:
		return strconv.Itoa(1 - int(s.fewer))
	}
	return ""
}

// Set changes a setting like PostgreSQL's SET, and returns the value as SHOW would print it. It
// fails with SQLSTATE 22023 for an invalid value, and with 42704 for a name that is not in
// SettingNames.
func (s *Settings) Set(name, text string) (shown string, err *Error) {
	next, ok := *s, false
	switch word := lowerASCII(text); name {
	case TimeZone:
		shown, ok = next.setZone(text)
	case DateStyle:
		ok = next.setDateStyle(word)
	case IntervalStyle:
		for i, n := range intervalNames {
			if n == word {
				next.intervals, ok = intervalStyle(i), true
			}
		}
	case ByteaOutput:
		next.escape = word == "escape"
		ok = next.escape || word == "hex"
	case FloatDigits:
		n, err := strconv.Atoi(trimSpace(text))
		next.fewer, shown, ok = int8(max(1-n, 0)), strconv.Itoa(n), err == nil && n >= -15 && n <= 3
	default:
		return "", Errorf("42704", "unrecognized configuration parameter %q", name)
	}
	if !ok {
		return "", Errorf(StateBadParameter, "invalid value for parameter %q: %q", name, text)
	}
	if *s = next; shown == "" {
		shown = s.Get(name)
	}
	return shown, nil
}

// setZone follows check_timezone in PostgreSQL's variable.c. Offsets given as hours or intervals
// are positive east of UTC, unlike those in POSIX rules.
func (s *Settings) setZone(text string) (shown string, ok bool) {
	word := lowerASCII(text)
	if rest, found := strings.CutPrefix(word, "interval"); found {
		d, err := parseInterval(strings.Trim(rest, " '"))
		if err != nil || d.V.Months != 0 || d.V.Days != 0 {
			return "", false
		}
		text = offsetRule(d.V.Micros / MicrosPerSecond)
	} else if hours, err := strconv.ParseFloat(word, 64); err == nil && math.Abs(hours) < 1000 {
		text = offsetRule(int64(float64(hours * 3600)))
	} else if word == "z" {
		text = "UTC"
	}
	shown, z := zone.Parse(text)
	if z == nil {
		return "", false
	}
	s.zone, s.zoneName = z, shown
	if offset, fixed := z.Fixed(); fixed && offset == 0 && z.Label(0) == "UTC" {
		s.zone, s.zoneName = nil, ""
	}
	return shown, true
}

// offsetRule returns the POSIX rule for a fixed offset in seconds east of UTC, such as <+08>-08.
func offsetRule(east int64) string {
	label := string(appendOffset(nil, east))
	if east > 0 {
		return "<" + label + ">-" + label[1:]
	}
	if east == 0 {
		return "<+00>-00"
	}
	return "<" + label + ">+" + label[1:]
}

// setDateStyle follows check_datestyle in PostgreSQL's variable.c. A style or order that is not
// specified remains unchanged.
func (s *Settings) setDateStyle(text string) bool {
	var styled, ordered, conflict bool
	style := func(to dateStyle) {
		conflict = conflict || styled && s.style != to
		s.style, styled = to, true
	}
	order := func(to dateOrder) {
		conflict = conflict || ordered && s.order != to
		s.order, ordered = to, true
	}
	for word := range strings.SplitSeq(text, ",") {
		switch word = strings.Trim(trimSpace(word), `"`); {
		case word == "iso":
			style(styleISO)
		case word == "sql":
			style(styleSQL)
		case strings.HasPrefix(word, "postgres"):
			style(stylePostgres)
		case word == "german":
			if style(styleGerman); !ordered {
				s.order = orderDMY
			}
		case word == "ymd":
			order(orderYMD)
		case word == "dmy" || strings.HasPrefix(word, "euro"):
			order(orderDMY)
		case word == "mdy" || word == "us" || strings.HasPrefix(word, "noneuro"):
			order(orderMDY)
		case word == "default":
			if !styled {
				s.style = styleISO
			}
			if !ordered {
				s.order = orderMDY
			}
		default:
			return false
		}
	}
	return !conflict
}

// Changed returns the names of the settings that differ from their defaults.
func (s Settings) Changed() (names []string) {
	for _, name := range SettingNames() {
		if s.Get(name) != (Settings{}).Get(name) {
			names = append(names, name)
		}
	}
	return names
}

// String returns the form that is stored in plans: name=value for each changed setting, separated
// by semicolons.
func (s Settings) String() string {
	list := s.Changed()
	for i, name := range list {
		list[i] = name + "=" + s.Get(name)
	}
	return strings.Join(list, ";")
}

// ReadSettings is the inverse of String.
func ReadSettings(text string) (s Settings, err *Error) {
	for text != "" && err == nil {
		var one string
		one, text, _ = strings.Cut(text, ";")
		name, to, _ := strings.Cut(one, "=")
		_, err = s.Set(name, to)
	}
	return s, err
}

// Aspects is a bit set of the parts of the settings on which a computation depends.
type Aspects uint8

// The aspects.
const (
	ZoneOffset Aspects = 1 << iota
	ZoneLabel          // the abbreviation as well as the offset
	DateInput
	DateOutput
	IntervalInput
	IntervalOutput
	ByteaText
	FloatText
)

// Only returns a copy of s in which every setting that is irrelevant to the given aspects is reset
// to its default.
func (s Settings) Only(a Aspects) (out Settings) {
	styled := a&DateOutput != 0 && s.style != styleISO
	if s.zone != nil && a&(ZoneOffset|ZoneLabel) != 0 {
		if offset, fixed := s.zone.Fixed(); !fixed || offset != 0 || a&ZoneLabel != 0 || styled {
			out.zone, out.zoneName = s.zone, s.zoneName
		}
	}
	if styled {
		out.style = s.style
	}
	if styled || a&DateInput != 0 {
		out.order = s.order
	}
	if a&IntervalOutput != 0 || a&IntervalInput != 0 && s.intervals == intervalSQL {
		out.intervals = s.intervals
	}
	out.escape = s.escape && a&ByteaText != 0
	if a&FloatText != 0 {
		out.fewer = s.fewer
	}
	return out
}

// InputAspects returns the aspects that affect parsing a value of type t.
func (t Type) InputAspects() Aspects {
	switch t.Kind {
	case Date, Timestamp:
		return DateInput
	case TimestampTZ:
		return DateInput | ZoneOffset
	case Interval:
		return IntervalInput
	case Array:
		return t.ElemType().InputAspects()
	case Record:
		var a Aspects
		for f := range t.EachField() {
			if t.RowID() != 0 { // other records have no input form
				a |= f.Type.InputAspects()
			}
		}
		return a
	}
	if t == TimeTZ() {
		return ZoneOffset
	}
	if t.Kind.Ranged() {
		return Of(t.Kind.Subtype()).InputAspects()
	}
	return 0
}

// OutputAspects returns the aspects that affect formatting a value of type t.
func (t Type) OutputAspects() (a Aspects) {
	switch t.Kind {
	case Date, Timestamp:
		return DateOutput
	case TimestampTZ:
		return DateOutput | ZoneOffset
	case Interval:
		return IntervalOutput
	case Bytea:
		return ByteaText
	case Float4, Float8:
		return FloatText
	case Array:
		return t.ElemType().OutputAspects()
	case Record:
		for f := range t.EachField() {
			a |= f.Type.OutputAspects()
		}
	}
	if t.Kind.Ranged() {
		return Of(t.Kind.Subtype()).OutputAspects()
	}
	return a
}
