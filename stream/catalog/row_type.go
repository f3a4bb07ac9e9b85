package catalog

import "weir/stream/value"

// RowType returns the record type that has a field for each of ShownColumns.
func (r *Relation) RowType() (value.Type, *value.Error) {
	var fields []value.Field
	for _, i := range r.ShownColumns() {
		fields = append(fields, value.Field{Name: r.Columns[i].Name, Type: r.Columns[i].Type})
	}
	return value.RecordOf(fields)
}
