package sealed

import "strings"

// Table is the name of the table of envelopes. It is in the same schema as the streams with sealed
// values.
const Table = "sealed_keys"

// Columns is the column list of Table.
const Columns = "key_id bytea PRIMARY KEY, envelope bytea NOT NULL"

// TableOf returns the SQL name of the table of envelopes for a relation, given the relation's SQL
// name with or without a schema.
func TableOf(relation string) string {
	dot := "."
	if strings.HasSuffix(relation, `"`) {
		dot = `."`
	}
	if at := strings.LastIndex(relation, dot); at >= 0 {
		return relation[:at+1] + Table
	}
	return Table
}
