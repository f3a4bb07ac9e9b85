package decode

import (
	"bytes"
	"encoding/json"
	"fmt"

	"weir/edge/frame"
	"weir/edge/record"
	"weir/stream/value"
)

// deleted fills the key of the row that a record without a value deletes: with the message's key,
// which is the text of the column, or an object of JSON that names several.
func (s *Shape) deleted(r *record.Record, row []value.Datum) error {
	key := s.schema.Relation.Key
	switch {
	case !s.schema.IsTable():
		return &record.Bad{Reason: "a null value stands for a deletion, which a stream does not take"}
	case len(key) == 0:
		return &record.Bad{Reason: "a null value stands for a deletion, but the table has no primary key"}
	case r.Key == nil:
		return &record.Bad{Reason: "a null value without a key deletes nothing"}
	}
	s.body, s.clean = r.Key, value.ValidText(r.Key)
	if err := s.keyed(bytes.TrimSpace(r.Key), key, row); err != nil {
		return err
	}
	if err := s.beside(r, row); err != nil {
		return err
	}
	for _, k := range key {
		if row[k].IsNull() {
			return &record.Bad{Column: s.cols[k].Name, Reason: fmt.Sprintf("the key %.60q has no value "+
				"for this column of the primary key", r.Key)}
		}
	}
	return nil
}

// keyed reads the key of a message.
func (s *Shape) keyed(text []byte, key []int, row []value.Datum) error {
	if len(text) > 0 && text[0] == '{' {
		return newMembers(s).fill(s, string(text), row)
	}
	var open []int // columns that nothing beside the text fills
	for _, k := range key {
		if !s.given(k) {
			open = append(open, k)
		}
	}
	switch {
	case len(open) == 0:
		return nil
	case len(open) > 1:
		return &record.Bad{Reason: fmt.Sprintf("the primary key has %d columns: the key of a message "+
			"that deletes a row must be a JSON object that names them", len(key))}
	}
	if inner := ""; s.rule.Fields == frame.JSON && json.Unmarshal(text, &inner) == nil {
		return s.set(open[0], inner, row)
	}
	return s.set(open[0], string(s.body), row)
}
