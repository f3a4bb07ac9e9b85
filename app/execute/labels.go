package execute

import (
	"slices"
	"strconv"

	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/value"
)

// checkEnumLabels rejects typed rows in which an enum column has a value that is not a label. For
// SQL statements the binder checks this.
func (b *Block) checkEnumLabels(def *catalog.Relation, cols []*value.Vec) *tx.Reject {
	for i, v := range cols {
		n := def.Columns[i].Type.EnumNumber()
		if n == 0 || v == nil {
			continue
		}
		of := b.s.Catalog().TypeNumbered(n)
		labels := of.Labels()
		for row := range v.Len() {
			if d := v.Datum(row); !d.IsNull() && !slices.Contains(labels, d.S) {
				return tx.RejectSQL("22P02", "invalid input value for enum "+of.Name+": "+strconv.Quote(d.S))
			}
		}
	}
	return nil
}
