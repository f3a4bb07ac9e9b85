package decode

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"

	"weir/client/detect"
	"weir/edge/frame"
	"weir/edge/record"
	"weir/stream/value"
)

const needsRegistry = "has the wire format of a Schema Registry: read it from a kafka: address " +
	"with the option registry=URL"

// isFramed reports whether b starts like the wire format of a Schema Registry: a zero byte and a
// schema ID of four bytes.
func isFramed(b []byte) bool { return len(b) >= 5 && b[0] == 0 }

// structured returns the body of a record if it has a schema or an envelope. ok is false for other
// records, which s.format decodes.
func (s *Decoder) structured(r *record.Record, text string) (body record.Value, ok bool) {
	switch format := s.rule.Format; {
	case r.Value != nil && r.Value.Kind == record.JSON:
		body = document(r.Value.Text)
	case r.Value != nil:
		return *r.Value, true
	case !format.HasSchemas():
		return body, false
	case isFramed(r.Body):
		return invalid("the record " + needsRegistry), true
	case format != frame.JSON:
		return invalid("the record lacks the schema ID with which a Schema Registry's serializer "+
			"begins %s", format), true
	case s.rule.Debezium || s.mayHaveEnvelope(text) || strings.Contains(text, deletedField):
		body = document(text)
	default:
		return body, false
	}
	top := expand(body)
	if s.rule.Debezium || !s.storesWrapper {
		if payload, wrapped := s.unwrap(top); wrapped {
			return payload, true
		}
	}
	if top.Kind == record.Struct {
		body = top
	}
	return body, r.Value != nil || s.rule.Debezium || s.isUnexpectedEvent(top) || s.isMarked(top)
}

// mayHaveEnvelope is a quick test that spares most plain JSON a second scan. An event is looked for
// only where its members would be ignored, or else would get the advice to ignore them.
func (s *Decoder) mayHaveEnvelope(text string) bool {
	first := text[min(len(text), skipSpace(text, skipSpace(text, 0)+1)):]
	if strings.HasPrefix(first, `"schema"`) || strings.HasPrefix(first, `"payload"`) {
		return !s.storesWrapper
	}
	return !s.storesEvents && (s.rule.Ignore != nil || strings.HasPrefix(first, `"before"`)) &&
		strings.Contains(text, `"op"`)
}

// findEnvelopeColumns determines whether the relation is meant to store envelopes as they are.
func (s *Decoder) findEnvelopeColumns() {
	has := func(name string) bool { return detect.FindColumn(s.cols, name) >= 0 }
	s.storesWrapper = has("payload") && (has("schema") || s.ignored("schema")) ||
		has("schema") && s.ignored("payload")
	s.storesEvents = has("before") || has("after") || has("op")
}

// fillStructured decodes a body that structured has returned.
func (s *Decoder) fillStructured(r *record.Record, body record.Value, row []value.Datum) error {
	switch top := expand(body); {
	case top.Kind == record.Invalid:
		return &record.DecodeError{Reason: top.Text}
	case top.Kind == record.Null: // some converters wrap the null value of a tombstone
		return s.decodeTombstone(r, row)
	case s.isMarked(top) && !s.rule.Debezium:
		return errFlattened
	case s.isMarked(top) && expand(top.Field(deletedField)).Text == "true":
		return s.fillRewrittenDeletion(r, top, row)
	case s.rule.Flattened && isRow(top) && !s.isUnexpectedEvent(top):
		return s.fillFlattened(r, top, row)
	case s.rule.Debezium:
		return s.fillEvent(r, top, row)
	case s.isUnexpectedEvent(top):
		return &record.DecodeError{
			Reason:      "the record is a change event of Debezium: add debezium to the frame to apply it",
			ChangeEvent: true,
		}
	case isRow(top):
		return s.fillFields(top, row)
	}
	free := s.freeColumns()
	if len(free) != 1 {
		return &record.DecodeError{Reason: fmt.Sprintf("the record is a single value, but %s has %d "+
			"columns to fill", s.schema.Relation.Name, len(free))}
	}
	return s.assign(free[0], body, row)
}

// isRow reports whether v has fields, and is not a scalar that is encoded as a structure.
func isRow(v record.Value) bool {
	if v.Kind != record.Struct {
		return false
	}
	from, _ := resolve(v)
	return from.kind == value.Record
}

