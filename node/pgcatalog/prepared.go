package pgcatalog

import (
	"weir/node/pgwire"
)

// cursors returns the rows of pg_cursors.
func (t *tables) cursors() (out []row) {
	for _, c := range t.Client.Cursors() {
		text, scroll := c.Describe()
		out = append(out, row{
			"name": c.Name, "statement": text, "is_holdable": c.Hold, "is_scrollable": scroll,
			"creation_time": c.At,
		})
	}
	return out
}

// statements returns the rows of pg_prepared_statements.
func (t *tables) statements() (out []row) {
	byID := typeNamesByOID()
	for _, s := range t.Client.Statements() {
		names := []string{}
		for _, p := range s.Params {
			names = append(names, byID[digitsOf(int(pgwire.OID(p)))])
		}
		out = append(out, row{
			"name": s.Name, "statement": s.Text, "prepare_time": s.At, "parameter_types": names,
			"from_sql": s.SQL,
		})
	}
	return out
}
