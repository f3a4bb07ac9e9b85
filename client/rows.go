package client

import (
	"io"

	"weir/client/api"
	"weir/client/rows"
	"weir/stream/value"
)

type (
	// Schema is a relation with its column types parsed.
	Schema = rows.Schema
	// Source reads rows from an input into columns.
	Source = rows.Source
	// InputError describes a line of input that cannot be converted to a row.
	InputError = rows.InputError
	// SourceOption changes how NewCSV and NewNDJSON read values.
	SourceOption = rows.Option
)

// Round lets columns round values, as in SQL. Without it, such a value is an *InputError.
const Round = rows.Round

// NewSchema parses the column types of a relation.
func NewSchema(rel *api.Relation) (*Schema, error) { return rows.NewSchema(rel) }

// ParseType parses a type name as PostgreSQL prints it: "bigint", "numeric(10,2)", "text[]".
func ParseType(text string) (value.Type, error) { return rows.ParseType(text) }

// NewCSV returns a Source for a CSV file whose first line names the columns, in any order. A column
// that is missing from the file is NULL. An empty field is NULL too, except in a text column, where
// it is the empty string if it is quoted or the column is NOT NULL.
func NewCSV(in io.Reader, schema *Schema, options ...SourceOption) (Source, error) {
	return rows.NewCSV(in, schema, options...)
}

// NewNDJSON returns a Source for newline-delimited JSON objects whose member names match the
// columns. A missing or null member is NULL, and numbers keep every digit. Strings are parsed like
// SQL literals, except that a string stays a JSON string in a jsonb column. Arrays fill array
// columns; objects and arrays are stored unchanged in jsonb columns. Empty lines are skipped.
func NewNDJSON(in io.Reader, schema *Schema, options ...SourceOption) Source {
	return rows.NewNDJSON(in, schema, options...)
}
