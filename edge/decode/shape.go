package decode

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"weir/client"
	"weir/client/detect"
	"weir/edge/frame"
	"weir/edge/ingest"
	"weir/edge/record"
	"weir/edge/settings"
	"weir/stream/value"
)

// received is what settings.Source.Time says for the time of receipt.
const received = "received"

// fields finds the columns of a record in its text.
type fields interface {
	// fill gives s.set the columns that a text has.
	fill(s *Shape, text string, row []value.Datum) error
}

// Shape makes rows for one relation. It belongs to one goroutine.
type Shape struct {
	rule    frame.Rule
	schema  *client.Schema
	cols    []detect.Column
	opt     detect.Options
	reading *detect.Reading
	fields  fields

	// The columns of what is known beside the text; -1 for none.
	time, key, partition, offset, clockOK int
	always                                bool // a record's own time counts for nothing
	part                                  string
	body                                  []byte // of the record at hand
	clean                                 bool   // the whole record is text
	filled                                []bool // which columns the record at hand has
}

// New returns the shape for the records of a source, or of its part, in a relation.
func New(rule frame.Rule, s *settings.Source, part string, schema *client.Schema) (
	*Shape, error,
) {
	z := &Shape{
		rule: rule, schema: schema, part: part,
		opt:    detect.Options{Decimal: rule.Decimal, Dates: rule.Dates, Zone: rule.Zone},
		filled: make([]bool, len(schema.Types)),
	}
	if err := z.opt.Check(); err != nil {
		return nil, fmt.Errorf("source %s, frame %q: %s", s.Name, rule,
			strings.TrimPrefix(err.Error(), "--"))
	}
	z.reading = detect.NewReading(z.opt)
	for i, c := range schema.Relation.Columns {
		z.cols = append(z.cols, detect.Column{Name: c.Name, Type: schema.Types[i], NotNull: c.NotNull})
	}
	if err := z.besides(s); err != nil {
		return nil, fmt.Errorf("source %s: %w", s.Name, err)
	}
	var err error
	switch {
	case s.Match != "" && rule.Fields != "" && rule.Fields != frame.Text:
		err = fmt.Errorf("match is for frames of text, not for %s", rule.Fields)
	case s.Match != "":
		z.fields, err = newPattern(z, s.Match)
	case rule.Fields == frame.JSON || s.Registers != nil:
		z.fields = newMembers(z)
	case rule.Fields == frame.CSV:
		z.fields, err = newSeparated(z)
	case rule.Fields == frame.OCMF:
		z.fields, err = newSigned(z)
	default:
		z.fields, err = newText(z)
	}
	if err != nil {
		return nil, fmt.Errorf("source %s: %w", s.Name, err)
	}
	return z, nil
}

var _ ingest.Shape = (*Shape)(nil)

// besides finds the columns for what is known beside the text of a record.
func (s *Shape) besides(from *settings.Source) (err error) {
	for _, c := range []struct {
		column *int
		name   string
		kinds  []value.Kind
	}{
		{&s.key, s.rule.Key, []value.Kind{value.Text, value.Bytea}},
		{&s.partition, s.rule.Partition, []value.Kind{value.Int4, value.Int8, value.Text}},
		{&s.offset, s.rule.Offset, []value.Kind{value.Int8}},
	} {
		if *c.column, err = s.column(c.name, c.kinds); err != nil {
			return err
		}
	}
	s.clockOK = s.schema.Column("clock_ok")
	if s.clockOK >= 0 && s.schema.Types[s.clockOK].Kind != value.Bool {
		s.clockOK = -1
	}
	if from.Time != "" && from.Time != received {
		s.time, err = s.column(from.Time, []value.Kind{value.TimestampTZ, value.Timestamp})
		return err
	}
	s.time, s.always = -1, from.Time == received
	var names []string
	for i, t := range s.schema.Types {
		if moment(t) {
			s.time, names = i, append(names, s.cols[i].Name)
		}
	}
	if from.Time == "" {
		// Of text it is known beforehand whether it has a time; a member may be missing by mistake.
		// What was asked for is as old as the answer.
		if len(names) != 1 || s.rule.Fields != "" && s.rule.Fields != frame.Text {
			s.time = -1
		}
		return nil
	}
	if len(names) == 1 {
		return nil
	}
	if s.time = s.schema.Column(received); s.time >= 0 && slices.Contains(names, received) {
		return nil
	}
	if names == nil {
		return fmt.Errorf("%s has no column of type timestamptz for the time of receipt",
			s.schema.Relation.Name)
	}
	return fmt.Errorf("%s has several columns for a time: use time = %q for the one that gets the "+
		"time of receipt (%s)", s.schema.Relation.Name, names[0], strings.Join(names, ", "))
}

// column finds one that a setting names; none is -1.
func (s *Shape) column(name string, kinds []value.Kind) (int, error) {
	if name == "" {
		return -1, nil
	}
	i := s.schema.Column(name)
	if i < 0 {
		return -1, fmt.Errorf("%s has no column %q", s.schema.Relation.Name, name)
	}
	if !slices.Contains(kinds, s.schema.Types[i].Kind) {
		return -1, fmt.Errorf("column %s of %s must have type %s, not %s", name, s.schema.Relation.Name,
			value.Of(kinds[0]), s.schema.Types[i])
	}
	return i, nil
}

// given reports whether a column is filled from beside the text of each record.
func (s *Shape) given(i int) bool {
	return i == s.key || i == s.partition || i == s.offset || i == s.clockOK ||
		i == s.time && s.always
}

