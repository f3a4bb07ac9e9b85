package decode

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"

	"weir/edge/frame"
	"weir/edge/ingest"
	"weir/edge/record"
	"weir/stream/value"
)

// decodeTombstone fills in the primary key of the row that a record with a null value deletes. It
// takes the values from the message key, which is either the text of the key column or a JSON
// object that names the key columns.
func (s *Decoder) decodeTombstone(r *record.Record, row []value.Datum) error {
	key := s.schema.Relation.Key
	s.change.Action = ingest.Delete
	switch {
	case s.rule.Debezium && !s.rule.Flattened && (!s.schema.IsTable() || r.Key == nil):
		// It repeats a deletion.
		s.change.Action = ingest.Ignore
		return nil
	case !s.schema.IsTable():
		return &record.DecodeError{
			Reason: "a null value means a deletion, but rows cannot be deleted from a stream",
		}
	case len(key) == 0:
		return &record.DecodeError{
			Reason: "a null value means a deletion, but the table has no primary key",
		}
	case r.Key == nil:
		return &record.DecodeError{Reason: "a null value without a key deletes nothing"}
	}
	s.body, s.validText = r.Key, value.ValidText(r.Key)
	if err := s.decodeKey(r, key, row); err != nil {
		return err
	}
	if err := s.fillMetadata(r, row); err != nil {
		return err
	}
	for _, k := range key {
		if row[k].IsNull() {
			return &record.DecodeError{
				Column: s.cols[k].Name,
				Reason: fmt.Sprintf("the key %.60q has no value "+
					"for this column of the primary key", r.Key),
			}
		}
	}
	return nil
}

func (s *Decoder) isFromBody(column int) bool { return !s.isMetadata(column) }

// decodeKey parses a message key into the primary key columns of row.
func (s *Decoder) decodeKey(r *record.Record, key []int, row []value.Datum) error {
	text := bytes.TrimSpace(r.Key)
	typed, ok := s.structuredKey(r)
	if fields := expand(typed); ok && isRow(fields) && slices.ContainsFunc(key, s.isFromBody) {
		if s.rule.Debezium {
			if _, err := s.eventKey(r); err != nil {
				return err
			}
		}
		return s.fillFields(fields, row)
	}
	if !ok && len(text) > 0 && text[0] == '{' {
		return newJSONFormat(s).fill(s, string(text), row)
	}
	unfilled := slices.DeleteFunc(slices.Clone(key), s.isMetadata)
	switch {
	case len(unfilled) == 0:
		return nil
	case ok && (len(unfilled) == 1 || typed.Kind == record.Invalid):
		return s.assign(unfilled[0], typed, row)
	case len(unfilled) > 1:
		return &record.DecodeError{Reason: fmt.Sprintf(
			"the primary key has %d columns: the key of a message "+
				"that deletes a row must be a JSON object that names them", len(key))}
	}
	if inner := ""; s.rule.Format == frame.JSON && string(text) != "null" &&
		json.Unmarshal(text, &inner) == nil {
		return s.set(unfilled[0], inner, row)
	}
	return s.set(unfilled[0], string(s.body), row)
}
