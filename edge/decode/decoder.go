package decode

import (
	"cmp"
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

// received is the value of settings.Source.Time that selects the time of receipt.
const received = "received"

// format splits the text of a record into fields and assigns them to columns.
type format interface {
	// fill stores each field of text in its column of row, usually through s.set.
	fill(s *Decoder, text string, row []value.Datum) error
}

// Decoder turns records into rows of one relation. It is not safe for concurrent use.
type Decoder struct {
	rule    frame.Rule
	schema  *client.Schema
	cols    []detect.Column
	opt     detect.Options
	reading *detect.Parser
	format  format

	// The columns that receive record metadata, or -1 if there is no such column.
	time, key, partition, offset, clockOK int
	alwaysReceiptTime                     bool // always use the time of receipt
	part                                  string
	body                                  []byte // body of the current record
	validText                             bool   // the current record is valid text
	filled                                []bool // columns that the current record has set
	headers                               []headerColumn
	change                                ingest.Change // effect of the current record

	// For records with a schema or an envelope.
	fields         jsonFormat // maps the names of fields to columns
	connectSchemas map[string]*connectSchema
	placeholder    placeholder
	storesWrapper  bool // the relation has columns for Kafka Connect's schema and payload
	storesEvents   bool // the relation has columns for the members of a change event
}

// New returns a Decoder that turns the records of source s into rows of schema. part is the name of
// the source's partition, if it has any.
func New(rule frame.Rule, s *settings.Source, part string, schema *client.Schema) (
	*Decoder, error,
) {
	z := &Decoder{
		rule: rule, schema: schema, part: part,
		opt:    detect.Options{Decimal: rule.Decimal, Dates: rule.Dates, Zone: rule.Zone},
		filled: make([]bool, len(schema.Types)),
		fields: jsonFormat{columns: map[string]int{}}, placeholder: newPlaceholder(rule.Unavailable),
	}
	if err := z.opt.Check(); err != nil {
		return nil, fmt.Errorf("source %s, frame %q: %s", s.Name, rule,
			strings.TrimPrefix(err.Error(), "--"))
	}
	z.reading = detect.NewParser(z.opt)
	for i, c := range schema.Relation.Columns {
		z.cols = append(z.cols, detect.Column{Name: c.Name, Type: schema.Types[i], NotNull: c.NotNull})
	}
	z.findEnvelopeColumns()
	err := z.findMetadataColumns(s)
	if err == nil {
		err = cmp.Or(z.findHeaderColumns(), z.checkEventTarget(s))
	}
	switch {
	case err != nil:
	case s.Match != "" && rule.Format != "" && rule.Format != frame.Text:
		err = fmt.Errorf("match applies only to text frames, not to %s", rule.Format)
	case s.Match != "":
		z.format, err = newPatternFormat(z, s.Match)
	case rule.Format.HasSchemas() || s.Registers != nil:
		z.format = newJSONFormat(z)
	case rule.Format == frame.CSV:
		z.format, err = newCSVFormat(z)
	case rule.Format == frame.OCMF:
		z.format, err = newOCMFFormat(z)
	default:
		z.format, err = newTextFormat(z)
	}
	if err != nil {
		return nil, fmt.Errorf("source %s: %w", s.Name, err)
	}
	return z, nil
}

var _ ingest.Decoder = (*Decoder)(nil)

// findMetadataColumns finds the columns that receive a record's key, partition, offset, time of
// receipt and clock status.
func (s *Decoder) findMetadataColumns(from *settings.Source) (err error) {
	for _, c := range []struct {
		column *int
		name   string
		kinds  []value.Kind
	}{
		{&s.key, s.rule.Key, []value.Kind{
			value.Text, value.Bytea, value.Int4, value.Int8, value.UUID, value.JSONB,
		}},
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
	s.time, s.alwaysReceiptTime = -1, from.Time == received
	var names []string
	for i, t := range s.schema.Types {
		if isTimestamp(t) {
			s.time, names = i, append(names, s.cols[i].Name)
		}
	}
	if from.Time == "" {
		// Default to the time of receipt only for text, where the settings determine whether a record has
		// a timestamp. In other formats a field may be missing by mistake. Polled readings also take the
		// time of receipt, since they are as old as the response.
		if len(names) != 1 || s.rule.Format != "" && s.rule.Format != frame.Text {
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
	return fmt.Errorf("%s has several timestamp columns: use time = %q to choose the one for the "+
		"time of receipt (%s)", s.schema.Relation.Name, names[0], strings.Join(names, ", "))
}

// column returns the index of the column that a setting names, and checks its type. It returns -1
// if name is empty.
func (s *Decoder) column(name string, kinds []value.Kind) (int, error) {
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

// isMetadata reports whether column i is always filled from record metadata.
func (s *Decoder) isMetadata(i int) bool {
	return i == s.key || i == s.partition || i == s.offset || i == s.clockOK ||
		i == s.time && s.alwaysReceiptTime ||
		slices.ContainsFunc(s.headers, func(h headerColumn) bool { return h.column == i })
}

// freeColumns returns the columns that only the body of a record can fill.
func (s *Decoder) freeColumns() (free []int) {
	for i := range s.cols {
		if !s.isMetadata(i) && i != s.time {
			free = append(free, i)
		}
	}
	return free
}

// Change returns the effect of the record that was decoded last. See ingest.ChangeOf.
func (s *Decoder) Change(*record.Record) ingest.Change { return s.change }

// Decode implements ingest.Decoder.
func (s *Decoder) Decode(r *record.Record, row []value.Datum) error {
	clear(s.filled)
	for i := range row {
		row[i] = value.NullDatum
	}
	s.change = ingest.Change{}
	if r.Body == nil {
		return s.decodeTombstone(r, row)
	}
	var err error
	text := string(r.Body)
	if body, ok := s.structured(r, text); ok {
		err = s.fillStructured(r, body, row)
	} else {
		s.body, s.validText = r.Body, value.ValidText(r.Body)
		err = s.format.fill(s, text, row)
	}
	if err != nil || s.change.Action != ingest.Put {
		return err
	}
	if err := s.fillMetadata(r, row); err != nil {
		return err
	}
	return s.checkMissing(row)
}

// checkMissing refuses a NULL that an INSERT of the record's fields would not have stored.
func (s *Decoder) checkMissing(row []value.Datum) error {
	for i := range row {
		switch c := &s.schema.Relation.Columns[i]; {
		case !row[i].IsNull() || slices.Contains(s.change.Unchanged, i):
		case c.NotNull:
			return s.columnError(i, "no value, but the column is NOT NULL")
		case c.HasDefault && !s.filled[i] && !s.isMetadata(i) &&
			!detect.IsIgnored(s.rule.Ignore, c.Name):
			return s.columnError(i, "missing, and signed rows do not get its default: send it, or add "+
				"ignore="+c.Name+" to the frame to store NULL")
		}
	}
	return nil
}

// fillMetadata fills the columns that receive record metadata.
func (s *Decoder) fillMetadata(r *record.Record, row []value.Datum) error {
	if i := s.time; i >= 0 && !s.filled[i] && !r.At.IsZero() {
		if err := s.fit(i, value.NewInt(s.schema.Types[i].Kind, r.At.UnixMicro()), row); err != nil {
			return err
		}
	}
	if s.clockOK >= 0 {
		row[s.clockOK] = value.NewBool(!r.ClockUnverified)
	}
	if s.offset >= 0 {
		row[s.offset] = value.NewInt8(r.Next - 1)
	}
	if i := s.partition; i >= 0 {
		d, err := value.Parse(s.part, s.schema.Types[i])
		if err != nil {
			return &record.DecodeError{Column: s.cols[i].Name, Reason: err.Msg}
		}
		row[i] = d
	}
	if s.key >= 0 && r.Key != nil {
		if err := s.fillKeyColumn(r, row); err != nil {
			return err
		}
	}
	return s.fillHeaders(r, row)
}

// fit stores d in column i, within the length, precision or syntax that its type declares. The
// network would refuse the whole batch for a value outside of those.
func (s *Decoder) fit(i int, d value.Datum, row []value.Datum) error {
	d, err := s.schema.Types[i].FitExact(d, false)
	if err != nil {
		return s.columnError(i, err.Msg)
	}
	row[i] = d
	return nil
}

// set parses text as the value of column i.
func (s *Decoder) set(i int, text string, row []value.Datum) error {
	s.filled[i] = true
	if s.isNullText(text) {
		return nil
	}
	t := s.schema.Types[i]
	if t.Kind == value.JSONB || t.Elem == value.JSONB {
		return s.parse(i, text, row)
	}
	d, reason := s.parseField(text, t)
	rounded := s.reading.Rounded()
	if reason != "" {
		return s.columnError(i, reason)
	}
	row[i] = d
	if rounded {
		return s.noteRounding(i, text, d)
	}
	return nil
}

// noteRounding refuses a plain field that column i would store as d, unless rounding is asked for.
func (s *Decoder) noteRounding(i int, text string, d value.Datum) error {
	if s.rule.Round {
		return nil
	}
	return s.columnError(i, fmt.Sprintf("%.60q would be rounded to %.60s: change the column's type, "+
		"or add round to the frame to drop the digits", text, value.Format(d)))
}

func (s *Decoder) isNullText(text string) bool { return slices.Contains(s.rule.Null, text) }

// parseField parses text as type t by the rules of the frame. If that fails, reason explains why.
func (s *Decoder) parseField(text string, t value.Type) (_ value.Datum, reason string) {
	if isTimestamp(t) && s.rule.Epoch != "" {
		_, fraction, _ := strings.Cut(text, ".")
		rounds := len(strings.TrimRight(fraction, "0")) > epochShift[s.rule.Epoch]
		if micros, ok := parseEpoch(text, s.rule.Epoch); ok && rounds && !s.rule.Round {
			return value.NullDatum, roundingError(text, t).Error()
		} else if ok && !t.Declared() {
			return value.NewInt(t.Kind, micros), ""
		} else if ok { // a lower precision rounds
			return s.reading.Typed(value.Format(value.NewInt(t.Kind, micros)), t)
		}
	}
	if t.Kind == value.Text && !t.Declared() && s.validText {
		return value.NewText(text), ""
	}
	if s.rule.Decimal != "," {
		if d, ok := parseFast(text, t); ok {
			return d, ""
		}
	}
	d, reason := s.reading.Datum(text, t)
	if s.reading.Unresolved() {
		s.reading = detect.NewParser(s.opt)
		reason = fmt.Sprintf("%q is ambiguous: add %s to the frame", text,
			disambiguatingOption(t, reason))
	}
	return d, reason
}

// disambiguatingOption returns the option that would make a value of type t unambiguous.
func disambiguatingOption(t value.Type, reason string) string {
	switch {
	case reason != "":
		return "zone=, such as zone=Europe/Berlin or zone=UTC"
	case t.Kind == value.Date || isTimestamp(t):
		return "dates=dmy, dates=mdy or dates=ymd"
	}
	return "decimal=. or decimal=,"
}

func isTimestamp(t value.Type) bool {
	return t.Kind == value.TimestampTZ || t.Kind == value.Timestamp
}

// epochShift is the power of ten that converts each unit of the option epoch to microseconds.
var epochShift = map[string]int{"s": 6, "ms": 3, "us": 0}

// parseEpoch parses a Unix time in seconds, milliseconds or microseconds, as unit specifies.
func parseEpoch(text, unit string) (micros int64, ok bool) {
	integer, fraction, _ := strings.Cut(text, ".")
	shift := epochShift[unit]
	if strings.Trim(fraction, "0123456789") != "" || !strings.ContainsAny(text, "0123456789") {
		return 0, false
	}
	fraction += "000000"
	micros, err := strconv.ParseInt(integer+fraction[:shift], 10, 64)
	// Timestamps outside the years 1 to 9999 have no text form that can be parsed again.
	return micros, err == nil && micros > -62_135_596_800_000_000 && micros < 253_402_300_800_000_000
}

// parse parses text as the value of column i, using the SQL input syntax.
func (s *Decoder) parse(i int, text string, row []value.Datum) error {
	d, err := value.ParseLossless(text, s.schema.Types[i])
	if err != nil {
		return s.columnError(i, err.Msg)
	}
	row[i] = d
	if detect.Rounds(text, s.schema.Types[i], d) {
		return s.noteRounding(i, text, d)
	}
	return nil
}

func (s *Decoder) columnError(i int, reason string) error {
	return &record.DecodeError{Column: s.cols[i].Name, Reason: reason}
}

// ignored reports whether the rule allows a field without a matching column to be ignored.
func (s *Decoder) ignored(name string) bool {
	return slices.Contains(s.rule.Ignore, "*") || detect.IsIgnored(s.rule.Ignore, name)
}

// columnForField returns the column for the named field, or -1 if the field is ignored.
func (s *Decoder) columnForField(name string) (int, error) {
	i := detect.FindColumn(s.cols, name)
	if i >= 0 && !s.isMetadata(i) {
		return i, nil
	}
	if s.ignored(name) {
		return -1, nil
	}
	why := "no such column"
	if i >= 0 {
		why = "the column is filled from the record's metadata"
	}
	return -1, &record.DecodeError{
		Column: name, Reason: fmt.Sprintf("%s: %s; to ignore the field, add ignore=%s to the frame",
			s.schema.Relation.Name, why, name),
	}
}