// Row makes a row of a record.
func (s *Shape) Row(r *record.Record, row []value.Datum) error {
	clear(s.filled)
	for i := range row {
		row[i] = value.NullDatum
	}
	if r.Body == nil {
		return s.deleted(r, row)
	}
	s.body, s.clean = r.Body, value.ValidText(r.Body)
	if err := s.fields.fill(s, string(r.Body), row); err != nil {
		return err
	}
	if err := s.beside(r, row); err != nil {
		return err
	}
	for i := range row {
		if s.cols[i].NotNull && row[i].IsNull() {
			return &record.Bad{Column: s.cols[i].Name, Reason: "no value, but the column is NOT NULL"}
		}
	}
	return nil
}

// beside fills the columns for what is known beside the text.
func (s *Shape) beside(r *record.Record, row []value.Datum) error {
	if i := s.time; i >= 0 && !s.filled[i] && !r.At.IsZero() {
		row[i] = value.NewInt(s.schema.Types[i].Kind, r.At.UnixMicro())
	}
	if s.clockOK >= 0 {
		row[s.clockOK] = value.NewBool(!r.Unsure)
	}
	if s.offset >= 0 {
		row[s.offset] = value.NewInt8(r.Next - 1)
	}
	if i := s.partition; i >= 0 {
		d, err := value.Parse(s.part, s.schema.Types[i])
		if err != nil {
			return &record.Bad{Column: s.cols[i].Name, Reason: err.Msg}
		}
		row[i] = d
	}
	if i := s.key; i >= 0 && r.Key != nil {
		if s.schema.Types[i].Kind == value.Text && !value.ValidText(r.Key) {
			return &record.Bad{Column: s.cols[i].Name, Reason: "the key is not text: use type bytea"}
		}
		row[i] = value.NewBytes(s.schema.Types[i].Kind, r.Key)
	}
	return nil
}

// set reads the text of a column.
func (s *Shape) set(i int, text string, row []value.Datum) error {
	s.filled[i] = true
	if s.rule.Null != nil && slices.Contains(s.rule.Null, text) {
		return nil
	}
	t := s.schema.Types[i]
	if t.Kind == value.JSONB || t.Elem == value.JSONB {
		return s.parse(i, text, row)
	}
	if moment(t) && s.rule.Epoch != "" {
		if micros, ok := epoch(text, s.rule.Epoch); ok {
			row[i] = value.NewInt(t.Kind, micros)
			return nil
		}
	}
	if t.Kind == value.Text && s.clean {
		row[i] = value.NewText(text)
		return nil
	}
	if s.rule.Decimal != "," {
		if d, ok := quick(text, t); ok {
			row[i] = d
			return nil
		}
	}
	d, reason := s.reading.Datum(text, t)
	if s.reading.Open() {
		s.reading = detect.NewReading(s.opt)
		reason = fmt.Sprintf("%q has two readings: add %s to the frame", text, settles(t, reason))
	}
	if reason != "" {
		return s.bad(i, reason)
	}
	row[i] = d
	return nil
}

// settles names the option that gives a value one reading.
func settles(t value.Type, reason string) string {
	switch {
	case reason != "":
		return "zone=, such as zone=Europe/Berlin or zone=UTC"
	case t.Kind == value.Date || moment(t):
		return "dates=dmy, dates=mdy or dates=ymd"
	}
	return "decimal=. or decimal=,"
}

func moment(t value.Type) bool { return t.Kind == value.TimestampTZ || t.Kind == value.Timestamp }

// epoch reads a time that is a number of seconds, or of parts of them, since 1970.
func epoch(text, unit string) (micros int64, ok bool) {
	whole, fraction, _ := strings.Cut(text, ".")
	shift := map[string]int{"s": 6, "ms": 3, "us": 0}[unit]
	if strings.Trim(fraction, "0123456789") != "" {
		return 0, false
	}
	fraction += "000000"
	micros, err := strconv.ParseInt(whole+fraction[:shift], 10, 64)
	// Beyond the year 9999 nothing has a text that can be read again.
	return micros, err == nil && micros > -62_135_596_800_000_000 && micros < 253_402_300_800_000_000
}

// parse reads a value as SQL does.
func (s *Shape) parse(i int, text string, row []value.Datum) error {
	d, err := detect.Parse(s.schema.Relation.Storage, text, s.schema.Types[i])
	if err != nil {
		return s.bad(i, err.Msg)
	}
	row[i] = d
	return nil
}

func (s *Shape) bad(i int, reason string) error {
	return &record.Bad{Column: s.cols[i].Name, Reason: reason}
}

// ignored reports whether a field that no column has may be passed over.
func (s *Shape) ignored(name string) bool {
	return slices.Contains(s.rule.Ignore, "*") || detect.Passed(s.rule.Ignore, name)
}

// named returns the column for a field of a name, -1 if it is passed over.
func (s *Shape) named(name string) (int, error) {
	i := detect.Named(s.cols, name)
	if i >= 0 && !s.given(i) {
		return i, nil
	}
	if s.ignored(name) {
		return -1, nil
	}
	why := "no such column"
	if i >= 0 {
		why = "the column has what is known beside the text"
	}
	return -1, &record.Bad{
		Column: name, Reason: fmt.Sprintf("%s: %s; to pass it over, add ignore=%s to the frame",
			s.schema.Relation.Name, why, name),
	}
}
