package postgres

import (
	"fmt"
	"math/big"
	"strings"

	"weir/internal/sqlquote"
	"weir/stream/row"
	"weir/stream/value"
)

// parseRow converts a row in PostgreSQL's text format, with a text for each replicated column, to a
// row of the network's table. A nil text is NULL.
func (t *table) parseRow(texts [][]byte) ([]value.Datum, error) {
	vals := make([]value.Datum, len(t.schema.Types))
	var failed error
	var bad *column
	for i, c := range t.columns {
		var err error
		if vals[c.at], err = t.parse(c, texts[i]); err != nil && failed == nil {
			failed, bad = err, c
		}
	}
	if failed != nil { // reported last, since the message needs the key
		return nil, t.valueError(vals, bad, failed)
	}
	return vals, nil
}

// parse converts a value. It fails if the network's column cannot hold exactly that value.
func (t *table) parse(c *column, text []byte) (value.Datum, error) {
	if text == nil {
		return value.NullDatum, nil
	}
	typ := t.schema.Types[c.at]
	d, invalid := value.Settings{}.ParseLossless(string(text), typ)
	switch {
	case invalid != nil:
		return value.NullDatum, fmt.Errorf("%.60q: %s", text, invalid.Msg)
	case !exact(string(text), d, c.source, typ):
		return value.NullDatum, fmt.Errorf("%.60q would be stored as %.60q", text, value.Format(d))
	}
	return d, nil
}

// valueError adds the row and the remedies to an error of parse.
func (t *table) valueError(vals []value.Datum, c *column, cause error) error {
	name, has, wider := sqlquote.Ident(c.Name), t.schema.Types[c.at], weirType(c.Type)
	if c.source == has {
		wider = "text"
	}
	alter := "ALTER TABLE " + relationSQL(t.name) + " ALTER COLUMN " + name
	remedy := alter + " TYPE " + wider + " USING "
	switch { // the values are copied again in any case
	case wider == "text" || has.Kind == c.source.Kind && has.Kind != value.Array:
		remedy += name + "::" + wider
	case c.inKey:
		remedy = "DROP TABLE " + relationSQL(t.name)
	case t.schema.Relation.Columns[c.at].NotNull:
		remedy = alter + " DROP NOT NULL; " + remedy + "NULL"
	default:
		remedy += "NULL"
	}
	return fmt.Errorf("column %s of table %s, in the row %s: %w. Correct the row in the database, "+
		"or run %s in the network", c.Name, t.name, t.keyText(vals), cause, remedy)
}

// family returns the same kind for types whose values can be equal although their texts differ.
func family(t value.Type) value.Kind {
	switch {
	case t.IsJSON():
		return value.JSONB
	case t.Kind == value.Date || t.Kind == value.TimestampTZ:
		return value.Timestamp
	case t.Kind >= value.Int2 && t.Kind <= value.Float8:
		return value.Numeric
	}
	return t.Kind
}

// exact reports whether d, the result of parsing text as type to, has the value that text has as
// type from. Parsing rounds to the precision of a type, and ignores the parts of a timestamp and
// the trailing spaces that do not fit.
func exact(text string, d value.Datum, from, to value.Type) bool {
	if from == to && to != value.Of(value.Numeric) && to != value.ArrayOf(value.Of(value.Numeric)) {
		return true
	}
	if to.Kind != value.Text && family(from) != family(to) {
		return value.Format(d) == text
	}
	switch to.Kind {
	case value.Array:
		texts, err := value.ParseWide(text, value.ArrayOf(value.Of(value.Text)))
		if err != nil {
			return false
		}
		elems := value.ArrayElems(d)
		for i, e := range value.ArrayElems(texts) {
			if !e.IsNull() && !exact(e.S, elems[i], from.ElemType(), to.ElemType()) {
				return false
			}
		}
	case value.Numeric, value.Float4, value.Float8:
		stored := value.Format(d)
		if stored == text {
			return true
		}
		a, okA := new(big.Rat).SetString(stored)
		b, okB := new(big.Rat).SetString(text)
		return okA && okB && a.Cmp(b) == 0
	case value.Date:
		return value.Format(d) == text
	case value.Time, value.Timestamp, value.TimestampTZ, value.Interval:
		unrounded, err := value.Settings{}.Parse(text, value.Of(to.Kind))
		return err == nil && unrounded == d
	case value.Text:
		_, padded := from.Length()
		return d.S == text || to.Read() || padded && strings.TrimRight(d.S, " ") ==
			strings.TrimRight(text, " ")
	}
	return true
}

// checkRow rejects a complete row that the network's table cannot hold.
func (t *table) checkRow(vals []value.Datum) error {
	largest := t.columns[0]
	for _, c := range t.columns {
		if vals[c.at].IsNull() && t.schema.Relation.Columns[c.at].NotNull {
			return fmt.Errorf("column %s of table %s is NULL in the row %s. Correct the row in the "+
				"database, or run ALTER TABLE %s ALTER COLUMN %s DROP NOT NULL in the network", c.Name, t.name,
				t.keyText(vals), relationSQL(t.name), sqlquote.Ident(c.Name))
		}
		if len(vals[c.at].S) > len(vals[largest.at].S) {
			largest = c
		}
	}
	if long := row.CheckKeySize(len(t.key(vals))); long != nil {
		return fmt.Errorf("the row %s of table %s: %s. Correct the row in the database, or leave the "+
			"table out", t.keyText(vals), t.name, long.Msg)
	}
	if long := row.CheckRowSize(len(row.AppendRowDatums(nil, vals))); long != nil {
		return fmt.Errorf("the row %s of table %s: %s. Shorten it in the database, or add omit=%s.%s to "+
			"the address", t.keyText(vals), t.name, long.Msg, t.name, largest.Name)
	}
	return nil
}
