package decode

import (
	"fmt"
	"slices"

	"weir/edge/record"
	"weir/stream/value"
)

// The signs that information was lost before Kafka had the record.
const (
	signOmittedArray = "it is NULL, which Debezium also sends for a large array that an update has " +
		"not changed, unless you set REPLICA IDENTITY FULL on the source table"
	signNullElements = "it is an array of NULLs, which Debezium also sends for an array of several " +
		"dimensions"
	signAbsent = "the event has no such field: Debezium omits columns of types that it does not " +
		"know, unless include.unknown.datatypes=true"
	signDouble = "it is a floating-point number, so digits may have been lost: if the source column " +
		"is a decimal, set decimal.handling.mode=string in Debezium"
	signMillis = "it has only milliseconds: if the source column is more precise, remove " +
		"time.precision.mode=connect from Debezium's settings"
)

// suspect refuses the value of column c for a sign of loss, unless the user has ruled that out.
func (s *Decoder) suspect(c int, sign string) error {
	name := s.cols[c].Name
	if slices.Contains(s.rule.Verified, name) {
		return nil
	}
	return s.columnError(c, fmt.Sprintf("%s. To store such values, even if the origin has others, "+
		"add verified=%s to the frame", sign, name))
}

// checkField refuses the field for column c if it may differ from its origin.
func (s *Decoder) checkField(c int, v record.Value) error {
	isSet := func(item record.Value) bool { return expand(item).Kind != record.Null }
	switch t := s.schema.Types[c]; {
	case !s.rule.Debezium:
	case t.Kind == value.Array:
		if items := expand(v).Items; len(items) > 0 && !slices.ContainsFunc(items, isSet) {
			return s.suspect(c, signNullElements)
		}
	case t.Kind == value.Numeric && v.Kind == record.Float && v.Logical == "":
		return s.suspect(c, signDouble)
	case v.Logical == "org.apache.kafka.connect.data.Timestamp",
		v.Logical == "org.apache.kafka.connect.data.Time":
		return s.suspect(c, signMillis)
	}
	return nil
}

// withPlaceholder lists the elements of the arrays for which Debezium has a placeholder.
var withPlaceholder = []value.Kind{
	value.Text, value.Int4, value.Int8, value.UUID, value.JSONB, value.Bytea, value.Date,
}

// checkRow refuses a change event that may have left a column NULL by mistake. partial is true if
// the event may be an update for which the database did not send the old row.
func (s *Decoder) checkRow(row []value.Datum, partial bool) (err error) {
	for c, t := range s.schema.Types {
		switch {
		case err != nil || !row[c].IsNull() || s.isMetadata(c) || c == s.time:
		case slices.Contains(s.change.Unchanged, c):
		case !s.filled[c]:
			err = s.suspect(c, signAbsent)
		case partial && t.Kind == value.Array && !slices.Contains(withPlaceholder, t.Elem):
			err = s.suspect(c, signOmittedArray)
		}
	}
	return err
}
