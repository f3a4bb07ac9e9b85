package replicated

import (
	"slices"
	"strconv"

	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/value"
)

// enumOf returns the number of the enum that a column holds, also as the elements of an array, or
// 0 if it holds none.
func enumOf(c catalog.Column) int {
	if c.Type.Kind == value.Array {
		return c.Type.ElemType().EnumNumber()
	}
	return c.Type.EnumNumber()
}

// CheckLabels rejects signed rows in which an enum column has a value that is not a label, and, if
// arrays is set, those in which an array of enums has one. For SQL statements the binder checks
// this.
func CheckLabels(
	cat *catalog.Catalog, def *catalog.Relation, cols []*value.Vec, arrays bool,
) *tx.Reject {
	for i, v := range cols {
		c := def.Columns[i]
		isArray := c.Type.Kind == value.Array
		if enumOf(c) == 0 || v == nil || isArray && !arrays {
			continue
		}
		enum := cat.TypeNumbered(enumOf(c))
		if enum == nil {
			continue // the column was dropped, and then its type
		}
		labels := enum.Labels()
		slices.Sort(labels)
		for row := range v.Len() {
			values := []value.Datum{v.Datum(row)}
			if isArray && !v.IsNull(row) {
				values = value.ArrayElems(values[0])
			}
			for _, d := range values {
				if _, ok := slices.BinarySearch(labels, d.S); !ok && !d.IsNull() {
					return tx.RejectSQL("22P02",
						"invalid input value for enum "+enum.Name+": "+strconv.Quote(d.S))
				}
			}
		}
	}
	return nil
}

// WithEnums returns the stream or table with the given id if it has a column of enums, or nil.
func (s *Snapshot) WithEnums(id uint32) *Relation {
	r := s.rels[id]
	hasEnum := func(c catalog.Column) bool { return enumOf(c) != 0 }
	if r == nil || !slices.ContainsFunc(r.Def.Columns, hasEnum) {
		return nil
	}
	return r
}
