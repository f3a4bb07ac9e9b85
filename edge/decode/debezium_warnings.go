package decode

import (
	"slices"

	"weir/edge/record"
	"weir/stream/value"
)

// The warnings about information that is lost before Kafka has the record. Each has the name of a
// column as its argument.
const (
	warnDefault = "column %q has its default value, which Kafka Connect also sends in place of NULL " +
		"unless replace.null.with.default=false is set for the converter and for each transformation"
	warnOmittedArray = "column %q is NULL, which Debezium also sends for a large array that an " +
		"update has not changed, unless you set REPLICA IDENTITY FULL on the source table"
	warnNullElements = "column %q has an array of NULLs, which Debezium also sends for an array of " +
		"several dimensions"
	warnAbsent = "the change events have no field for column %q, so it is NULL: Debezium omits " +
		"columns of types that it does not know, unless include.unknown.datatypes=true"
	warnDouble = "column %q receives floating-point numbers, so digits may have been lost: if the " +
		"source column is a decimal, set decimal.handling.mode=string in Debezium"
	warnMillis = "column %q receives only milliseconds: if the source column is more precise, " +
		"remove time.precision.mode=connect from Debezium's settings"
	warnFlattened = "field %q suggests flattened events of Debezium without a schema: add flattened " +
		"to the frame, or decimals, bytes and JSON may be stored in their encoded form"
)

// warning identifies a message that is logged once.
type warning struct{ format, name string }

func (s *Decoder) warn(format, name string) {
	if w := (warning{format, name}); s.Log != nil && !s.warned[w] {
		s.warned[w] = true
		s.Log(format, name)
	}
}

// checkField warns if the field that column c has received may differ from its origin.
func (s *Decoder) checkField(c int, v record.Value) {
	t, name := s.schema.Types[c], s.cols[c].Name
	switch {
	case v.Default && v.Kind == record.Null:
		s.keepsNulls = true
	case v.Default && !s.keepsNulls:
		s.warn(warnDefault, name)
	}
	if !s.rule.Debezium {
		return
	}
	isSet := func(item record.Value) bool { return expand(item).Kind != record.Null }
	switch {
	case t.Kind == value.Array:
		if items := expand(v).Items; len(items) > 0 && !slices.ContainsFunc(items, isSet) {
			s.warn(warnNullElements, name)
		}
	case t.Kind == value.Numeric && v.Kind == record.Float && v.Logical == "":
		s.warn(warnDouble, name)
	case v.Logical == "org.apache.kafka.connect.data.Timestamp",
		v.Logical == "org.apache.kafka.connect.data.Time":
		s.warn(warnMillis, name)
	}
}

// withPlaceholder lists the elements of the arrays for which Debezium has a placeholder.
var withPlaceholder = []value.Kind{
	value.Text, value.Int4, value.Int8, value.UUID, value.JSONB, value.Bytea, value.Date,
}

// checkRow warns of the columns that a change event may have left NULL by mistake. partial is true
// if the event may be an update for which the database did not send the old row.
func (s *Decoder) checkRow(row []value.Datum, partial bool) {
	for c, t := range s.schema.Types {
		switch {
		case !row[c].IsNull() || s.isMetadata(c) || c == s.time:
		case !s.filled[c]:
			s.warn(warnAbsent, s.cols[c].Name)
		case partial && t.Kind == value.Array && !slices.Contains(withPlaceholder, t.Elem):
			s.warn(warnOmittedArray, s.cols[c].Name)
		}
	}
}
