package replicated

import (
	"strconv"
	"strings"

	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// NullRefused refuses a row with NULL in a column that must have a value, as PostgreSQL does.
func NullRefused(def *catalog.Relation, column int, vals []value.Datum) *tx.Reject {
	rej := tx.RejectSQL("23502", "null value in column "+strconv.Quote(def.Columns[column].Name)+
		" of relation "+strconv.Quote(def.Name)+" violates not-null constraint")
	rej.Detail = failing(def, vals)
	rej.Object = tx.Object{Table: def.Name, Column: def.Columns[column].Name}
	return rej
}

// CheckRefused refuses a row for which a CHECK is false.
func CheckRefused(def *catalog.Relation, check int, vals []value.Datum) *tx.Reject {
	rej := tx.RejectSQL("23514", "new row for relation "+strconv.Quote(def.Name)+
		" violates check constraint "+strconv.Quote(def.Checks[check].Name))
	rej.Detail = failing(def, vals)
	rej.Object = tx.Object{Table: def.Name, Constraint: def.Checks[check].Name}
	return rej
}

// DuplicateRefused refuses a row that is equal to another one in unique columns.
func DuplicateRefused(
	def *catalog.Relation, constraint string, columns []int, vals []value.Datum,
) *tx.Reject {
	rej := tx.RejectSQL("23505", "duplicate key value violates unique constraint "+
		strconv.Quote(constraint))
	rej.Detail = KeyText(def, columns, vals) + " already exists."
	rej.Object = tx.Object{Table: def.Name, Constraint: constraint}
	return rej
}

// KeyText names some columns of a row with their values, as details of refusals do.
func KeyText(def *catalog.Relation, columns []int, vals []value.Datum) string {
	names, parts := make([]string, len(columns)), make([]string, len(columns))
	for i, c := range columns {
		names[i], parts[i] = def.Columns[c].Name, ValueText(vals[c])
	}
	return "Key (" + strings.Join(names, ", ") + ")=(" + strings.Join(parts, ", ") + ")"
}

// SizeRefused refuses a row that is too large.
func SizeRefused() *tx.Reject {
	return tx.RejectSQL(row.ErrRowTooLarge.SQLState, row.ErrRowTooLarge.Msg)
}

// ValueText writes a value for people.
func ValueText(d value.Datum) string {
	if d.IsNull() {
		return "null"
	}
	return string(value.AppendText(nil, d))
}

// shownValue is how many bytes of a value a refusal shows, as in PostgreSQL.
const shownValue = 64

// failing is the detail of a row that breaks a constraint.
func failing(def *catalog.Relation, vals []value.Datum) string {
	var parts []string
	for _, c := range def.ShownColumns() {
		text := ValueText(vals[c])
		if len(text) > shownValue {
			text = strings.ToValidUTF8(text[:shownValue], "") + "..."
		}
		parts = append(parts, text)
	}
	return "Failing row contains (" + strings.Join(parts, ", ") + ")."
}
