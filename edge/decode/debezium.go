package decode

import (
	"cmp"
	"crypto/md5"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"weir/client/detect"
	"weir/edge/ingest"
	"weir/edge/record"
	"weir/edge/settings"
	"weir/stream/value"
)

// defaultPlaceholder is the default of Debezium's unavailable.value.placeholder. It stands for a
// large value that an update has not changed, and that PostgreSQL therefore does not send.
const defaultPlaceholder = "__debezium_unavailable_value"

// placeholder holds the forms that the placeholder takes in columns of different types.
type placeholder struct {
	text    string
	strings []string // text itself, encoded as bytes, as an hstore, and as an element of uuid[]
}

func newPlaceholder(text string) placeholder {
	text = cmp.Or(text, defaultPlaceholder)
	id := md5.Sum([]byte(text)) // a UUID of version 3, as Java's UUID.nameUUIDFromBytes makes it
	id[6], id[8] = id[6]&0x0f|0x30, id[8]&0x3f|0x80
	return placeholder{text, []string{
		text, base64.StdEncoding.EncodeToString([]byte(text)), hex.EncodeToString([]byte(text)),
		fmt.Sprintf("{%q:%[1]q}", text), value.Format(value.NewBytes(value.UUID, id[:])),
	}}
}

// isPlaceholder reports whether a field stands for an unchanged value.
func (s *Decoder) isPlaceholder(v record.Value) bool {
	p := &s.placeholder
	isString := func(v record.Value) bool {
		return (v.Kind == record.String || v.Kind == record.Bytes) && slices.Contains(p.strings, v.Text)
	}
	switch v = expand(v); {
	case v.Kind == record.Struct:
		return len(v.Names) == 1 && v.Names[0] == p.text
	case v.Kind != record.List:
		return isString(v)
	case len(v.Items) == len(p.text): // an array of integers holds the placeholder's bytes
		same := true
		for i, item := range v.Items {
			same = same && item.Text == strconv.Itoa(int(int8(p.text[i])))
		}
		if same {
			return true
		}
	}
	return len(v.Items) == 1 && isString(expand(v.Items[0]))
}

// isPlaceholderText is isPlaceholder for valid JSON. It spares most values from being parsed.
func (s *Decoder) isPlaceholderText(raw string) bool {
	if raw[0] == '"' {
		return slices.Contains(s.placeholder.strings, raw[1:len(raw)-1])
	}
	// The longest form is the list of the placeholder's bytes, such as [95, 95, 100].
	return (raw[0] == '[' || raw[0] == '{') && len(raw) <= 64+8*len(s.placeholder.text) &&
		s.isPlaceholder(record.Value{Kind: record.JSON, Text: raw})
}

// checkEventTarget checks that change events can be applied to the relation.
func (s *Decoder) checkEventTarget(from *settings.Source) error {
	switch rel := s.schema.Relation; {
	case !s.rule.Debezium || !s.schema.IsTable():
		return nil
	case len(rel.Key) == 0:
		return fmt.Errorf("debezium needs a primary key in table %s, the same as in the source table",
			rel.Name)
	case from.OnConflict == settings.OnConflictRefuse:
		return errors.New(`debezium replaces rows, which on_conflict = "refuse" forbids`)
	case slices.ContainsFunc(rel.Key, s.isMetadata):
		return fmt.Errorf("debezium needs the primary key of %s to be filled from the events, not from "+
			"metadata", rel.Name)
	}
	return nil
}

// eventOps lists the operations: create, read in a snapshot, update, delete and truncate.
var eventOps = []string{"c", "r", "u", "d", "t"}

func isEvent(v record.Value) bool {
	return expand(v.Field("op")).Kind == record.String && (slices.Contains(v.Names, "after") ||
		slices.Contains(v.Names, "before") || slices.Contains(v.Names, "source"))
}

