package replicated

import (
	"fmt"
	"strings"

	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/value"
)

// NotNullViolation returns PostgreSQL's error for NULL in a NOT NULL column.
func NotNullViolation(def *catalog.Relation, column int, vals []value.Datum) *tx.Reject {
	rej := tx.RejectSQL("23502", "null value in column "+txt.Quote(def.Columns[column].Name)+
		" of relation "+txt.Quote(def.Name)+" violates not-null constraint")
	rej.Detail = failingRow(def, vals)
	rej.Object = tx.Object{Table: def.Name, Column: def.Columns[column].Name}
	return rej
}

// CheckViolation returns the error for a row that violates a CHECK constraint.
func CheckViolation(def *catalog.Relation, check int, vals []value.Datum) *tx.Reject {
	rej := tx.RejectSQL("23514", "new row for relation "+txt.Quote(def.Name)+
		" violates check constraint "+txt.Quote(def.Checks[check].Name))
	rej.Detail = failingRow(def, vals)
	rej.Object = tx.Object{Table: def.Name, Constraint: def.Checks[check].Name}
	return rej
}

// CheckOptionViolation returns the error for a row of a table that a view would not show.
func CheckOptionViolation(def *catalog.Relation, view string, vals []value.Datum) *tx.Reject {
	rej := tx.RejectSQL("44000", "new row violates check option for view "+txt.Quote(view))
	rej.Detail = failingRow(def, vals)
	return rej
}

// UniqueViolation returns the error for a row that violates a unique constraint.
func UniqueViolation(
	def *catalog.Relation, constraint string, columns []int, vals []value.Datum,
) *tx.Reject {
	rej := tx.RejectSQL("23505", "duplicate key value violates unique constraint "+
		txt.Quote(constraint))
	rej.Detail = KeyText(def, columns, vals) + " already exists."
	rej.Object = tx.Object{Table: def.Name, Constraint: constraint}
	return rej
}

// KeyText formats columns of a row and their values for the DETAIL of an error.
func KeyText(def *catalog.Relation, columns []int, vals []value.Datum) string {
	names, parts := make([]string, len(columns)), make([]string, len(columns))
	for i, c := range columns {
		names[i], parts[i] = def.Columns[c].Name, ValueText(vals[c])
	}
	return "Key (" + strings.Join(names, ", ") + ")=(" + strings.Join(parts, ", ") + ")"
}

// RowTooLarge returns the error for a row that exceeds the size limit.
func RowTooLarge(limit int) *tx.Reject {
	return tx.RejectSQL(value.StateTooLarge, fmt.Sprintf("row exceeds %d bytes", limit))
}

// ValueText formats a value for a message.
func ValueText(d value.Datum) string {
	if d.IsNull() {
		return "null"
	}
	return string(value.AppendText(nil, d))
}

// maxValueText is the number of bytes of a value that an error shows, as in PostgreSQL.
const maxValueText = 64

// failingRow returns the DETAIL for a row that violates a constraint.
func failingRow(def *catalog.Relation, vals []value.Datum) string {
	var parts []string
	for _, c := range def.ShownColumns() {
		text := ValueText(vals[c])
		if len(text) > maxValueText {
			text = strings.ToValidUTF8(text[:maxValueText], "") + "..."
		}
		parts = append(parts, text)
	}
	return "Failing row contains (" + strings.Join(parts, ", ") + ")."
}
