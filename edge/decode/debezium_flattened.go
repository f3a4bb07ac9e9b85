package decode

import (
	"slices"

	"weir/client/detect"
	"weir/edge/ingest"
	"weir/edge/record"
	"weir/stream/value"
)

// deletedField is the field with which Debezium's ExtractNewRecordState marks the old row of a
// deletion, if it is told to rewrite deletions. The other fields of that row may be made up.
const deletedField = "__deleted"

// errFlattened refuses a record that only Debezium can have written, if the frame does not say so.
var errFlattened = &record.DecodeError{
	Reason:      "the record is a flattened change event of Debezium: add flattened to the frame",
	ChangeEvent: true,
}

// isMarked reports whether v has deletedField. For a relation with such a column, it is just data.
func (s *Decoder) isMarked(v record.Value) bool {
	return v.Field(deletedField).Kind != record.Null && detect.FindColumn(s.cols, deletedField) < 0
}

// fillRewrittenDeletion deletes the row that v marks as deleted.
func (s *Decoder) fillRewrittenDeletion(r *record.Record, v record.Value, row []value.Datum) error {
	switch key := s.schema.Relation.Key; {
	case !s.schema.IsTable() || len(key) == 0:
		return &record.DecodeError{Column: deletedField, Reason: "the record is a deletion, which " +
			"needs a table with a primary key, or a column of this name that stores the mark"}
	case slices.ContainsFunc(key, s.isMetadata):
		return s.decodeTombstone(r, row)
	}
	return s.fillDeletion(r, v, row)
}

// fillDeletion deletes the row with the key of the message, or else with that of the old row.
func (s *Decoder) fillDeletion(r *record.Record, before record.Value, row []value.Datum) error {
	key, err := s.eventKey(r)
	if err != nil {
		return err
	}
	if s.change.Action = ingest.Delete; key.Kind != record.Struct {
		key = before
	}
	return s.fillPrimaryKey(key, row)
}

// keepUnchanged handles Debezium's placeholder as the value of column c.
func (s *Decoder) keepUnchanged(c int) error {
	if !s.rule.Debezium {
		return errFlattened
	}
	if !s.schema.IsTable() || len(s.schema.Relation.Key) == 0 || s.isKey(c) {
		return s.columnError(c, "Debezium has omitted this unchanged value: set REPLICA IDENTITY FULL "+
			"on the source table")
	}
	s.filled[c] = true
	s.change.Unchanged = append(s.change.Unchanged, c)
	return nil
}

// fillFlattened decodes the new row of a change event.
func (s *Decoder) fillFlattened(r *record.Record, after record.Value, row []value.Datum) error {
	if _, err := s.eventKey(r); err != nil {
		return err
	}
	if err := s.fillFields(after, row); err != nil {
		return err
	}
	return s.checkRow(row, true)
}