// isUnexpectedEvent reports whether v is a change event for which the relation has no columns. With
// ignore=*, it would become a row of NULLs.
func (s *Decoder) isUnexpectedEvent(v record.Value) bool {
	op := expand(v.Field("op")).Text
	return !s.storesEvents && slices.Contains(eventOps, op) &&
		(expand(v.Field("after")).Kind == record.Struct ||
			expand(v.Field("before")).Kind == record.Struct ||
			op == "t" && expand(v.Field("source")).Kind == record.Struct)
}

func (s *Decoder) isKey(column int) bool { return slices.Contains(s.schema.Relation.Key, column) }

// fillEvent decodes a change event of Debezium.
func (s *Decoder) fillEvent(r *record.Record, event record.Value, row []value.Datum) error {
	if !isEvent(event) {
		return &record.DecodeError{Reason: "the record is not a change event with op, before and " +
			"after: if the connector flattens its events, add flattened to the frame"}
	}
	op := expand(event.Field("op")).Text
	before, after := expand(event.Field("before")), expand(event.Field("after"))
	switch {
	case !slices.Contains(eventOps, op):
		return &record.DecodeError{Reason: fmt.Sprintf("a change event has the unknown op %.10q", op)}
	case !s.schema.IsTable() && op != "c" && op != "r":
		return &record.DecodeError{
			Reason: "the event changes or deletes rows, which a stream cannot do: use a table",
		}
	case op == "t" && r.Partitioned:
		return &record.DecodeError{Reason: "the source table was truncated, but the topic has several " +
			"partitions, so it is not known which rows came before: use a topic with one partition"}
	case op == "t":
		s.change.Action = ingest.Truncate
		return nil
	case op == "d":
		return s.fillDeletion(r, before, row)
	}
	if _, err := s.eventKey(r); err != nil {
		return err
	}
	if after.Kind != record.Struct {
		if after.Kind == record.Invalid {
			return &record.DecodeError{Reason: after.Text}
		}
		return &record.DecodeError{Reason: "the member after of the change event is not a row"}
	}
	if op == "u" && before.Kind == record.Struct { // otherwise, a new key comes as d and c
		if old := make([]value.Datum, len(row)); s.fillPrimaryKey(before, old) == nil {
			s.change.OldKey = old
		}
		clear(s.filled)
	}
	if err := s.fillFields(after, row); err != nil {
		return err
	}
	if err := s.checkRow(row, op == "u" && before.Kind != record.Struct); err != nil {
		return err
	}
	if old := s.change.OldKey; old != nil && !slices.ContainsFunc(s.schema.Relation.Key,
		func(k int) bool { return !value.Equal(old[k], row[k]) }) {
		s.change.OldKey = nil
	}
	return nil
}

// eventKey returns the fields of a message's key, or Null if it has none. They must be the table's
// primary key: in the old row of an event, Debezium may fill all other columns with made-up values.
func (s *Decoder) eventKey(r *record.Record) (record.Value, error) {
	key, ok := s.structuredKey(r)
	if key = expand(key); !ok || !s.schema.IsTable() || !isRow(key) {
		return record.Value{}, nil
	}
	names := key.Names
	if len(names) != len(s.schema.Relation.Key) || slices.ContainsFunc(names, func(name string) bool {
		return !s.isKey(detect.FindColumn(s.cols, name))
	}) {
		return key, &record.DecodeError{Reason: fmt.Sprintf("the key of the events is (%.200s): %s "+
			"needs the same primary key", strings.Join(names, ", "), s.schema.Relation.Name)}
	}
	return key, nil
}

// fillPrimaryKey fills the columns of the primary key from the fields of v, and skips the others.
func (s *Decoder) fillPrimaryKey(v record.Value, row []value.Datum) error {
	for n, name := range v.Names {
		if c := detect.FindColumn(s.cols, name); s.isKey(c) {
			if err := s.assign(c, v.Items[n], row); err != nil {
				return err
			}
		}
	}
	for _, k := range s.schema.Relation.Key {
		if row[k].IsNull() {
			return s.columnError(k, "the event lacks the old value of this column of the primary key")
		}
	}
	return nil
}