// fillFields stores each field of a structure in its column.
func (s *Decoder) fillFields(v record.Value, row []value.Datum) error {
	for n, name := range v.Names {
		c, err := s.fields.column(s, n, name)
		switch {
		case err != nil || c < 0:
		case s.filled[c]:
			return s.columnError(c, "two members for one column")
		case s.isPlaceholder(v.Items[n]):
			err = s.keepUnchanged(c)
		default:
			err = cmp.Or(s.assign(c, v.Items[n], row), s.checkField(c, v.Items[n]))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// assign stores a value in column i.
func (s *Decoder) assign(i int, v record.Value, row []value.Datum) (err error) {
	s.filled[i] = true
	if row[i], err = s.convert(v, s.schema.Types[i]); err != nil {
		return s.columnError(i, err.Error())
	}
	return nil
}

// structuredKey returns the key of a record if it has a schema, or is a JSON object in a source of
// change events.
func (s *Decoder) structuredKey(r *record.Record) (key record.Value, ok bool) {
	switch {
	case r.KeyValue != nil && r.KeyValue.Kind == record.JSON:
		key = document(r.KeyValue.Text)
	case r.KeyValue != nil:
		return *r.KeyValue, true
	case !s.rule.Format.HasSchemas():
		return key, false
	case isFramed(r.Key):
		return invalid("the key is binary, or " + needsRegistry), true
	case bytes.HasPrefix(bytes.TrimSpace(r.Key), []byte("{")):
		key = document(string(r.Key))
	default:
		return key, false
	}
	if payload, wrapped := s.unwrap(expand(key)); wrapped {
		return payload, true
	}
	return key, r.KeyValue != nil || s.rule.Debezium
}

// fillKeyColumn stores the key of a record in the column that the option key names. A bytea column
// receives the bytes as they are, and a text column does too unless a Schema Registry encoded them.
func (s *Decoder) fillKeyColumn(r *record.Record, row []value.Datum) error {
	i := s.key
	kind := s.schema.Types[i].Kind
	if kind == value.Bytea || kind == value.Text && r.KeyValue == nil && value.ValidText(r.Key) {
		return s.fit(i, value.NewBytes(kind, r.Key), row)
	}
	key, ok := s.structuredKey(r)
	switch top := expand(key); {
	case !ok && !value.ValidText(r.Key):
		return s.columnError(i, "the key is not text: use type bytea")
	case !ok && kind == value.JSONB:
		key = document(string(r.Key))
	case !ok:
		key = record.Value{Kind: record.String, Text: string(r.Key)}
	case kind != value.JSONB && isRow(top) && len(top.Items) == 1:
		key = top.Items[0]
	}
	return s.assign(i, key, row)
}

// headerColumn is a column that receives a header.
type headerColumn struct {
	name   string
	column int
}

// findHeaderColumns resolves the option headers, whose elements are NAME or NAME:COLUMN.
func (s *Decoder) findHeaderColumns() error {
	for _, name := range s.rule.Headers {
		column := name
		if at := strings.LastIndexByte(name, ':'); at >= 0 {
			name, column = name[:at], name[at+1:]
		}
		i := detect.FindColumn(s.cols, column)
		if i < 0 {
			return fmt.Errorf("%s has no column %q: write headers=NAME:COLUMN", s.schema.Relation.Name,
				column)
		}
		if s.isMetadata(i) {
			return fmt.Errorf("column %s cannot receive header %q: it is filled from other metadata",
				s.cols[i].Name, name)
		}
		s.headers = append(s.headers, headerColumn{name, i})
	}
	return nil
}

// fillHeaders fills the columns that receive headers. As in Kafka's clients, the last header of a
// name counts.
func (s *Decoder) fillHeaders(r *record.Record, row []value.Datum) error {
	for _, h := range s.headers {
		var content []byte
		for _, one := range r.Headers {
			if one.Name == h.name {
				content = one.Value
			}
		}
		if content == nil {
			continue
		}
		v := record.Value{Kind: record.String, Text: string(content)}
		switch t := s.schema.Types[h.column]; {
		case t.Kind == value.Bytea:
			v.Kind = record.Bytes
		case !value.ValidText(content):
			return s.columnError(h.column, fmt.Sprintf("header %q is not text: use type bytea", h.name))
		case t.Kind == value.JSONB || t.IsJSON():
			v = document(v.Text)
		}
		if err := s.assign(h.column, v, row); err != nil {
			return err
		}
	}
	return nil
}
