package format

import "weir/stream/value"

// Column describes a column of a result. If As is not 0, it is the OID of the catalog type that the
// client sees instead of Type.
type Column struct {
	Name string
	Type value.Type
	As   uint32
	// Row is set if As is OIDRecords. The values are then arrays of the text forms of such records.
	Row value.Type
}

// AppendColumn appends a non-NULL value of a column.
func AppendColumn(dst []byte, c Column, d value.Datum, format int16) []byte {
	switch {
	case format == Binary && c.Type.Spelling() > 0 && d.Kind == value.Text:
		return appendTextBacked(dst, c.Type.Spelling(), d.S)
	case d.Kind == value.Text && c.Type.Declared():
		return c.Type.Padded(dst, []byte(d.S))
	case c.As == OIDRecords && format == Binary:
		return appendRecords(dst, c.Row, d)
	case c.As != 0:
		return appendAs(dst, c.As, d, format)
	case format == Binary:
		return appendTyped(dst, c.Type, d)
	}
	return value.AppendText(dst, d)
}

// AppendVec appends the non-NULL value i of a vector. Text is appended directly from the vector's
// bytes, to avoid the copy that a Datum would make.
func AppendVec(dst []byte, c *value.Vec, i int, format int16) []byte {
	k := c.Type.Kind
	switch {
	case format == Binary && c.Type.Spelling() > 0:
		return appendTextBacked(dst, c.Type.Spelling(), string(c.Text(i)))
	case k == value.Text && c.Type.Declared():
		return c.Type.Padded(dst, c.Text(i))
	case k == value.Text, k == value.JSONB && format == Text,
		(k == value.Bytea || k == value.UUID) && format == Binary:
		return append(dst, c.Text(i)...)
	case format == Binary:
		return appendTyped(dst, c.Type, c.Datum(i))
	}
	return value.AppendText(dst, c.Datum(i))
}
